steno_module(NAME replication SUBDIRS upgrade
  DEPS steno_base steno_runtime steno_kv_api steno_catalog steno_changes steno_schema
       steno_services fmt::fmt absl::synchronization absl::strings)
