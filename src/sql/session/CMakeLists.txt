steno_module(NAME session SUBDIRS utility
  DEPS steno_routines steno_copy steno_session_run steno_replication fmt::fmt absl::synchronization
       absl::strings)
