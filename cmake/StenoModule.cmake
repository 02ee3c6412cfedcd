# steno_module(NAME name [DEPS target...] [TEST_DEPS target...] [TESTONLY] [LABEL label] [PURE]
#              [COLD | UNOPTIMIZED] [FLAGS compiler-flag...] [SUBDIRS directory...])
#
# One directory is one library: every *.cc beside the CMakeLists.txt that is no *_test.cc or *_test_util.cc goes
# into library `steno_<name>` (an interface library if there is none), every *_test.cc into the one
# test program `<name>_test`, which runs in the directory so that it finds its testdata/.
#
# The test carries LABEL (default `unit`) and is built by the target `<label>_tests`. A PURE module
# owns no thread and no lock, so the thread sanitizer has nothing to say about it; the tests of all
# others carry the label `threaded` too and are built by `threaded_tests`.
#
# SUBDIRS adds the sources of those directories to the same library and test program.
#
# COLD compiles the library with -Os instead of -O2, which takes a third less time. Use it for code
# that a statement with a cached plan does not run. UNOPTIMIZED compiles it with -O0, for code whose
# speed does not matter at all. Test sources are always compiled that way, and so are COLD libraries
# under the thread sanitizer, whose build would otherwise take longer than its tests.
function(steno_module)
  cmake_parse_arguments(ARG "TESTONLY;PURE;COLD;UNOPTIMIZED" "NAME;LABEL" "DEPS;TEST_DEPS;FLAGS;SUBDIRS" ${ARGN})
  list(TRANSFORM ARG_SUBDIRS APPEND "/*.cc")
  file(GLOB sources CONFIGURE_DEPENDS *.cc ${ARG_SUBDIRS})
  set(test_sources ${sources})
  list(FILTER test_sources INCLUDE REGEX "_test(_util)?\\.cc$")
  list(FILTER sources EXCLUDE REGEX "_test(_util)?\\.cc$")
  set(library steno_${ARG_NAME})
  if(sources)
    add_library(${library} STATIC)
    steno_sources(${library} ${sources})
    target_include_directories(${library} PUBLIC ${CMAKE_SOURCE_DIR}/src)
    target_link_libraries(${library} PUBLIC ${ARG_DEPS})
    string(TOUPPER "${CMAKE_BUILD_TYPE}" config)
    if(ARG_UNOPTIMIZED OR (ARG_COLD AND STENO_SANITIZE STREQUAL "thread"))
      list(APPEND ARG_FLAGS -O0)
    elseif(ARG_COLD AND CMAKE_CXX_FLAGS_${config} MATCHES "-O2")
      list(APPEND ARG_FLAGS -Os)
      set_property(GLOBAL APPEND PROPERTY STENO_COLD_LIBRARIES ${library})
    elseif(NOT ARG_TESTONLY)
      list(APPEND ARG_FLAGS ${STENO_PROFILE_FLAGS})
      set_property(GLOBAL APPEND PROPERTY STENO_OPTIMIZED_LIBRARIES ${library})
    endif()
    file(RELATIVE_PATH directory ${CMAKE_SOURCE_DIR}/src ${CMAKE_CURRENT_SOURCE_DIR})
    if(NOT ARG_TESTONLY AND directory MATCHES "^(kv/|runtime)")
      set_property(GLOBAL APPEND PROPERTY STENO_STORAGE_MODULES ${ARG_NAME})
    endif()
    steno_precompile(${library} FLAGS ${ARG_FLAGS})
  else()
    add_library(${library} INTERFACE)
    target_include_directories(${library} INTERFACE ${CMAKE_SOURCE_DIR}/src)
    target_link_libraries(${library} INTERFACE ${ARG_DEPS})
  endif()
  if(test_sources)
    add_executable(${ARG_NAME}_test)
    steno_sources(${ARG_NAME}_test ${test_sources})
    steno_precompile(${ARG_NAME}_test FLAGS -O0 -DGTEST_HAS_PTHREAD=1 HEADERS gmock/gmock.h)
    target_link_libraries(${ARG_NAME}_test PRIVATE ${library} ${ARG_TEST_DEPS} GTest::gmock
                                                   GTest::gtest_main)
    if(TARGET steno_tsan)
      target_link_libraries(${ARG_NAME}_test PRIVATE steno_tsan)
    endif()
    add_test(NAME ${ARG_NAME} COMMAND ${ARG_NAME}_test
             WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
    set(labels ${ARG_LABEL})
    if(NOT labels)
      set(labels unit)
    endif()
    if(NOT ARG_PURE)
      list(APPEND labels threaded)
    endif()
    set_tests_properties(${ARG_NAME} PROPERTIES LABELS "${labels}")
    steno_test_timeout(${ARG_NAME} 1200)
    steno_test_needs(CORE ${ARG_NAME})
    foreach(group ${labels})
      add_dependencies(${group}_tests ${ARG_NAME}_test)
    endforeach()
  endif()
endfunction()

# Adds SOURCE... to TARGET as one translation unit, or as several if they are too many. A list is cut
# in its middle half, before the name with the lowest hash. A new file therefore rarely moves a cut,
# and the other units stay in the cache.
function(steno_unity_units target)
  list(LENGTH ARGN count)
  math(EXPR limit "${STENO_UNITY_SIZE} * 3 / 2")
  if(count LESS_EQUAL limit)
    list(GET ARGN 0 first)
    string(MD5 hash ${first})
    string(SUBSTRING ${hash} 0 7 hash)
    math(EXPR unit "0x${hash}")
    list(JOIN ARGN "\"\n#include \"" includes)
    set(file ${CMAKE_CURRENT_BINARY_DIR}/${target}_unity_${unit}.cc)
    file(CONFIGURE OUTPUT ${file} CONTENT "#include \"${includes}\"\n")
    target_sources(${target} PRIVATE ${file})
    return()
  endif()
  math(EXPR from "(${count} + 3) / 4")
  math(EXPR to "${count} - ${from}")
  set(lowest "g")
  foreach(index RANGE ${from} ${to})
    list(GET ARGN ${index} path)
    string(MD5 hash ${path})
    if(hash STRLESS lowest)
      set(lowest ${hash})
      set(cut ${index})
    endif()
  endforeach()
  list(SUBLIST ARGN 0 ${cut} before)
  list(SUBLIST ARGN ${cut} -1 after)
  steno_unity_units(${target} ${before})
  steno_unity_units(${target} ${after})
endfunction()

# steno_sources(TARGET SOURCE...) adds sources to a target as a unity build: about STENO_UNITY_SIZE
# files form one translation unit, so they share parsed headers and template instantiations.
# Therefore names in anonymous namespaces must be unique within a target, including its SUBDIRS.
#
# CMake's UNITY_BUILD is not used because it includes the sources by absolute path, which would keep
# two checkouts from sharing ccache entries.
function(steno_sources target)
  set(paths)
  foreach(source ${ARGN})
    file(RELATIVE_PATH path ${CMAKE_SOURCE_DIR} ${source})
    list(APPEND paths ${path})
  endforeach()
  steno_unity_units(${target} ${paths})
  target_include_directories(${target} PRIVATE ${CMAKE_SOURCE_DIR})

  # Not built by default. It gives each source its own entry in compile_commands.json, which
  # clang-tidy, clangd and the pre-commit check need.
  add_library(${target}_files OBJECT EXCLUDE_FROM_ALL ${ARGN})
  foreach(property INCLUDE_DIRECTORIES COMPILE_DEFINITIONS COMPILE_OPTIONS)
    set_property(TARGET ${target}_files PROPERTY ${property}
                 $<TARGET_PROPERTY:${target},${property}>)
  endforeach()
  add_dependencies(${target}_files ${target})
endfunction()

foreach(group unit sim threaded fuzz)
  add_custom_target(${group}_tests)
endforeach()

if(STENO_SANITIZE STREQUAL "thread")
  add_library(steno_tsan OBJECT ${CMAKE_SOURCE_DIR}/cmake/tsan/absl_mutex.cc)
  target_link_libraries(steno_tsan PUBLIC ${CMAKE_DL_LIBS})
endif()
