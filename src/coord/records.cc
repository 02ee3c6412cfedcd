#include "coord/records.h"

#include <numeric>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/encoding.h"
#include "kv/api/keys.h"
#include "sql/catalog/table_codec.h"
#include "sql/catalog/virtual/steno_tables.h"
#include "sql/types/row_codec.h"

namespace steno::coord {
namespace {

using sql::Datum;
using sql::Row;
using sql::TableDescriptor;

constexpr int64_t kPostgresEpochUs = 946'684'800'000'000;
constexpr uint8_t kVersion = 1;
constexpr char kTag = 'k';
constexpr char kRevisionsTag = 'r';
constexpr char kClockTag = 'c';
constexpr char kSweptTag = 's';
constexpr char kOutboxBatchTag = 'n';
constexpr char kOutboxAnnouncementTag = 'o';

int64_t FromTimestamp(const Datum& value) {
  return value.as_int() + kPostgresEpochUs;
}

kv::Write WriteOf(const TableDescriptor& table, const Row& row) {
  return {sql::PrimaryKeyOf(table, row), sql::PrimaryValueOf(table, row)};
}

kv::Span RowsWith(const TableDescriptor& table, const Row& row, size_t columns) {
  return sql::EntriesWith(table, table.primary(), row, columns);
}

kv::Span AllRows(const TableDescriptor& table) {
  return kv::keys::IndexSpan(table.key_id(), table.primary().id);
}

// Reads whole rows of one table.
class Reader {
 public:
  explicit Reader(const sql::TablePtr& table)
      : table_(table), reader_(table.get(), &table->primary(), Ordinals(table->columns.size())) {}

  bool Read(kv::KeyView key, std::string_view value, Row* row) const {
    if (!reader_.Decode(key, value, row)) return false;
    for (const Datum& datum : *row) {
      if (datum.is_null()) return false;
    }
    return true;
  }

 private:
  static std::vector<int> Ordinals(size_t count) {
    std::vector<int> ordinals(count);
    std::iota(ordinals.begin(), ordinals.end(), 0);
    return ordinals;
  }

  const sql::TablePtr table_;
  const sql::RowReader reader_;
};

kv::Key OwnKey(char tag) {
  return kv::Key{kv::keys::kSystemPrefix, kTag, tag};
}

// Columns of rows as sql/types/row_codec.h has them, without a datum for each: keys and their
// history are written most. records_test.cc compares them with what SQL makes.
class Tuple {
 public:
  explicit Tuple(size_t text_bytes) : out_(WithRoom(text_bytes)) {}

  // REQUIRES: the numbers ascend.
  void Add(uint32_t column, int64_t value) {
    Begin(column, 3);
    out_.SignedVarint(value);
  }
  void Add(uint32_t column, const std::string& value) {
    Begin(column, 5);
    out_.String(value);
  }
  void Add(uint32_t column, bool value) { Begin(column, value ? 2 : 1); }
  std::string Take() { return out_.Take(); }

 private:
  static std::string WithRoom(size_t text_bytes) {
    constexpr size_t kOthers = 64;
    std::string buffer;
    buffer.reserve(text_bytes + kOthers);
    return buffer;
  }
  void Begin(uint32_t column, uint8_t tag) {
    out_.Varint((column - std::exchange(last_, column)) << 4 | tag);
  }

  ByteWriter out_;
  uint32_t last_ = 0;
};

constexpr char kNotNull = '\x01';

// The beginning of the rows of a table that has not changed since it was made.
kv::Key RowOf(const kv::Key& prefix, size_t more_bytes) {
  kv::Key row;
  row.reserve(prefix.size() + more_bytes + 16);
  row.append(prefix);
  return row;
}
void AddToKey(std::string_view text, kv::Key* row) {
  row->push_back(kNotNull);
  EncodeBytes(text, row);
}
void AddToKey(int64_t number, kv::Key* row) {
  row->push_back(kNotNull);
  EncodeInt64(number, row);
}

}  // namespace

Datum ToTimestamp(int64_t us_since_1970) {
  return Datum::Int(us_since_1970 - kPostgresEpochUs);
}

// Columns are numbered in the order of sql/catalog/virtual/steno_tables.cc.
kv::Write ToWrite(const KeyRecord& record) {
  Tuple value(record.value.size());
  value.Add(2, record.value);
  value.Add(3, record.create_revision);
  value.Add(4, record.mod_revision);
  value.Add(5, record.version);
  value.Add(6, record.lease);
  return {KeyRow(record.key), value.Take()};
}

kv::Write ChangeTo(const KeyRecord& now, bool deleted, int64_t previous_revision,
                   int64_t changed_at_us) {
  Tuple value(now.value.size());
  value.Add(3, deleted);
  value.Add(4, now.value);
  value.Add(5, now.create_revision);
  value.Add(6, now.version);
  value.Add(7, now.lease);
  value.Add(8, previous_revision);
  value.Add(9, changed_at_us - kPostgresEpochUs);
  return {EventRow(now.mod_revision, now.key), value.Take()};
}

kv::Write ToWrite(const Event& event) {
  return ChangeTo(event.now, event.deleted, event.previous_revision, event.changed_at_us);
}

kv::Write ToWrite(const LeaseRecord& lease) {
  return WriteOf(*sql::LeasesTable(),
                 {Datum::Int(lease.id), Datum::Int(lease.ttl_ms), Datum::Int(lease.deadline_us)});
}

kv::Write ToWrite(const LogRecord& entry) {
  return WriteOf(*sql::LogTable(),
                 {Datum::String(entry.log), Datum::Int(entry.position),
                  Datum::String(entry.payload), ToTimestamp(entry.appended_at_us)});
}

kv::Write ToWrite(const NotificationRecord& notification) {
  return WriteOf(*sql::NotificationsTable(),
                 {Datum::Int(notification.position), Datum::Int(notification.number),
                  Datum::Int(notification.database), Datum::String(notification.channel),
                  Datum::String(notification.payload), Datum::Int(notification.process),
                  ToTimestamp(notification.sent_at_us)});
}

std::optional<KeyRecord> DecodeKey(kv::KeyView key, std::string_view value) {
  static const auto& reader = *new Reader(sql::KeysTable());
  Row row;
  if (!reader.Read(key, value, &row)) return std::nullopt;
  return KeyRecord{.key = std::string(row[0].as_string()),
                   .value = std::string(row[1].as_string()),
                   .create_revision = row[2].as_int(),
                   .mod_revision = row[3].as_int(),
                   .version = row[4].as_int(),
                   .lease = row[5].as_int()};
}

std::optional<Event> DecodeEvent(kv::KeyView key, std::string_view value) {
  static const auto& reader = *new Reader(sql::KeyHistoryTable());
  Row row;
  if (!reader.Read(key, value, &row)) return std::nullopt;
  return Event{.now = {.key = std::string(row[1].as_string()),
                       .value = std::string(row[3].as_string()),
                       .create_revision = row[4].as_int(),
                       .mod_revision = row[0].as_int(),
                       .version = row[5].as_int(),
                       .lease = row[6].as_int()},
               .deleted = row[2].as_bool(),
               .previous_revision = row[7].as_int(),
               .changed_at_us = FromTimestamp(row[8])};
}

std::optional<LeaseRecord> DecodeLease(kv::KeyView key, std::string_view value) {
  static const auto& reader = *new Reader(sql::LeasesTable());
  Row row;
  if (!reader.Read(key, value, &row)) return std::nullopt;
  return LeaseRecord{row[0].as_int(), row[1].as_int(), row[2].as_int()};
}

std::optional<LogRecord> DecodeLogEntry(kv::KeyView key, std::string_view value) {
  static const auto& reader = *new Reader(sql::LogTable());
  Row row;
  if (!reader.Read(key, value, &row)) return std::nullopt;
  return LogRecord{std::string(row[0].as_string()), row[1].as_int(),
                   std::string(row[2].as_string()), FromTimestamp(row[3])};
}

std::optional<NotificationRecord> DecodeNotification(kv::KeyView key, std::string_view value) {
  static const auto& reader = *new Reader(sql::NotificationsTable());
  Row row;
  if (!reader.Read(key, value, &row)) return std::nullopt;
  return NotificationRecord{.position = row[0].as_int(),
                            .number = row[1].as_int(),
                            .database = static_cast<uint32_t>(row[2].as_int()),
                            .channel = std::string(row[3].as_string()),
                            .payload = std::string(row[4].as_string()),
                            .process = static_cast<int32_t>(row[5].as_int()),
                            .sent_at_us = FromTimestamp(row[6])};
}

kv::Key KeyRow(std::string_view key) {
  static const auto& prefix = *new kv::Key(kv::keys::IndexPrefix(sql::KeysTable()->key_id(), 1));
  kv::Key row = RowOf(prefix, key.size());
  AddToKey(key, &row);
  return row;
}

std::optional<std::string> DecodeKeyRow(kv::KeyView row) {
  const std::string prefix = kv::keys::IndexPrefix(sql::KeysTable()->key_id(), 1);
  if (!row.starts_with(prefix)) return std::nullopt;
  row.remove_prefix(prefix.size());
  Datum key;
  const bool read =
      sql::DecodeKeyColumn(sql::BytewiseKey({sql::TypeId::kBytea}), false, &row, &key);
  return read && row.empty() ? std::optional<std::string>(key.as_string()) : std::nullopt;
}

kv::Span KeyRows(std::string_view key, std::string_view end) {
  return {KeyRow(key), end.empty() ? AllKeyRows().end : KeyRow(end)};
}

kv::Span AllKeyRows() {
  return AllRows(*sql::KeysTable());
}

kv::Key EventRow(int64_t revision, std::string_view key) {
  static const auto& prefix =
      *new kv::Key(kv::keys::IndexPrefix(sql::KeyHistoryTable()->key_id(), 1));
  kv::Key row = RowOf(prefix, key.size());
  AddToKey(revision, &row);
  AddToKey(key, &row);
  return row;
}

kv::Span EventRows(int64_t first, int64_t last) {
  const TableDescriptor& table = *sql::KeyHistoryTable();
  return {RowsWith(table, {Datum::Int(first)}, 1).start,
          RowsWith(table, {Datum::Int(last)}, 1).end};
}

kv::Key LeaseRow(int64_t lease) {
  return ToWrite(LeaseRecord{.id = lease}).key;
}

kv::Span AllLeaseRows() {
  return AllRows(*sql::LeasesTable());
}

kv::Write LeaseKey(int64_t lease, std::string_view key, int64_t create_revision) {
  return WriteOf(*sql::LeaseKeysTable(),
                 {Datum::Int(lease), Datum::String(key), Datum::Int(create_revision)});
}

kv::Span LeaseKeys(int64_t lease) {
  return RowsWith(*sql::LeaseKeysTable(), {Datum::Int(lease)}, 1);
}

kv::Span AllLeaseKeys() {
  return AllRows(*sql::LeaseKeysTable());
}

std::optional<LeasedKey> DecodeLeaseKey(kv::KeyView key, std::string_view value) {
  static const auto& reader = *new Reader(sql::LeaseKeysTable());
  Row row;
  if (!reader.Read(key, value, &row)) return std::nullopt;
  return LeasedKey{std::string(row[1].as_string()), row[2].as_int()};
}

kv::Span LogRows(std::string_view log, int64_t after) {
  const TableDescriptor& table = *sql::LogTable();
  const Row row = {Datum::String(log), Datum::Int(after)};
  return {RowsWith(table, row, 2).end, RowsWith(table, row, 1).end};
}

kv::Span NotificationRows(int64_t after) {
  const TableDescriptor& table = *sql::NotificationsTable();
  return {RowsWith(table, {Datum::Int(after)}, 1).end, AllRows(table).end};
}

kv::Span UnplacedNotifications() {
  return RowsWith(*sql::NotificationsTable(), {Datum::Int(0)}, 1);
}

kv::Key RevisionsKey() {
  return OwnKey(kRevisionsTag);
}

kv::Key SweptKey() {
  return OwnKey(kSweptTag);
}

kv::Key OutboxBatchPrefix() {
  return OwnKey(kOutboxBatchTag);
}

kv::Key OutboxAnnouncementPrefix() {
  return OwnKey(kOutboxAnnouncementTag);
}

std::string EncodeRevisions(const Revisions& revisions) {
  ByteWriter w;
  w.U8(kVersion);
  w.SignedVarint(revisions.last);
  w.SignedVarint(revisions.compacted);
  return w.Take();
}

std::optional<Revisions> DecodeRevisions(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  Revisions revisions;
  const bool read = in.U8(&version) && version == kVersion && in.SignedVarint(&revisions.last) &&
                    in.SignedVarint(&revisions.compacted) && in.empty();
  return read ? std::optional(revisions) : std::nullopt;
}

kv::Key LeaseClockKey() {
  return OwnKey(kClockTag);
}

std::string EncodeLeaseClock(const LeaseClock& clock) {
  ByteWriter w;
  w.U8(kVersion);
  w.SignedVarint(clock.time_us);
  w.U64(clock.keeper);
  w.Varint(clock.beats);
  return w.Take();
}

std::optional<LeaseClock> DecodeLeaseClock(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  LeaseClock clock;
  const bool read = in.U8(&version) && version == kVersion && in.SignedVarint(&clock.time_us) &&
                    in.U64(&clock.keeper) && in.Varint(&clock.beats) && in.empty();
  return read ? std::optional(clock) : std::nullopt;
}

}  // namespace steno::coord
