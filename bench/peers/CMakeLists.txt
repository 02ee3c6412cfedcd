# Measurements are run by hand (bench/peers/measure); their arithmetic and bookkeeping are a test.
add_executable(etcd_load EXCLUDE_FROM_ALL etcd_load.cc)
target_link_libraries(etcd_load PRIVATE PkgConfig::NGHTTP2)
add_executable(relay EXCLUDE_FROM_ALL relay.cc)
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME bench_peers COMMAND ${Python3_EXECUTABLE} -B -m unittest -q peers_test figures_test
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(bench_peers PROPERTIES LABELS unit TIMEOUT 300)
steno_test_needs(CORE bench_peers)
