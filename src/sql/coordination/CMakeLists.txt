steno_module(NAME coordination
  DEPS steno_coord steno_results steno_services steno_settings absl::synchronization absl::strings)
