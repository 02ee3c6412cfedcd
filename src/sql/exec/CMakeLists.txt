steno_module(NAME exec PURE DEPS steno_plan steno_optimizer steno_catalog steno_expr steno_types
             steno_changes steno_kv_api)
