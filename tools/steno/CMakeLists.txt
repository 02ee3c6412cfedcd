# The one program: one file a subcommand.
file(GLOB commands CONFIGURE_DEPENDS *.cc)
list(FILTER commands EXCLUDE REGEX "/allocator\\.cc$")
# CLI11 takes most of the compile time of each command, so all commands form one translation unit.
set(STENO_UNITY_SIZE 100)
add_library(steno_commands STATIC)
steno_sources(steno_commands ${commands})
steno_precompile(steno_commands FLAGS -O0)
target_include_directories(steno_commands PUBLIC ${CMAKE_SOURCE_DIR}/tools)
target_link_libraries(steno_commands PUBLIC steno_backup steno_import steno_manual steno_migrate
                                            steno_playground steno_server
                                            steno_shell steno_sim steno_workload)

set(version ${CMAKE_CURRENT_BINARY_DIR}/version.cc)
add_executable(steno allocator.cc ${version})
# Looks at each build whether the commit is another one.
add_custom_target(steno_version BYPRODUCTS ${version}
                  COMMAND ${CMAKE_COMMAND} -DNUMBER=${PROJECT_VERSION} -DSOURCE=${CMAKE_SOURCE_DIR}
                          -DARCHIVE=${CMAKE_SOURCE_DIR}/cmake/commit.txt -DOUTPUT=${version}
                          -P ${CMAKE_SOURCE_DIR}/cmake/Version.cmake)
add_dependencies(steno steno_version)
# The linker keeps the first copy of an inline function, so optimized libraries come first.
get_property(optimized GLOBAL PROPERTY STENO_OPTIMIZED_LIBRARIES)
get_property(cold GLOBAL PROPERTY STENO_COLD_LIBRARIES)
target_link_libraries(steno PRIVATE ${optimized} ${cold} steno_commands)
find_library(JEMALLOC jemalloc)
if(JEMALLOC AND NOT STENO_SANITIZE)
  target_link_libraries(steno PRIVATE ${JEMALLOC})
endif()
if(TARGET steno_tsan)
  target_link_libraries(steno PRIVATE steno_tsan)
endif()
if(STENO_PROFILE STREQUAL "generate")
  target_sources(steno PRIVATE ${CMAKE_SOURCE_DIR}/cmake/profile/write_at_exit.cc)
  target_link_options(steno PRIVATE LINKER:--wrap=_exit)
endif()
# Libraries of which no symbol is used would be dependencies of the package.
target_link_options(steno PRIVATE LINKER:--as-needed)
set_target_properties(steno PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
