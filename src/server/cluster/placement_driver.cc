#include "server/cluster/placement_driver.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "base/bytes.h"
#include "base/log.h"
#include "kv/cluster/auditor.h"
#include "kv/txn/bulk/load_splitter.h"
#include "server/cluster/placement_policy.h"

namespace steno::server {
namespace {

constexpr int64_t kCalmRoundNs = 1'000'000'000;
constexpr int64_t kBusyRoundNs = 100'000'000;
// While a load waits for its range: between two rounds, and between two of its requests.
constexpr int64_t kLoadRoundNs = 20'000'000;
// A new cluster gets its replicas as soon as its nodes appear.
constexpr int64_t kFormingNs = 10'000'000'000;
// A range that no leader reports for so long has no quorum.
constexpr int64_t kRangeLostNs = 15'000'000'000;
// Reading the policy costs a few microseconds for each record, and so does a plan for each range.
constexpr int64_t kPolicyPeriodNsMin = 2'000'000'000;
constexpr int64_t kPolicyPeriodPerRecordNs = 2'000'000;
constexpr int64_t kTablespacesPeriodNsMin = 200'000'000;
constexpr int64_t kTablespacesPeriodPerRecordNs = 200'000;
// A frozen range can hold the record of a commit that the reads of the settings or the policy wait
// for. So merges are ended without them: once the settings have been unknown for this long, and for
// at most this long after a failed read of the policy.
constexpr int64_t kEndMergesNs = 5'000'000'000;
constexpr int64_t kRoundPerRangeNs = 20'000;

}  // namespace

// What the driver knows while its node leads range 1.
struct PlacementDriver::Term {
  struct StoreLink {
    cluster::PlannerRequest next;
    cluster::StoreReport last;  // without its ranges
    int64_t reported_ns = INT64_MIN / 2;
  };

  Term(uint64_t first_audit, int64_t now_ns) : auditor(first_audit), began_ns(now_ns) {}

  void OnReport(kv::NodeId node, cluster::StoreReport report, int64_t now_ns) {
    StoreLink& link = stores[node];
    link.next.notices = table.OnReport(node, report, now_ns);
    auditor.OnReport(node, report);
    link.next.life = report.life;
    link.next.version = report.version;
    link.reported_ns = now_ns;
    report.led = {};
    link.last = std::move(report);
  }
  bool HasMessages() const {
    return std::ranges::any_of(stores, [](const auto& store) {
      return !store.second.next.orders.empty() || !store.second.next.notices.empty();
    });
  }

  cluster::RangeTable table;
  cluster::Auditor auditor;
  int64_t began_ns;
  std::map<kv::NodeId, StoreLink> stores;
  std::optional<PlacementPolicy> policy;
  // Until they are read, ranges keep the goals in their descriptors, and none merges.
  TablespacePolicy tablespaces;
  std::vector<cluster::NodeFacts> nodes;
  std::set<kv::NodeId> nodes_in_use;
  uint64_t table_version = 0;  // that nodes_in_use is of
  // Whether another plan might differ from the last one, or that one has left work.
  bool needs_plan = true;
  int64_t ends_merges_until_ns = INT64_MIN;
};

PlacementDriver::PlacementDriver(const Context& context, Rng rng)
    : context_(context), started_ns_(context.clock->MonotonicNs()), rng_(rng) {}

PlacementDriver::~PlacementDriver() = default;

void PlacementDriver::Answer(std::string_view question, std::function<void(std::string)> reply) {
  std::optional<cluster::PlannerRequest> request =
      cluster::PlannerRequest::Decode(question.substr(1));
  if (!request.has_value()) return reply("");
  context_.store->OnPlannerRequest(
      *std::move(request),
      [reply = std::move(reply)](const cluster::StoreReport& report) { reply(report.Encode()); });
}

Task<bool> PlacementDriver::PlaceForLoad(kv::Key start, int64_t bytes) {
  ByteWriter w;
  w.U8(static_cast<uint8_t>(kLoadQuestion));
  w.U64(static_cast<uint64_t>(bytes));
  w.String(start);
  const std::string question = w.Take();
  const int64_t until_ns = context_.clock->MonotonicNs() + txn::LoadSplitter::kPatienceNs;
  while (context_.clock->MonotonicNs() < until_ns) {
    // The registry reads range 1 every second, which keeps this up to date.
    const kv::NodeId planner = context_.ranges->Find(context_.ranges->first()).leaseholder;
    Inquiries::Answer answer;
    if (context_.store->range_counts().leads_first) {
      answer = AnswerLoad(question);
    } else if (planner.valid() && planner != context_.self) {
      answer = co_await context_.inquiries->Ask(planner, question);
    }
    if (answer.has_value() && !answer->empty()) co_return true;
    co_await Sleep(kLoadRoundNs);
  }
  co_return false;
}

std::string PlacementDriver::AnswerLoad(std::string_view question) {
  ByteReader in(question.substr(1));
  uint64_t bytes = 0;
  std::string_view start;
  if (!in.U64(&bytes) || !in.String(&start) || bytes > uint64_t{kv::kRangeMaxSize.highest} << 10) {
    return "";
  }
  const int64_t now_ns = context_.clock->MonotonicNs();
  return loads_.Ask(kv::Key(start), static_cast<int64_t>(bytes), now_ns) ? "placed" : "";
}

Task<void> PlacementDriver::Run() {
  std::unique_ptr<Term> term;
  for (;;) {
    int64_t pause_ns = kCalmRoundNs / 2;
    const bool may_run =
        context_.settings->known() || context_.clock->MonotonicNs() - started_ns_ > kEndMergesNs;
    if (may_run && context_.store->range_counts().leads_first) {
      if (term == nullptr)
        term = std::make_unique<Term>(rng_.Next() >> 1, context_.clock->MonotonicNs());
      pause_ns = co_await Round(term.get());
    } else {
      term.reset();
      stats_.in_flight = 0;
    }
    if (context_.clock->MonotonicNs() - started_ns_ < kFormingNs) {
      pause_ns = std::min(pause_ns, kBusyRoundNs);
    }
    co_await loads_.Pause(pause_ns);
  }
}

Task<int64_t> PlacementDriver::Round(Term* term) {
  co_await Exchange(term);
  if (!context_.settings->known()) {
    EndMerges(term);
    co_return kBusyRoundNs;
  }
  if (context_.clock->MonotonicNs() < term->ends_merges_until_ns && EndMerges(term)) {
    co_return kBusyRoundNs;
  }
  const bool has_policy = co_await RefreshPolicy(term);
  const bool has_tablespaces = co_await RefreshTablespaces(term);
  if (!has_policy || !has_tablespaces) {
    term->ends_merges_until_ns = context_.clock->MonotonicNs() + kEndMergesNs;
  }
  const std::optional<kv::NodeRecords> records = context_.registry->records();
  if (!records.has_value() || !term->policy.has_value()) {
    EndMerges(term);
    co_return kBusyRoundNs;
  }
  term->table.Expire(context_.clock->MonotonicNs());
  if (std::exchange(term->table_version, term->table.version()) != term->table.version()) {
    term->nodes_in_use = term->table.NodesInUse();
    term->needs_plan = true;
  }
  std::vector<cluster::NodeFacts> nodes = FactsOfNodes(term, *records);
  if (nodes != term->nodes) term->needs_plan = true;
  term->nodes = std::move(nodes);
  cluster::ExpectedLoads loads = loads_.Current(context_.clock->MonotonicNs());
  const bool load_waits =
      std::ranges::any_of(loads, [](const auto& load) { return load.second.waits; });
  if (term->needs_plan || load_waits) co_await Plan(term, std::move(loads));
  Audit(term);
  co_await UpdateNodeRecords(term, *records);
  const int64_t ranges_ns = static_cast<int64_t>(term->table.size()) * kRoundPerRangeNs;
  if (load_waits) co_return kLoadRoundNs + ranges_ns;
  const int64_t busy_ns = kBusyRoundNs + ranges_ns;
  co_return term->needs_plan || term->HasMessages() ? busy_ns : std::max(busy_ns, kCalmRoundNs);
}

Task<void> PlacementDriver::Exchange(Term* term) {
  std::vector<std::pair<kv::NodeId, Future<Inquiries::Answer>>> asked;
  const auto peers = context_.messenger->Peers();
  for (const auto& [node, status] : peers) {
    if (!status.alive) continue;
    const std::string question = kPlannerQuestion + term->stores[node].next.Encode();
    asked.emplace_back(node, context_.inquiries->Ask(node, question));
  }
  const Promise<cluster::StoreReport> own;
  context_.store->OnPlannerRequest(
      term->stores[context_.self].next,
      [own](cluster::StoreReport report) { own.Set(std::move(report)); });
  for (auto& [node, link] : term->stores) {
    link.next.orders.clear();
    link.next.notices.clear();
  }
  cluster::StoreReport own_report = co_await own.GetFuture();
  term->OnReport(context_.self, std::move(own_report), context_.clock->MonotonicNs());
  for (auto& entry : asked) {
    const Inquiries::Answer answer = co_await std::move(entry.second);
    auto report = answer.has_value() ? cluster::StoreReport::Decode(*answer) : std::nullopt;
    if (!report.has_value()) continue;
    term->OnReport(entry.first, *std::move(report), context_.clock->MonotonicNs());
  }
}

bool PlacementDriver::EndMerges(Term* term) {
  cluster::Plan plan = cluster::PlanEndsOfMerges(
      {.nodes = term->nodes, .ranges = term->table.All(), .now = context_.db->Now()});
  stats_.orders += plan.orders.size();
  for (cluster::PlannedOrder& planned : plan.orders) {
    term->stores[planned.leader].next.orders.push_back(std::move(planned.order));
  }
  return !plan.orders.empty();
}

// If it cannot be read now, the planner goes on with the last one.
Task<bool> PlacementDriver::RefreshPolicy(Term* term) {
  const int64_t now_ns = context_.clock->MonotonicNs();
  if (term->policy.has_value()) {
    const auto records = static_cast<int64_t>(term->table.size() + term->policy->indexes.size());
    const int64_t period_ns = term->needs_plan ? records * kPolicyPeriodPerRecordNs / 8
                                               : records * kPolicyPeriodPerRecordNs;
    if (now_ns - term->policy->read_ns < std::max(kPolicyPeriodNsMin, period_ns)) co_return true;
  }
  kv::KvResult<PlacementPolicy> policy = co_await PlacementPolicy::Read(context_.db, now_ns);
  if (!policy.has_value()) co_return false;
  term->policy = *std::move(policy);
  term->needs_plan = true;
  co_return true;
}

Task<bool> PlacementDriver::RefreshTablespaces(Term* term) {
  const int64_t now_ns = context_.clock->MonotonicNs();
  TablespacePolicy& known = term->tablespaces;
  const int64_t period_ns = std::max(
      kTablespacesPeriodNsMin, std::ssize(known.goals.records) * kTablespacesPeriodPerRecordNs);
  if (!known.goals.read_at.empty() && now_ns - known.read_ns < period_ns) co_return true;
  kv::KvResult<TablespacePolicy> read = co_await TablespacePolicy::Read(context_.db, now_ns);
  if (!read.has_value()) {
    if (!std::exchange(known.goals.read_at, {}).empty()) {
      LOG_WARN("planner: tablespaces cannot be read reason={}", read.error().message);
    }
    co_return false;
  }
  if (known.goals.read_at.empty() || read->goals.records != known.goals.records ||
      read->goals.format != known.goals.format) {
    term->needs_plan = true;
  }
  known = *std::move(read);
  co_return true;
}

std::vector<cluster::NodeFacts> PlacementDriver::FactsOfNodes(
    Term* term, const kv::NodeRecords& records) const {
  const int64_t now_ns = context_.clock->MonotonicNs();
  const int64_t setting_ms = context_.settings->Get(kv::kReplaceAfter);
  const int64_t replace_after_ns = setting_ms == kv::kReplaceAfter.default_value
                                       ? context_.replace_after_ns
                                       : setting_ms * 1'000'000;
  std::map<kv::NodeId, store::PeerStatus> peers = context_.messenger->Peers();
  peers[context_.self].last_heard_ns = now_ns;
  for (const kv::NodeId node : term->nodes_in_use) peers.try_emplace(node);
  for (const auto& [node, record] : records) {
    if (record.status != kv::NodeStatus::kRemoved) peers.try_emplace(node);
  }
  std::vector<cluster::NodeFacts> nodes;
  for (const auto& [node, peer] : peers) {
    const Term::StoreLink& link = term->stores[node];
    const auto found = records.find(node);
    const kv::NodeRecord record = found == records.end() ? kv::NodeRecord() : found->second;
    const bool reachable = now_ns - link.reported_ns < store::Messenger::kAliveNs;
    // A node cannot know of a silence that is longer than its own uptime.
    const int64_t silent_ns = now_ns - std::max(peer.last_heard_ns, started_ns_);
    nodes.push_back(
        {.id = node,
         .locality = reachable ? link.last.locality : record.locality,
         .reachable = reachable,
         .lost = !reachable && (record.status == kv::NodeStatus::kRemoved ||
                                (replace_after_ns != 0 && silent_ns > replace_after_ns)),
         .leaving = record.status != kv::NodeStatus::kActive,
         .accepts = link.last.accepts,
         .damaged = link.last.damaged,
         .disk_percent = link.last.disk_percent});
  }
  return nodes;
}

Task<void> PlacementDriver::Plan(Term* term, cluster::ExpectedLoads loads) {
  PlacementPolicy::Context context{
      .now = context_.db->Now(), .merge_after_us = context_.settings->Get(kv::kMergeAfter) * 1000};
  for (const cluster::NodeFacts& node : term->nodes) {
    context.nodes += node.lost || node.leaving ? 0 : 1;
    if (!node.lost && !node.leaving) context.localities.push_back(node.locality);
    context.reachable_nodes += node.reachable && !node.leaving ? 1 : 0;
  }
  term->tablespaces.goals.empty_orphans = chores_.empty_orphans();
  PlacementPolicy::Chores chores = term->policy->Apply(context, term->tablespaces, &term->table);
  const auto range_bytes_max = static_cast<uint64_t>(context_.settings->Get(kv::kRangeMaxSize))
                               << 10;
  cluster::Plan plan = cluster::MakePlan({.nodes = term->nodes,
                                          .ranges = term->table.All(),
                                          .has_all_ranges = term->table.IsComplete(),
                                          .merged_bytes_max = range_bytes_max / 2,
                                          .now = context.now,
                                          .loads = std::move(loads)});
  loads_.OnPlaced(plan.placed);
  stats_.loads_placed += plan.placed.size();
  term->needs_plan = !plan.orders.empty() || plan.in_flight > 0;
  stats_.orders += plan.orders.size();
  stats_.in_flight = static_cast<uint64_t>(plan.in_flight);
  for (cluster::PlannedOrder& planned : plan.orders) {
    const cluster::Order& order = planned.order;
    if (order.adds_replica()) {
      LOG_INFO("planner: adding a replica range={} node={} replaces={} reason={}",
               order.range.value(), order.node.value(), order.replica.value(), planned.reason);
      term->nodes_in_use.insert(order.node);
      if (order.partner().valid()) term->nodes_in_use.insert(order.partner());
    }
    term->table.OnOrdered(order, context_.clock->MonotonicNs());
    term->stores[planned.leader].next.orders.push_back(std::move(planned.order));
  }
  for (const auto& entry : chores.obsolete) term->policy->boundaries.erase(entry.first);
  Executor* const executor = co_await CurrentExecutor{};
  if (chores_.Start(executor, std::move(chores))) term->needs_plan = true;
}

void PlacementDriver::Audit(Term* term) {
  cluster::AuditStats counted;
  std::optional<cluster::PlannedOrder> audit =
      term->auditor.Advance(&term->table, context_.clock->WallUs(),
                            context_.settings->Get(kv::kAuditInterval) * 1000, &counted);
  if (audit.has_value()) term->stores[audit->leader].next.orders.push_back(std::move(audit->order));
  stats_.audits += counted.audits;
  stats_.audit_differences += counted.differences;
  if (counted.differences > 0) term->needs_plan = true;
}

// A write that fails is tried again in the next round.
Task<void> PlacementDriver::UpdateNodeRecords(Term* term, const kv::NodeRecords& records) {
  for (const cluster::NodeFacts& node : term->nodes) {
    const auto record = records.find(node.id);
    if (node.reachable && (record == records.end() || record->second.locality != node.locality)) {
      static_cast<void>(co_await context_.registry->SetLocality(node.id, node.locality));
    }
    if (record == records.end() || record->second.status != kv::NodeStatus::kDecommissioning)
      continue;
    const bool holds_none =
        !node.reachable || node.damaged || term->stores[node.id].last.replicas == 0;
    // A range that is still unknown by now is lost, and a running node knows what it holds.
    const bool is_certain =
        term->table.IsComplete() || (node.reachable && !node.damaged &&
                                     context_.clock->MonotonicNs() - term->began_ns > kRangeLostNs);
    if (!holds_none || term->nodes_in_use.contains(node.id) || !is_certain) continue;
    const auto marked = co_await context_.registry->MarkRemoved(node.id);
    if (marked.has_value() && marked->status == kv::NodeStatus::kRemoved) {
      LOG_INFO("planner: decommissioned node={}", node.id.value());
    }
  }
}

}  // namespace steno::server
