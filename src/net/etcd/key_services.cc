// KV, Cluster and Maintenance.
#include <map>
#include <type_traits>

#include "coord/records.h"
#include "net/etcd/services.h"

namespace steno::etcd {
namespace {

// --- KV ---

// Transactions of one operation answer by what that gives.
template <typename Answer, typename Out>
void Give(const coord::TxnAnswer& answer, Out* out) {
  ToProto(std::get<Answer>(answer.answers[0]), out);
}
template <>
void Give<coord::TxnAnswer>(const coord::TxnAnswer& answer, pb::KeysAnswer* out) {
  ToProto(answer, out);
}

// A change: it waits for no coroutine of its own, as there may be thousands at once.
template <typename Request, typename Answer, typename Out>
void AddChange(Host* host, h2::Server* server, std::string path) {
  server->Handle(std::move(path), [host](CallPtr call, const std::string& message) {
    Request request;
    if (!request.ParseFromString(message)) return call->Finish(NoSuchMessage());
    coord::Coordination* const all = host->coordination();
    if (all == nullptr) return call->Finish(NoLeader());
    coord::TxnOp txn;
    if constexpr (std::is_same_v<Answer, coord::TxnAnswer>) {
      txn = FromProto(request);
    } else {
      txn = Alone(FromProto(request));
    }
    auto done = [host, call](const coord::KeysResult<coord::TxnAnswer>& answer) {
      if (!answer.has_value()) return call->Finish(ToStatus(answer.error()));
      Out out;
      host->Fill(answer->revision, out.mutable_header());
      Give<Answer>(*answer, &out);
      call->Finish(absl::OkStatus(), out.SerializeAsString());
    };
    if (coord::Writes(txn)) return all->Submit(std::move(txn), std::move(done));
    const auto read = [](coord::Keys* keys, coord::TxnOp wanted, auto give) -> Task<void> {
      give(co_await keys->Run(std::move(wanted)));
    };
    host->Spawn(read(&all->keys, std::move(txn), std::move(done)));
  });
}

Task<absl::Status> Read(const Host* host, Asked<pb::ReadRequest> asked, pb::ReadAnswer* out) {
  coord::RangeOp op = FromProto(asked.request);
  if (op.range.key.empty()) co_return ToStatus({coord::Problem::kNoKey, ""});
  const bool known = pb::ReadRequest::Order_IsValid(asked.request.order()) &&
                     pb::ReadRequest::Target_IsValid(asked.request.target());
  if (!known) co_return absl::InvalidArgumentError("etcdserver: invalid sort option");
  coord::KeysResult<coord::TxnAnswer> answer = coord::TxnAnswer();
  if (op.revision > 0) {
    answer = co_await asked.all->keys.ReadAt(std::move(op));
  } else {
    answer = co_await asked.all->keys.Run(Alone(std::move(op)));
  }
  if (!answer.has_value()) co_return ToStatus(answer.error());
  host->Fill(answer->revision, out->mutable_header());
  Give<coord::RangeAnswer>(*answer, out);
  co_return absl::OkStatus();
}

void AddKv(Host* host, h2::Server* server) {
  const std::string kv = "/etcdserverpb.KV/";
  AddCall<pb::ReadRequest, pb::ReadAnswer>(
      host, server, kv + "Range",
      [host](Asked<pb::ReadRequest> asked, pb::ReadAnswer* out) { return Read(host, asked, out); });
  AddChange<pb::WriteRequest, coord::PutAnswer, pb::WriteAnswer>(host, server, kv + "Put");
  AddChange<pb::EraseRequest, coord::DeleteAnswer, pb::EraseAnswer>(host, server,
                                                                    kv + "DeleteRange");
  AddChange<pb::KeysRequest, coord::TxnAnswer, pb::KeysAnswer>(host, server, kv + "Txn");
  AddCall<pb::ForgetRequest, pb::ForgetAnswer>(
      host, server, kv + "Compact",
      [host](Asked<pb::ForgetRequest> asked, pb::ForgetAnswer* out) -> Task<absl::Status> {
        const auto done = co_await asked.all->keys.Compact(asked.request.revision());
        if (!done.has_value()) co_return ToStatus(done.error());
        co_return co_await FillNow(host, asked.all, out->mutable_header());
      });
}

// --- Cluster and Maintenance ---

// Clients look here for other addresses to fail over to.
Task<absl::Status> ListMembers(const Host* host, Asked<pb::ListMembers> asked, pb::Members* out) {
  const absl::Status filled = co_await FillNow(host, asked.all, out->mutable_header());
  if (!filled.ok()) co_return filled;
  std::map<kv::NodeId, std::string> urls = co_await asked.all->directory.OtherUrls();
  urls[host->options.identity().node] = host->url();
  for (const auto& [node, url] : urls) {
    pb::Member* const member = out->add_members();
    member->set_id(node.value());
    member->set_name("n" + std::to_string(node.value()));
    // Nodes do not speak etcd's peer protocol, but clients expect every member to have such a URL.
    member->add_peers(url);
    member->add_clients(url);
  }
  co_return absl::OkStatus();
}

Task<absl::Status> TellStatus(const Host* host, Asked<pb::StatusQuestion> asked,
                              pb::ServerStatus* out) {
  const absl::Status filled = co_await FillNow(host, asked.all, out->mutable_header());
  if (!filled.ok()) co_return filled;
  out->set_version(kServerVersion);
  // Each node answers for the whole cluster, so each is its own leader.
  out->set_leader(out->header().member());
  out->set_term(out->header().term());
  out->set_index(static_cast<uint64_t>(out->header().revision()));
  out->set_applied(out->index());
  const auto ranges = co_await asked.all->db->Ranges(coord::AllKeyRows());
  if (!ranges.has_value()) co_return NoLeader();
  for (const kv::RangeInfo& range : *ranges) out->set_bytes(out->bytes() + range.bytes);
  out->set_bytes_in_use(out->bytes());
  co_return absl::OkStatus();
}

// There is never an alarm.
Task<absl::Status> TellAlarms(const Host* host, Asked<pb::AlarmRequest> asked,
                              pb::AlarmAnswer* out) {
  if (asked.request.action() == pb::AlarmRequest::ACTIVATE) {
    co_return ToStatus({coord::Problem::kNotSupported, "alarms cannot be activated"});
  }
  co_return co_await FillNow(host, asked.all, out->mutable_header());
}

}  // namespace

void AddKeyServices(Host* host, h2::Server* server) {
  AddKv(host, server);
  AddCall<pb::ListMembers, pb::Members>(host, server, "/etcdserverpb.Cluster/MemberList",
                                        [host](Asked<pb::ListMembers> asked, pb::Members* out) {
                                          return ListMembers(host, asked, out);
                                        });
  // Clients that were given a name go on without one.
  server->Handle("/etcdserverpb.Auth/Authenticate", [](const CallPtr& call, const std::string&) {
    call->Finish(absl::FailedPreconditionError("etcdserver: authentication is not enabled"));
  });
  const std::string maintenance = "/etcdserverpb.Maintenance/";
  AddCall<pb::StatusQuestion, pb::ServerStatus>(
      host, server, maintenance + "Status",
      [host](Asked<pb::StatusQuestion> asked, pb::ServerStatus* out) {
        return TellStatus(host, asked, out);
      });
  AddCall<pb::AlarmRequest, pb::AlarmAnswer>(
      host, server, maintenance + "Alarm",
      [host](auto asked, pb::AlarmAnswer* out) { return TellAlarms(host, asked, out); });
  // There is nothing to defragment.
  AddCall<pb::DefragmentRequest, pb::DefragmentAnswer>(
      host, server, maintenance + "Defragment", [host](auto asked, pb::DefragmentAnswer* out) {
        return FillNow(host, asked.all, out->mutable_header());
      });
}

}  // namespace steno::etcd
