#include "sql/services/statistics.h"

#include <algorithm>
#include <memory>
#include <numeric>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/log.h"
#include "kv/api/distance.h"
#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/rows/stats_builder.h"
#include "sql/catalog/table_codec.h"
#include "sql/catalog/temporary.h"
#include "sql/exec/memory_account.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr int64_t kAskEveryUs = 60'000'000;
// What the first plan of a table waits for its statistics at most, if the nodes are close.
constexpr int64_t kFirstLookNs = 100'000'000;
// Changes come before their commit.
constexpr int64_t kBeforeGatherNs = 3'000'000'000;
constexpr int64_t kNanosPerMicro = 1'000;
// Rests between pages, as a multiple of the time that a page took.
constexpr int64_t kRestFactor = 9;

std::vector<kv::Key> KeysOf(std::span<const TableKeyId> tables) {
  std::vector<kv::Key> keys;
  keys.reserve(tables.size() * 2);
  for (const TableKeyId table : tables) {
    keys.push_back(TableStatsKey(table));
    keys.push_back(ValueStatsKey(table));
  }
  return keys;
}

std::optional<TableStats> Decode(const std::optional<std::string>& stats,
                                 const std::optional<std::string>& values) {
  if (!stats.has_value()) return std::nullopt;
  std::optional<TableStats> out = DecodeTableStats(*stats);
  // Without them estimates are worse.
  if (out.has_value() && values.has_value()) DecodeValueStats(*values, &*out);
  return out;
}

// Whether a plan that was good for the one may be bad for the other.
bool IsMuchElse(const TableStats* before, const TableStats& now) {
  constexpr double kTimes = 4;
  constexpr double kFewRows = 1000;
  if (before == nullptr) return true;
  const double a = std::max(before->rows, kFewRows);
  const double b = std::max(now.rows, kFewRows);
  return a > b * kTimes || b > a * kTimes;
}

// No commit depends on the page, nor on that all pages are of one moment.
Task<kv::KvResult<kv::ScanPage>> ReadPageForStats(kv::Db* db, kv::Txn* within, kv::Span span) {
  if (within != nullptr) {
    // Moving the transaction's snapshot past an uncertain write could fail with 40001.
    auto page = co_await within->Scan(std::move(span), kv::ScanOptions{.newest = true});
    const kv::ReadId read = within->last_read();
    if (page.has_value() && read != 0) within->Use(read, {.to_end = false});
    co_return page;
  }
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "statistics", .read_only = true});
  auto page = co_await txn->Scan(std::move(span), kv::ScanOptions());
  co_await txn->Rollback();
  co_return page;
}

// Returns the table's committed tablespace; none if there is no such table, or no answer.
Task<std::optional<kv::TablespaceId>> CommittedTablespace(kv::Db* db, DescriptorId table) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "statistics", .read_only = true});
  const auto stored = co_await Catalog::ReadDescriptor(txn.get(), table, /*lock=*/false);
  co_await txn->Rollback();
  if (!stored.has_value() || !stored->has_value()) co_return std::nullopt;
  const auto* const now = std::get_if<TableDescriptor>(&**stored);
  co_return now == nullptr ? std::nullopt : std::optional(now->tablespace);
}

}  // namespace

Statistics::Known& Statistics::EntryOf(DescriptorId table) {
  constexpr size_t kNewEntriesMin = 16;
  const auto [entry, is_new] = known_.try_emplace(table);
  if (!is_new) return entry->second;
  entry->second.first_used_us = db_.Now().wall_us();
  if (++new_entries_ > std::max(swept_entries_, kNewEntriesMin)) {
    new_entries_ = 0;
    scope_->Spawn(executor_, ForgetDropped());
  }
  return entry->second;
}

// Reads below the open transactions, so that it neither delays their DDL nor takes their new tables
// for dropped ones.
Task<void> Statistics::ForgetDropped() {
  constexpr int64_t kStalenessUsMax = 300'000'000;
  const kv::Timestamp at = db_.StaleReadTime(kStalenessUsMax);
  std::vector<DescriptorId> tables;
  std::vector<kv::Key> keys;
  {
    absl::MutexLock lock(&mu_);
    for (const auto& [id, known] : known_) {
      if (id < kFirstUserId || IsTemporary(id) || known.due() ||
          known.first_used_us >= at.wall_us())
        continue;
      tables.push_back(id);
      keys.push_back(kv::keys::Descriptor(id));
    }
  }
  if (tables.empty()) co_return;
  const std::unique_ptr<kv::Txn> txn = db_.Begin({.label = "statistics", .as_of = at});
  const auto got = co_await txn->MultiGet(std::move(keys), kv::GetOptions());
  co_await txn->Rollback();
  if (!got.has_value()) co_return;  // the next call finds them
  absl::MutexLock lock(&mu_);
  swept_entries_ = tables.size();
  for (size_t i = 0; i < tables.size(); ++i) {
    if (!(*got)[i].value.has_value()) swept_entries_ -= known_.erase(tables[i]);
  }
}

StatsPtr Statistics::Find(TableKeyId table, std::set<TableKeyId>* unseen) {
  const int64_t now = db_.Now().wall_us();
  absl::MutexLock lock(&mu_);
  Known& known = EntryOf(table.id);
  if (unseen != nullptr && !known.seen) {
    unseen->insert(table);
    return nullptr;
  }
  if (known.asked_us == 0 || now - known.asked_us > kAskEveryUs) {
    known.asked_us = now;
    scope_->Spawn(executor_, Load(table));
  }
  return known.stats;
}

uint64_t Statistics::epoch() const {
  absl::MutexLock lock(&mu_);
  return epoch_;
}

void Statistics::Keep(DescriptorId table, TableStats stats) {
  absl::MutexLock lock(&mu_);
  Known& known = known_[table];
  if (known.stats != nullptr && *known.stats == stats) return;
  if (known.asked_us != 0 && IsMuchElse(known.stats.get(), stats)) ++epoch_;
  known.seen = true;
  known.stats = std::make_shared<const TableStats>(std::move(stats));
}

Task<void> Statistics::Load(TableKeyId table) {
  const std::unique_ptr<kv::Txn> txn = db_.Begin({.label = "statistics", .read_only = true});
  std::vector<kv::Key> keys = KeysOf({&table, 1});
  const auto got = co_await txn->MultiGet(std::move(keys), kv::GetOptions());
  co_await txn->Rollback();
  if (!got.has_value()) co_return;
  std::optional<TableStats> stats = Decode((*got)[0].value, (*got)[1].value);
  if (stats.has_value()) Keep(table.id, *std::move(stats));
  absl::MutexLock lock(&mu_);
  known_[table.id].seen = true;
}

Task<void> Statistics::LearnAndTell(std::vector<TableKeyId> tables, Promise<bool> learned) {
  co_await Learn(std::move(tables));
  learned.Set(true);
}

Task<bool> Statistics::LookFirst(std::set<TableKeyId> unseen) {
  const Promise<bool> learned;
  scope_->Start(executor_, LearnAndTell({unseen.begin(), unseen.end()}, learned));
  const int64_t round_trip_ns = round_trip_us_ ? round_trip_us_() * kNanosPerMicro : 0;
  const TimerId timer = executor_->PostAfter(kv::AtDistance(kFirstLookNs, round_trip_ns),
                                             [learned] { learned.Set(false); });
  co_await learned.GetFuture();
  executor_->CancelTimer(timer);
  // What comes later changes the epoch.
  const int64_t now = db_.Now().wall_us();
  bool any = false;
  absl::MutexLock lock(&mu_);
  for (const TableKeyId table : unseen) {
    Known& known = known_[table.id];
    known.seen = true;
    known.asked_us = now;
    any = any || known.stats != nullptr;
  }
  co_return any;
}

Task<SqlStatus> Statistics::ReadIndex(TablePtr table, const IndexDescriptor* index,
                                      StatsBuilder* out, std::function<SqlStatus()> go_on,
                                      kv::Txn* within, int64_t rest_factor) {
  std::vector<int> ordinals(index->primary ? table->columns.size() : 0);
  std::iota(ordinals.begin(), ordinals.end(), 0);
  const RowReader reader(table.get(), index, ordinals);
  std::optional<kv::Span> rest = kv::keys::IndexSpan(table->key_id(), index->id);
  Row row;
  while (rest.has_value()) {
    CO_RETURN_IF_ERROR(go_on());
    const int64_t began = db_.Now().wall_us();
    const auto page = co_await ReadPageForStats(&db_, within, *rest);
    if (!page.has_value()) co_return FromKvError(page.error());
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      out->AddEntry(index->id, page->rows.key(i));
      if (!index->primary) continue;
      if (!reader.Decode(page->rows.key(i), page->rows.value(i), &row)) {
        co_return errors::DataCorrupted("a damaged row of table \"" + table->name + "\"");
      }
      out->AddRow(row);
    }
    if (page->resume.has_value()) {
      rest->start = *page->resume;
    } else {
      rest.reset();
    }
    const int64_t spent_us = db_.Now().wall_us() - began;
    if (rest_factor > 0)
      co_await Sleep(std::max<int64_t>(spent_us, 1) * kNanosPerMicro * rest_factor);
  }
  co_return SqlStatus();
}

Task<SqlResult<TableStats>> Statistics::Measure(TablePtr table, std::function<SqlStatus()> go_on,
                                                kv::Txn* within, int64_t rest_factor) {
  StatsBuilder builder(table);
  MemoryShare memory(memory_);
  const std::function<SqlStatus()> check = [&]() -> SqlStatus {
    if (!memory.Resize(builder.bytes())) return NodeOutOfMemory(memory.limit_bytes());
    return go_on();
  };
  for (const IndexDescriptor& index : table->indexes) {
    if (index.state != ElementState::kPublic || index.inverted) continue;
    SqlStatus read = co_await ReadIndex(table, &index, &builder, check, within, rest_factor);
    CO_RETURN_IF_ERROR(read);
  }
  co_return builder.Finish();
}

Task<SqlStatus> Statistics::Read(TablePtr table, std::function<SqlStatus()> go_on,
                                 int64_t rest_factor) {
  {
    absl::MutexLock lock(&mu_);
    known_[table->id].changes = 0;
  }
  CO_ASSIGN_OR_RETURN(TableStats stats,
                      co_await Measure(table, std::move(go_on), nullptr, rest_factor));
  // In the background nothing locks the table, and its values must not stay behind after a move.
  if (rest_factor > 0) {
    const std::optional<kv::TablespaceId> now = co_await CommittedTablespace(&db_, table->id);
    if (now.has_value() && *now != table->tablespace) co_return SqlStatus();
  }
  co_return co_await Store(std::move(table), std::move(stats));
}

Task<SqlStatus> Statistics::Store(TablePtr table, TableStats stats) {
  const std::unique_ptr<kv::Txn> txn = db_.Begin({.label = "statistics"});
  txn->Put(TableStatsKey(table->key_id()), EncodeTableStats(stats));
  txn->Put(ValueStatsKey(table->key_id()), EncodeValueStats(stats));
  const auto committed = co_await txn->Commit();
  if (!committed.has_value()) co_return FromKvError(committed.error());
  Keep(table->id, std::move(stats));
  co_return SqlStatus();
}

Task<SqlStatus> Statistics::Gather(TablePtr table, std::function<SqlStatus()> go_on) {
  return Read(std::move(table), std::move(go_on), /*rest_factor=*/0);
}

Task<void> Statistics::Publish(TablePtr table, StatsPtr stats, int64_t changes) {
  // The transaction may have gone on to drop or move the table.
  const std::optional<kv::TablespaceId> now = co_await CommittedTablespace(&db_, table->id);
  if (now != table->tablespace) co_return;
  const SqlStatus stored = co_await Store(table, *stats);
  if (!stored.has_value()) {
    LOG_INFO("sql: no new statistics table={} error={}", table->name, stored.error().message);
    co_return;
  }
  absl::MutexLock lock(&mu_);
  int64_t& unseen = known_[table->id].changes;
  unseen = std::max<int64_t>(unseen - changes, 0);
}

int64_t Statistics::ChangesOf(DescriptorId table) const {
  absl::MutexLock lock(&mu_);
  const auto known = known_.find(table);
  return known == known_.end() ? 0 : known->second.changes;
}

std::map<uint32_t, TableActivity> Statistics::Activity() const {
  std::map<uint32_t, TableActivity> all;
  absl::MutexLock lock(&mu_);
  for (const auto& [table, known] : known_) {
    TableActivity& activity = all[table] = known.activity;
    activity.changed_since_analyze = static_cast<uint64_t>(known.changes);
    if (known.stats != nullptr) activity.rows = known.stats->rows;
  }
  return all;
}

Task<void> Statistics::Learn(std::vector<TableKeyId> tables) {
  {
    absl::MutexLock lock(&mu_);
    std::vector<TableKeyId> unknown;
    for (const TableKeyId table : tables) {
      const auto known = known_.find(table.id);
      if (known == known_.end() || known->second.stats == nullptr) unknown.push_back(table);
    }
    tables = std::move(unknown);
  }
  if (tables.empty()) co_return;
  std::vector<kv::Key> keys = KeysOf(tables);
  const std::unique_ptr<kv::Txn> txn = db_.Begin({.label = "statistics", .read_only = true});
  const auto got = co_await txn->MultiGet(std::move(keys), kv::GetOptions());
  co_await txn->Rollback();
  if (!got.has_value()) co_return;
  for (size_t i = 0; i < tables.size(); ++i) {
    std::optional<TableStats> stats = Decode((*got)[2 * i].value, (*got)[2 * i + 1].value);
    if (stats.has_value()) Keep(tables[i].id, *std::move(stats));
  }
}

bool Statistics::Known::due() const {
  constexpr double kPart = 0.2;
  constexpr double kRowsMin = 500;
  const double there = stats == nullptr ? 0 : stats->rows;
  return changed != nullptr && static_cast<double>(changes) >= kRowsMin + there * kPart;
}

void Statistics::NoteChanges(const TablePtr& table, Change change, int64_t rows) {
  if (table->is_partitioned()) return;
  absl::MutexLock lock(&mu_);
  Known& known = EntryOf(table->id);
  known.changes += rows;
  uint64_t& count = change == Change::kInsert   ? known.activity.inserted
                    : change == Change::kUpdate ? known.activity.updated
                                                : known.activity.deleted;
  count += static_cast<uint64_t>(rows);
  known.changed = table;
  if (gathering_ || !known.due()) return;
  gathering_ = true;
  scope_->Spawn(executor_, GatherDue());
}

Task<void> Statistics::GatherDue() {
  // Tables take turns, so that a busy one cannot starve the others.
  for (DescriptorId last = 0;;) {
    co_await Sleep(kBeforeGatherNs);
    TablePtr table;
    {
      absl::MutexLock lock(&mu_);
      const auto is_due = [](const auto& one) { return one.second.due(); };
      auto due = std::find_if(known_.upper_bound(last), known_.end(), is_due);
      if (due == known_.end()) due = std::ranges::find_if(known_, is_due);
      if (due != known_.end()) table = due->second.changed;
      gathering_ = table != nullptr;
    }
    if (table == nullptr) co_return;
    last = table->id;
    std::function<SqlStatus()> go_on = [] { return SqlStatus(); };
    const SqlStatus read = co_await Read(table, std::move(go_on), kRestFactor);
    if (!read.has_value()) {
      LOG_INFO("sql: no new statistics table={} error={}", table->name, read.error().message);
    }
  }
}

}  // namespace steno::sql
