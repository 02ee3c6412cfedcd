// What gRPC does with Certificates, for those who serve it.
#pragma once

#include <grpcpp/security/credentials.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/server_context.h>

#include <memory>

#include "net/rpc/rpc.h"

namespace steno::rpc {

// For one connection. Outside a node the files are read now; if that fails, so does the connection.
std::shared_ptr<grpc::ChannelCredentials> CredentialsForCalls(const Certificates& certificates);
// Each handshake uses the node's current credentials.
std::shared_ptr<grpc::ServerCredentials> CredentialsForServing(const Certificates& certificates);

enum class Callers { kNodes, kAdministrators };  // nodes are administrators, too
// PermissionDenied for who is none of them. OK without certificates.
grpc::Status CheckCaller(const grpc::CallbackServerContext& context,
                         const Certificates& certificates, Callers allowed);

}  // namespace steno::rpc
