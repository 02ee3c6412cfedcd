#include "kv/range/apply/split.h"

#include <algorithm>

#include "base/bytes.h"
#include "base/check.h"
#include "kv/api/keys.h"
#include "kv/range/cleared_spans.h"
#include "kv/range/state.h"

namespace steno::range {
namespace {

// Where other commands have theirs.
constexpr char kSplitVersion = 2;
constexpr uint8_t kBeginningVersion = 1;

kv::Key BeginningKey(kv::RangeId range) {
  return kv::keys::RangeLocal(range).start + "b";
}

// Calls `visit` with what is behind the first key of `from`, and the value.
template <typename Visit>
void ForEachIn(const storage::Reader& reader, const kv::Span& from, Visit visit) {
  const auto it = reader.NewIterator(storage::Cf::kLocal, {.lower = from.start, .upper = from.end});
  for (it->Seek(from.start); it->Valid(); it->Next()) {
    visit(it->key().substr(from.start.size()), it->value());
  }
  CHECK(it->status().ok()) << it->status();
}

void CopyTxnRecords(const storage::Reader& reader, const SplitCommand& split,
                    storage::WriteBatch* batch) {
  const kv::Key to = kv::keys::TxnRecords(split.right.id).start;
  ForEachIn(reader, kv::keys::TxnRecords(split.left.id),
            [&](std::string_view id, std::string_view value) {
              const std::optional<TxnRecord> record = TxnRecord::Decode(value);
              CHECK(record.has_value()) << "damaged transaction record";
              if (record->expires_at < split.records_from) return;
              batch->Put(storage::Cf::kLocal, kv::Key(to).append(id), value);
            });
}

void CopyClearedSpans(const storage::Reader& reader, const SplitCommand& split,
                      storage::WriteBatch* batch) {
  const kv::Key to = kv::keys::ClearedSpans(split.right.id).start;
  ForEachIn(reader, kv::keys::ClearedSpans(split.left.id),
            [&](std::string_view start, std::string_view value) {
              const std::optional<ClearedSpan> record = ClearedSpan::Decode(value);
              CHECK(record.has_value()) << "a damaged record of a cleared span";
              if (record->end <= split.right.span.start) return;
              batch->Put(storage::Cf::kLocal, kv::Key(to).append(start), value);
            });
}

}  // namespace

std::string SplitCommand::Encode() const {
  ByteWriter w;
  w.U8(static_cast<uint8_t>(kSplitVersion));
  w.String(left.Encode());
  w.String(right.Encode());
  w.U64(lease_until);
  w.U64(records_from.raw());
  return w.Take();
}

std::optional<SplitCommand> SplitCommand::Decode(std::string_view payload) {
  ByteReader in(payload);
  uint8_t version;
  std::string_view left;
  std::string_view right;
  uint64_t records_from;
  SplitCommand out;
  if (!in.U8(&version) || version != static_cast<uint8_t>(kSplitVersion) || !in.String(&left) ||
      !in.String(&right) || !in.U64(&out.lease_until) || !in.U64(&records_from) || !in.empty()) {
    return std::nullopt;
  }
  auto left_descriptor = RangeDescriptor::Decode(left);
  auto right_descriptor = RangeDescriptor::Decode(right);
  if (!left_descriptor.has_value() || !right_descriptor.has_value()) return std::nullopt;
  out.left = *std::move(left_descriptor);
  out.right = *std::move(right_descriptor);
  out.records_from = kv::Timestamp(records_from);
  return out;
}

bool IsSplit(const raft::Entry& entry) {
  return entry.type == raft::EntryType::kNormal && raft::PayloadBytes(entry.data) > 0 &&
         entry.data->front() == kSplitVersion;
}

storage::WriteBatch SplitState(const storage::Reader& reader, const SplitCommand& split) {
  const std::optional<AppliedState> applied = AppliedState::Read(reader, split.left.id);
  CHECK(applied.has_value()) << "a range without applied state";
  storage::WriteBatch batch;
  batch.Put(storage::Cf::kLocal, kv::keys::RangeDescriptor(split.left.id), split.left.Encode());
  BeginRange(split.right, applied->conf, &batch);
  ByteWriter beginning;
  beginning.U8(kBeginningVersion);
  beginning.U64(split.lease_until);
  beginning.U64(split.right.next_replica_id);
  batch.Put(storage::Cf::kLocal, BeginningKey(split.right.id), beginning.str());
  CopyTxnRecords(reader, split, &batch);
  CopyClearedSpans(reader, split, &batch);
  const auto threshold = reader.Get(storage::Cf::kLocal, kv::keys::GcThreshold(split.left.id));
  CHECK(threshold.ok()) << threshold.status();
  if (threshold->has_value()) {
    batch.Put(storage::Cf::kLocal, kv::keys::GcThreshold(split.right.id), **threshold);
  }
  return batch;
}

Beginning Beginning::Read(const storage::Reader& reader, kv::RangeId range) {
  const auto read = reader.Get(storage::Cf::kLocal, BeginningKey(range));
  CHECK(read.ok()) << read.status();
  if (!read->has_value()) return {};
  ByteReader in(**read);
  uint8_t version;
  uint64_t next_replica;
  Beginning out;
  CHECK(in.U8(&version) && version == kBeginningVersion && in.U64(&out.served_until) &&
        in.U64(&next_replica) && in.empty())
      << "what range " << range << " keeps of its beginning is damaged";
  out.next_replica = raft::ReplicaId(next_replica);
  return out;
}

}  // namespace steno::range
