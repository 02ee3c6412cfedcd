# Generated code of every proto/steno/**/*.proto: library steno_proto. Made in the build, never
# checked in.
file(GLOB_RECURSE protos RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS steno/*.proto)
find_program(GRPC_CPP_PLUGIN grpc_cpp_plugin REQUIRED)
set(generated)
foreach(proto ${protos})
  string(REGEX REPLACE "(.*)\\.proto$" "${CMAKE_CURRENT_BINARY_DIR}/\\1" stem ${proto})
  set(outputs ${stem}.pb.cc ${stem}.pb.h)
  set(options --cpp_out=${CMAKE_CURRENT_BINARY_DIR})
  # net/h2 serves the etcd API, which therefore needs messages but no gRPC stubs.
  if(proto MATCHES "^steno/rpc/")
    list(APPEND outputs ${stem}.grpc.pb.cc ${stem}.grpc.pb.h)
    list(APPEND options --grpc_out=${CMAKE_CURRENT_BINARY_DIR} --plugin=protoc-gen-grpc=${GRPC_CPP_PLUGIN})
    set_source_files_properties(${stem}.grpc.pb.cc PROPERTIES COMPILE_OPTIONS -O0)
  endif()
  add_custom_command(
    OUTPUT ${outputs}
    COMMAND protobuf::protoc --proto_path=${CMAKE_CURRENT_SOURCE_DIR} ${options} ${proto}
    DEPENDS ${proto}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
    VERBATIM)
  list(APPEND generated ${outputs})
endforeach()

add_library(steno_proto STATIC ${generated})
target_include_directories(steno_proto SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(steno_proto PUBLIC gRPC::grpc++ protobuf::libprotobuf)
target_compile_options(steno_proto PRIVATE -w)
