steno_module(NAME copy DEPS steno_results steno_activity steno_optimizer steno_exec fmt::fmt)
