# steno_precompile(TARGET [FLAGS flag...] [HEADERS header...]) compiles a target with a precompiled
# header of the third-party headers that most sources include, plus HEADERS. It also gives the target
# FLAGS, because a precompiled header fits only sources with the same language and -O options.
#
# CMake's target_precompile_headers is not used: its output contains the path of the checkout, so two
# checkouts could not share ccache entries. This one is made from system headers alone.
set(steno_common_headers
    algorithm atomic coroutine deque functional map memory optional set span sstream variant vector
    fmt/format.h absl/container/btree_map.h absl/container/flat_hash_map.h
    absl/container/inlined_vector.h absl/functional/any_invocable.h absl/status/statusor.h
    absl/strings/str_cat.h absl/synchronization/mutex.h)

# The compiler needs a main file, and ccache needs it to be a regular one. Any system header does.
find_file(STENO_FEATURES_HEADER features.h REQUIRED)

function(steno_precompile target)
  cmake_parse_arguments(ARG "" "" "FLAGS;HEADERS" ${ARGN})
  target_compile_options(${target} PRIVATE ${ARG_FLAGS})
  string(MAKE_C_IDENTIFIER "steno_pch${ARG_FLAGS}${ARG_HEADERS}" name)
  set(pch ${CMAKE_BINARY_DIR}/${name}.pch)
  if(NOT TARGET ${name})
    string(TOUPPER "${CMAKE_BUILD_TYPE}" config)
    separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${config}}")
    if(CMAKE_CROSSCOMPILING)
      list(APPEND flags --target=${CMAKE_CXX_COMPILER_TARGET} --sysroot=${CMAKE_SYSROOT})
    endif()
    get_directory_property(options DIRECTORY ${CMAKE_SOURCE_DIR} COMPILE_OPTIONS)
    set(includes ${steno_common_headers} ${ARG_HEADERS})
    # For tools/lint/tidy, whose clang cannot read the compiler's precompiled headers.
    list(JOIN includes ">\n#include <" text)
    file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/${name}.h CONTENT "#include <${text}>\n")
    list(TRANSFORM includes PREPEND --include=)
    add_custom_command(
      OUTPUT ${pch}
      COMMAND ${CMAKE_CXX_COMPILER} ${flags} ${options} ${ARG_FLAGS} -std=c++${CMAKE_CXX_STANDARD}
              -DFMT_SHARED ${includes} -fpch-instantiate-templates -Xclang -fno-pch-timestamp
              -x c++-header ${STENO_FEATURES_HEADER} -MD -MF ${pch}.d -o ${pch}
      DEPFILE ${pch}.d
      WORKING_DIRECTORY /
      COMMENT "Precompiling ${name}"
      VERBATIM)
    add_custom_target(${name} DEPENDS ${pch})
  endif()
  add_dependencies(${target} ${name})
  # On the sources and not the target, so that each file's own compile command works without it.
  get_target_property(sources ${target} SOURCES)
  set_property(SOURCE ${sources} APPEND PROPERTY COMPILE_OPTIONS -include-pch ${pch})
  set_property(SOURCE ${sources} APPEND PROPERTY OBJECT_DEPENDS ${pch})
endfunction()
