# Compiler settings that hold for every target, and the three that presets choose between:
# STENO_SANITIZE (empty, "address,undefined", "thread") and STENO_FUZZ (libFuzzer targets).
set(STENO_SANITIZE "" CACHE STRING "Sanitizers to build with: empty, address,undefined or thread")
option(STENO_FUZZ "Build the libFuzzer targets" OFF)
# A unit of the SQL layer spends as long on its headers as on eight sources.
set(STENO_UNITY_SIZE 24 CACHE STRING "Average sources per translation unit; 1 compiles each on its own")

add_compile_options(-Wall -Wextra -Werror -Wno-unused-parameter -Werror=switch
                    -Wno-missing-field-initializers -fno-omit-frame-pointer
                    # libstdc++ 12 marks a function that its own stable_sort uses.
                    -Wno-deprecated-declarations)
if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
  add_compile_options(-Wthread-safety -fcolor-diagnostics)
endif()

# Replicas must compute the same results on every processor. On ARM `char` is unsigned by default, and
# a fused multiply-add rounds differently.
add_compile_options(-fsigned-char -ffp-contract=off)

if(STENO_SANITIZE)
  add_compile_options(-fsanitize=${STENO_SANITIZE} -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${STENO_SANITIZE})
  # What the sanitizers cannot see: an empty optional that is read, an index past the end.
  # It is an option because the precompiled header gets those, and no definitions.
  add_compile_options(-D_GLIBCXX_ASSERTIONS)
endif()
if(STENO_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()

find_program(MOLD mold)
if(MOLD)
  add_link_options(-fuse-ld=mold)
  # The linker keeps the first copy of an inline function. A test's own objects are neither optimized
  # nor sanitized, so they go last. Unlike GNU ld, mold finds symbols in earlier libraries.
  set(CMAKE_CXX_LINK_EXECUTABLE
      "<CMAKE_CXX_COMPILER> <FLAGS> <CMAKE_CXX_LINK_FLAGS> <LINK_FLAGS> -o <TARGET> <LINK_LIBRARIES> <OBJECTS>")
endif()

# Profile-guided optimization, for the modules that are compiled with -O2.
set(STENO_PROFILE "" CACHE STRING "Empty, `generate`, or the profile to optimize with")
if(STENO_PROFILE STREQUAL "generate")
  set(STENO_PROFILE_FLAGS -fprofile-generate)
  # mold 1.10 can crash on instrumented objects.
  add_link_options(-fprofile-generate -fuse-ld=lld)
elseif(STENO_PROFILE)
  # Users run code that the training does not, so it must not be optimized for size.
  set(STENO_PROFILE_FLAGS -fprofile-use=${STENO_PROFILE} -mllvm=-pgso=false -Wno-backend-plugin)
endif()

# Paths in messages and debug information are relative to the checkout.
add_compile_options(-ffile-prefix-map=${CMAKE_SOURCE_DIR}/=)
# Everywhere, since a precompiled header fits only if the language options are the same.
add_compile_options(-pthread)

# The environment for long jobs that allocate much. Clang takes a sixth less time with jemalloc and
# huge pages. It stays empty if the dynamic linker complains about the library.
set(STENO_FAST_MALLOC LD_PRELOAD=libjemalloc.so.2 MALLOC_CONF=thp:always)
execute_process(COMMAND ${CMAKE_COMMAND} -E env ${STENO_FAST_MALLOC} ${CMAKE_CXX_COMPILER} --version
                RESULT_VARIABLE preload_status ERROR_VARIABLE preload_errors OUTPUT_QUIET)
if(NOT preload_status EQUAL 0 OR preload_errors)
  set(STENO_FAST_MALLOC)
endif()
set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env ${STENO_FAST_MALLOC})

find_program(CCACHE ccache)
if(CCACHE)
  # Two checkouts share what they compile: paths below the source directory do not count. Without
  # the sloppiness ccache does not reuse what was compiled with a precompiled header.
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER CCACHE_BASEDIR=${CMAKE_SOURCE_DIR}
      CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1
      CCACHE_SLOPPINESS=pch_defines,time_macros ${CCACHE})
endif()
