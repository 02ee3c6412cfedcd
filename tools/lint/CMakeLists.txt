# The rules of the house as a test, and the tests of these rules.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME lint COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lint)
add_test(NAME lint_test COMMAND ${Python3_EXECUTABLE} -B -m unittest -q lint_test tidy_test
                                pre_commit_test
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(lint lint_test PROPERTIES LABELS lint TIMEOUT 120
                     ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
# clang-tidy takes 10 to 20 s a source, so the test has a bound, and a label of its own that
# `tools/test --quick` leaves out. Its output names the files beyond the bound; tools/test prints it.
add_test(NAME tidy COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tidy --build ${CMAKE_BINARY_DIR}
                           --files-max 16)
set_tests_properties(tidy PROPERTIES LABELS tidy TIMEOUT 1200 SKIP_RETURN_CODE 77 COST 100)
