#include "kv/store/replicas/bootstrap.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/encoding.h"
#include "base/status_macros.h"
#include "kv/api/id_counters.h"
#include "kv/api/keys.h"
#include "kv/mvcc/mvcc.h"
#include "kv/store/range_log.h"
#include "kv/store/replicas/replica_reaper.h"

namespace steno::store {
namespace {

// Its log may still be there after a crash.
bool WasDestroyed(const storage::Engine& engine, kv::RangeId range) {
  return ReadTombstone(engine, range).valid() && !range::ReadDescriptor(engine, range).has_value();
}

absl::Status CheckRange(const storage::Engine& engine, const storage::RaftLog& log,
                        kv::RangeId range) {
  const std::optional<range::AppliedState> state = range::AppliedState::Read(engine, range);
  const uint64_t applied = state.has_value() ? state->index : 0;
  // What a snapshot brought is ahead of the log until that follows it.
  const uint64_t last = std::max(log.LastIndex(range.value()), applied);
  const uint64_t commit = RangeLog(&log, range, raft::ConfState()).InitialState().hard_state.commit;
  if (commit > last) {
    return absl::DataLossError(
        absl::StrCat("the Raft log ends at ", last, ", and ", commit, " entries were committed"));
  }
  if (applied + 1 < log.FirstIndex(range.value())) {
    return absl::DataLossError(
        absl::StrCat("the state ends at ", applied, ", before the Raft log begins"));
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status CheckStore(const storage::Engine& engine, const storage::RaftLog& log) {
  std::set<kv::RangeId> ranges = {kFirstRange};
  for (const kv::RangeId range : range::RangesIn(engine)) ranges.insert(range);
  bool goes_on = false;  // some log has more than the state
  for (const kv::RangeId range : ranges) {
    if (WasDestroyed(engine, range)) continue;
    RETURN_IF_ERROR(CheckRange(engine, log, range));
    const auto applied = range::AppliedState::Read(engine, range);
    goes_on = goes_on || log.LastIndex(range.value()) > (applied.has_value() ? applied->index : 0);
  }
  for (const uint64_t id : log.Ranges()) {
    if (ranges.contains(kv::RangeId(id)) || log.FirstIndex(id) == 1 || goes_on) continue;
    if (WasDestroyed(engine, kv::RangeId(id))) continue;
    return absl::DataLossError(absl::StrCat("range ", id, " has a Raft log, and no state"));
  }
  return absl::OkStatus();
}

absl::Status EmptyStore(storage::Engine* engine, storage::RaftLog* log, const ReplicaIds& ids) {
  storage::WriteBatch batch;
  for (const auto& [range, id] : ids) range::ReplicaIdRecord::Write(range, id, &batch);
  RETURN_IF_ERROR(engine->Write(std::move(batch)));
  RETURN_IF_ERROR(engine->Flush());
  storage::LogBatch log_batch;
  for (const uint64_t range : log->Ranges()) {
    // The pseudo range of clock_bound.h stays.
    if (kv::RangeId(range).valid()) log_batch.Clear(range);
  }
  return log->Write(std::move(log_batch), /*sync=*/true);
}

absl::Status BootstrapStore(storage::Engine* engine, storage::RaftLog* log, kv::NodeId node,
                            const std::vector<kv::Write>& writes, kv::Timestamp at,
                            const std::vector<kv::Key>& borders) {
  ASSIGN_OR_RETURN(const auto present,
                   engine->Get(storage::Cf::kLocal, kv::keys::RangeDescriptor(kFirstRange)));
  if (present.has_value() || !log->Ranges().empty()) {
    return absl::FailedPreconditionError(
        "the store holds a range already: no cluster begins in it");
  }
  storage::WriteBatch batch;
  for (const kv::Write& write : writes) {
    CHECK(write.value.has_value());
    mvcc::Put(&batch, write.key, at, *write.value);
  }
  if (!borders.empty()) {
    std::string next_id;
    EncodeInt64(static_cast<int64_t>(borders.size()) + 1, &next_id);
    mvcc::Put(&batch, kv::kRangeIds.key(), at, next_id);
  }
  storage::LogBatch log_batch;
  const raft::ReplicaId replica(1);
  range::RangeDescriptor descriptor;
  descriptor.replicas = {{.node = node, .id = replica}};
  descriptor.next_replica_id = replica.value() + 1;
  raft::ConfState conf;
  conf.voters = {replica};
  for (size_t i = 0; i <= borders.size(); ++i) {
    descriptor.id = kv::RangeId(kFirstRange.value() + i);
    descriptor.span = {i == 0 ? kv::keys::kGlobalMin : borders[i - 1],
                       i == borders.size() ? kv::keys::kGlobalMax : borders[i]};
    range::BeginRange(descriptor, conf, &batch);
    BeginLog(descriptor.id, raft::HardState(), &log_batch);
  }
  RETURN_IF_ERROR(engine->Write(std::move(batch)));
  RETURN_IF_ERROR(engine->Flush());
  return log->Write(std::move(log_batch), /*sync=*/true);
}

}  // namespace steno::store
