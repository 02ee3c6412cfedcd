steno_module(NAME exec PURE SUBDIRS buffers calls pushdown search write
             DEPS steno_plan steno_optimizer steno_catalog steno_expr steno_types
             steno_changes steno_kv_api)
