# SQL by files: what PostgreSQL 15 answers, Steno must answer (tests/sql/logic), also to several sessions
# at once (tests/sql/isolation). SQL by chance: both
# run the same random statements (tests/sql/generator); and statements that were broken at random must
# do no harm (tests/sql/mutations).
find_package(Python3 REQUIRED COMPONENTS Interpreter)
if(TARGET steno)
  foreach(name logic isolation generator mutations edge_calls)
    add_test(NAME sql_${name} COMMAND ${Python3_EXECUTABLE} -B -m unittest test_${name}
             WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
    set_tests_properties(sql_${name} PROPERTIES LABELS sql TIMEOUT 600
                         ENVIRONMENT STENO_BINARY=$<TARGET_FILE:steno>)
  endforeach()
endif()
