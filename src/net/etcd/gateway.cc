// etcd's HTTP/JSON gateway, /version and /health. The .proto files give each field etcd's name as
// its json_name.
#include <fmt/format.h>
#include <google/protobuf/util/json_util.h>

#include "absl/strings/ascii.h"
#include "base/status_macros.h"
#include "net/etcd/services.h"
#include "steno/etcd/election.pb.h"
#include "steno/etcd/lock.pb.h"

namespace steno::etcd {
namespace {

using Messages = absl::StatusOr<std::vector<std::string>>;

// Protobuf prints fewer levels than it parses, and an answer is one level deeper than its request.
// A deeper request is refused before it runs, because its client could not learn the outcome.
constexpr int kJsonDepthMax = 64;

// Clients may write rangeEnd for range_end, and memberID for member_id. ID and TTL stay.
void AppendFieldName(std::string_view quoted, std::string* out) {
  const bool camel_case = absl::ascii_islower(quoted[1]);
  bool after_capital = false;
  for (const char c : quoted) {
    if (camel_case && absl::ascii_isupper(c) && !after_capital) out->push_back('_');
    after_capital = absl::ascii_isupper(c);
    out->push_back(camel_case ? absl::ascii_tolower(c) : c);
  }
}

// The objects that follow each other in a body. Malformed ones are left for the JSON parser.
Messages SplitObjects(std::string_view body) {
  std::vector<std::string> objects;
  int depth = 0;
  for (size_t at = 0; at < body.size(); ++at) {
    if (depth == 0 && absl::ascii_isspace(body[at])) continue;
    if (objects.empty() || (depth == 0 && objects.back().ends_with('}'))) objects.emplace_back();
    if (body[at] != '"') {
      depth += static_cast<int>(body[at] == '{') - static_cast<int>(body[at] == '}');
      if (depth > kJsonDepthMax) return absl::InvalidArgumentError("request is nested too deeply");
      objects.back() += body[at];
      continue;
    }
    const size_t start = at++;
    while (at < body.size() && body[at] != '"') at += body[at] == '\\' ? 2 : 1;
    const std::string_view quoted = body.substr(start, at + 1 - start);
    const size_t next = body.find_first_not_of(" \t\r\n", at + 1);
    if (next != std::string_view::npos && body[next] == ':') {
      AppendFieldName(quoted, &objects.back());
    } else {
      objects.back() += quoted;
    }
  }
  if (objects.empty()) objects.emplace_back("{}");
  return objects;
}

Messages MessagesOfJson(std::string_view body, google::protobuf::Message* request) {
  std::vector<std::string> messages;
  ASSIGN_OR_RETURN(const std::vector<std::string> objects, SplitObjects(body));
  for (const std::string& object : objects) {
    request->Clear();
    const auto parsed = google::protobuf::util::JsonStringToMessage(object, request);
    if (!parsed.ok()) return absl::InvalidArgumentError(std::string(parsed.message()));
    messages.push_back(request->SerializeAsString());
  }
  return messages;
}

absl::StatusOr<std::string> JsonOfMessage(const std::string& message,
                                          google::protobuf::Message* answer) {
  std::string json;
  if (!answer->ParseFromString(message) ||
      !google::protobuf::util::MessageToJsonString(*answer, &json).ok()) {
    return absl::InternalError("the answer cannot be converted to JSON");
  }
  return json;
}

enum class Answers { kOne, kOnePerRequest, kUntilClosed };

template <typename Request, typename Answer>
void AddRoute(h2::Server* server, const std::string& path, std::string method,
              Answers answers = Answers::kOne) {
  const h2::JsonRoute route{.method = std::move(method),
                            .streams = answers != Answers::kOne,
                            .lingers = answers == Answers::kUntilClosed,
                            .from_json =
                                [](std::string_view body) {
                                  Request request;
                                  return MessagesOfJson(body, &request);
                                },
                            .to_json =
                                [](const std::string& message) {
                                  Answer answer;
                                  return JsonOfMessage(message, &answer);
                                }};
  for (const char* const version : {"/v3/", "/v3beta/"}) server->HandleJson(version + path, route);
}

void AddKeyRoutes(h2::Server* server) {
  const std::string kv = "/etcdserverpb.KV/";
  AddRoute<pb::ReadRequest, pb::ReadAnswer>(server, "kv/range", kv + "Range");
  AddRoute<pb::WriteRequest, pb::WriteAnswer>(server, "kv/put", kv + "Put");
  AddRoute<pb::EraseRequest, pb::EraseAnswer>(server, "kv/deleterange", kv + "DeleteRange");
  AddRoute<pb::KeysRequest, pb::KeysAnswer>(server, "kv/txn", kv + "Txn");
  AddRoute<pb::ForgetRequest, pb::ForgetAnswer>(server, "kv/compaction", kv + "Compact");
  AddRoute<pb::WatchCommand, pb::WatchNews>(server, "watch", "/etcdserverpb.Watch/Watch",
                                            Answers::kUntilClosed);
  const std::string lease = "/etcdserverpb.Lease/";
  AddRoute<pb::GrantRequest, pb::GrantAnswer>(server, "lease/grant", lease + "LeaseGrant");
  AddRoute<pb::RenewRequest, pb::RenewAnswer>(server, "lease/keepalive", lease + "LeaseKeepAlive",
                                              Answers::kOnePerRequest);
  for (const std::string path : {"lease/", "kv/lease/"}) {
    AddRoute<pb::RevokeRequest, pb::RevokeAnswer>(server, path + "revoke", lease + "LeaseRevoke");
    AddRoute<pb::LeaseQuestion, pb::LeaseState>(server, path + "timetolive",
                                                lease + "LeaseTimeToLive");
    AddRoute<pb::ListLeases, pb::LeaseList>(server, path + "leases", lease + "LeaseLeases");
  }
}

void AddLockRoutes(h2::Server* server) {
  namespace lock = v3lockpb;
  namespace vote = v3electionpb;
  AddRoute<lock::TakeRequest, lock::TakeAnswer>(server, "lock/lock", "/v3lockpb.Lock/Lock");
  AddRoute<lock::GiveRequest, lock::GiveAnswer>(server, "lock/unlock", "/v3lockpb.Lock/Unlock");
  const std::string election = "/v3electionpb.Election/";
  AddRoute<vote::RunRequest, vote::RunAnswer>(server, "election/campaign", election + "Campaign");
  AddRoute<vote::SayRequest, vote::SayAnswer>(server, "election/proclaim", election + "Proclaim");
  AddRoute<vote::LeaderQuestion, vote::LeaderAnswer>(server, "election/leader",
                                                     election + "Leader");
  AddRoute<vote::LeaderQuestion, vote::LeaderAnswer>(server, "election/observe",
                                                     election + "Observe", Answers::kUntilClosed);
  AddRoute<vote::ResignRequest, vote::ResignAnswer>(server, "election/resign", election + "Resign");
}

// A page whose method answers with JSON itself.
void AddPage(h2::Server* server, const std::string& path, h2::Method method) {
  server->Handle(path, std::move(method));
  server->HandleJson(path,
                     {.method = path,
                      .is_get = true,
                      .from_json = [](std::string_view) { return std::vector<std::string>(1); },
                      .to_json = [](const std::string& json) { return json; }});
}

Task<void> TellHealth(const Host* host, CallPtr call) {
  coord::Coordination* const all = host->coordination();
  if (all == nullptr) co_return call->Finish(NoLeader());
  const auto last = co_await all->keys.Last();
  if (!last.has_value()) co_return call->Finish(NoLeader());
  call->Finish(absl::OkStatus(), R"({"health":"true","reason":""})");
}

}  // namespace

void AddGateway(Host* host, h2::Server* server) {
  AddKeyRoutes(server);
  AddLockRoutes(server);
  AddRoute<pb::ListMembers, pb::Members>(server, "cluster/member/list",
                                         "/etcdserverpb.Cluster/MemberList");
  const std::string maintenance = "/etcdserverpb.Maintenance/";
  AddRoute<pb::StatusQuestion, pb::ServerStatus>(server, "maintenance/status",
                                                 maintenance + "Status");
  AddRoute<pb::AlarmRequest, pb::AlarmAnswer>(server, "maintenance/alarm", maintenance + "Alarm");
  AddRoute<pb::DefragmentRequest, pb::DefragmentAnswer>(server, "maintenance/defragment",
                                                        maintenance + "Defragment");
  AddPage(server, "/version", [](const CallPtr& call, const std::string&) {
    call->Finish(absl::OkStatus(), fmt::format(R"({{"etcdserver":"{}","etcdcluster":"{}"}})",
                                               kServerVersion, kClusterVersion));
  });
  AddPage(server, "/health", [host](CallPtr call, const std::string&) {
    host->Spawn(TellHealth(host, std::move(call)));
  });
}

}  // namespace steno::etcd
