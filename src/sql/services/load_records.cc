#include "sql/services/load_records.h"

#include <functional>
#include <optional>
#include <utility>
#include <variant>

#include "base/bytes.h"
#include "base/encoding.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/load_keys.h"
#include "kv/api/txn_retries.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/objects/templates.h"

namespace steno::sql {
namespace {

constexpr uint8_t kLoadRecordVersion = 1;
constexpr char kLoadCommitted[] = "committed";
constexpr char kLoadAbandoned[] = "abandoned";
constexpr kv::GetOptions kLockLoadKey{.lock = kv::LockStrength::kExclusive, .newest = true};

kv::Key LoadRecordKey(const std::string& load) {
  return kv::LoadKeyPrefix() + 'r' + load;
}

kv::Key LoadOutcomeKey(const std::string& load) {
  return kv::LoadKeyPrefix() + 'o' + load;
}

struct LoadRecord {
  kv::Timestamp renewed_at;
  std::vector<kv::Span> spans;  // empty: there is no record
};

std::string EncodeLoadRecord(const LoadRecord& record) {
  ByteWriter out;
  out.U8(kLoadRecordVersion);
  out.U64(record.renewed_at.raw());
  for (const kv::Span& span : record.spans) {
    out.String(span.start);
    out.String(span.end);
  }
  return out.Take();
}

kv::KvResult<LoadRecord> DecodeLoadRecord(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  uint64_t renewed_at = 0;
  bool ok = in.U8(&version) && version == kLoadRecordVersion && in.U64(&renewed_at);
  LoadRecord record{kv::Timestamp(renewed_at), {}};
  while (ok && !in.empty()) {
    std::string_view start;
    std::string_view end;
    ok = in.String(&start) && in.String(&end);
    record.spans.push_back({kv::Key(start), kv::Key(end)});
  }
  if (ok) return record;
  return kv::Error{.kind = kv::ErrorKind::kInternal, .message = "a load record is corrupt"};
}

Task<kv::KvResult<LoadRecord>> LockLoadRecord(kv::Txn* txn, std::string load) {
  CO_ASSIGN_OR_RETURN(const kv::GetResult read,
                      co_await txn->Get(LoadRecordKey(load), kLockLoadKey));
  if (!read.value.has_value()) co_return LoadRecord();
  co_return DecodeLoadRecord(*read.value);
}

Task<kv::KvResult<bool>> WriteLoadRecord(std::string load, std::optional<kv::Span> added,
                                         kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(LoadRecord record, co_await LockLoadRecord(txn, load));
  std::vector<kv::Span>& spans = record.spans;
  if (added.has_value() && !spans.empty() && spans.back().end == added->start) {
    spans.back().end = added->end;
  } else if (added.has_value()) {
    spans.push_back(*added);
  }
  record.renewed_at = txn->read_timestamp();
  if (!spans.empty()) txn->Put(LoadRecordKey(load), EncodeLoadRecord(record));
  co_return true;
}

Task<kv::KvResult<bool>> WriteRestoreIn(kv::TablespaceId tablespace, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(LoadRecord record, co_await LockLoadRecord(txn, kRestoreLoad));
  const auto moved = [tablespace](const kv::Key& start_of_table) {
    return kv::keys::TableSpan({tablespace, kv::keys::TableIdOf(start_of_table)}).start;
  };
  std::vector<kv::Span> spans;
  std::vector<kv::Span> added;
  for (const kv::Span& span : record.spans) {
    const kv::TablespaceId in = kv::keys::TablespaceOf(span.start);
    if (in == kv::kDefaultTablespace) added.push_back({moved(span.start), moved(span.end)});
    if (in != tablespace) spans.push_back(span);
  }
  spans.insert(spans.end(), added.begin(), added.end());
  if (spans == record.spans) co_return true;
  record.spans = std::move(spans);
  txn->Put(LoadRecordKey(kRestoreLoad), EncodeLoadRecord(record));
  co_return true;
}

Task<kv::KvResult<std::vector<std::string>>> ScanIdleLoads(kv::Timestamp before, kv::Txn* txn) {
  const kv::Span records = LoadRecords();
  CO_ASSIGN_OR_RETURN(const kv::ScanPage page, co_await txn->Scan(records, {}));
  std::vector<std::string> loads;
  for (size_t i = 0; i < page.rows.rows.size(); ++i) {
    CO_ASSIGN_OR_RETURN(const LoadRecord record, DecodeLoadRecord(page.rows.value(i)));
    if (record.renewed_at < before)
      loads.emplace_back(page.rows.key(i).substr(records.start.size()));
  }
  co_return loads;
}

Task<kv::KvResult<std::vector<kv::Span>>> WriteLoadOutcome(std::string load, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const LoadRecord record, co_await LockLoadRecord(txn, load));
  if (record.spans.empty()) co_return std::vector<kv::Span>();
  const kv::Key key = LoadOutcomeKey(load);
  CO_ASSIGN_OR_RETURN(const kv::GetResult outcome, co_await txn->Get(key, kLockLoadKey));
  if (outcome.value == kLoadAbandoned) co_return record.spans;
  if (outcome.value.has_value()) {
    txn->Delete(LoadRecordKey(load));
    if (load != kRestoreLoad) txn->Delete(key);
    co_return std::vector<kv::Span>();
  }
  if (load == kRestoreLoad) {
    CO_ASSIGN_OR_RETURN(const bool is_used, co_await HasUserObjects(txn));
    if (!is_used) co_return std::vector<kv::Span>();
  }
  txn->Put(key, kLoadAbandoned);
  co_return record.spans;
}

Task<kv::KvResult<bool>> DeleteLoadRecord(std::string load, kv::Txn* txn) {
  txn->Delete(LoadRecordKey(load));
  co_return true;
}

template <typename T>
Task<kv::KvResult<T>> InLoadTxn(kv::Db* db, std::function<Task<kv::KvResult<T>>(kv::Txn*)> body) {
  return kv::RunInTxn<T>(db, {.label = "load record"}, {.repeats_ambiguous = true},
                         std::move(body));
}

}  // namespace

kv::Span LoadRecords() {
  return {LoadRecordKey(""), PrefixEnd(LoadRecordKey(""))};
}

Task<kv::KvResult<bool>> HasUserObjects(kv::Txn* txn) {
  kv::Span rest{kv::keys::Descriptor(kFirstUserId), kv::keys::Descriptors().end};
  std::optional<DescriptorId> template_id;  // comes before its schemas
  for (;;) {
    CO_ASSIGN_OR_RETURN(const kv::ScanPage page, co_await txn->Scan(rest, {.max_rows = 3}));
    for (size_t i = 0; i < page.rows.rows.size(); ++i) {
      const std::optional<Descriptor> found = DecodeDescriptor(page.rows.value(i));
      if (!found.has_value()) co_return true;
      const auto* const database = std::get_if<DatabaseDescriptor>(&*found);
      const auto* const schema = std::get_if<SchemaDescriptor>(&*found);
      if (database != nullptr && database->name == kTemplateDatabase) {
        template_id = database->id;
      } else if (schema == nullptr || template_id != schema->database_id ||
                 schema->name != "public") {
        co_return true;
      }
    }
    if (!page.resume.has_value()) co_return false;
    rest.start = *page.resume;
  }
}

Task<kv::KvResult<bool>> RecordLoad(kv::Db* db, std::string load, kv::Span span) {
  return InLoadTxn<bool>(db, std::bind_front(WriteLoadRecord, std::move(load), std::move(span)));
}

Task<kv::KvResult<bool>> RecordRestoreIn(kv::Db* db, kv::TablespaceId tablespace) {
  return InLoadTxn<bool>(db, std::bind_front(WriteRestoreIn, tablespace));
}

Task<kv::KvResult<bool>> RenewLoad(kv::Db* db, std::string load) {
  return InLoadTxn<bool>(db, std::bind_front(WriteLoadRecord, std::move(load), std::nullopt));
}

Task<kv::KvResult<bool>> ClaimLoad(kv::Txn* txn, std::string load) {
  const kv::Key key = LoadOutcomeKey(load);
  CO_ASSIGN_OR_RETURN(const kv::GetResult outcome, co_await txn->Get(key, kLockLoadKey));
  if (outcome.value == kLoadAbandoned) {
    co_return kv::Error{.kind = kv::ErrorKind::kRetry,
                        .message = "the loaded rows were freed while this node was unreachable"};
  }
  txn->Put(key, kLoadCommitted);
  co_return true;
}

Task<kv::KvResult<bool>> IsLoadAbandoned(kv::Txn* txn, std::string load) {
  CO_ASSIGN_OR_RETURN(const kv::GetResult outcome, co_await txn->Get(LoadOutcomeKey(load), {}));
  co_return outcome.value == kLoadAbandoned;
}

Task<kv::KvResult<std::vector<std::string>>> FindIdleLoads(kv::Db* db, kv::Timestamp before) {
  return InLoadTxn<std::vector<std::string>>(db, std::bind_front(ScanIdleLoads, before));
}

Task<kv::KvResult<std::vector<kv::Span>>> DecideLoad(kv::Db* db, std::string load) {
  return InLoadTxn<std::vector<kv::Span>>(db, std::bind_front(WriteLoadOutcome, std::move(load)));
}

Task<kv::KvResult<bool>> ForgetLoad(kv::Db* db, std::string load) {
  return InLoadTxn<bool>(db, std::bind_front(DeleteLoadRecord, std::move(load)));
}

}  // namespace steno::sql
