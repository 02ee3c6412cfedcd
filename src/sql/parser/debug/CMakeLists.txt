steno_module(NAME parser_debug TESTONLY UNOPTIMIZED DEPS steno_parser)
