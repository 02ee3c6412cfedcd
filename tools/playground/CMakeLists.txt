steno_module(NAME playground UNOPTIMIZED
  DEPS steno_base steno_rpc steno_shell absl::synchronization)
