#include "kv/range/range_state.h"

#include <optional>
#include <utility>

#include "base/check.h"
#include "base/log.h"
#include "kv/api/keys.h"
#include "kv/raft/codec.h"
#include "kv/range/apply/command.h"
#include "kv/range/gc_threshold.h"

namespace steno::range {

bool RangeState::Load(const storage::Reader& reader, int64_t now_ns, Inherited* inherited) {
  cache_.Clear();
  std::optional<RangeDescriptor> descriptor = ReadDescriptor(reader, range_);
  if (!descriptor.has_value()) return false;
  descriptor_ = *std::move(descriptor);
  const std::optional<AppliedState> applied = AppliedState::Read(reader, range_);
  CHECK(applied.has_value()) << "a range without applied state";
  applied_ = *applied;
  cleared_.Load(reader, range_);
  gc_threshold_ = ReadGcThreshold(reader, range_);
  // A snapshot that came after the split makes the inherited tables stale.
  if (inherited != nullptr && applied_.index == kBeginIndex) {
    committed_ = std::move(inherited->committed);
    intents_ = std::move(inherited->intents);
    return true;
  }
  committed_.Load(reader, range_);
  intents_.Load(reader, descriptor_.span, now_ns);
  return true;
}

std::shared_ptr<DecodedCommand> RangeState::Begin(
    std::vector<raft::Entry> entries,
    absl::FunctionRef<raft::ConfState(const raft::Entry&)> change_conf) {
  CHECK_EQ(entries.front().index, applied_.index + 1);
  auto command = std::make_shared<DecodedCommand>(descriptor_, gc_threshold_);
  for (const raft::Entry& entry : entries) {
    CHECK_GE(entry.term, applied_.term);
    applied_.index = entry.index;
    applied_.term = entry.term;
    if (entry.type != raft::EntryType::kConfChange) continue;
    applied_.conf = change_conf(entry);
    ChangeDescriptor(entry, &command->batch);
  }
  command->batch.Put(storage::Cf::kLocal, kv::keys::RangeApplied(range_), applied_.Encode());
  command->entries = std::move(entries);
  return command;
}

void RangeState::ChangeDescriptor(const raft::Entry& entry, storage::WriteBatch* batch) {
  raft::ConfChange change;
  ByteReader in(entry.data ? std::string_view(*entry.data) : std::string_view());
  CHECK(in.empty() || raft::DecodeConfChange(&in, &change)) << "entry " << entry.index;
  std::optional<RangeDescriptor> next = descriptor_;
  if (change.context.empty()) {  // leaving a joint configuration
    std::erase_if(next->replicas, [](const auto& r) { return r.outgoing; });
    for (ReplicaDescriptor& replica : next->replicas) replica.incoming = false;
    if (*next == descriptor_) return;
    ++next->generation;
  } else {
    next = RangeDescriptor::Decode(change.context);
  }
  CHECK(next.has_value()) << "entry " << entry.index;
  // Raft takes one change at a time, so each is made from the one before it.
  CHECK_EQ(next->generation, descriptor_.generation + 1);
  descriptor_ = *std::move(next);
  batch->Put(storage::Cf::kLocal, kv::keys::RangeDescriptor(range_), descriptor_.Encode());
  LOG_INFO("range: replicas changed {}", descriptor_.ToString());
}

absl::Status RangeState::Write(DecodedCommand* command, storage::Engine* engine, int64_t now_ns) {
  command->Decode();
  // Before the write, which consumes the batch.
  cache_.Update(command->batch);
  if (!command->intents.empty() || !deferred_.empty()) {
    deferred_.Defer(intents_, now_ns, &command->batch);
  }
  return command->Write(engine);
}

void RangeState::HandOff(DecodedCommand* command) {
  command->deferred = deferred_.BeginWrite();
}

void RangeState::Apply(const DecodedCommand& command, int64_t now_ns,
                       std::vector<kv::Key>* released) {
  if (deferred_.is_being_written()) deferred_.FinishWrite();
  // The command's write latches are still held, so nobody has seen the stale cache.
  if (command.cache_update.has_value()) cache_.Update(*command.cache_update);
  if (command.cache_invalidation.has_value()) cache_.Invalidate(*command.cache_invalidation);
  cache_.index_writes().OnApplied(command.changes);
  for (const auto& [start, cleared] : command.cleared) cleared_.Add(start, cleared);
  gc_threshold_ = command.gc_threshold;
  for (const IntentTable::Change& change : command.intents) {
    if (released != nullptr && !change.trace_of.valid()) {
      const IntentTable::Held* const before = intents_.Find(change.key);
      const bool stays = change.held && before != nullptr && before->txn == change.held->txn;
      if (!stays) released->push_back(change.key);
    }
    intents_.Apply(change, now_ns);
  }
  for (const CommittedTxns::Change& change : command.commits) committed_.Apply(change);
}

IntentTable RangeState::SplitOff(const SplitCommand& split) {
  CHECK_EQ(split.left.generation, descriptor_.generation + 1);
  descriptor_ = split.left;
  cache_.OnSplitOff(split.right.span);
  return intents_.CutFrom(split.right.span.start);
}

void RangeState::Redescribe(const storage::Reader& reader, const RangeDescriptor& after) {
  CHECK_GT(after.generation, descriptor_.generation);
  const kv::Span added{descriptor_.span.end, after.span.end};
  descriptor_ = after;
  if (added.start == added.end) return;
  // The cache may hold rows of these keys from before a split. They have no intents, or the right
  // range would not have frozen.
  cache_.Invalidate(added);
  committed_.Load(reader, range_);
  cleared_.Load(reader, range_);
  gc_threshold_ = ReadGcThreshold(reader, range_);
}

absl::Status RangeState::WriteDeferred(storage::Engine* engine) {
  if (deferred_.is_being_written()) return absl::OkStatus();
  return engine->Write(deferred_.Take());
}

}  // namespace steno::range
