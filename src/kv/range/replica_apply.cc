// Apply half of Replica: committed entries become state, proposals get their answers.
#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "base/check.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/mvcc/garbage_estimate.h"
#include "kv/raft/codec.h"
#include "kv/range/gc_threshold.h"
#include "kv/range/key_bounds.h"
#include "kv/range/replica.h"
#include "kv/range/split.h"
#include "kv/range/sst_command.h"

namespace steno::range {
namespace {

constexpr int64_t kCollectIntervalNs = 10'000'000'000;
// What is known of rows follows commands of so many bytes within a millisecond or two; after larger
// ones it is forgotten.
constexpr size_t kFollowedBytesMax = 512 << 10;

}  // namespace

// Entries on their way into the engine. Needs nothing of the replica, so that it can be written
// away from the strand.
struct Replica::Application {
  Application(const RangeDescriptor& descriptor, kv::Timestamp threshold)
      : range(descriptor.id), gc_threshold(threshold) {
    if (!HoldsAllKeys(descriptor.span)) span = descriptor.span;
  }

  void Decode() {
    for (const raft::Entry& entry : entries) {
      if (entry.type == raft::EntryType::kConfChange || raft::PayloadBytes(entry.data) == 0) {
        continue;  // the latter begins a term
      }
      if (IsSst(entry)) {
        AddSst(*entry.data);
        continue;
      }
      if (IsSplit(entry)) {
        split = SplitCommand::Decode(*entry.data);
        CHECK(split.has_value()) << "entry " << entry.index << " is damaged";
        continue;
      }
      absl::StatusOr<storage::WriteBatch> command = DecodeCommand(*entry.data);
      // Every replica meets the same bytes: to skip them here would be to diverge.
      CHECK(command.ok()) << "entry " << entry.index << ": " << command.status();
      if (span.has_value()) CheckWritesWithin(*command, *span);
      if (auto clear = ClearedSpans::Of(*command, range)) cleared.push_back(*std::move(clear));
      if (const auto raised = RaisedGcThreshold(*command, range)) {
        // One that was on its way may have been higher. It never goes back.
        if (*raised <= gc_threshold) continue;
        gc_threshold = *raised;
      }
      IntentTable::AddChanges(*command, &intents);
      CommittedTxns::AddChanges(*command, range, &commits);
      changes.Add(*command);
      batch.Append(*command);
    }
  }
  void AddSst(std::string_view payload) {
    sst = SstCommand::Decode(payload);
    CHECK(sst.has_value()) << "entry " << entries.front().index << " is damaged";
    const bool within = !span.has_value() || (sst->first >= span->start && sst->last < span->end);
    CHECK(within) << "a command writes " << sst->span().ToString() << " outside of its range";
    mvcc::VersionChanges::Index& index = changes.indexes.emplace_back();
    index.prefix = kv::keys::IndexPrefixOf(sst->first);
    index.garbage = static_cast<int64_t>(sst->keys);
    index.newest = sst->ts;
  }
  // Write, away from the strand: first keeps what the strand has to know of it.
  absl::Status WriteElsewhere(storage::Engine* engine) {
    RETURN_IF_ERROR(engine->Write(std::move(deferred)));
    Decode();
    if (sst.has_value()) {
      written = sst->span();
    } else if (batch.bytes() <= kFollowedBytesMax) {
      followed = batch;
    } else {
      written = SpanOfVersions(batch);
    }
    return Write(engine);
  }
  absl::Status Write(storage::Engine* engine) {
    if (sst.has_value()) RETURN_IF_ERROR(engine->Ingest(sst->sst));
    if (split.has_value()) batch.Append(SplitState(*engine, *split));
    RETURN_IF_ERROR(engine->Write(std::move(batch)));
    if (split.has_value()) {
      inherited = std::make_shared<Inherited>();
      inherited->committed.Load(*engine, split->right.id);
    }
    return absl::OkStatus();
  }

  const kv::RangeId range;
  std::optional<kv::Span> span;  // none: all keys
  std::vector<raft::Entry> entries;
  // First the applied state after them, and the descriptor if it changes; then what they write.
  storage::WriteBatch batch;
  std::vector<std::pair<kv::Key, ClearedSpan>> cleared;
  kv::Timestamp gc_threshold;
  mvcc::VersionChanges changes;
  // What was applied away from the strand, for what is known there; or the span that it is in.
  std::optional<storage::WriteBatch> followed;
  kv::Span written;
  storage::WriteBatch deferred;  // of earlier entries; goes first
  absl::Status status;
  std::vector<IntentTable::Change> intents;
  std::vector<CommittedTxns::Change> commits;
  // Each of these is the only entry.
  std::optional<SplitCommand> split;
  std::optional<SstCommand> sst;
  std::shared_ptr<Inherited> inherited;
};

void Replica::Apply(std::vector<raft::Entry> entries) {
  if (entries.empty()) return;
  CHECK(behind_loner_.empty());
  CutAtLoner(&entries);
  CHECK_EQ(entries.front().index, applied_.index + 1);
  auto application = std::make_shared<Application>(descriptor_, gc_threshold_);
  uint64_t bytes = 0;
  for (const raft::Entry& entry : entries) {
    CHECK_GE(entry.term, applied_.term);
    applied_.index = entry.index;
    applied_.term = entry.term;
    bytes += raft::PayloadBytes(entry.data);
    if (entry.type == raft::EntryType::kConfChange) ApplyConfChange(entry, &application->batch);
  }
  application->batch.Put(storage::Cf::kLocal, kv::keys::RangeApplied(options_.range),
                         applied_.Encode());
  // There may be much for a split to copy.
  writes_split_ = IsSplit(entries.front());
  const bool is_long = bytes > options_.apply_here_bytes_max || writes_split_ ||
                       IsSst(entries.front()) || options_.engine->MayStall();
  application->entries = std::move(entries);
  if (is_long) return ApplyElsewhere(std::move(application));
  application->Decode();
  newest_.OnApplied(application->batch);
  rows_.OnApplied(application->batch);
  if (!application->intents.empty() || !deferred_.empty()) {
    deferred_.Defer(intents_, options_.clock->clock().MonotonicNs(), &application->batch);
  }
  const absl::Status written = application->Write(options_.engine);
  if (!written.ok()) return options_.host->OnDiskFailure(written);
  OnWritten(*application);
}

// What a split copies is what the entries before it have left in the engine, and those behind it
// are the left range's; an SST goes into the engine ahead of what is written with it. Each is
// applied alone.
void Replica::CutAtLoner(std::vector<raft::Entry>* entries) {
  const auto loner = std::ranges::find_if(
      *entries, [](const raft::Entry& entry) { return IsSplit(entry) || IsSst(entry); });
  if (loner == entries->end()) return;
  // So that the other replicas begin the right range at the same time.
  if (IsSplit(*loner)) raft_.SpreadCommit();
  const auto end = loner == entries->begin() ? std::next(loner) : loner;
  behind_loner_.assign(std::make_move_iterator(end), std::make_move_iterator(entries->end()));
  entries->erase(end, entries->end());
}

void Replica::WriteDeferred() {
  if (deferred_.is_being_written()) return;
  const absl::Status written = options_.engine->Write(deferred_.Take());
  if (!written.ok()) options_.host->OnDiskFailure(written);
}

void Replica::ApplyElsewhere(std::shared_ptr<Application> application) {
  application->deferred = deferred_.BeginWrite();
  Work write = [application, engine = options_.engine] {
    application->status = application->WriteElsewhere(engine);
  };
  options_.host->RunBlocking(std::move(write), [this, application] {
    if (!application->status.ok()) return options_.host->OnDiskFailure(application->status);
    deferred_.FinishWrite();
    // The write latches of what is written are held until here, so nobody has looked at it.
    if (application->followed.has_value()) {
      newest_.OnApplied(*application->followed);
      rows_.OnApplied(*application->followed);
    } else {
      newest_.Clear();
      rows_.Forget(application->written);
    }
    OnWritten(*application);
    options_.host->RaftHasWork(options_.range);
  });
}

void Replica::OnWritten(const Application& application) {
  for (const auto& [start, cleared] : application.cleared) {
    cleared_.Add(start, cleared);
    options_.host->OnCleared({start, cleared.end});
  }
  gc_threshold_ = application.gc_threshold;
  ApplyIntents(application.intents);
  for (const CommittedTxns::Change& change : application.commits) committed_.Apply(change);
  writes_.OnApplied(application.changes);
  options_.host->OnVersionsChanged(options_.range, application.changes);
  stats_.applied_entries += application.entries.size();
  const uint64_t index = application.entries.back().index;
  raft_.OnApplied(index);
  if (application.split.has_value()) {
    writes_split_ = false;
    OnSplitWritten(*application.split, application.entries.back().term, application.inherited);
  }
  CompleteProposals(index, application.entries);
  if (!behind_loner_.empty()) Apply(std::exchange(behind_loner_, {}));
}

void Replica::ApplyConfChange(const raft::Entry& entry, storage::WriteBatch* batch) {
  applied_.conf = raft_.ApplyConfChange(entry);
  if (raft::PayloadBytes(entry.data) == 0) return;
  raft::ConfChange change;
  ByteReader in(*entry.data);
  CHECK(raft::DecodeConfChange(&in, &change)) << "entry " << entry.index;
  if (change.context.empty()) return;  // leaving a joint configuration
  std::optional<RangeDescriptor> next = RangeDescriptor::Decode(change.context);
  CHECK(next.has_value()) << "entry " << entry.index;
  // Raft takes one change at a time, so each is made from the one before it.
  CHECK_EQ(next->generation, descriptor_.generation + 1);
  descriptor_ = *std::move(next);
  batch->Put(storage::Cf::kLocal, kv::keys::RangeDescriptor(options_.range), descriptor_.Encode());
  LOG_INFO("range: replicas changed {}", descriptor_.ToString());
}

void Replica::CompleteProposals(uint64_t applied_index, std::span<const raft::Entry> entries) {
  const uint64_t first = entries.front().index;
  while (!proposals_.empty() && proposals_.begin()->first <= applied_index) {
    const auto [index, proposal] = *proposals_.begin();
    proposals_.erase(proposals_.begin());
    const auto it = requests_.find(proposal.request);
    CHECK(it != requests_.end());
    Pending& pending = *it->second;
    concurrency_.Finish(proposal.request);
    CHECK_GE(index, first);
    if (entries[index - first].term != proposal.term) {
      // Another leader's entry stands there: the command is lost for good, and had no effect.
      Refuse(proposal.request, kv::NotLeaseholder{LeaderNode()});
      continue;
    }
    const kv::TxnId txn = pending.request.txn.id;
    const bool commit = std::holds_alternative<kv::CommitReply>(*pending.reply);
    const bool ends = EndsTxn(pending.request.requests[0], *pending.reply);
    if (const auto* stage = std::get_if<kv::StageRequest>(&pending.request.requests[0])) {
      // Backwards, as locks are mostly taken in the order of their keys (LockTable::LetGo).
      for (auto write = stage->writes.rbegin(); write != stage->writes.rend(); ++write) {
        concurrency_.LetGo(txn, write->key);
      }
    }
    Respond(proposal.request, {.result = std::vector<kv::Reply>{*std::move(pending.reply)}});
    stats_.commits += commit;
    if (ends) concurrency_.FinishTxn(txn);
  }
  DrainResumed();
}

// Leadership is gone: the entries may survive in the next leader's log or not.
void Replica::AbandonProposals() {
  std::map<uint64_t, Proposal> proposals;
  proposals.swap(proposals_);
  for (const auto& [index, proposal] : proposals) {
    concurrency_.Finish(proposal.request);
    Refuse(proposal.request, kv::Ambiguous{"leadership changed while the command was replicated"});
  }
}

void Replica::OnSnapshotInstalled() {
  AbandonProposals();
  LoadState(/*inherited=*/nullptr);
  raft_.OnApplied(applied_.index);
  ++stats_.snapshots_installed;
  LOG_INFO("range: snapshot installed index={} {}", applied_.index, descriptor_.ToString());
}

bool Replica::ProposeReplicaChange(std::vector<raft::ConfChangeStep> steps,
                                   const RangeDescriptor& after) {
  raft::ConfChange change;
  change.steps = std::move(steps);
  change.context = after.Encode();
  if (raft_.applied() < descriptor_change_) return false;
  const auto result = raft_.ProposeConfChange(change, options_.clock->clock().MonotonicNs());
  options_.host->RaftHasWork(options_.range);
  const auto* proposed = std::get_if<raft::Proposed>(&result);
  if (proposed != nullptr) descriptor_change_ = proposed->index;
  return proposed != nullptr;
}

// Removes records that nobody needs any more: of transactions that no repeated CommitRequest can
// ask for, as the range refuses to begin a commit after its expiry, whatever gateway's clock it was
// set by; and of spans that were cleared before anything that may still be read. REQUIRES: the
// clock can be relied on.
void Replica::CollectRecords() {
  const kv::Timestamp safe = options_.clock->Now().Plus(-options_.clock->max_offset_us());
  storage::WriteBatch batch;
  if (!collects_staged_) CollectTxnRecords(safe, &batch);
  if (!collect_from_.has_value()) {
    CollectStaged(safe, &batch);
    collects_staged_ = !staged_from_.empty();
  }
  if (!collect_from_.has_value() && staged_from_.empty()) {
    next_collect_ns_ = options_.clock->clock().MonotonicNs() + kCollectIntervalNs;
    CollectClearedSpans(safe.Plus(-kSnapshotAgeMaxUs), &batch);
  }
  // If it is lost the next round collects the same.
  if (!batch.empty()) ProposeCommand(batch);
}

std::optional<uint64_t> Replica::ProposeCommand(const storage::WriteBatch& command) {
  // It may be about keys that are another range's once it is applied.
  if (raft_.applied() < split_) return std::nullopt;
  const raft::ProposeResult result = raft_.Propose(raft::MakePayload(EncodeCommand(command)),
                                                   options_.clock->clock().MonotonicNs());
  const auto* proposed = std::get_if<raft::Proposed>(&result);
  if (proposed == nullptr) return std::nullopt;
  options_.host->RaftHasWork(options_.range);
  return proposed->index;
}

// A part of them, as there are as many as there were commits in a minute. The next tick goes on.
void Replica::CollectTxnRecords(kv::Timestamp safe, storage::WriteBatch* batch) {
  collect_from_ = committed_.Collect(collect_from_.value_or(kv::TxnId()),
                                     static_cast<size_t>(options_.collect_records_max), safe,
                                     options_.range, batch);
}

void Replica::CollectClearedSpans(kv::Timestamp readable, storage::WriteBatch* batch) {
  if (cleared_.oldest().empty() || readable <= cleared_.oldest()) return;
  const kv::Span records = kv::keys::ClearedSpans(options_.range);
  const auto it = options_.engine->NewIterator(storage::Cf::kLocal,
                                               {.lower = records.start, .upper = records.end});
  for (it->Seek(records.start); it->Valid(); it->Next()) {
    const std::optional<ClearedSpan> record = ClearedSpan::Decode(it->value());
    CHECK(record.has_value()) << "a damaged record of a cleared span";
    if (record->at < readable) batch->Delete(storage::Cf::kLocal, it->key());
  }
  cleared_.ForgetBefore(readable);
}

}  // namespace steno::range
