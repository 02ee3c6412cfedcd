#include "sql/services/dropped_rows.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/numbers.h"
#include "base/bytes.h"
#include "base/encoding.h"
#include "base/log.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"
#include "kv/api/operation_log_keys.h"
#include "kv/api/placement_records.h"
#include "sql/services/load_records.h"

namespace steno::sql {
namespace {

constexpr uint8_t kDroppedRowsVersion = 1;
constexpr int64_t kNsPerUs = 1'000;

std::string EncodeRecord(const kv::Span& span, kv::Timestamp dropped_at) {
  ByteWriter w;
  w.U8(kDroppedRowsVersion);
  w.U64(dropped_at.raw());
  w.String(span.end);
  return w.Take();
}

// The record's time precedes the commit of the drop, so it does not say who still needs the rows.
std::optional<kv::Span> DecodeRecord(std::string_view key, std::string_view value) {
  ByteReader in(value);
  uint8_t version;
  uint64_t written_at;
  std::string_view end;
  if (!in.U8(&version) || version != kDroppedRowsVersion || !in.U64(&written_at) ||
      !in.String(&end) || !in.empty()) {
    return std::nullopt;
  }
  key.remove_prefix(kv::keys::DroppedSpans().start.size());
  return kv::Span{kv::Key(key), kv::Key(end)};
}

std::unique_ptr<kv::Txn> Begin(kv::Db* db, bool read_only = false) {
  return db->Begin({.label = "clean-up", .read_only = read_only});
}

// Returns the number at `key`, if there is one. Retries until the read succeeds, because the
// dropped rows can be in a range that is available while this one is not.
Task<std::optional<int64_t>> ReadNumberWithRetries(kv::Db* db, kv::Key key) {
  constexpr int64_t kRetryNs = 5'000'000'000;
  for (;;) {
    const std::unique_ptr<kv::Txn> txn = Begin(db, /*read_only=*/true);
    const auto read = co_await txn->Get(key, {});
    co_await txn->Rollback();
    if (read.has_value()) {
      int64_t number = 0;
      if (!absl::SimpleAtoi(read->value.value_or(""), &number)) co_return std::nullopt;
      co_return number;
    }
    LOG_INFO("sql: dropped rows stay for now error={}", read.error().message);
    co_await Sleep(kRetryNs);
  }
}

Task<void> WaitForBackup(kv::Db* db) {
  // A backup that ends releases its hold.
  constexpr int64_t kLookAgainUs = 1'000'000;
  for (;;) {
    const int64_t until_us = (co_await ReadNumberWithRetries(db, BackupHoldKey())).value_or(0);
    const int64_t left_us = until_us - db->Now().wall_us();
    if (left_us <= 0) co_return;
    co_await Sleep(std::min(left_us, kLookAgainUs) * kNsPerUs);
  }
}

// An incremental backup is possible until steno.gc_ttl after the last one. The wait is capped, so
// that a DROP still frees a full disk.
Task<void> WaitForNextBackup(kv::Db* db, kv::Timestamp dropped) {
  constexpr int64_t kWaitUsMax = 1'800'000'000;
  constexpr int64_t kLookAgainNs = 5'000'000'000;
  for (;;) {
    const auto upto_us = co_await ReadNumberWithRetries(db, BackedUpToKey());
    if (!upto_us.has_value() || *upto_us > dropped.wall_us()) co_return;
    const auto ttl_ms = co_await ReadNumberWithRetries(db, kv::keys::Setting(kv::kGcTtl.name));
    const int64_t wait_us = std::min(ttl_ms.value_or(kv::kGcTtl.default_value) * 1000, kWaitUsMax);
    if (db->RetentionHorizon(wait_us).wall_us() > *upto_us) co_return;
    co_await Sleep(kLookAgainNs);
  }
}

// The operation logs of a dropped tablespace stay until their maintenance has deleted all entries,
// which it does when the slots have read them.
Task<bool> MayHaveLogEntries(kv::Db* db, kv::Span span) {
  if (!kv::IsInOperationLog(span.start)) co_return false;
  const std::unique_ptr<kv::Txn> txn = Begin(db, /*read_only=*/true);
  for (;;) {
    const auto page = co_await txn->Scan(span, {.max_rows = 1});
    const bool may_have = !page.has_value() || !page->rows.rows.empty();
    if (may_have || !page->resume.has_value()) {
      co_await txn->Rollback();
      co_return may_have;
    }
    span.start = *page->resume;
  }
}

// Returns the starts of the spans that it has cleared. A span whose range is lost must not keep the
// others from being cleared.
Task<std::vector<kv::Key>> ClearSpans(kv::Db* db, std::vector<kv::Span> spans) {
  std::vector<kv::Key> starts;
  for (const kv::Span& span : spans) {
    if (co_await MayHaveLogEntries(db, span)) continue;
    co_await WaitForBackup(db);
    const std::unique_ptr<kv::Txn> txn = Begin(db);
    const auto cleared = co_await txn->ClearSpan(span);
    co_await txn->Rollback();
    if (cleared.has_value()) {
      starts.push_back(span.start);
    } else {
      LOG_INFO("sql: dropped rows stay for now error={}", cleared.error().message);
    }
  }
  co_return starts;
}

// Clears the spans, then deletes their records. Whoever finds a record that is left tries again.
Task<void> ClearRecorded(kv::Db* db, std::vector<kv::Span> spans) {
  const std::vector<kv::Key> cleared = co_await ClearSpans(db, std::move(spans));
  if (cleared.empty()) co_return;
  const std::unique_ptr<kv::Txn> txn = Begin(db);
  for (const kv::Key& start : cleared) txn->Delete(kv::keys::DroppedSpan(start));
  // Where it fails the record is found again.
  (void)co_await txn->Commit();
}

Task<void> ClearRecordedAfter(kv::Db* db, std::vector<kv::Span> spans, DroppedRowsOptions options) {
  constexpr int64_t kKeptPollNs = 5'000'000'000;
  const kv::Timestamp dropped = db->Now();
  co_await Sleep(options.delay_ns);
  while (options.keeps && options.keeps(dropped)) co_await Sleep(kKeptPollNs);
  co_await WaitForNextBackup(db, dropped);
  co_await ClearRecorded(db, std::move(spans));
}

Task<void> ClearUnrecorded(kv::Db* db, std::vector<kv::Span> spans) {
  (void)co_await ClearSpans(db, std::move(spans));
}

// Spans that were dropped before `before`.
Task<std::vector<kv::Span>> FindDropped(kv::Db* db, kv::Timestamp before,
                                        const DroppedRowsOptions* options) {
  std::vector<kv::Span> found;
  const std::unique_ptr<kv::Txn> txn = Begin(db, /*read_only=*/true);
  for (kv::Span rest = kv::keys::DroppedSpans();;) {
    const auto page = co_await txn->Scan(rest, kv::ScanOptions());
    if (!page.has_value()) {
      LOG_INFO("sql: dropped rows stay for now error={}", page.error().message);
      break;
    }
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      const kv::Timestamp commit = page->rows.rows[i].version;
      std::optional<kv::Span> span = DecodeRecord(page->rows.key(i), page->rows.value(i));
      if (!span.has_value()) {
        LOG_ERROR("sql: a damaged record of a dropped span key={}",
                  kv::Printable(page->rows.key(i)));
      } else if (commit < before && !(options->keeps && options->keeps(commit))) {
        found.push_back(*std::move(span));
      }
    }
    if (!page->resume.has_value()) break;
    rest.start = *page->resume;
  }
  co_await txn->Rollback();
  co_return found;
}

// The record stays, so a later round tries again.
template <typename T>
bool LoadStepFailed(const kv::KvResult<T>& result) {
  if (!result.has_value())
    LOG_INFO("sql: a load record stays as it is error={}", result.error().message);
  return !result.has_value();
}

Task<void> ResolveLoad(kv::Db* db, std::string load) {
  const auto spans = co_await DecideLoad(db, load);
  if (LoadStepFailed(spans) || spans->empty()) co_return;
  LOG_INFO("sql: clears a failed load start={}", kv::keys::PrettyKey(spans->front().start));
  const std::vector<kv::Key> cleared = co_await ClearSpans(db, *spans);
  if (cleared.size() == spans->size()) LoadStepFailed(co_await ForgetLoad(db, load));
}

Task<void> WatchLoad(kv::Db* db, std::string load, std::weak_ptr<void> loader,
                     int64_t renew_every_ns) {
  const int64_t poll_ns = std::min<int64_t>(renew_every_ns, 1'000'000'000);
  for (int64_t polls = 1; !loader.expired(); ++polls) {
    co_await Sleep(poll_ns);
    if (polls % (renew_every_ns / poll_ns) == 0) LoadStepFailed(co_await RenewLoad(db, load));
  }
  co_await ResolveLoad(db, load);
}

Task<void> ResolveIdleLoads(kv::Db* db, int64_t renew_every_ns) {
  constexpr int64_t kMissedRenewals = 3;
  const int64_t idle_us = kMissedRenewals * renew_every_ns / kNsPerUs;
  const auto loads = co_await FindIdleLoads(db, db->Now().Plus(-idle_us));
  if (LoadStepFailed(loads)) co_return;
  for (const std::string& load : *loads) co_await ResolveLoad(db, load);
}

Task<void> CollectForEver(kv::Db* db, DroppedRowsOptions options) {
  // The gateway of the DROP comes first, if it is there.
  const int64_t age_us = 2 * options.delay_ns / kNsPerUs;
  for (;;) {
    co_await Sleep(options.collect_every_ns);
    co_await ResolveIdleLoads(db, options.collect_every_ns);
    const kv::Timestamp before = kv::Timestamp::FromWall(db->Now().wall_us() - age_us);
    std::vector<kv::Span> spans = co_await FindDropped(db, before, &options);
    if (spans.empty()) continue;
    LOG_INFO("sql: clears what was dropped and left spans={}", spans.size());
    co_await WaitForNextBackup(db, before);
    co_await ClearRecorded(db, std::move(spans));
  }
}

}  // namespace

kv::Key BackupHoldKey() {
  return kv::keys::Setting("backup_hold");
}

kv::Key BackedUpToKey() {
  return kv::keys::Setting("backed_up_to");
}

DroppedRows::DroppedRows(kv::Db* db, Executor* executor, TaskScope* scope,
                         DroppedRowsOptions options)
    : db_(db), executor_(executor), scope_(scope), options_(std::move(options)) {
  scope_->Spawn(executor_, CollectForEver(db_, options_));
}

void DroppedRows::Record(const std::vector<kv::Span>& spans, kv::Txn* txn) const {
  for (const kv::Span& span : spans) {
    txn->Put(kv::keys::DroppedSpan(span.start), EncodeRecord(span, db_->Now()));
  }
}

void DroppedRows::ClearLater(std::vector<kv::Span> spans) const {
  if (spans.empty()) return;
  scope_->Spawn(executor_, ClearRecordedAfter(db_, std::move(spans), options_));
}

Task<kv::KvResult<bool>> DroppedRows::BeginLoad(kv::Key index, std::weak_ptr<void> loader) const {
  scope_->Spawn(executor_, WatchLoad(db_, index, std::move(loader), options_.collect_every_ns));
  return RecordLoad(db_, index, {index, PrefixEnd(index)});
}

void DroppedRows::ClearNow(std::vector<kv::Span> spans) const {
  if (spans.empty()) return;
  scope_->Spawn(executor_, ClearUnrecorded(db_, std::move(spans)));
}

}  // namespace steno::sql
