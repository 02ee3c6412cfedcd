#include "kv/api/placement_records.h"

#include <memory>
#include <optional>
#include <utility>

#include "base/bytes.h"
#include "base/encoding.h"
#include "base/status_macros.h"
#include "kv/api/access.h"
#include "kv/api/kept_boundaries.h"
#include "kv/api/keys.h"

namespace steno::kv {
namespace {

constexpr char kBoundaryTag = 'b';
constexpr uint8_t kPlacementRecordVersion = 1;
constexpr int kUpdateAttemptsMax = 5;

Key BoundaryKey(KeyView boundary) {
  return Key{keys::kSystemPrefix, kBoundaryTag}.append(boundary);
}

std::string EncodeNodeRecord(const NodeRecord& record) {
  ByteWriter w;
  w.U8(kPlacementRecordVersion);
  w.U8(static_cast<uint8_t>(record.status));
  w.String(record.locality);
  return w.Take();
}

// A later release may append fields to either kind of record.
std::optional<NodeRecord> DecodeNodeRecord(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version;
  uint8_t status;
  std::string_view locality;
  if (!in.U8(&version) || !in.U8(&status) || !in.String(&locality)) return std::nullopt;
  return NodeRecord{static_cast<NodeStatus>(status), std::string(locality)};
}

std::string EncodeBoundaryRecord(const BoundaryRecord& record) {
  ByteWriter w;
  w.U8(kPlacementRecordVersion);
  w.U8(record.kept);
  w.U64(record.since.raw());
  return w.Take();
}

std::optional<BoundaryRecord> DecodeBoundaryRecord(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version;
  uint8_t kept;
  uint64_t since;
  if (!in.U8(&version) || !in.U8(&kept) || !in.U64(&since)) return std::nullopt;
  return BoundaryRecord{kept == 1, Timestamp(since)};
}

Error CorruptRecord(KeyView key) {
  return {
      .kind = ErrorKind::kInternal, .message = "a placement record is corrupt", .key = Key(key)};
}

Task<KvResult<NodeRecord>> TryUpdateNodeRecord(Db* db, NodeId node,
                                               const std::function<void(NodeRecord*)>* update) {
  const std::unique_ptr<Txn> txn = db->Begin({.label = "node record"});
  const Key key = keys::NodeEntry(node);
  CO_ASSIGN_OR_RETURN(const GetResult row, co_await txn->Get(key, {}));
  std::optional<NodeRecord> record = row.value ? DecodeNodeRecord(*row.value) : NodeRecord();
  if (!record.has_value()) co_return CorruptRecord(key);
  (*update)(&*record);
  txn->Put(key, EncodeNodeRecord(*record));
  CO_RETURN_IF_ERROR(co_await txn->Commit());
  co_return *record;
}

}  // namespace

Task<KvResult<bool>> ScanAll(Txn* txn, Span span,
                             std::function<void(KeyView, std::string_view)> visit) {
  for (;;) {
    CO_ASSIGN_OR_RETURN(ScanPage page, co_await txn->Scan(span, {}));
    for (size_t i = 0; i < page.rows.rows.size(); ++i) visit(page.rows.key(i), page.rows.value(i));
    if (!page.resume.has_value()) co_return true;
    span.start = *std::move(page.resume);
  }
}

NodeLocations::NodeLocations(NodeRecords records) : records_(std::move(records)) {
  for (const auto& [node, record] : records_) {
    if (record.status == NodeStatus::kActive) staying_[node] = record.locality;
  }
}

std::string_view NodeLocations::RegionOfNode(NodeId node) const {
  const auto found = records_.find(node);
  return found == records_.end() ? std::string_view() : RegionOf(found->second.locality);
}

std::optional<PlacementViolation> NodeLocations::Check(const PlacementGoal& goal,
                                                       const RangeInfo& range) const {
  if (goal.empty() && range.goal.empty()) return std::nullopt;
  std::map<NodeId, std::string> localities;
  for (const std::vector<NodeId>* nodes : {&range.replicas, &range.non_voters, &range.learners}) {
    for (const NodeId node : *nodes) {
      if (staying_.contains(node)) continue;
      const auto leaving = records_.find(node);
      if (leaving == records_.end()) return std::nullopt;
      localities[node] = leaving->second.locality;
    }
  }
  if (localities.empty()) return FindViolation(goal, range, staying_);
  localities.insert(staying_.begin(), staying_.end());
  return FindViolation(goal, range, localities);
}

Task<KvResult<NodeRecords>> ReadNodeRecords(Db* db) {
  const std::unique_ptr<Txn> txn = db->Begin({.label = "node records", .read_only = true});
  const Span span = keys::NodeEntries();
  NodeRecords records;
  std::optional<Error> error;
  std::function<void(KeyView, std::string_view)> add = [&](KeyView key, std::string_view value) {
    KeyView rest = key.substr(span.start.size());
    uint64_t id = 0;
    std::optional<NodeRecord> record = DecodeNodeRecord(value);
    if (!DecodeUint64(&rest, &id) || !record.has_value()) {
      error = CorruptRecord(key);
      return;
    }
    records[NodeId(static_cast<uint32_t>(id))] = *std::move(record);
  };
  CO_RETURN_IF_ERROR(co_await ScanAll(txn.get(), span, std::move(add)));
  co_await txn->Rollback();
  if (error.has_value()) co_return *error;
  co_return records;
}

Task<KvResult<NodeRecord>> UpdateNodeRecord(Db* db, NodeId node,
                                            std::function<void(NodeRecord*)> update) {
  for (int attempt = 1;; ++attempt) {
    KvResult<NodeRecord> record = co_await TryUpdateNodeRecord(db, node, &update);
    const bool retries = !record.has_value() && record.error().kind == ErrorKind::kRetry;
    if (!retries || attempt == kUpdateAttemptsMax) co_return record;
  }
}

Task<KvResult<BoundaryRecords>> ReadBoundaryRecords(Txn* txn) {
  const Span span{BoundaryKey(""), {keys::kSystemPrefix, kBoundaryTag + 1}};
  BoundaryRecords records;
  std::function<void(KeyView, std::string_view)> add = [&](KeyView key, std::string_view value) {
    // Keeping the boundary is the safe reading of a corrupt record.
    records.emplace_hint(records.end(), key.substr(span.start.size()),
                         DecodeBoundaryRecord(value).value_or(BoundaryRecord{true, {}}));
  };
  CO_RETURN_IF_ERROR(co_await ScanAll(txn, span, std::move(add)));
  co_return records;
}

Task<KvResult<bool>> WriteBoundaryRecords(Db* db, std::vector<Key> keys, bool kept) {
  for (int attempt = 1;; ++attempt) {
    const std::unique_ptr<Txn> txn = db->Begin({.label = "range boundaries"});
    const std::string value = EncodeBoundaryRecord({kept, db->Now()});
    for (const Key& key : keys) txn->Put(BoundaryKey(key), value);
    const KvResult<Timestamp> committed = co_await txn->Commit();
    if (committed.has_value()) co_return true;
    if (committed.error().kind != ErrorKind::kRetry || attempt == kUpdateAttemptsMax) {
      co_return committed.error();
    }
  }
}

Task<KvResult<bool>> DeleteBoundaryRecords(Db* db, BoundaryRecords records) {
  const std::unique_ptr<Txn> txn = db->Begin({.label = "range boundaries"});
  for (const auto& entry : records) {
    const Key key = BoundaryKey(entry.first);
    CO_ASSIGN_OR_RETURN(const GetResult row, co_await txn->Get(key, {}));
    if (row.value == EncodeBoundaryRecord(entry.second)) txn->Delete(key);
  }
  CO_RETURN_IF_ERROR(co_await txn->Commit());
  co_return true;
}

Task<KvResult<bool>> CopyKeptBoundaries(Db* db, Txn* txn,
                                        std::vector<std::pair<Key, Key>> indexes) {
  // Not read by `txn`, which would fail if a range of the old index was split before its commit.
  const std::unique_ptr<Txn> reader = db->Begin({.label = "range boundaries", .read_only = true});
  for (const auto& index : indexes) {
    const Span span{BoundaryKey(index.first), PrefixEnd(BoundaryKey(index.first))};
    std::function<void(KeyView, std::string_view)> copy = [&](KeyView key, std::string_view value) {
      if (!DecodeBoundaryRecord(value).value_or(BoundaryRecord()).kept) return;
      // Without a time, since no statement is about to make this split itself.
      txn->Put(BoundaryKey(index.second).append(key.substr(span.start.size())),
               EncodeBoundaryRecord({true, {}}));
    };
    for (const Write& own : txn->BufferedWritesIn(span)) copy(own.key, own.value.value_or(""));
    CO_RETURN_IF_ERROR(co_await ScanAll(reader.get(), span, std::move(copy)));
  }
  co_await reader->Rollback();
  co_return true;
}

Task<KvResult<bool>> SplitForNow(Db* db, Key key) {
  const std::unique_ptr<Txn> txn = db->Begin({.label = "range boundaries"});
  const Key place = BoundaryKey(key);
  CO_ASSIGN_OR_RETURN(const GetResult row, co_await txn->Get(place, {}));
  const std::optional<BoundaryRecord> record = DecodeBoundaryRecord(row.value.value_or(""));
  if (!record.has_value() || !record->kept)
    txn->Put(place, EncodeBoundaryRecord({false, db->Now()}));
  CO_RETURN_IF_ERROR(co_await txn->Commit());
  co_return co_await db->SplitAt(std::move(key));
}

}  // namespace steno::kv
