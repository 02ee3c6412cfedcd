steno_module(NAME workers DEPS steno_session absl::synchronization absl::strings)
