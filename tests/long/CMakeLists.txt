# The driver of `tools/test --long`. Its jobs are no ctests.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME long_driver COMMAND ${Python3_EXECUTABLE} -B -m unittest -q test_driver
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(long_driver PROPERTIES LABELS unit TIMEOUT 120)
steno_test_needs(CORE long_driver)
