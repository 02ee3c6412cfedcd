# Models of protocols, of which every reachable state is looked at within bounds.
function(steno_model name)
  add_executable(${name} ${ARGN})
  target_include_directories(${name} PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
  # In every preset: without optimization a search takes many times as long.
  target_compile_options(${name} PRIVATE -O2)
  add_test(NAME ${name} COMMAND ${name} --quick)
  set_tests_properties(${name} PROPERTIES LABELS unit TIMEOUT 600)
  steno_test_needs(CORE ${name})
  add_dependencies(unit_tests ${name})
endfunction()

steno_model(commit_model commit/check.cc commit/commit_model.cc commit/commit_judge.cc
            commit/commit_recovery.cc commit/lock_model.cc)
steno_model(early_answer_model early_answers/check.cc)
steno_model(forwarded_update_model forwarded_update/check.cc)
steno_model(large_commit_model large_commit/check.cc)
steno_model(quiescence_model quiescence/check.cc quiescence/quiescence_model.cc)
steno_model(read_lease_model read_leases/check.cc read_leases/read_lease_model.cc)
