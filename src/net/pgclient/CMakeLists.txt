steno_module(NAME pgclient
  DEPS steno_runtime steno_replication steno_tcp PkgConfig::LIBPQ absl::strings)
