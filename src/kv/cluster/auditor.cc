#include "kv/cluster/auditor.h"

#include <algorithm>
#include <utility>

#include "base/log.h"

namespace steno::cluster {
namespace {

// An audit is given up after this, plus a microsecond for every 4 bytes of the range.
constexpr int64_t kAuditPatienceUs = 10'000'000;

}  // namespace

void Auditor::OnReport(kv::NodeId node, const StoreReport& report) {
  if (current_.has_value() && report.audit == last_id_) current_->checksums[node] = report.checksum;
}

std::optional<PlannedOrder> Auditor::Begin(const RangeFacts& range, int64_t wall_us,
                                           bool confirms) {
  const range::RangeDescriptor& descriptor = range.descriptor();
  const bool changes = descriptor.frozen || IsMoving(descriptor);
  if (changes || descriptor.replicas.size() < 2 || !range.report.lagging.empty()) {
    return std::nullopt;
  }
  current_ = {
      .range = descriptor.id,
      .generation = descriptor.generation,
      .deadline_us = wall_us + kAuditPatienceUs + static_cast<int64_t>(range.report.bytes / 4),
      .confirms = confirms};
  return PlannedOrder{.leader = range.leader,
                      .order = {.kind = Order::Kind::kAudit,
                                .range = descriptor.id,
                                .generation = descriptor.generation,
                                .audit = ++last_id_},
                      .reason = "audit"};
}

void Auditor::Blame(const Audit& audit, RangeFacts* range) {
  std::map<uint64_t, size_t> votes;
  for (const auto& [node, checksum] : audit.checksums) {
    // Non-voters may all be copies of one corrupt leader.
    const range::ReplicaDescriptor* const replica = range->descriptor().FindNode(node);
    votes[checksum] += replica != nullptr && replica->is_voter() ? 1 : 0;
  }
  const auto most = std::ranges::max_element(votes, {}, [](const auto& v) { return v.second; });
  if (2 * most->second <= CountVoters(range->descriptor())) {
    LOG_ERROR("audit: the replicas differ and none has a majority; run steno check range={}",
              audit.range.value());
    return;
  }
  for (const auto& [node, checksum] : audit.checksums) {
    const range::ReplicaDescriptor* const replica = range->descriptor().FindNode(node);
    if (checksum == most->first || replica == nullptr) continue;
    LOG_ERROR("audit: a replica differs from the others and is replaced range={} node={}",
              audit.range.value(), node.value());
    range->corrupt = replica->id;
    return;
  }
}

std::optional<PlannedOrder> Auditor::Advance(RangeTable* table, int64_t wall_us,
                                             int64_t interval_us, AuditStats* stats) {
  if (current_.has_value()) {
    RangeFacts* const range = table->Find(current_->range);
    const bool stands = range != nullptr && range->descriptor().generation == current_->generation;
    const bool complete =
        stands && current_->checksums.size() == range->descriptor().replicas.size();
    if (stands && !complete && wall_us < current_->deadline_us) return std::nullopt;
    const Audit audit = *std::exchange(current_, std::nullopt);
    if (!complete) return std::nullopt;
    ++stats->audits;
    const uint64_t first = audit.checksums.begin()->second;
    if (std::ranges::any_of(audit.checksums,
                            [first](const auto& c) { return c.second != first; })) {
      if (!audit.confirms) return Begin(*range, wall_us, /*confirms=*/true);
      ++stats->differences;
      Blame(audit, range);
    }
  }
  const std::optional<size_t> due = TakeDueSlot(table->size(), wall_us, interval_us);
  if (!due.has_value()) return std::nullopt;
  return Begin(*table->All()[*due], wall_us, /*confirms=*/false);
}

std::optional<size_t> Auditor::TakeDueSlot(size_t ranges, int64_t wall_us, int64_t interval_us) {
  const int64_t done_us = std::exchange(done_until_us_, wall_us).value_or(wall_us);
  if (interval_us == 0 || ranges == 0) return std::nullopt;
  const auto slots = static_cast<int64_t>(ranges);
  const int64_t slot_us = std::max<int64_t>(1, interval_us / slots);
  int64_t next = (done_us / slot_us) + 1;
  const int64_t overdue = (wall_us / slot_us) - next;
  if (overdue < 0) return std::nullopt;
  // If audits take longer than their slots, they follow each other. Only whole rounds are dropped,
  // so that no range is left out.
  next += overdue / slots * slots;
  done_until_us_ = next * slot_us;
  return static_cast<size_t>(next % slots);
}

}  // namespace steno::cluster
