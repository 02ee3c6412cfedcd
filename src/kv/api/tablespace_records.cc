#include "kv/api/tablespace_records.h"

#include <functional>
#include <optional>
#include <utility>

#include "base/bytes.h"
#include "base/encoding.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/placement_records.h"

namespace steno::kv {
namespace {

constexpr char kTablespaceRecordTag = 't';
constexpr uint8_t kTablespaceRecordVersion = 1;

std::optional<TablespaceRecord> DecodeTablespaceRecord(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  uint8_t dropped = 0;
  std::string_view encoded;
  if (!in.U8(&version) || version != kTablespaceRecordVersion || !in.U8(&dropped) ||
      !in.String(&encoded)) {
    return std::nullopt;
  }
  std::optional<PlacementGoal> goal = PlacementGoal::Decode(encoded);
  if (!goal.has_value()) return std::nullopt;
  return TablespaceRecord{.goal = *std::move(goal), .dropped = dropped == 1};
}

}  // namespace

Key TablespaceRecordKey(TablespaceId id) {
  Key key{keys::kSystemPrefix, kTablespaceRecordTag};
  EncodeUint64(id, &key);
  return key;
}

void PutTablespaceRecord(Txn* txn, TablespaceId id, const TablespaceRecord& record) {
  ByteWriter w;
  w.U8(kTablespaceRecordVersion);
  w.U8(record.dropped ? 1 : 0);
  w.String(record.goal.Encode());
  txn->Put(TablespaceRecordKey(id), w.Take());
}

Task<KvResult<TablespaceRecords>> ReadTablespaceRecords(Txn* txn) {
  const Key prefix{keys::kSystemPrefix, kTablespaceRecordTag};
  TablespaceRecords records;
  std::optional<Key> corrupt;
  std::function<void(KeyView, std::string_view)> add = [&](KeyView key, std::string_view value) {
    KeyView rest = key.substr(prefix.size());
    uint64_t id = 0;
    std::optional<TablespaceRecord> record = DecodeTablespaceRecord(value);
    if (!DecodeUint64(&rest, &id) || !record.has_value()) {
      corrupt = Key(key);
      return;
    }
    records.emplace_hint(records.end(), static_cast<TablespaceId>(id), *std::move(record));
  };
  Span span{prefix, PrefixEnd(prefix)};
  CO_RETURN_IF_ERROR(co_await ScanAll(txn, std::move(span), std::move(add)));
  if (!corrupt.has_value()) co_return records;
  co_return Error{.kind = ErrorKind::kInternal,
                  .message = "a tablespace's record is corrupt",
                  .key = *std::move(corrupt)};
}

Task<KvResult<bool>> IsTablespaceDropped(Txn* txn, TablespaceId id) {
  CO_ASSIGN_OR_RETURN(const GetResult row, co_await txn->Get(TablespaceRecordKey(id), {}));
  const std::optional<TablespaceRecord> record = DecodeTablespaceRecord(row.value.value_or(""));
  co_return record.has_value() && record->dropped;
}

PlacementGoal EffectiveGoal(const TablespaceRecords& records, TablespaceId id) {
  const auto own_goal = [&records](TablespaceId of) {
    const auto found = records.find(of);
    return found == records.end() ? PlacementGoal() : found->second.goal;
  };
  return own_goal(id).Or(own_goal(kDefaultTablespace));
}

}  // namespace steno::kv
