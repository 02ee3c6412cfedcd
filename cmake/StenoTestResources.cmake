# steno_test_needs(NEED TEST...) tells ctest what may run beside the tests. Call it for every test, in
# the directory that adds the test; a later call replaces an earlier one.
#
#   MACHINE    Nothing runs beside it. For a test that asserts a duration, a rate or a stable leader,
#              measures the machine, or uses ports that tests/harness/cluster.py has not reserved.
#   CORE       It keeps about one core busy. At most one such test runs for each core.
#   LITTLE     It mostly waits, and its timeouts are generous. One more of them than there are cores
#              may run beside the others.
#   SPARE      It only computes, and no clock affects its result. Start its command with ${STENO_NICE},
#              so that it gets the CPU time that the others leave. One such test runs for each core.
#
# `ctest -j` limits the total as well.
include(ProcessorCount)
ProcessorCount(steno_cores)
if(steno_cores EQUAL 0)
  set(steno_cores 1)
endif()
math(EXPR steno_waiting_slots "${steno_cores} + 1")
set(STENO_NICE nice -n 15)

set(CTEST_RESOURCE_SPEC_FILE ${CMAKE_BINARY_DIR}/test_resources.json)
file(CONFIGURE OUTPUT ${CTEST_RESOURCE_SPEC_FILE} CONTENT [[
{"version": {"major": 1, "minor": 0},
 "local": [{"cores": [{"id": "0", "slots": @steno_cores@}],
            "spare": [{"id": "0", "slots": @steno_cores@}],
            "waiting": [{"id": "0", "slots": @steno_waiting_slots@}]}]}
]] @ONLY)

# Sets a test's time limit. Sanitizers make the code several times slower.
function(steno_test_timeout test seconds)
  if(STENO_SANITIZE)
    math(EXPR seconds "4 * ${seconds}")
  endif()
  set_tests_properties(${test} PROPERTIES TIMEOUT ${seconds})
endfunction()

function(steno_test_needs need)
  set(alone OFF)
  if(need STREQUAL "MACHINE")
    set(alone ON)
    set(resources cores:${steno_cores})
  elseif(need STREQUAL "SPARE")
    set(resources spare:1)
  elseif(need STREQUAL "CORE")
    set(resources cores:1)
  elseif(need STREQUAL "LITTLE")
    set(resources waiting:1)
  else()
    message(FATAL_ERROR "steno_test_needs: unknown need ${need}")
  endif()
  set_tests_properties(${ARGN} PROPERTIES RUN_SERIAL ${alone} RESOURCE_GROUPS ${resources})
endfunction()
