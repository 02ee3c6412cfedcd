# libFuzzer targets, one line each. Built with -DSTENO_FUZZ=ON (preset fuzz); run all with
# tools/test --fuzz, or one as build/fuzz/tests/fuzz/raft_log_fuzz -max_total_time=60
# Elsewhere each is a plain program that runs the inputs it is given, so that it keeps compiling.
function(steno_fuzz NAME)
  add_executable(${NAME} ${NAME}.cc)
  target_link_libraries(${NAME} PRIVATE ${ARGN})
  if(STENO_FUZZ)
    target_link_options(${NAME} PRIVATE -fsanitize=fuzzer)
    add_dependencies(fuzz_tests ${NAME})
  else()
    steno_precompile(${NAME} FLAGS -O0)
    target_sources(${NAME} PRIVATE replay_main.cc)
  endif()
endfunction()

steno_fuzz(codec_fuzz steno_types)
steno_fuzz(cron_fuzz steno_types)
steno_fuzz(kv_fuzz steno_kv_api steno_range)
steno_fuzz(link_fuzz steno_link)
steno_fuzz(login_rules_fuzz steno_auth_rules)
steno_fuzz(parser_fuzz steno_parser steno_parser_debug)
steno_fuzz(pgwire_fuzz steno_pgwire)
steno_fuzz(plpgsql_fuzz steno_plpgsql)
steno_fuzz(raft_log_fuzz steno_storage)
steno_fuzz(scram_fuzz steno_auth)
steno_fuzz(token_fuzz steno_auth_rules)
steno_fuzz(tree_fuzz steno_catalog steno_parser)
steno_fuzz(value_fuzz steno_types)

steno_fuzz(function_fuzz steno_expr)
# The memory limit of a statement needs the server's operator new.
target_sources(function_fuzz PRIVATE ${PROJECT_SOURCE_DIR}/tools/steno/allocator.cc)
