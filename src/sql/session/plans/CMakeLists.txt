steno_module(NAME session_plans DEPS steno_session_retry steno_session_state steno_deparse steno_optimizer fmt::fmt)
