#include "kv/range/apply/admin_command.h"

#include "base/bytes.h"
#include "base/check.h"
#include "kv/api/keys.h"
#include "kv/range/gc_threshold.h"
#include "kv/range/state.h"

namespace steno::range {
namespace {

// The first byte of the payload, which tells the kinds of commands apart.
constexpr char kAdminVersion = 4;

void CopyLocalKeys(const storage::Reader& reader, const kv::Span& from, const kv::Key& to,
                   storage::WriteBatch* batch) {
  const auto it = reader.NewIterator(storage::Cf::kLocal, {.lower = from.start, .upper = from.end});
  for (it->Seek(from.start); it->Valid(); it->Next()) {
    batch->Put(storage::Cf::kLocal, kv::Key(to).append(it->key().substr(from.start.size())),
               it->value());
  }
  CHECK(it->status().ok()) << it->status();
}

void AddMergeWrites(const storage::Reader& reader, const AdminCommand& merge,
                    storage::WriteBatch* batch) {
  const kv::RangeId left = merge.after.id;
  const kv::RangeId right = merge.right.id;
  // A commit that is repeated after the merge must find its record.
  CopyLocalKeys(reader, kv::keys::TxnRecords(right), kv::keys::TxnRecords(left).start, batch);
  CopyLocalKeys(reader, kv::keys::ClearedSpans(right), kv::keys::ClearedSpans(left).start, batch);
  const kv::Timestamp threshold = ReadGcThreshold(reader, right);
  if (threshold > ReadGcThreshold(reader, left)) batch->Append(RaiseGcThreshold(left, threshold));
}

}  // namespace

std::string AdminCommand::Encode() const {
  ByteWriter w;
  w.U8(static_cast<uint8_t>(kAdminVersion));
  w.U8(static_cast<uint8_t>(kind));
  w.String(after.Encode());
  w.String(right.Encode());
  w.U64(audit);
  return w.Take();
}

std::optional<AdminCommand> AdminCommand::Decode(std::string_view payload) {
  ByteReader in(payload);
  uint8_t version;
  uint8_t kind;
  std::string_view after;
  std::string_view right;
  uint64_t audit;
  if (!in.U8(&version) || version != static_cast<uint8_t>(kAdminVersion) || !in.U8(&kind) ||
      kind == 0 || kind > static_cast<uint8_t>(Kind::kChecksum) || !in.String(&after) ||
      !in.String(&right) || !in.U64(&audit) || !in.empty()) {
    return std::nullopt;
  }
  auto after_descriptor = RangeDescriptor::Decode(after);
  auto right_descriptor = RangeDescriptor::Decode(right);
  if (!after_descriptor.has_value() || !right_descriptor.has_value()) return std::nullopt;
  return AdminCommand{.kind = static_cast<Kind>(kind),
                      .after = *std::move(after_descriptor),
                      .right = *std::move(right_descriptor),
                      .audit = audit};
}

bool IsAdminCommand(const raft::Entry& entry) {
  return entry.type == raft::EntryType::kNormal && raft::PayloadBytes(entry.data) > 0 &&
         entry.data->front() == kAdminVersion;
}

absl::StatusOr<storage::WriteBatch> AdminWrites(const storage::Reader& reader,
                                                const AdminCommand& command) {
  storage::WriteBatch batch;
  if (command.kind == AdminCommand::Kind::kChecksum) return batch;
  batch.Put(storage::Cf::kLocal, kv::keys::RangeDescriptor(command.after.id),
            command.after.Encode());
  if (command.kind != AdminCommand::Kind::kMerge) return batch;
  if (ReadDescriptor(reader, command.right.id) != command.right) {
    return absl::DataLossError("this store lacks the frozen state of " + command.right.ToString());
  }
  AddMergeWrites(reader, command, &batch);
  return batch;
}

}  // namespace steno::range
