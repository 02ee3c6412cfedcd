# The rules of the house as a test, and the tests of these rules.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME lint COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lint)
add_test(NAME lint_test COMMAND ${Python3_EXECUTABLE} -B -m unittest -q lint_test tidy_test
                                pre_commit_test
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(lint lint_test PROPERTIES LABELS lint TIMEOUT 600
                     ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
steno_test_needs(CORE lint lint_test)
# After a large change tidy takes many minutes, so it has a label of its own that `tools/test --quick`
# leaves out.
add_test(NAME tidy COMMAND ${STENO_NICE} ${CMAKE_CURRENT_SOURCE_DIR}/tidy --build ${CMAKE_BINARY_DIR})
set_tests_properties(tidy PROPERTIES LABELS tidy TIMEOUT 3600 SKIP_RETURN_CODE 77 COST 1000
                     ENVIRONMENT "${STENO_FAST_MALLOC}")
steno_test_needs(SPARE tidy)
