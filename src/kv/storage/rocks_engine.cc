#include "kv/storage/rocks_engine.h"

#include <rocksdb/cache.h>
#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/options.h>
#include <rocksdb/statistics.h>
#include <rocksdb/table.h>
#include <rocksdb/version.h>
#include <rocksdb/write_batch.h>
#if ROCKSDB_MAJOR >= 8
#include <rocksdb/advanced_cache.h>
#endif

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "kv/storage/mvcc_key.h"
#include "kv/storage/rocks_backlog.h"
#include "kv/storage/rocks_file_times.h"
#include "kv/storage/rocks_ingester.h"
#include "kv/storage/rocks_long_keys.h"
#include "kv/storage/rocks_partitioner.h"
#include "kv/storage/rocks_read_latency.h"
#include "kv/storage/rocks_reader.h"
#include "kv/storage/rocks_recovery.h"
#include "kv/storage/rocks_span_compaction.h"
#include "kv/storage/rocks_sst.h"
#include "kv/storage/rocks_throttle.h"
#include "kv/storage/rocks_util.h"

namespace steno::storage {

struct MemoryDisk::Rep {
  std::unique_ptr<rocksdb::Env> env{rocksdb::NewMemEnv(rocksdb::Env::Default())};
};

MemoryDisk::MemoryDisk() : rep_(std::make_unique<Rep>()) {}
MemoryDisk::~MemoryDisk() = default;

void MemoryDisk::CopyFrom(const MemoryDisk& other, const std::string& dir) {
  rep_ = std::make_unique<Rep>();
  std::vector<std::string> names;
  CHECK(other.rep_->env->GetChildren(dir, &names).ok() && rep_->env->CreateDir(dir).ok());
  for (const std::string& name : names) {
    const std::string path = absl::StrCat(dir, "/", name);
    std::string content;
    // Subdirectories and the lock cannot be read, and are made anew.
    if (name == "ingest" || name == "LOCK" ||
        !rocksdb::ReadFileToString(other.rep_->env.get(), path, &content).ok())
      continue;
    CHECK(rocksdb::WriteStringToFile(rep_->env.get(), content, path).ok());
  }
}

struct RocksEngine::Rep {
  Options options;
  rocksdb::Env* env = nullptr;
  std::shared_ptr<rocksdb::Cache> cache;
  std::shared_ptr<rocksdb::Statistics> statistics;
  std::shared_ptr<RocksBacklog> backlog = std::make_shared<RocksBacklog>();
  const std::shared_ptr<RocksReadLatency> read_latency = std::make_shared<RocksReadLatency>();
  const std::shared_ptr<LongFileBounds> long_bounds = std::make_shared<LongFileBounds>();
  const std::shared_ptr<RocksThrottle> throttle = std::make_shared<RocksThrottle>();
  std::atomic<bool> simulates_backlog = false;
  ReadErrors read_errors;
  SpareIterators spare_iterators;
  std::unique_ptr<rocksdb::DB> db;
  RocksHandles handles{};
  std::atomic<uint64_t> ingest_number{1};
  std::atomic<uint64_t> ssts{0};
  std::atomic<bool> reclaims = true;
  std::unique_ptr<BacklogWatcher> backlog_watcher;  // null in a simulation

  RocksSource source() {
    return {.db = db.get(), .handles = handles, .errors = &read_errors, .spares = &spare_iterators};
  }
  rocksdb::ColumnFamilyHandle* handle(Cf cf) const { return handles[static_cast<size_t>(cf)]; }
  bool simulated() const { return options.memory_disk != nullptr; }
  std::string ingest_dir() const { return absl::StrCat(options.dir, "/ingest"); }
  // Sums over the column families.
  uint64_t Property(const std::string& name) const;
  uint64_t Level0Files() const;
  uint64_t ApproximateBytes(const EngineSpan& span, bool in_memory_too) const;
  // What `keys_max` of those in memory take; and whether they were all.
  std::pair<uint64_t, bool> CountInMemory(const EngineSpan& span, uint64_t keys_max) const;
  // Reads the whole span, which should be small.
  bool HasRunOfDeletedKeys(const EngineSpan& span) const;
  void WatchBacklog();
};

namespace {

// 16 shards: each still holds some blocks with the smallest cache that can be set.
constexpr int kCacheShardBits = 4;
// Files that wait in level 0 before they are merged with all that is below them. Twice the usual
// number halves that work, and filters keep reads by key from most.
constexpr int kLevel0FilesMax = 8;
// RocksDB does not delay an ingestion, although it may add a file to level 0. From 20 files on, it
// slows all writes down with each further one, to 16 KiB/s.
constexpr uint64_t kLevel0FilesToIngestMax = 14;
// Other writers should not wait inside RocksDB for a batch of this size.
constexpr size_t kSlowBatchBytes = 256 << 10;
// Level-0 files at which a simulated engine compacts: reads visit every one of them.
constexpr uint64_t kSimulatedLevel0FilesMax = 8;
// Less than this in a span is left to RocksDB's own compactions.
constexpr uint64_t kReclaimBytesMin = 1 << 20;
// ... unless a scan has to step over so many deleted keys in a row.
constexpr uint64_t kDeletedKeysInARowMax = 1000;
// So many keys in memory are counted within a millisecond or two.
constexpr uint64_t kCountedKeysMax = 1 << 14;
// Never reached: in a simulation only Flush() flushes.
constexpr size_t kSimulatedMemtableBytes = size_t{1} << 30;

// RocksDB's own logger writes to the store's disk, and aborts the process if that is full.
class ForwardingLogger final : public rocksdb::Logger {
 public:
  ForwardingLogger() : rocksdb::Logger(rocksdb::WARN_LEVEL) {}

  // For the list of options at each start.
  void Logv(const char* /*format*/, va_list /*arguments*/) override {}
  __attribute__((format(printf, 3, 0))) void Logv(rocksdb::InfoLogLevel level, const char* format,
                                                  va_list arguments) override {
    if (level < rocksdb::WARN_LEVEL || level == rocksdb::HEADER_LEVEL) return;
    std::array<char, 1024> text = {};
    std::vsnprintf(text.data(), text.size(), format, arguments);
    const std::string_view line = text.data();
    // These come with every new store and every snapshot, and are no cause for concern.
    for (const char* const usual : {"dir NotFound", "opened without unique ID"}) {
      if (line.find(usual) != std::string_view::npos) return;
    }
    LOG_INFO("storage: RocksDB: {}", line);
  }
};

rocksdb::DBOptions MakeDbOptions(const RocksEngine::Options& options, rocksdb::Env* env) {
  rocksdb::DBOptions db;
  db.env = env;
  db.create_if_missing = true;
  db.create_missing_column_families = true;
  db.atomic_flush = true;
  db.avoid_flush_during_shutdown = true;
  db.max_background_jobs = options.background_threads;
  db.max_open_files = options.files_max;
  db.bytes_per_sync = 1 << 20;
  db.info_log_level = rocksdb::WARN_LEVEL;
  db.info_log = std::make_shared<ForwardingLogger>();
  db.stats_dump_period_sec = 0;
  db.stats_persist_period_sec = 0;
  if (options.memory_disk == nullptr) {
    db.db_write_buffer_size = static_cast<size_t>(options.memtable_bytes);
  }
  return db;
}

rocksdb::ColumnFamilyOptions MakeCfOptions(Cf cf, const RocksEngine::Options& options,
                                           const std::shared_ptr<rocksdb::Cache>& cache) {
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = cache;
  table.cache_index_and_filter_blocks = true;
  table.cache_index_and_filter_blocks_with_high_priority = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  // In pieces: the filter of a large file as one block would be larger than a shard of the cache
  // holds, and be read anew for every key.
  table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  table.partition_filters = true;
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  table.whole_key_filtering = cf == Cf::kLocal;
  table.format_version = 5;

  rocksdb::ColumnFamilyOptions result;
  if (cf == Cf::kData) {
    result.comparator = MvccKeyComparator();
    table.flush_block_policy_factory = NewLongKeyBlockPolicy();
    table.index_shortening =
        rocksdb::BlockBasedTableOptions::IndexShorteningMode::kShortenSeparatorsAndSuccessor;
    result.prefix_extractor = UserKeyExtractor();
    result.memtable_insert_with_hint_prefix_extractor = IndexPrefixExtractor();
    result.table_properties_collector_factories.push_back(NewFileTimeRecorder());
  } else {
    // With this, RocksDB 7.8 corrupts the memtable if a batch deletes a range of this family.
    result.memtable_insert_with_hint_prefix_extractor = LocalPlaceExtractor();
  }
  result.level_compaction_dynamic_level_bytes = true;
  if (options.memory_disk != nullptr) {
    result.compression = rocksdb::kNoCompression;
    result.write_buffer_size = kSimulatedMemtableBytes;
    result.arena_block_size = 64 << 10;
    result.disable_auto_compactions = true;
    result.level0_slowdown_writes_trigger = 1 << 20;
    result.level0_stop_writes_trigger = 1 << 20;
  } else {
    // What is new is rewritten soon. Only where it stays is its size worth the time.
    result.compression = rocksdb::kNoCompression;
    result.bottommost_compression = rocksdb::kLZ4Compression;
    result.level0_file_num_compaction_trigger = kLevel0FilesMax;
    result.write_buffer_size = static_cast<size_t>(options.memtable_bytes) / 2;
    result.max_write_buffer_number = kMemtablesMax;
    if (cf == Cf::kData) {
      result.memtable_prefix_bloom_size_ratio = 0.02;
      result.sst_partitioner_factory = NewIndexPartitioner();
    }
  }
  result.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return result;
}

// Without CURRENT RocksDB takes the directory for a new one, whatever tables there are.
absl::Status CheckHasCurrent(rocksdb::Env* env, const std::string& dir) {
  if (env->FileExists(dir + "/CURRENT").ok()) return absl::OkStatus();
  std::vector<std::string> names;
  env->GetChildren(dir, &names).PermitUncheckedError();  // nor need the directory be there
  const bool tables =
      std::ranges::any_of(names, [](const std::string& name) { return name.ends_with(".sst"); });
  if (!tables) return absl::OkStatus();
  return absl::DataLossError(absl::StrCat("storage engine: ", dir, "/CURRENT is missing"));
}

// What a crash left of unfinished snapshots.
absl::Status ClearDirectory(rocksdb::Env* env, const std::string& dir) {
  RETURN_IF_ERROR(ToStatus(env->CreateDirIfMissing(dir)));
  std::vector<std::string> names;
  RETURN_IF_ERROR(ToStatus(env->GetChildren(dir, &names)));
  for (const std::string& name : names) {
    if (name == "." || name == "..") continue;
    RETURN_IF_ERROR(ToStatus(env->DeleteFile(absl::StrCat(dir, "/", name))));
  }
  return absl::OkStatus();
}

}  // namespace

uint64_t RocksEngine::Rep::Property(const std::string& name) const {
  uint64_t sum = 0;
  for (rocksdb::ColumnFamilyHandle* handle : handles) {
    uint64_t value = 0;
    if (db->GetIntProperty(handle, name, &value)) sum += value;
  }
  return sum;
}

uint64_t RocksEngine::Rep::Level0Files() const {
  uint64_t sum = 0;
  for (rocksdb::ColumnFamilyHandle* handle : handles) sum += Level0FilesOf(db.get(), handle);
  return sum;
}

uint64_t RocksEngine::Rep::ApproximateBytes(const EngineSpan& span, bool in_memory_too) const {
  rocksdb::SizeApproximationOptions what;
  what.include_memtables = in_memory_too;
  what.include_files = true;
  const rocksdb::Range range(ToSlice(span.start), ToSlice(span.end));
  uint64_t bytes = 0;
  return db->GetApproximateSizes(what, handle(span.cf), &range, 1, &bytes).ok() ? bytes : 0;
}

std::pair<uint64_t, bool> RocksEngine::Rep::CountInMemory(const EngineSpan& span,
                                                          uint64_t keys_max) const {
  const rocksdb::Slice end = ToSlice(span.end);
  rocksdb::ReadOptions read;
  read.read_tier = rocksdb::kMemtableTier;
  read.total_order_seek = true;
  if (!end.empty()) read.iterate_upper_bound = &end;
  const std::unique_ptr<rocksdb::Iterator> it(db->NewIterator(read, handle(span.cf)));
  uint64_t bytes = 0;
  for (it->Seek(ToSlice(span.start)); it->Valid() && keys_max > 0; it->Next(), --keys_max) {
    bytes += it->key().size() + it->value().size();
  }
  return {bytes, !it->Valid()};
}

bool RocksEngine::Rep::HasRunOfDeletedKeys(const EngineSpan& span) const {
  const rocksdb::Slice end = ToSlice(span.end);
  rocksdb::ReadOptions read;
  read.total_order_seek = true;
  read.fill_cache = false;
  read.max_skippable_internal_keys = kDeletedKeysInARowMax;
  // A dropped table is never scanned again.
  read.ignore_range_deletions = true;
  if (!end.empty()) read.iterate_upper_bound = &end;
  const std::unique_ptr<rocksdb::Iterator> it(db->NewIterator(read, handle(span.cf)));
  for (it->Seek(ToSlice(span.start)); it->Valid();) it->Next();
  return it->status().IsIncomplete();
}

void RocksEngine::Rep::WatchBacklog() {
  std::vector<IdleBacklogWatch> watches;
  watches.reserve(handles.size());
  for (rocksdb::ColumnFamilyHandle* handle : handles) watches.emplace_back(db.get(), handle);
  backlog_watcher = std::make_unique<BacklogWatcher>([watches = std::move(watches)]() mutable {
    for (IdleBacklogWatch& watch : watches) watch.Look();
  });
}

RocksEngine::RocksEngine(std::unique_ptr<Rep> rep) : rep_(std::move(rep)) {}

absl::StatusOr<std::unique_ptr<RocksEngine>> RocksEngine::Open(Options options) {
  auto rep = std::make_unique<Rep>();
  rep->env = options.memory_disk != nullptr ? options.memory_disk->rep_->env.get()
                                            : rocksdb::Env::Default();
  rep->cache = rocksdb::NewLRUCache(static_cast<size_t>(options.cache_bytes), kCacheShardBits);
  rep->statistics = NewReadCountingStatistics();
  rep->options = std::move(options);

  RETURN_IF_ERROR(CheckHasCurrent(rep->env, rep->options.dir));
  rocksdb::DBOptions db_options = MakeDbOptions(rep->options, rep->env);
  db_options.statistics = rep->statistics;
  if (!rep->simulated()) {
    db_options.rate_limiter = rep->throttle;
    db_options.writable_file_max_buffer_size = RocksThrottle::kStepBytes;
  }
  db_options.listeners.push_back(NewCompactionListener(&rep->read_errors));
  db_options.listeners.push_back(rep->backlog);
  db_options.listeners.push_back(rep->read_latency);
  db_options.listeners.push_back(rep->long_bounds);
  db_options.listeners.push_back(rep->spare_iterators.NewListener());
  ForbidResumingFlush(&db_options);
  const std::vector<rocksdb::ColumnFamilyDescriptor> families = {
      {rocksdb::kDefaultColumnFamilyName, MakeCfOptions(Cf::kLocal, rep->options, rep->cache)},
      {"data", MakeCfOptions(Cf::kData, rep->options, rep->cache)},
  };
  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  rocksdb::DB* db = nullptr;
  RETURN_IF_ERROR(
      ToStatus(rocksdb::DB::Open(db_options, rep->options.dir, families, &handles, &db)));
  rep->db.reset(db);
  CHECK_EQ(handles.size(), kCfCount);
  std::copy(handles.begin(), handles.end(), rep->handles.begin());
  std::unique_ptr<RocksEngine> engine(new RocksEngine(std::move(rep)));
  for (uint32_t id = 0; id < kCfCount; ++id) {
    // Batches name column families by number.
    CHECK_EQ(engine->rep_->handles[id]->GetID(), id);
  }
  RETURN_IF_ERROR(ClearDirectory(engine->rep_->env, engine->rep_->ingest_dir()));
  if (!engine->rep_->simulated()) engine->rep_->WatchBacklog();
  return engine;
}

RocksEngine::~RocksEngine() {
  rep_->backlog_watcher.reset();
  rep_->throttle->YieldWhile({});
  rep_->spare_iterators.Drop();
  for (rocksdb::ColumnFamilyHandle* handle : rep_->handles) {
    if (handle != nullptr) rep_->db->DestroyColumnFamilyHandle(handle).PermitUncheckedError();
  }
  const rocksdb::Status status = rep_->db->Close();
  if (!status.ok()) LOG_WARN("storage: close failed error={}", status.ToString());
}

absl::StatusOr<std::optional<std::string>> RocksEngine::Get(Cf cf, std::string_view key) const {
  return RocksGet(rep_->source(), cf, nullptr, rocksdb::kReadAllTier, key);
}

std::unique_ptr<Iterator> RocksEngine::NewIterator(Cf cf, IterOptions options) const {
  return NewRocksIterator(rep_->source(), cf, nullptr, std::move(options));
}

bool RocksEngine::ReadsAreSlow() const {
  return rep_->read_latency->is_slow();
}

std::unique_ptr<Reader> RocksEngine::NewSnapshot() const {
  return std::make_unique<RocksSnapshot>(rep_->source());
}

absl::Status RocksEngine::Write(WriteBatch batch) {
  if (batch.empty()) return absl::OkStatus();
  CountNoComparisons();
  EncloseLongKeys(&batch);
  rocksdb::WriteOptions write;
  write.disableWAL = true;
  std::optional<RocksBacklog::Ingestion> holds_up_others;
  if (batch.bytes() >= kSlowBatchBytes) holds_up_others.emplace(rep_->backlog.get());
  rocksdb::WriteBatch rocks_batch(batch.Take());
  const rocksdb::Status written = rep_->db->Write(write, &rocks_batch);
  rep_->backlog->OnWritten();
  return ToStatus(written);
}

bool RocksEngine::MayStall() const {
  return rep_->backlog->IsIngesting() || HasBacklog();
}

bool RocksEngine::TakesLongKeys() const {
  // Keys that share a long prefix need long separators, which the cache pins beyond its capacity.
  const int64_t excess_bytes =
      static_cast<int64_t>(rep_->cache->GetPinnedUsage()) - rep_->options.cache_bytes;
  return rep_->long_bounds->MemoryBytes(rep_->db.get()) + std::max<int64_t>(excess_bytes, 0) <=
         rep_->options.long_keys_bytes;
}

bool RocksEngine::HasBacklog() const {
  if (rep_->simulates_backlog) return true;
  return !rep_->simulated() && rep_->backlog->NearStall(rep_->db.get(), rep_->handles);
}

void RocksEngine::SimulateBacklog(bool backlog) {
  rep_->simulates_backlog = backlog;
}

void RocksEngine::YieldWhile(std::function<bool()> is_busy) {
  if (!is_busy) return rep_->throttle->YieldWhile({});
  rep_->throttle->YieldWhile([rep = rep_.get(), is_busy = std::move(is_busy)] {
    const auto is_behind = [rep](rocksdb::ColumnFamilyHandle* family) {
      return IsFallingBehind(rep->db.get(), family,
                             static_cast<uint64_t>(rep->options.memtable_bytes) / 2);
    };
    // An ingestion may be waiting for a flush, with all writes stopped.
    return is_busy() && !rep->backlog->IsIngesting() &&
           std::ranges::none_of(rep->handles, is_behind);
  });
}

absl::Status RocksEngine::Flush() {
  const std::vector<rocksdb::ColumnFamilyHandle*> all(rep_->handles.begin(), rep_->handles.end());
  RETURN_IF_ERROR(ToStatus(rep_->db->Flush(rocksdb::FlushOptions(), all)));
  if (!rep_->simulated()) return absl::OkStatus();
  if (rep_->Level0Files() <= kSimulatedLevel0FilesMax) return absl::OkStatus();
  // A simulation has one thread, so the flush of CompactRange is atomic.
  for (rocksdb::ColumnFamilyHandle* handle : all) {
    RETURN_IF_ERROR(
        ToStatus(rep_->db->CompactRange(rocksdb::CompactRangeOptions(), handle, nullptr, nullptr)));
  }
  return absl::OkStatus();
}

absl::StatusOr<std::optional<std::string>> RocksEngine::GetFlushed(Cf cf,
                                                                   std::string_view key) const {
  return RocksGet(rep_->source(), cf, nullptr, rocksdb::kPersistedTier, key);
}

std::unique_ptr<SstWriter> RocksEngine::NewSst() const {
  return std::make_unique<RocksSstWriter>(rep_->db.get(), rep_->handle(Cf::kData),
                                          /*repeatable=*/rep_->simulated());
}

absl::Status RocksEngine::Ingest(std::string_view sst) {
  ++rep_->ssts;
  const std::string path =
      absl::StrCat(rep_->ingest_dir(), "/", rep_->ingest_number.fetch_add(1), ".sst");
  rocksdb::ColumnFamilyHandle* const data = rep_->handle(Cf::kData);
  const bool is_crowded =
      rep_->simulates_backlog || Level0FilesOf(rep_->db.get(), data) >= kLevel0FilesToIngestMax;
  // RocksDB would sync it too, but then other writes would already be waiting.
  RETURN_IF_ERROR(
      ToStatus(rocksdb::WriteStringToFile(rep_->env, ToSlice(sst), path, /*sync=*/!is_crowded)));
  // Other writes wait behind either path.
  const RocksBacklog::Ingestion ingestion(rep_->backlog.get());
  if (is_crowded) {
    const absl::Status written = WriteSstToMemtable(rep_->db.get(), data, path);
    rep_->backlog->OnWritten();
    return written;
  }
  return IngestSst(rep_->db.get(), data, path, &rep_->read_errors);
}

absl::StatusOr<std::unique_ptr<SnapshotIngester>> RocksEngine::NewIngester(
    std::span<const EngineSpan> spans) {
  const uint64_t number = rep_->ingest_number.fetch_add(1);
  auto ingester =
      std::make_unique<RocksIngester>(rep_->db.get(), rep_->handles, rep_->backlog.get(),
                                      std::vector<EngineSpan>(spans.begin(), spans.end()),
                                      absl::StrCat(rep_->ingest_dir(), "/", number));
  RETURN_IF_ERROR(ingester->Start());
  return ingester;
}

EngineStats RocksEngine::Stats() const {
  const rocksdb::Statistics& counters = *rep_->statistics;
  EngineStats stats;
  stats.memtable_bytes = UnflushedBytes();
  stats.block_cache_bytes = rep_->cache->GetUsage();
  stats.block_cache_hits = counters.getTickerCount(rocksdb::BLOCK_CACHE_HIT);
  stats.block_cache_misses = counters.getTickerCount(rocksdb::BLOCK_CACHE_MISS);
  stats.filter_useful = counters.getTickerCount(rocksdb::BLOOM_FILTER_USEFUL) +
                        counters.getTickerCount(rocksdb::BLOOM_FILTER_PREFIX_USEFUL);
  stats.sst_bytes = rep_->Property("rocksdb.total-sst-files-size");
  stats.level0_files = rep_->Level0Files();
  stats.pending_compaction_bytes = rep_->Property("rocksdb.estimate-pending-compaction-bytes");
  stats.flush_written_bytes = counters.getTickerCount(rocksdb::FLUSH_WRITE_BYTES);
  stats.compaction_written_bytes = counters.getTickerCount(rocksdb::COMPACT_WRITE_BYTES);
  stats.stall_micros = counters.getTickerCount(rocksdb::STALL_MICROS);
  stats.yield_micros = static_cast<uint64_t>(rep_->throttle->paused_ns()) / 1000;
  stats.skipped_keys = counters.getTickerCount(rocksdb::NUMBER_ITER_SKIP);
  stats.iterators = counters.getTickerCount(rocksdb::NO_ITERATOR_CREATED);
  stats.ssts = rep_->ssts;
  return stats;
}

// Files first: what is flushed in between counts not at all, rather than twice.
uint64_t RocksEngine::ApproximateBytes(const EngineSpan& span) const {
  const uint64_t in_files = rep_->ApproximateBytes(span, /*in_memory_too=*/false);
  // RocksDB guesses by chance, and a simulated run has to repeat exactly.
  if (rep_->simulated()) return in_files;
  const auto [counted, all] = rep_->CountInMemory(span, kCountedKeysMax);
  const uint64_t guessed = all ? 0 : rep_->ApproximateBytes(span, /*in_memory_too=*/true);
  return std::max(in_files + counted, guessed);
}

uint64_t RocksEngine::CountBytes(const EngineSpan& span) const {
  const uint64_t in_files = rep_->ApproximateBytes(span, /*in_memory_too=*/false);
  return in_files + rep_->CountInMemory(span, UINT64_MAX).first;
}

uint64_t RocksEngine::UnflushedBytes() const {
  return rep_->Property("rocksdb.cur-size-all-mem-tables");
}

absl::Status RocksEngine::ReadError() const {
  return rep_->read_errors.first();
}

absl::Status RocksEngine::VerifyChecksums() {
  RETURN_IF_ERROR(ToStatus(rep_->db->VerifyChecksum()));
  rep_->read_errors.Forget();
  return absl::OkStatus();
}

// What a tombstone covers counts as data when RocksDB picks files to compact, so a span that was
// cleared would keep its files until others are written over it.
absl::Status RocksEngine::Reclaim(const EngineSpan& span) {
  if (rep_->simulated() || !rep_->reclaims) return absl::OkStatus();
  if (ApproximateBytes(span) < kReclaimBytesMin && !rep_->HasRunOfDeletedKeys(span)) {
    return absl::OkStatus();
  }
  RETURN_IF_ERROR(Flush());
  const rocksdb::Status status = CompactSpan(rep_->db.get(), rep_->handle(span.cf),
                                             {ToSlice(span.start), ToSlice(span.end)}, [this] {
                                               rep_->spare_iterators.Drop();
                                               rep_->backlog->OnFilesChanged();
                                               rep_->long_bounds->Count(rep_->db.get());
                                             });
  // Whoever closes the engine has stopped it.
  return status.IsIncomplete() ? absl::OkStatus() : ToStatus(status);
}

void RocksEngine::StopReclaiming() {
  rep_->reclaims = false;
  rep_->db->DisableManualCompaction();
}

}  // namespace steno::storage
