steno_module(NAME rpc COLD DEPS steno_kv_api steno_tcp steno_tls steno_proto)
