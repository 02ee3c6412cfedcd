#include <grpcpp/create_channel.h>

#include "base/rng.h"
#include "net/rpc/convert.h"
#include "net/rpc/rpc.h"
#include "net/rpc/security.h"
#include "steno/rpc/v1/rpc.grpc.pb.h"

namespace steno::rpc {
namespace {

// gRPC names what its connection met; this says what that means to who gave the address.
absl::Status Explain(const grpc::Status& status) {
  const std::string text = status.error_message();
  const auto tells = [&text](const char* words) { return text.find(words) != std::string::npos; };
  if (status.error_code() != grpc::StatusCode::UNAVAILABLE) return FromGrpc(status);
  if (tells("Failed parsing HTTP/2") || tells("http1.x server")) {
    return absl::UnavailableError(
        "this is an HTTP port, or a SQL port that does not serve now, as without a quorum; use the "
        "node's --listen port");
  }
  if (tells("handshake") || tells("ertificate") || tells("SSL")) {
    return absl::UnavailableError(
        "no encrypted connection: one side has certificates (--certs-dir) and the other "
        "has none (--insecure), or they are of different authorities, or one has expired");
  }
  if (tells("Connection refused")) return absl::UnavailableError("nobody listens there");
  return FromGrpc(status);
}

}  // namespace

struct AdminClient::Rep {
  std::unique_ptr<v1::Admin::Stub> stub;
  int64_t timeout_ms;
  uint64_t id = Rng::FromEntropy().Next();

  void SetDeadline(grpc::ClientContext* context) const {
    // gRPC takes deadlines of the system's clock only; nothing but this call depends on it.
    context->set_deadline(
        gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC), gpr_time_from_millis(timeout_ms, GPR_TIMESPAN)));
  }
};

AdminClient::AdminClient(const std::string& address, int64_t timeout_ms,
                         const Certificates& certificates)
    : rep_(std::make_unique<Rep>()) {
  grpc::ChannelArguments arguments;
  arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  // The catalog of a backup is one message.
  arguments.SetMaxReceiveMessageSize(-1);
  arguments.SetMaxSendMessageSize(-1);
  rep_->stub = v1::Admin::NewStub(
      grpc::CreateCustomChannel(address, CredentialsForCalls(certificates), arguments));
  rep_->timeout_ms = timeout_ms;
}

AdminClient::~AdminClient() = default;

absl::StatusOr<InitResult> AdminClient::Init(const InitOptions& options) {
  grpc::ClientContext context;
  rep_->SetDeadline(&context);
  v1::InitRequest request;
  request.set_if_needed(options.if_needed);
  request.set_nodes(options.nodes);
  request.set_root_verifier(options.root_verifier);
  request.set_postgres_version(options.postgres_version);
  request.set_postgres_defaults(options.postgres_defaults);
  request.set_locale(options.locale);
  v1::InitResponse response;
  const grpc::Status status = rep_->stub->Init(&context, request, &response);
  if (!status.ok()) return Explain(status);
  return InitResult{.identity = {response.cluster_id(), kv::NodeId(response.node_id())},
                    .existed = response.existed()};
}

absl::StatusOr<InitAnswer> AdminClient::AllowInit(uint64_t asker, bool release) {
  grpc::ClientContext context;
  rep_->SetDeadline(&context);
  v1::AllowInitRequest request;
  request.set_asker(asker);
  request.set_release(release);
  v1::AllowInitResponse response;
  const grpc::Status status = rep_->stub->AllowInit(&context, request, &response);
  if (!status.ok()) return Explain(status);
  return InitAnswer{.instance = response.instance(),
                    .cluster_id = response.cluster_id(),
                    .allowed = response.allowed()};
}

absl::StatusOr<Identity> AdminClient::Join() {
  grpc::ClientContext context;
  rep_->SetDeadline(&context);
  v1::JoinResponse response;
  const grpc::Status status = rep_->stub->Join(&context, v1::JoinRequest(), &response);
  if (!status.ok()) return Explain(status);
  return Identity{response.cluster_id(), kv::NodeId(response.node_id())};
}

absl::StatusOr<GossipReport> AdminClient::Gossip(const GossipReport& known) {
  grpc::ClientContext context;
  rep_->SetDeadline(&context);
  v1::GossipRequest request;
  ToProto(known, &request);
  v1::GossipResponse response;
  const grpc::Status status = rep_->stub->Gossip(&context, request, &response);
  if (!status.ok()) return Explain(status);
  return GossipFromProto(response);
}

absl::Status AdminClient::Decommission(kv::NodeId node, bool cancel) {
  grpc::ClientContext context;
  rep_->SetDeadline(&context);
  v1::DecommissionRequest request;
  request.set_node_id(node.value());
  request.set_cancel(cancel);
  v1::DecommissionResponse response;
  return Explain(rep_->stub->Decommission(&context, request, &response));
}

absl::Status AdminClient::Recover(const RecoverStep& step) {
  grpc::ClientContext context;
  rep_->SetDeadline(&context);
  v1::RecoverRequest request;
  request.set_commit_range(step.commit_range.value());
  request.mutable_adopt_pieces()->Assign(step.adopt.begin(), step.adopt.end());
  for (const kv::NodeId node : step.lost_nodes) request.add_lost_nodes(node.value());
  v1::RecoverResponse response;
  return Explain(rep_->stub->Recover(&context, request, &response));
}

absl::StatusOr<std::vector<std::string>> AdminClient::NameKeys(const std::vector<kv::Key>& keys) {
  grpc::ClientContext context;
  rep_->SetDeadline(&context);
  v1::NameKeysRequest request;
  for (const kv::Key& key : keys) request.add_keys(key);
  v1::NameKeysResponse response;
  const grpc::Status status = rep_->stub->NameKeys(&context, request, &response);
  if (!status.ok()) return Explain(status);
  return std::vector<std::string>(response.names().begin(), response.names().end());
}

absl::StatusOr<ExportAnswer> AdminClient::Export(const ExportQuery& query) {
  grpc::ClientContext context;
  rep_->SetDeadline(&context);
  v1::ExportRequest request;
  request.set_start(query.span.start);
  request.set_end(query.span.end);
  request.set_after(query.after.raw());
  request.set_upto(query.upto.raw());
  request.set_knows_tablespaces(true);
  v1::ExportResponse response;
  const grpc::Status status = rep_->stub->Export(&context, request, &response);
  if (!status.ok()) return Explain(status);
  ExportAnswer answer{.upto = kv::Timestamp(response.upto()),
                      .settled = kv::Timestamp(response.settled()),
                      .page = {}};
  answer.page.versions = std::move(*response.mutable_versions());
  if (!response.resume().empty()) answer.page.resume = response.resume();
  answer.page.cleared = kv::Timestamp(response.cleared());
  return answer;
}

absl::StatusOr<kv::Timestamp> AdminClient::RetentionHorizon(int64_t age_us) {
  grpc::ClientContext context;
  rep_->SetDeadline(&context);
  v1::RetentionHorizonRequest request;
  request.set_age_us(age_us);
  v1::RetentionHorizonResponse response;
  const grpc::Status status = rep_->stub->RetentionHorizon(&context, request, &response);
  if (!status.ok()) return Explain(status);
  return kv::Timestamp(response.horizon());
}

absl::Status AdminClient::Restore(std::string versions, bool last,
                                  std::vector<std::string>* remarks) {
  grpc::ClientContext context;
  rep_->SetDeadline(&context);
  v1::RestoreRequest request;
  request.set_versions(std::move(versions));
  request.set_last(last);
  request.set_client(rep_->id);
  v1::RestoreResponse response;
  const grpc::Status status = rep_->stub->Restore(&context, request, &response);
  if (remarks != nullptr) {
    remarks->insert(remarks->end(), response.remarks().begin(), response.remarks().end());
  }
  return Explain(status);
}

absl::StatusOr<StatusReport> AdminClient::Status() {
  grpc::ClientContext context;
  rep_->SetDeadline(&context);
  v1::StatusResponse response;
  const grpc::Status status = rep_->stub->Status(&context, v1::StatusRequest(), &response);
  if (!status.ok()) return Explain(status);
  return FromProto(response);
}

}  // namespace steno::rpc
