steno_module(NAME pgclient
  DEPS steno_runtime steno_replication PkgConfig::LIBPQ absl::strings)
