# Clients that other people wrote, each file one ctest over a node of its own. They are Debian's
# modules, so Debian's Python runs them; tools/setup installs them all.
if(TARGET steno)
  find_program(STENO_DEBIAN_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH REQUIRED)
  file(GLOB client_tests CONFIGURE_DEPENDS test_*.py)
  foreach(path ${client_tests})
    get_filename_component(stem ${path} NAME_WE)
    string(REPLACE "test_" "clients_" name ${stem})
    add_test(NAME ${name} COMMAND ${STENO_DEBIAN_PYTHON} -B -m unittest ${stem}
             WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
    set_tests_properties(${name} PROPERTIES LABELS clients ENVIRONMENT STENO_BINARY=$<TARGET_FILE:steno>)
    steno_test_timeout(${name} 600)
    steno_test_needs(CORE ${name})
  endforeach()
  # It loads TPC-C and runs benchmarks for fixed times.
  set_property(TEST clients_workload APPEND PROPERTY LABELS long)
endif()
