steno_module(NAME routines DEPS steno_session_run steno_plpgsql steno_schema absl::strings)
