#include "kv/api/tablespace_records.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/bytes.h"
#include "base/encoding.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"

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
  for (Span span{prefix, PrefixEnd(prefix)};;) {
    CO_ASSIGN_OR_RETURN(ScanPage page, co_await txn->Scan(span, {}));
    for (size_t i = 0; i < page.rows.rows.size(); ++i) {
      KeyView rest = page.rows.key(i).substr(prefix.size());
      uint64_t id = 0;
      std::optional<TablespaceRecord> record = DecodeTablespaceRecord(page.rows.value(i));
      if (!DecodeUint64(&rest, &id) || !record.has_value()) {
        co_return Error{.kind = ErrorKind::kInternal,
                        .message = "a tablespace's record is corrupt",
                        .key = Key(page.rows.key(i))};
      }
      record->written = page.rows.rows[i].version;
      records.emplace_hint(records.end(), static_cast<TablespaceId>(id), *std::move(record));
    }
    if (!page.resume.has_value()) co_return records;
    span.start = *std::move(page.resume);
  }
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

PlacementGoal FirstRangeGoal(const TablespaceRecords& records, ClusterFormat format) {
  PlacementGoal goal = EffectiveGoal(records, kDefaultTablespace).ForFirstRange();
  if (format < ClusterFormat::kNinth) return goal;
  for (const auto& [id, record] : records) {
    if (!record.dropped && record.goal.survive == Survive::kRegion) goal.survive = Survive::kRegion;
  }
  return goal;
}

Timestamp GoalWrittenAt(const TablespaceRecords& records, TablespaceId id) {
  const auto written = [&records](TablespaceId of) {
    const auto found = records.find(of);
    return found == records.end() ? Timestamp() : found->second.written;
  };
  return std::max(written(id), written(kDefaultTablespace));
}

std::optional<TablespaceId> UnrecordedTablespaceOf(const TablespaceRecords& records,
                                                   const Span& span) {
  const TablespaceId id = keys::TablespaceOf(span.start);
  if (id == kDefaultTablespace || records.contains(id)) return std::nullopt;
  return span.end <= keys::TablespaceSpan(id).end ? std::optional(id) : std::nullopt;
}

}  // namespace steno::kv
