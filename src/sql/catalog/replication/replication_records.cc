#include "sql/catalog/replication/replication_records.h"

#include <algorithm>

#include "kv/api/keys.h"
#include "kv/api/placement_records.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/record_bytes.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr uint8_t kReplicationVersion = 1;

kv::Key ReplicationKey(std::string_view kind, const std::string& name) {
  return kv::keys::Setting("replication/" + std::string(kind) + "/" + name);
}
kv::Key ReplicationKey(std::string_view kind, DescriptorId oid) {
  return ReplicationKey(kind, std::to_string(oid));
}
kv::Key SubscriptionNameKey(DescriptorId database, const std::string& name) {
  return ReplicationKey("name", std::to_string(database) + "/" + name);
}
kv::Span SlotConsumerSpan() {
  return {kv::keys::Setting("replication.slot/"), kv::keys::Setting("replication.slot0")};
}
kv::Key SlotConsumerKey(const std::string& name) {
  return kv::keys::Setting("replication.slot/" + name);
}
kv::Key SubscriptionEpochKey(DescriptorId oid) {
  return kv::keys::Setting("replication.subscription/" + std::to_string(oid));
}
kv::Span SourceIdsSpan() {
  return {kv::keys::Setting("replication.source/"), kv::keys::Setting("replication.source0")};
}
kv::Key SourceIdsKey(DescriptorId oid) {
  return kv::keys::Setting("replication.source/" + std::to_string(oid));
}
kv::Span CaptureSpan() {
  return {kv::keys::Setting("capture/"), kv::keys::Setting("capture0")};
}
kv::Key SlotProtectionKey(const std::string& name) {
  return kv::keys::ProtectedTime("slot/" + name);
}

// A record begins with its version, a letter for its kind, and the OID that it belongs to.
RecordWriter BeginReplicationRecord(char kind, DescriptorId oid) {
  RecordWriter w;
  w.U8(kReplicationVersion);
  w.U8(static_cast<uint8_t>(kind));
  w.Varint(oid);
  return w;
}

void WriteSigned(RecordWriter& w, std::initializer_list<int64_t> numbers) {
  for (const int64_t number : numbers) w.SignedVarint(number);
}
void WritePositions(RecordWriter& w, std::initializer_list<uint64_t> positions) {
  for (const uint64_t position : positions) w.SignedVarint(static_cast<int64_t>(position));
}
uint64_t ReadPosition(RecordReader& r) {
  return static_cast<uint64_t>(r.Signed());
}

Slot ReadSlotFields(RecordReader& r, DescriptorId database) {
  Slot slot{r.String(),
            r.String(),
            database,
            r.Bool(),
            r.Bool(),
            ReadPosition(r),
            ReadUseLease(r),
            {r.Bool(), ReadPosition(r), ReadPosition(r), ReadPosition(r), r.Signed()},
            {}};
  slot.began = slot.consumer.confirmed = slot.confirmed;
  return slot;
}

// The record is ignored if it was written for another position of the slot.
SqlStatus AddSlotConsumer(std::string_view bytes, Slot* slot) {
  RecordReader r(bytes);
  r.Require(r.U8() == kReplicationVersion && r.U8() == 'c');
  r.Id();
  const uint64_t written_at = ReadPosition(r);
  const Slot::Consumer consumer{ReadPosition(r), ReadPosition(r), ReadPosition(r)};
  const uint64_t began = ReadPosition(r);
  const uint64_t logged_from = ReadPosition(r);
  slot->failover = !r.AtEnd() && r.Bool();
  const uint64_t unlogged_from = r.AtEnd() ? 0 : ReadPosition(r);
  if (!r.AtEnd()) return errors::DataCorrupted("a replication record cannot be read");
  if (written_at != slot->confirmed) return {};
  slot->consumer = consumer;
  slot->began = began;
  slot->logged_from = logged_from;
  slot->unlogged_from = unlogged_from;
  return {};
}

Subscription ReadSubscriptionFields(RecordReader& r, DescriptorId oid) {
  const auto text = [&] { return r.String(); };
  const auto table = [&] {
    return Subscription::Table{r.Id(), r.String(), r.String(), r.Bool(), ReadPosition(r)};
  };
  Subscription subscription{oid,        r.Id(),          r.Id(),        r.String(),
                            r.String(), r.String(),      r.List(text),  r.Bool(),
                            r.Bool(),   ReadPosition(r), r.List(table), !r.AtEnd() && r.Bool()};
  if (r.AtEnd()) return subscription;
  for (Subscription::Table& entry : subscription.tables) entry.copied_time = r.Signed();
  return subscription;
}

// An entry is ignored if it was written for another name of the table.
SqlStatus AddSourceIds(std::string_view bytes, Subscription* subscription) {
  RecordReader r(bytes);
  r.Require(r.U8() == kReplicationVersion && r.U8() == 'i');
  r.Id();
  const auto entries = r.List([&] {
    return Subscription::Table{
        .id = r.Id(), .schema = r.String(), .name = r.String(), .source_id = r.Id()};
  });
  if (!r.AtEnd()) return errors::DataCorrupted("a replication record cannot be read");
  std::map<DescriptorId, const Subscription::Table*> by_id;
  for (const Subscription::Table& entry : entries) by_id[entry.id] = &entry;
  for (Subscription::Table& table : subscription->tables) {
    const Subscription::Table* const entry = by_id[table.id];
    if (entry != nullptr && entry->schema == table.schema && entry->name == table.name)
      table.source_id = entry->source_id;
  }
  return {};
}

SqlStatus AddReplicationRecord(std::string_view bytes, ReplicationRecords* records) {
  RecordReader r(bytes);
  r.Require(r.U8() == kReplicationVersion);
  const uint8_t kind = r.U8();
  const DescriptorId oid = r.Id();
  if (kind == 'l') {
    records->slots.push_back(ReadSlotFields(r, oid));
  } else if (kind == 's') {
    records->subscriptions.push_back(ReadSubscriptionFields(r, oid));
  } else if (kind == 'o') {
    Origin& origin = records->origins[oid] = {ReadPosition(r), ReadPosition(r)};
    if (!r.AtEnd()) origin.log = {ReadPosition(r), r.Id()};
    if (!r.AtEnd()) origin.last_commit_time = r.Signed();
    if (!r.AtEnd()) {
      origin.former_publications = r.List([&r] { return r.String(); });
      origin.formerly_skipped_replicated = r.Bool();
    }
  } else if (kind == 'e') {
    records->epochs[oid] = kv::Timestamp(ReadPosition(r));
  } else if (kind != 'n') {
    r.Require(kind == 'w');
    records->workers[oid] = {ReadUseLease(r), ReadPosition(r), ReadPosition(r),
                             r.Signed(),      r.Signed(),      r.Signed(),
                             r.Signed(),      r.Signed(),      r.String()};
  }
  if (!r.AtEnd()) return errors::DataCorrupted("a replication record cannot be read");
  return {};
}

template <typename T>
const T& RecordOf(const T& record) {
  return record;
}
template <typename T>
const T& RecordOf(const std::pair<const DescriptorId, T>& entry) {
  return entry.second;
}

template <typename T, typename List>
Task<SqlResult<std::optional<T>>> GetReplicationRecord(kv::Txn* txn, kv::Key key,
                                                       List ReplicationRecords::* list, bool lock) {
  kv::GetOptions options;
  if (lock) options.lock = kv::LockStrength::kExclusive;
  const auto got = co_await txn->Get(std::move(key), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  ReplicationRecords records;
  if (got->value.has_value()) CO_RETURN_IF_ERROR(AddReplicationRecord(*got->value, &records));
  std::optional<T> found;
  if (!(records.*list).empty()) found = RecordOf(*(records.*list).begin());
  co_return found;
}

}  // namespace

kv::Span ReplicationSpan() {
  return {SlotConsumerSpan().start, kv::keys::Setting("replication0")};
}

Task<SqlResult<ReplicationRecords>> LoadReplicationRecords(kv::Txn* txn) {
  ReplicationRecords records;
  const kv::Span of_consumers = SlotConsumerSpan();
  const kv::Span of_source_ids = SourceIdsSpan();
  std::map<kv::Key, std::string> additions;
  for (kv::Span span = ReplicationSpan();;) {
    const auto page = co_await txn->Scan(span, kv::ScanOptions());
    if (!page.has_value()) co_return FromKvError(page.error());
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      if (of_consumers.Contains(page->rows.key(i)) || of_source_ids.Contains(page->rows.key(i))) {
        additions.emplace(page->rows.key(i), page->rows.value(i));
      } else {
        CO_RETURN_IF_ERROR(AddReplicationRecord(page->rows.value(i), &records));
      }
    }
    if (!page->resume.has_value()) break;
    span.start = *page->resume;
  }
  for (Slot& slot : records.slots) {
    const auto found = additions.find(SlotConsumerKey(slot.name));
    if (found != additions.end()) CO_RETURN_IF_ERROR(AddSlotConsumer(found->second, &slot));
  }
  for (Subscription& subscription : records.subscriptions) {
    const auto found = additions.find(SourceIdsKey(subscription.oid));
    if (found != additions.end()) CO_RETURN_IF_ERROR(AddSourceIds(found->second, &subscription));
  }
  co_return records;
}

Task<SqlResult<ReplicationRecords>> ReadReplicationRecords(kv::Db* db) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "replication", .read_only = true});
  SqlResult<ReplicationRecords> records = co_await LoadReplicationRecords(txn.get());
  co_await txn->Rollback();
  if (records.has_value()) records->now_us = db->Now().wall_us();
  co_return records;
}

Task<SqlResult<std::optional<Slot>>> LockSlot(kv::Txn* txn, std::string name) {
  CO_ASSIGN_OR_RETURN(std::optional<Slot> slot,
                      co_await GetReplicationRecord<Slot>(txn, ReplicationKey("slot", name),
                                                          &ReplicationRecords::slots, true));
  if (!slot.has_value()) co_return slot;
  const auto consumer = co_await txn->Get(SlotConsumerKey(name), kv::GetOptions());
  if (!consumer.has_value()) co_return FromKvError(consumer.error());
  if (consumer->value.has_value()) CO_RETURN_IF_ERROR(AddSlotConsumer(*consumer->value, &*slot));
  co_return slot;
}

void PutSlot(kv::Txn* txn, const Slot& slot) {
  RecordWriter w = BeginReplicationRecord('l', slot.database);
  w.String(slot.name);
  w.String(slot.plugin);
  w.Bool(slot.temporary);
  w.Bool(slot.lost);
  WritePositions(w, {slot.confirmed});
  WriteUseLease(w, slot.lease);
  w.Bool(slot.stream.running);
  WritePositions(w, {slot.stream.sent, slot.stream.written, slot.stream.applied});
  w.SignedVarint(slot.stream.reply_us);
  txn->Put(ReplicationKey("slot", slot.name), w.Take());
  RecordWriter consumer = BeginReplicationRecord('c', slot.database);
  WritePositions(consumer, {slot.confirmed, slot.consumer.confirmed, slot.consumer.released_change,
                            slot.consumer.released_end, slot.began, slot.logged_from});
  if (slot.failover || slot.unlogged_from != 0) consumer.Bool(slot.failover);
  if (slot.unlogged_from != 0) WritePositions(consumer, {slot.unlogged_from});
  txn->Put(SlotConsumerKey(slot.name), consumer.Take());
  if (slot.lost || slot.ReadsOnlyLog()) return txn->Delete(SlotProtectionKey(slot.name));
  txn->Put(SlotProtectionKey(slot.name), std::to_string(slot.FirstUnlogged() - 1));
}

void DeleteSlot(kv::Txn* txn, const std::string& name) {
  txn->Delete(ReplicationKey("slot", name));
  txn->Delete(SlotConsumerKey(name));
  txn->Delete(SlotProtectionKey(name));
}

kv::Key CaptureKey(DescriptorId database) {
  return kv::keys::Setting("capture/" + std::to_string(database));
}

Task<SqlResult<std::map<DescriptorId, Capture>>> LoadCaptures(kv::Txn* txn) {
  std::map<DescriptorId, Capture> captures;
  bool intact = true;
  std::function<void(kv::KeyView, std::string_view)> add = [&](kv::KeyView,
                                                               std::string_view value) {
    RecordReader r(value);
    r.Require(r.U8() == kReplicationVersion && r.U8() == 'p');
    Capture& capture = captures[r.Id()];
    capture = Capture{r.U8()};
    intact = intact && r.AtEnd() && capture <= Capture::kAllTables;
  };
  const auto read = co_await kv::ScanAll(txn, CaptureSpan(), std::move(add));
  if (!read.has_value()) co_return FromKvError(read.error());
  if (!intact) co_return errors::DataCorrupted("a replication record cannot be read");
  co_return captures;
}

Task<SqlResult<Capture>> ReadCapture(kv::Db* db, DescriptorId database) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "replication", .read_only = true});
  auto captures = co_await LoadCaptures(txn.get());
  co_await txn->Rollback();
  CO_RETURN_IF_ERROR(captures);
  co_return (*captures)[database];
}

void PutCapture(kv::Txn* txn, DescriptorId database, std::optional<Capture> capture) {
  kv::Key key = CaptureKey(database);
  if (!capture.has_value()) return txn->Delete(std::move(key));
  RecordWriter w = BeginReplicationRecord('p', database);
  w.U8(static_cast<uint8_t>(*capture));
  txn->Put(std::move(key), w.Take());
}

Task<SqlResult<std::optional<Subscription>>> LockSubscription(kv::Txn* txn, DescriptorId oid) {
  CO_ASSIGN_OR_RETURN(
      std::optional<Subscription> subscription,
      co_await GetReplicationRecord<Subscription>(txn, ReplicationKey("subscription", oid),
                                                  &ReplicationRecords::subscriptions, true));
  if (!subscription.has_value()) co_return subscription;
  const auto ids = co_await txn->Get(SourceIdsKey(oid), kv::GetOptions());
  if (!ids.has_value()) co_return FromKvError(ids.error());
  if (ids->value.has_value()) CO_RETURN_IF_ERROR(AddSourceIds(*ids->value, &*subscription));
  co_return subscription;
}

Task<SqlResult<std::optional<Origin>>> LockOrigin(kv::Txn* txn, DescriptorId oid) {
  return GetReplicationRecord<Origin>(txn, ReplicationKey("origin", oid),
                                      &ReplicationRecords::origins, /*lock=*/true);
}

Task<SqlResult<std::optional<SubscriptionWorker>>> LockWorker(kv::Txn* txn, DescriptorId oid) {
  return GetReplicationRecord<SubscriptionWorker>(txn, ReplicationKey("worker", oid),
                                                  &ReplicationRecords::workers, /*lock=*/true);
}

void PutSubscription(kv::Txn* txn, const Subscription& subscription) {
  RecordWriter w = BeginReplicationRecord('s', subscription.oid);
  w.Varint(subscription.database);
  w.Varint(subscription.owner);
  w.String(subscription.name);
  w.String(subscription.connection);
  w.String(subscription.slot);
  w.Varint(subscription.publications.size());
  for (const std::string& name : subscription.publications) w.String(name);
  w.Bool(subscription.enabled);
  w.Bool(subscription.disable_on_error);
  WritePositions(w, {subscription.skip_lsn});
  w.Varint(subscription.tables.size());
  for (const Subscription::Table& table : subscription.tables) {
    w.Varint(table.id);
    w.String(table.schema);
    w.String(table.name);
    w.Bool(table.copied);
    WritePositions(w, {table.copied_lsn});
  }
  const bool has_times = std::ranges::any_of(
      subscription.tables, [](const Subscription::Table& table) { return table.copied_time != 0; });
  if (subscription.skips_replicated || has_times) w.Bool(subscription.skips_replicated);
  if (has_times) {
    for (const Subscription::Table& table : subscription.tables) w.SignedVarint(table.copied_time);
  }
  txn->Put(ReplicationKey("subscription", subscription.oid), w.Take());
  RecordWriter ids = BeginReplicationRecord('i', subscription.oid);
  ids.Varint(subscription.tables.size());
  for (const Subscription::Table& table : subscription.tables) {
    ids.Varint(table.id);
    ids.String(table.schema);
    ids.String(table.name);
    ids.Varint(table.source_id);
  }
  txn->Put(SourceIdsKey(subscription.oid), ids.Take());
}

void PutOrigin(kv::Txn* txn, DescriptorId oid, const Origin& origin) {
  RecordWriter w = BeginReplicationRecord('o', oid);
  WritePositions(w, {origin.generation, origin.applied});
  if (origin.log.system != 0) {
    WritePositions(w, {origin.log.system});
    w.Varint(origin.log.timeline);
    if (origin.last_commit_time != 0) w.SignedVarint(origin.last_commit_time);
    if (origin.last_commit_time != 0 && !origin.former_publications.empty()) {
      w.Varint(origin.former_publications.size());
      for (const std::string& name : origin.former_publications) w.String(name);
      w.Bool(origin.formerly_skipped_replicated);
    }
  }
  txn->Put(ReplicationKey("origin", oid), w.Take());
}

void PutWorker(kv::Txn* txn, DescriptorId oid, const SubscriptionWorker& worker) {
  RecordWriter w = BeginReplicationRecord('w', oid);
  WriteUseLease(w, worker.lease);
  WritePositions(w, {worker.received, worker.confirmed});
  WriteSigned(w, {worker.received_us, worker.copied_rows, worker.missing_rows, worker.apply_errors,
                  worker.copy_errors});
  w.String(worker.error);
  txn->Put(ReplicationKey("worker", oid), w.Take());
}

void PutSubscriptionEpoch(kv::Txn* txn, DescriptorId oid, kv::Timestamp epoch) {
  RecordWriter w = BeginReplicationRecord('e', oid);
  WritePositions(w, {epoch.raw()});
  txn->Put(SubscriptionEpochKey(oid), w.Take());
}

void DeleteSubscription(kv::Txn* txn, const Subscription& subscription) {
  for (const std::string_view kind : {"subscription", "origin", "worker"}) {
    txn->Delete(ReplicationKey(kind, subscription.oid));
  }
  txn->Delete(SourceIdsKey(subscription.oid));
  txn->Delete(SubscriptionEpochKey(subscription.oid));
  DeleteSubscriptionName(txn, subscription);
}

Task<SqlResult<DescriptorId>> FindSubscription(kv::Txn* txn, DescriptorId database,
                                               std::string name) {
  kv::GetOptions options;
  options.lock = kv::LockStrength::kExclusive;
  const auto got = co_await txn->Get(SubscriptionNameKey(database, name), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  if (!got->value.has_value()) co_return DescriptorId{0};
  RecordReader r(*got->value);
  r.Require(r.U8() == kReplicationVersion && r.U8() == 'n');
  const DescriptorId oid = r.Id();
  if (!r.AtEnd()) co_return errors::DataCorrupted("a replication record cannot be read");
  co_return oid;
}

void PutSubscriptionName(kv::Txn* txn, const Subscription& subscription) {
  txn->Put(SubscriptionNameKey(subscription.database, subscription.name),
           BeginReplicationRecord('n', subscription.oid).Take());
}

void DeleteSubscriptionName(kv::Txn* txn, const Subscription& subscription) {
  txn->Delete(SubscriptionNameKey(subscription.database, subscription.name));
}

}  // namespace steno::sql
