#include "kv/store/replicas/replica_reaper.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/bytes.h"
#include "base/check.h"
#include "base/encoding.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/storage/mvcc_key.h"

namespace steno::store {
namespace {

constexpr char kTombstoneTag = 't';
constexpr uint8_t kTombstoneVersion = 1;

kv::Key TombstoneKey(kv::RangeId range) {
  kv::Key key = TombstoneSpan().start;
  EncodeUint64(range.value(), &key);
  return key;
}

// One by one, because RocksDB 7.8 corrupts a memtable that has both insert hints and a range
// deletion.
absl::Status DeleteLocalKeys(const storage::Reader& reader, const kv::Span& span,
                             storage::WriteBatch* batch) {
  const auto it = reader.NewIterator(storage::Cf::kLocal, {.lower = span.start, .upper = span.end});
  for (it->Seek(span.start); it->Valid(); it->Next()) batch->Delete(storage::Cf::kLocal, it->key());
  return it->status();
}

// Returns whether there was anything to delete.
bool DeleteVersions(const storage::Reader& reader, const kv::Span& span,
                    storage::WriteBatch* batch) {
  const std::string start = storage::MvccBound(span.start);
  const std::string end = storage::MvccBound(span.end);
  const auto it = reader.NewIterator(storage::Cf::kData, {.lower = start, .upper = end});
  it->Seek(start);
  if (!it->Valid() && it->status().ok()) return false;
  batch->DeleteRange(storage::Cf::kData, start, end);
  return true;
}

}  // namespace

kv::Span TombstoneSpan() {
  return {{kv::keys::kLocalPrefix, kTombstoneTag}, {kv::keys::kLocalPrefix, kTombstoneTag + 1}};
}

raft::ReplicaId ReadTombstone(const storage::Reader& reader, kv::RangeId range) {
  const auto read = reader.Get(storage::Cf::kLocal, TombstoneKey(range));
  CHECK(read.ok()) << read.status();
  if (!read->has_value()) return {};
  ByteReader in(**read);
  uint8_t version;
  uint64_t id;
  CHECK(in.U8(&version) && version == kTombstoneVersion && in.U64(&id) && in.empty())
      << "the tombstone of range " << range << " is damaged";
  return raft::ReplicaId(id);
}

void PutTombstone(const storage::Reader& reader, kv::RangeId range, raft::ReplicaId tombstone,
                  storage::WriteBatch* batch) {
  ByteWriter w;
  w.U8(kTombstoneVersion);
  w.U64(std::max(tombstone, ReadTombstone(reader, range)).value());
  batch->Put(storage::Cf::kLocal, TombstoneKey(range), w.str());
}

struct ReplicaReaper::Round {
  std::map<kv::RangeId, raft::ReplicaId> tombstones;
  std::vector<kv::Span> spans;  // afterwards: those that held rows
  absl::Status status;

  absl::Status Write(storage::Engine* engine) {
    storage::WriteBatch batch;
    for (const kv::Span& span : spans) {
      RETURN_IF_ERROR(DeleteLocalKeys(*engine, kv::keys::ByKey(span), &batch));
    }
    std::erase_if(spans,
                  [&](const kv::Span& span) { return !DeleteVersions(*engine, span, &batch); });
    for (const auto& [range, tombstone] : tombstones) {
      RETURN_IF_ERROR(DeleteLocalKeys(*engine, kv::keys::RangeLocal(range), &batch));
      PutTombstone(*engine, range, tombstone, &batch);
    }
    if (batch.empty()) return absl::OkStatus();
    RETURN_IF_ERROR(engine->Write(std::move(batch)));
    return engine->Flush();
  }
};

void ReplicaReaper::Add(kv::RangeId range, raft::ReplicaId tombstone) {
  RangeRecord& record = parts_.replicas.RecordOf(range);
  CHECK(record.replica == nullptr);
  record.remains = std::max(tombstone, record.remains.value_or(tombstone));
  ranges_.insert(range);
}

void ReplicaReaper::Run() {
  if (running_ || (ranges_.empty() && spans_.empty())) return;
  running_ = true;
  const auto round = std::make_shared<Round>();
  for (const kv::RangeId range : std::exchange(ranges_, {})) {
    round->tombstones[range] = parts_.replicas.RecordOf(range).remains.value_or(raft::ReplicaId());
  }
  round->spans = parts_.replicas.ReserveUnclaimed(std::exchange(spans_, {}));
  parts_.options.background->Run(
      [round, engine = parts_.options.engine] { round->status = round->Write(engine); },
      [this, round] { parts_.strand.Dispatch([this, round] { OnFlushed(*round); }); });
}

void ReplicaReaper::OnFlushed(const Round& round) {
  if (!round.status.ok()) return parts_.options.on_fatal(round.status);
  parts_.replicas.ReserveUnclaimed({});
  for (const kv::Span& span : round.spans) reclaim_(span);
  for (const auto& [range, tombstone] : round.tombstones) {
    parts_.pipeline.batch().Clear(range.value());
  }
  parts_.pipeline.After(/*must_sync=*/true, [this, tombstones = round.tombstones] {
    for (const auto& [range, tombstone] : tombstones) {
      // A split may have written its state again meanwhile.
      if (!ranges_.contains(range)) parts_.replicas.Remove(range);
    }
    running_ = false;
  });
  parts_.pipeline.Flush();
}

}  // namespace steno::store
