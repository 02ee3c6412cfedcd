# SQL by files: what PostgreSQL 15 answers, Steno must answer (tests/sql/logic), also to several sessions
# at once (tests/sql/isolation). SQL by chance: both
# run the same random statements (tests/sql/generator); and statements that were broken at random must
# do no harm (tests/sql/mutations).
find_package(Python3 REQUIRED COMPONENTS Interpreter)
if(TARGET steno)
  file(GLOB sql_tests CONFIGURE_DEPENDS test_*.py)
  foreach(path ${sql_tests})
    get_filename_component(stem ${path} NAME_WE)
    string(REGEX REPLACE "^test_" "sql_" name ${stem})
    add_test(NAME ${name} COMMAND ${Python3_EXECUTABLE} -B -m unittest ${stem}
             WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
    set_tests_properties(${name} PROPERTIES LABELS sql ENVIRONMENT STENO_BINARY=$<TARGET_FILE:steno>)
    steno_test_timeout(${name} 2400)
    steno_test_needs(CORE ${name})
    if(name MATCHES "^sql_logic")
      set_tests_properties(${name} PROPERTIES COST 80) # long, so it starts early
    endif()
  endforeach()
  # It uses every core, and an election would fail statements that PostgreSQL answers.
  steno_test_needs(MACHINE sql_generator)
endif()
