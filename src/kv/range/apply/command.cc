#include "kv/range/apply/command.h"

#include "base/check.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/range/cache/scan_cache.h"
#include "kv/range/gc_threshold.h"
#include "kv/range/key_bounds.h"

namespace steno::range {
namespace {

// The row cache follows this many bytes within a millisecond or two.
constexpr size_t kCacheUpdateBytesMax = 512 << 10;

}  // namespace

DecodedCommand::DecodedCommand(const RangeDescriptor& descriptor, kv::Timestamp threshold)
    : range(descriptor.id), gc_threshold(threshold) {
  if (!HoldsAllKeys(descriptor.span)) span = descriptor.span;
}

void DecodedCommand::Decode() {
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
    if (IsAdminCommand(entry)) {
      admin = AdminCommand::Decode(*entry.data);
      CHECK(admin.has_value()) << "entry " << entry.index << " is damaged";
      continue;
    }
    absl::StatusOr<storage::WriteBatch> command = DecodeCommand(*entry.data);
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

void DecodedCommand::AddSst(std::string_view payload) {
  sst = SstCommand::Decode(payload);
  CHECK(sst.has_value()) << "entry " << entries.front().index << " is damaged";
  const bool within = !span.has_value() || (sst->first >= span->start && sst->last < span->end);
  CHECK(within) << "a command writes " << sst->span().ToString() << " outside of its range";
  mvcc::VersionChanges::Index& index = changes.indexes.emplace_back();
  index.prefix = kv::keys::IndexPrefixOf(sst->first);
  index.garbage = static_cast<int64_t>(sst->keys);
  index.newest = sst->ts;
}

absl::Status DecodedCommand::WriteInBackground(storage::Engine* engine) {
  RETURN_IF_ERROR(engine->Write(std::move(deferred)));
  Decode();
  if (sst.has_value()) {
    cache_invalidation = sst->span();
  } else if (batch.bytes() <= kCacheUpdateBytesMax) {
    cache_update = batch;
  } else {
    cache_invalidation = SpanOfVersions(batch);
  }
  return Write(engine);
}

absl::Status DecodedCommand::Write(storage::Engine* engine) {
  if (sst.has_value()) RETURN_IF_ERROR(engine->Ingest(sst->sst));
  if (split.has_value()) batch.Append(SplitState(*engine, *split));
  if (admin.has_value()) {
    ASSIGN_OR_RETURN(const storage::WriteBatch writes, AdminWrites(*engine, *admin));
    batch.Append(writes);
  }
  RETURN_IF_ERROR(engine->Write(std::move(batch)));
  if (split.has_value()) {
    inherited = std::make_shared<Inherited>();
    inherited->committed.Load(*engine, split->right.id);
  }
  return absl::OkStatus();
}

}  // namespace steno::range
