steno_module(NAME sim SUBDIRS regions writes COLD LABEL sim DEPS steno_server TEST_DEPS steno_testing)
# The seeds are a test of their own, so that they run beside the others and can be left out.
set_tests_properties(sim PROPERTIES ENVIRONMENT GTEST_FILTER=-SimSeeds.*)
add_test(NAME sim_seeds COMMAND ${STENO_NICE} $<TARGET_FILE:sim_test> --gtest_filter=SimSeeds.*
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(sim_seeds PROPERTIES LABELS sim TIMEOUT 4800 COST 100)
if(NOT STENO_SANITIZE)
  set_tests_properties(sim_seeds PROPERTIES ENVIRONMENT "${STENO_FAST_MALLOC}")
endif()
steno_test_needs(SPARE sim_seeds)
