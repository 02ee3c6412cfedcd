steno_module(NAME exec PURE SUBDIRS buffers calls pushdown search write write/foreign_keys
             DEPS steno_plan steno_optimizer steno_catalog steno_expr steno_types
             steno_changes steno_kv_api)
