steno_module(NAME import
  DEPS steno_base steno_shell steno_tabular z
  FLAGS -DZLIB_CONST)
