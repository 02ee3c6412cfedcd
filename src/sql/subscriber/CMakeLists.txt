steno_module(NAME subscriber
  DEPS steno_session steno_workers steno_replication steno_changes fmt::fmt absl::synchronization absl::strings)
