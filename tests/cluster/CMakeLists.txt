# Clusters of real processes. Each file is one ctest, by default alone on the machine.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
if(TARGET steno)
  find_program(STENO_DEBIAN_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH REQUIRED)
  file(GLOB cluster_tests CONFIGURE_DEPENDS test_*.py)
  foreach(path ${cluster_tests})
    get_filename_component(stem ${path} NAME_WE)
    string(REPLACE "test_" "cluster_" name ${stem})
    set(python ${Python3_EXECUTABLE})
    if(stem MATCHES "^test_(audit|new_tables|quorum_loss|replication|run_as_owner|upgrade_guards)")
      set(python ${STENO_DEBIAN_PYTHON}) # for psycopg2 and grpc
    endif()
    add_test(NAME ${name} COMMAND ${python} -B -m unittest ${stem}
             WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
    set_tests_properties(${name} PROPERTIES LABELS cluster ENVIRONMENT STENO_BINARY=$<TARGET_FILE:steno>)
    steno_test_timeout(${name} 1500)
    steno_test_needs(MACHINE ${name})
  endforeach()
  # A machine with few cores would have only one shard.
  set_property(TEST cluster_append cluster_damage cluster_pgbench_kill cluster_ranges cluster_scaling
                    cluster_backup cluster_disk_full cluster_history cluster_replication_kill
               APPEND PROPERTY ENVIRONMENT STENO_STORE_SHARDS=3)

  # The following assert no duration, rate or stable leader. They start early, so that they run beside
  # the simulator and the unit tests, and not beside the clients' tests with their short timeouts.
  set(waiting addresses audit authentication backup_store backup_tablespaces bad_input broken_assumptions
              certificates connection_flags
              cron cron_postgres cron_privileges expiry
              damage disk_hang flag_precedence function_schema
              garbage_collection history icu_versions ids init login_rules login_tokens logs overload
              lost_node missing_values new_tables node_down pattern_upgrade pgbench_kill placement_faults
              privileges ranges ready
              replication replication_fall_back replication_retention replication_streams
              replication_roles row_versions run_as_owner safe_defaults
              scheduled_backups schema_changes statement_history stores tablespaces time_zone_data
              restore_points upgrade_guards vanished_client)
  set(working backup busy_tables expiry_large priority
              index_builds large_table long_keys pushdown replication_kill replication_round_trips
              scaling spilled_results wide_rows)
  list(TRANSFORM waiting PREPEND cluster_)
  list(TRANSFORM working PREPEND cluster_)
  steno_test_needs(LITTLE ${waiting})
  steno_test_needs(CORE ${working})
  set_tests_properties(${waiting} ${working} PROPERTIES COST 60)

  # It mostly waits for leases to expire.
  steno_test_needs(LITTLE cluster_scheduled_backup_changes)
  set_property(TEST cluster_scheduled_backup_changes APPEND PROPERTY LABELS long)

  # These take the most CPU time, so tools/test runs them last.
  set_property(TEST cluster_backup cluster_certificates cluster_index_builds
               APPEND PROPERTY LABELS deferred)

  # Each needs the whole machine for long.
  set_property(TEST cluster_demo_regions cluster_expiry_large cluster_heavy_statements cluster_loads
               APPEND PROPERTY LABELS long)
endif()
