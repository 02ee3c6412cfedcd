steno_module(NAME sim SUBDIRS regions writes COLD LABEL sim DEPS steno_server TEST_DEPS steno_testing)
# The seeds are tests of their own, so that they run beside the others and can be left out. They are
# sharded because the serial tests start only after them, and one process would leave cores idle.
set_tests_properties(sim PROPERTIES ENVIRONMENT GTEST_FILTER=-SimSeeds.*)
set(seed_shards 4)
math(EXPR last_shard "${seed_shards} - 1")
foreach(shard RANGE ${last_shard})
  set(test sim_seeds_${shard})
  set(environment GTEST_TOTAL_SHARDS=${seed_shards} GTEST_SHARD_INDEX=${shard})
  set(filter SimSeeds.*)
  if(NOT STENO_SANITIZE)
    string(APPEND filter :-SimSeeds.FewEnoughForSanitizers) # sim_sanitized runs it
    list(APPEND environment ${STENO_FAST_MALLOC})
  endif()
  add_test(NAME ${test} COMMAND ${STENO_NICE} $<TARGET_FILE:sim_test> --gtest_filter=${filter}
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  # The first shard has the longest case, so it starts first.
  math(EXPR cost "100 - ${shard}")
  set_tests_properties(${test} PROPERTIES LABELS sim COST ${cost} ENVIRONMENT "${environment}")
  steno_test_timeout(${test} 4800)
  steno_test_needs(SPARE ${test})
endforeach()
