steno_module(NAME temporary DEPS steno_base steno_runtime steno_kv_api steno_catalog)
