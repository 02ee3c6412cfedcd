#include "kv/range/apply/applier.h"

#include <algorithm>
#include <iterator>

#include "base/check.h"
#include "kv/range/apply/command.h"

namespace steno::range {
namespace {

// A split copies what the entries before it have left in the engine, and those behind it belong to
// the left range. An SST is ingested ahead of the batch that goes with it.
bool MustBeAppliedAlone(const raft::Entry& entry) {
  return IsSplit(entry) || IsSst(entry) || IsAdminCommand(entry);
}

bool IsMember(const ReplicaParts& parts) {
  return parts.state.descriptor().FindNode(parts.options.node) != nullptr;
}

}  // namespace

void Applier::Apply(std::vector<raft::Entry> entries) {
  if (entries.empty()) return;
  CHECK(queued_.empty());
  CutAtExclusiveEntry(&entries);
  uint64_t bytes = 0;
  for (const raft::Entry& entry : entries) bytes += raft::PayloadBytes(entry.data);
  writes_split_ = IsSplit(entries.front());
  storage::Engine* const engine = parts_.options.engine;
  const bool may_block = bytes > parts_.options.apply_here_bytes_max ||
                         MustBeAppliedAlone(entries.front()) || engine->MayStall();
  const bool was_member = IsMember(parts_);
  const std::shared_ptr<DecodedCommand> command =
      parts_.state.Begin(std::move(entries), [this](const raft::Entry& entry) {
        // Followers use the old voters until they hear of the commit. If the leader fails before
        // that, a new voter cannot help them to elect another.
        parts_.raft.SpreadCommit();
        return parts_.raft.ApplyConfChange(entry);
      });
  if (was_member && !IsMember(parts_)) {
    ReplicaIdRecord::Write(parts_.options.range, parts_.options.id, &command->batch);
  }
  if (may_block) return WriteInBackground(command);
  const absl::Status written = parts_.state.Write(command.get(), engine, parts_.NowNs());
  if (!written.ok()) return parts_.host().OnDiskFailure(written);
  OnWritten(*command);
}

void Applier::CutAtExclusiveEntry(std::vector<raft::Entry>* entries) {
  const auto alone = std::ranges::find_if(*entries, MustBeAppliedAlone);
  if (alone == entries->end()) return;
  // So that the other replicas start the right range, or freeze, at the same time.
  if (!IsSst(*alone)) parts_.raft.SpreadCommit();
  const auto end = alone == entries->begin() ? std::next(alone) : alone;
  queued_.assign(std::make_move_iterator(end), std::make_move_iterator(entries->end()));
  entries->erase(end, entries->end());
}

void Applier::WriteInBackground(const std::shared_ptr<DecodedCommand>& command) {
  parts_.state.HandOff(command.get());
  auto status = std::make_shared<absl::Status>();
  Work write = [command, status, engine = parts_.options.engine] {
    *status = command->WriteInBackground(engine);
  };
  Work done = [this, command, status] {
    if (absl::IsDataLoss(*status) && command->admin.has_value()) {
      return parts_.host().OnStateMissing(*status);
    }
    if (!status->ok()) return parts_.host().OnDiskFailure(*status);
    OnWritten(*command);
    parts_.host().RaftHasWork(parts_.options.range);
  };
  const raft::Entry& first = command->entries.front();
  if (IsSplit(first) || IsAdminCommand(first)) {
    parts_.host().RunRangeChange(std::move(write), std::move(done));
  } else {
    parts_.host().RunBlocking(std::move(write), std::move(done));
  }
}

void Applier::OnWritten(const DecodedCommand& command) {
  writes_split_ = false;
  on_written_(command);
  if (!queued_.empty()) Apply(std::exchange(queued_, {}));
}

}  // namespace steno::range
