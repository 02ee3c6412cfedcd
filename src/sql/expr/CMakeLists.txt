steno_module(NAME expr PURE SUBDIRS aggregates functions system
  DEPS steno_types steno_search steno_parser fmt::fmt
  TEST_DEPS steno_testing)
# version() tells it.
target_compile_definitions(steno_expr PRIVATE STENO_VERSION="${PROJECT_VERSION}"
                                              STENO_PROCESSOR="${CMAKE_SYSTEM_PROCESSOR}")
