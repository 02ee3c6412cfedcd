// RpcServer: the receiving side of Admin calls.
//
// Connections are accepted by tcp::Listener and handed to gRPC, whose own listener gives up for
// good when the process has once run out of files.
#include <grpcpp/server.h>
#include <grpcpp/server_builder.h>
#include <unistd.h>

#include <memory>
#include <utility>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "absl/time/clock.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "net/rpc/convert.h"
#include "net/rpc/lent_sockets.h"
#include "net/rpc/rpc.h"
#include "net/rpc/security.h"
#include "net/tcp/address.h"
#include "net/tcp/deadline.h"
#include "net/tcp/socket.h"
#include "net/tcp/waiting_room.h"
#include "runtime/asio_executor.h"
#include "runtime/task.h"
#include "steno/rpc/v1/rpc.grpc.pb.h"

namespace steno::rpc {
namespace {

// "PRI * HTTP/2.0", and how TLS begins.
constexpr char kFirstOfHttp2 = 'P';
constexpr char kFirstOfTls = 0x16;

// Whoever reaches the port takes no more of the process's files than these connections that have
// said nothing yet, and those that gRPC has.
constexpr size_t kSilentMax = 32;
// For the first byte, and again for the handshake. The caller may be far away or busy.
constexpr int kHandshakeMsMax = 5'000;

// Decides who may call, and keeps the connections of those who may.
struct Gate {
  grpc::Status Check(const grpc::CallbackServerContext& context, Callers allowed) const {
    grpc::Status status = CheckCaller(context, certificates, allowed);
    if (status.ok()) lent->Authorize(context.peer());
    return status;
  }

  Certificates certificates;
  LentSockets* lent = nullptr;
};

class AdminService : public v1::Admin::CallbackService {
 public:
  AdminService(AdminHandlers handlers, Gate gate)
      : handlers_(std::move(handlers)), gate_(std::move(gate)) {}

  grpc::ServerUnaryReactor* Init(grpc::CallbackServerContext* context,
                                 const v1::InitRequest* request,
                                 v1::InitResponse* response) override {
    if (auto* refusal = Refuse(context, Callers::kAdministrators)) return refusal;
    grpc::ServerUnaryReactor* reactor = context->DefaultReactor();
    handlers_.init({.if_needed = request->if_needed(),
                    .nodes = request->nodes(),
                    .root_verifier = request->root_verifier(),
                    .postgres_version = request->postgres_version(),
                    .postgres_defaults = request->postgres_defaults(),
                    .locale = request->locale()},
                   [=](absl::StatusOr<InitResult> result) {
                     if (result.ok()) {
                       response->set_cluster_id(result->identity.cluster_id);
                       response->set_node_id(result->identity.node.value());
                       response->set_existed(result->existed);
                     }
                     reactor->Finish(ToGrpc(result.status()));
                   });
    return reactor;
  }
  grpc::ServerUnaryReactor* AllowInit(grpc::CallbackServerContext* context,
                                      const v1::AllowInitRequest* request,
                                      v1::AllowInitResponse* response) override {
    if (auto* refusal = Refuse(context, Callers::kNodes)) return refusal;
    grpc::ServerUnaryReactor* reactor = context->DefaultReactor();
    handlers_.allow_init(request->asker(), request->release(),
                         [=](absl::StatusOr<InitAnswer> answer) {
                           if (answer.ok()) {
                             response->set_instance(answer->instance);
                             response->set_cluster_id(answer->cluster_id);
                             response->set_allowed(answer->allowed);
                           }
                           reactor->Finish(ToGrpc(answer.status()));
                         });
    return reactor;
  }
  grpc::ServerUnaryReactor* Join(grpc::CallbackServerContext* context, const v1::JoinRequest*,
                                 v1::JoinResponse* response) override {
    if (auto* refusal = Refuse(context, Callers::kNodes)) return refusal;
    grpc::ServerUnaryReactor* reactor = context->DefaultReactor();
    handlers_.join([=](absl::StatusOr<Identity> identity) {
      if (identity.ok()) {
        response->set_cluster_id(identity->cluster_id);
        response->set_node_id(identity->node.value());
      }
      reactor->Finish(ToGrpc(identity.status()));
    });
    return reactor;
  }
  grpc::ServerUnaryReactor* Gossip(grpc::CallbackServerContext* context,
                                   const v1::GossipRequest* request,
                                   v1::GossipResponse* response) override {
    if (auto* refusal = Refuse(context, Callers::kNodes)) return refusal;
    grpc::ServerUnaryReactor* reactor = context->DefaultReactor();
    handlers_.gossip(GossipFromProto(*request), [=](absl::StatusOr<GossipReport> report) {
      if (report.ok()) ToProto(*report, response);
      reactor->Finish(ToGrpc(report.status()));
    });
    return reactor;
  }
  grpc::ServerUnaryReactor* Status(grpc::CallbackServerContext* context, const v1::StatusRequest*,
                                   v1::StatusResponse* response) override {
    if (auto* refusal = Refuse(context, Callers::kAdministrators)) return refusal;
    grpc::ServerUnaryReactor* reactor = context->DefaultReactor();
    handlers_.status([=](absl::StatusOr<StatusReport> report) {
      if (report.ok()) ToProto(*report, response);
      reactor->Finish(ToGrpc(report.status()));
    });
    return reactor;
  }

  grpc::ServerUnaryReactor* Decommission(grpc::CallbackServerContext* context,
                                         const v1::DecommissionRequest* request,
                                         v1::DecommissionResponse*) override {
    if (auto* refusal = Refuse(context, Callers::kAdministrators)) return refusal;
    grpc::ServerUnaryReactor* reactor = context->DefaultReactor();
    handlers_.decommission(
        kv::NodeId(request->node_id()), request->cancel(),
        [reactor](const absl::Status& status) { reactor->Finish(ToGrpc(status)); });
    return reactor;
  }
  grpc::ServerUnaryReactor* Recover(grpc::CallbackServerContext* context,
                                    const v1::RecoverRequest* request,
                                    v1::RecoverResponse*) override {
    if (auto* refusal = Refuse(context, Callers::kAdministrators)) return refusal;
    grpc::ServerUnaryReactor* reactor = context->DefaultReactor();
    RecoverStep step{.commit_range = kv::RangeId(request->commit_range()),
                     .adopt = {request->adopt_pieces().begin(), request->adopt_pieces().end()}};
    if (step.adopt.empty() && !request->adopt().empty()) step.adopt = {request->adopt()};
    for (const uint32_t node : request->lost_nodes()) step.lost_nodes.emplace_back(node);
    handlers_.recover(std::move(step),
                      [reactor](const absl::Status& status) { reactor->Finish(ToGrpc(status)); });
    return reactor;
  }
  grpc::ServerUnaryReactor* NameKeys(grpc::CallbackServerContext* context,
                                     const v1::NameKeysRequest* request,
                                     v1::NameKeysResponse* response) override {
    if (auto* refusal = Refuse(context, Callers::kAdministrators)) return refusal;
    grpc::ServerUnaryReactor* reactor = context->DefaultReactor();
    handlers_.name_keys({request->keys().begin(), request->keys().end()},
                        [=](absl::StatusOr<std::vector<std::string>> names) {
                          if (names.ok())
                            response->mutable_names()->Add(names->begin(), names->end());
                          reactor->Finish(ToGrpc(names.status()));
                        });
    return reactor;
  }
  grpc::ServerUnaryReactor* Export(grpc::CallbackServerContext* context,
                                   const v1::ExportRequest* request,
                                   v1::ExportResponse* response) override {
    if (auto* refusal = Refuse(context, Callers::kAdministrators)) return refusal;
    grpc::ServerUnaryReactor* reactor = context->DefaultReactor();
    if (!request->knows_tablespaces()) {
      reactor->Finish({grpc::StatusCode::FAILED_PRECONDITION,
                       "only `steno backup` of release 0.5 or later can back up this cluster"});
      return reactor;
    }
    handlers_.export_page({.span = {request->start(), request->end()},
                           .after = kv::Timestamp(request->after()),
                           .upto = kv::Timestamp(request->upto())},
                          [=](absl::StatusOr<ExportAnswer> answer) {
                            if (answer.ok()) {
                              response->set_upto(answer->upto.raw());
                              response->set_settled(answer->settled.raw());
                              response->set_versions(std::move(answer->page.versions));
                              response->set_resume(answer->page.resume.value_or(""));
                              response->set_cleared(answer->page.cleared.raw());
                            }
                            reactor->Finish(ToGrpc(answer.status()));
                          });
    return reactor;
  }
  grpc::ServerUnaryReactor* RetentionHorizon(grpc::CallbackServerContext* context,
                                             const v1::RetentionHorizonRequest* request,
                                             v1::RetentionHorizonResponse* response) override {
    if (auto* refusal = Refuse(context, Callers::kAdministrators)) return refusal;
    grpc::ServerUnaryReactor* reactor = context->DefaultReactor();
    handlers_.retention_horizon(std::max<int64_t>(request->age_us(), 0),
                                [=](absl::StatusOr<kv::Timestamp> horizon) {
                                  if (horizon.ok()) response->set_horizon(horizon->raw());
                                  reactor->Finish(ToGrpc(horizon.status()));
                                });
    return reactor;
  }
  grpc::ServerUnaryReactor* Restore(grpc::CallbackServerContext* context,
                                    const v1::RestoreRequest* request,
                                    v1::RestoreResponse* response) override {
    if (auto* refusal = Refuse(context, Callers::kAdministrators)) return refusal;
    grpc::ServerUnaryReactor* reactor = context->DefaultReactor();
    handlers_.restore(request->versions(), request->last(), request->client(),
                      [=](absl::StatusOr<std::vector<std::string>> remarks) {
                        if (remarks.ok()) {
                          for (const std::string& remark : *remarks) response->add_remarks(remark);
                        }
                        reactor->Finish(ToGrpc(remarks.status()));
                      });
    return reactor;
  }

 private:
  // The answer to who may not make the call; null: he may.
  grpc::ServerUnaryReactor* Refuse(grpc::CallbackServerContext* context, Callers allowed) const {
    const grpc::Status caller = gate_.Check(*context, allowed);
    if (caller.ok()) return nullptr;
    grpc::ServerUnaryReactor* reactor = context->DefaultReactor();
    reactor->Finish(caller);
    return reactor;
  }

  const AdminHandlers handlers_;
  const Gate gate_;
};

}  // namespace

struct RpcServer::Rep {
  Rep(AsioExecutor* on, bool encrypted, TakeSocket other)
      : executor(on),
        listener(on),
        first_of_grpc(encrypted ? kFirstOfTls : kFirstOfHttp2),
        take_other(std::move(other)) {}

  Task<void> AcceptLoop() {
    while (std::shared_ptr<tcp::Socket> socket = co_await listener.Accept()) {
      if (take_other) {
        tasks.Spawn(executor, Sort(std::move(socket)));
      } else {
        GiveToGrpc(socket.get());
      }
    }
  }

  // Who connects speaks first.
  Task<void> Sort(std::shared_ptr<tcp::Socket> accepted) {
    const std::shared_ptr<tcp::Socket> socket = std::move(accepted);
    tcp::WaitingRoom::Place place;
    {
      absl::MutexLock lock(&mu);
      if (stopped) co_return;
      place = silent.Enter(socket.get());
    }
    char first = 0;
    ssize_t heard;
    {
      const tcp::Deadline deadline(executor, socket, kHandshakeMsMax);
      heard = co_await socket->Peek(&first, 1);
    }
    place.reset();
    if (heard != 1) co_return;
    if (first == first_of_grpc) {
      GiveToGrpc(socket.get());
    } else {
      take_other(socket);
    }
  }

  void GiveToGrpc(tcp::Socket* socket) {
    grpc::experimental::ExternalConnectionAcceptor::NewConnectionParameters connection;
    const std::string peer = socket->peer();
    connection.fd = socket->Release();
    const bool was_full = std::exchange(full, !lent.Add(connection.fd, peer));
    if (!full) return acceptor->HandleNewConnection(&connection);
    ::close(connection.fd);
    if (!was_full) LOG_WARN("rpc: too many connections, more are refused peer={}", peer);
  }

  void Stop() {
    listener.Close();
    {
      absl::MutexLock lock(&mu);
      stopped = true;
    }
    while (silent.EvictOne()) continue;
    while (tasks.size() > 0) absl::SleepFor(absl::Milliseconds(1));
  }

  LentSockets lent;  // outlives the service
  std::unique_ptr<AdminService> admin;
  std::unique_ptr<grpc::experimental::ExternalConnectionAcceptor> acceptor;
  std::unique_ptr<grpc::Server> server;
  AsioExecutor* const executor;
  tcp::Listener listener;
  const char first_of_grpc;
  const TakeSocket take_other;
  bool full = false;  // the executor's thread's
  absl::Mutex mu;
  bool stopped ABSL_GUARDED_BY(mu) = false;
  tcp::WaitingRoom silent{kSilentMax};  // have not spoken yet
  TaskScope tasks;
};

RpcServer::RpcServer(std::unique_ptr<Rep> rep) : rep_(std::move(rep)) {}

absl::StatusOr<std::unique_ptr<RpcServer>> RpcServer::Start(const std::string& address,
                                                            AsioExecutor* executor,
                                                            const Certificates& certificates,
                                                            AdminHandlers handlers,
                                                            TakeSocket take_other) {
  ASSIGN_OR_RETURN(const tcp::HostPort parsed, tcp::ParseHostPort(address));
  auto rep = std::make_unique<Rep>(executor, !certificates.empty(), std::move(take_other));
  RETURN_IF_ERROR(rep->listener.Listen(parsed.host, parsed.port));
  rep->admin = std::make_unique<AdminService>(std::move(handlers), Gate{certificates, &rep->lent});
  grpc::ServerBuilder builder;
  builder.SetMaxReceiveMessageSize(-1);
  builder.SetMaxSendMessageSize(-1);
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MIN_RECV_PING_INTERVAL_WITHOUT_DATA_MS, 1000);
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MAX_PING_STRIKES, 0);
  builder.AddChannelArgument(GRPC_ARG_SERVER_HANDSHAKE_TIMEOUT_MS, kHandshakeMsMax);
  rep->acceptor = builder.experimental().AddExternalConnectionAcceptor(
      grpc::ServerBuilder::experimental_type::ExternalConnectionType::FROM_FD,
      CredentialsForServing(certificates));
  builder.RegisterService(rep->admin.get());
  rep->server = builder.BuildAndStart();
  if (rep->server == nullptr) return absl::InternalError("gRPC does not start");
  rep->tasks.Spawn(rep->executor, rep->AcceptLoop());
  return std::unique_ptr<RpcServer>(new RpcServer(std::move(rep)));
}

RpcServer::~RpcServer() {
  Stop();
}
int RpcServer::port() const {
  return rep_->listener.port();
}

void RpcServer::Stop() {
  rep_->Stop();
  rep_->server->Shutdown(
      gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC), gpr_time_from_millis(200, GPR_TIMESPAN)));
}

}  // namespace steno::rpc
