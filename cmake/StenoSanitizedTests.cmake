# Runs the tests of the storage layer, and some simulator seeds, under the address and undefined
# behaviour sanitizers in an ordinary build. Only the libraries of src/kv and src/runtime are
# compiled a second time. The tests' objects and all other libraries are reused, which costs a
# fraction of the asan preset. Tests that use ScaledCount run a quarter of their seeds here.
# Only the target `sanitized_tests` builds them, so that tools/test can leave them out.
if(STENO_SANITIZE)
  return()
endif()

add_custom_target(sanitized_tests)
set(sanitize -fsanitize=address,undefined -fno-sanitize-recover=all)
# These checks of each member access take a third of the time, and the address sanitizer reports most
# of what they find. The asan preset has them.
list(APPEND sanitize -fno-sanitize=null,alignment,object-size,vptr)
get_property(modules GLOBAL PROPERTY STENO_STORAGE_MODULES)
set(sanitized_libraries)
foreach(module ${modules})
  get_target_property(units steno_${module} SOURCES)
  set(copies)
  # Copies, because the originals have the options of another precompiled header.
  foreach(unit ${units})
    get_filename_component(name ${unit} NAME)
    configure_file(${unit} sanitized/${name} COPYONLY)
    list(APPEND copies ${CMAKE_BINARY_DIR}/sanitized/${name})
  endforeach()
  set(library steno_${module}_sanitized)
  add_library(${library} STATIC EXCLUDE_FROM_ALL ${copies})
  foreach(property INCLUDE_DIRECTORIES COMPILE_DEFINITIONS)
    set_property(TARGET ${library} PROPERTY ${property} $<TARGET_PROPERTY:steno_${module},${property}>)
  endforeach()
  # Abseil changes the layout of its containers if it detects the sanitizer, and the other objects
  # would disagree. The macro hides the feature from Abseil's test, which expands its argument.
  steno_precompile(${library} FLAGS -O1 -g1 ${sanitize} -D_GLIBCXX_ASSERTIONS
                   -Daddress_sanitizer=hidden)
  list(APPEND sanitized_libraries ${library})
endforeach()

function(steno_sanitized_test module)
  set(program ${module}_sanitized_test)
  add_executable(${program} EXCLUDE_FROM_ALL $<TARGET_OBJECTS:${module}_test>)
  add_dependencies(sanitized_tests ${program})
  get_target_property(libraries ${module}_test LINK_LIBRARIES)
  list(FILTER libraries EXCLUDE REGEX "^::@")
  list(TRANSFORM modules PREPEND steno_ OUTPUT_VARIABLE originals)
  list(JOIN sanitized_libraries "," all)
  # The originals bring the dependencies. A template instantiation may pull in one of their objects,
  # and then the linker keeps the first definition of each symbol, which is the sanitized one.
  target_link_libraries(${program} PRIVATE "$<LINK_LIBRARY:WHOLE_ARCHIVE,${all}>" ${libraries} ${originals})
  target_link_options(${program} PRIVATE ${sanitize} LINKER:--allow-multiple-definition)
  get_target_property(directory ${module}_test SOURCE_DIR)
  set(need CORE)
  set(nice)
  if(module MATCHES "^(concurrency|range|sim|store|txn)$") # long, and in virtual time
    set(need SPARE)
    set(nice ${STENO_NICE})
  endif()
  add_test(NAME ${module}_sanitized COMMAND ${nice} $<TARGET_FILE:${program}> ${ARGN}
           WORKING_DIRECTORY ${directory})
  set_tests_properties(${module}_sanitized PROPERTIES LABELS "sanitized;deferred" TIMEOUT 3600
                       ENVIRONMENT "UBSAN_OPTIONS=print_stacktrace=1;STENO_SHORT_TESTS=1")
  steno_test_needs(${need} ${module}_sanitized)
endfunction()

foreach(module ${modules})
  if(TARGET ${module}_test)
    steno_sanitized_test(${module})
  endif()
endforeach()
steno_sanitized_test(sim --gtest_filter=SimSeeds.FewEnoughForSanitizers)
set_tests_properties(sim_sanitized txn_sanitized PROPERTIES COST 70) # long, so they start first
# sim/cost_test.cc replaces some forms of operator new, to count allocations.
set_property(TEST sim_sanitized APPEND PROPERTY ENVIRONMENT ASAN_OPTIONS=alloc_dealloc_mismatch=0)
