# What installed programs and clusters need besides the program. Quick tests, test_*.py, are ctests;
# `tools/test --deploy` runs the others, which make whole machines.
if(TARGET steno)
  find_program(STENO_DEBIAN_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH REQUIRED)
  file(GLOB deploy_tests CONFIGURE_DEPENDS test_*.py)
  foreach(path ${deploy_tests})
    get_filename_component(stem ${path} NAME_WE)
    string(REPLACE "test_" "deploy_" name ${stem})
    add_test(NAME ${name} COMMAND ${STENO_DEBIAN_PYTHON} -B -m unittest ${stem}
             WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
    set_tests_properties(${name} PROPERTIES LABELS deploy TIMEOUT 600
                         ENVIRONMENT STENO_BINARY=$<TARGET_FILE:steno>)
    steno_test_needs(CORE ${name})
  endforeach()
  steno_test_needs(LITTLE deploy_console deploy_updates)
  set_tests_properties(deploy_console deploy_updates PROPERTIES COST 60)
endif()
