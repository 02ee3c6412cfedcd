# Clusters of real processes. Each file is one ctest, by default alone on the machine.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
if(TARGET steno)
  find_program(STENO_DEBIAN_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH REQUIRED)
  file(GLOB cluster_tests CONFIGURE_DEPENDS test_*.py)
  foreach(path ${cluster_tests})
    get_filename_component(stem ${path} NAME_WE)
    string(REPLACE "test_" "cluster_" name ${stem})
    set(python ${Python3_EXECUTABLE})
    if(stem MATCHES "^test_replication")
      set(python ${STENO_DEBIAN_PYTHON}) # for psycopg2
    endif()
    add_test(NAME ${name} COMMAND ${python} -B -m unittest ${stem}
             WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
    set_tests_properties(${name} PROPERTIES LABELS cluster RUN_SERIAL ON TIMEOUT 900
                         ENVIRONMENT STENO_BINARY=$<TARGET_FILE:steno>)
  endforeach()
  # A machine with few cores would have only one shard.
  set_property(TEST cluster_append cluster_damage cluster_pgbench_kill cluster_ranges cluster_scaling
               APPEND PROPERTY ENVIRONMENT STENO_STORE_SHARDS=3)
  # They wait for more than they work: begun first, they run beside what takes the processors.
  set_tests_properties(cluster_certificates cluster_damage cluster_garbage_collection
                       cluster_index_builds cluster_scaling cluster_vanished_client
                       PROPERTIES RUN_SERIAL OFF COST 100)
  # These assert no duration, rate, memory use or stable leader, so another test may run beside them.
  set_tests_properties(cluster_addresses cluster_backup cluster_disk_hang cluster_init
                       cluster_privileges cluster_pushdown cluster_replication cluster_replication_kill cluster_stores
                       PROPERTIES RUN_SERIAL OFF)
endif()
