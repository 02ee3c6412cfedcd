#include "kv/storage/rocks_reader.h"

#include <rocksdb/iterator.h>
#include <rocksdb/options.h>
#include <rocksdb/perf_context.h>
#include <rocksdb/perf_level.h>

#include <utility>

#include "kv/storage/mvcc_key.h"
#include "kv/storage/rocks_file_times.h"
#include "kv/storage/rocks_util.h"

namespace steno::storage {
namespace {

// Runs `step`, and returns whether it looked for a table file that RocksDB does not keep open for
// good. If a cache-only iterator finds such a file closed, it may skip the rest of the level with
// status OK. No counter moves then; only this timer does, also if the file was open.
template <typename Step>
bool LooksUpTableFile(Step step) {
  const uint64_t before = rocksdb::get_perf_context()->find_table_nanos;
  rocksdb::SetPerfLevel(rocksdb::PerfLevel::kEnableTimeExceptForMutex);
  step();
  rocksdb::SetPerfLevel(rocksdb::PerfLevel::kDisable);
  return rocksdb::get_perf_context()->find_table_nanos != before;
}

class RocksIterator final : public Iterator {
 public:
  RocksIterator(const RocksSource& source, Cf cf, const rocksdb::Snapshot* snapshot,
                IterOptions options)
      : errors_(source.errors),
        spares_(IsReusable(cf, snapshot, options) ? source.spares : nullptr),
        options_(std::move(options)),
        lower_(ToSlice(options_.lower)),
        upper_(ToSlice(options_.upper)) {
    CountNoComparisons();
    rocksdb::ReadOptions read;
    read.snapshot = snapshot;
    if (!lower_.empty()) read.iterate_lower_bound = &lower_;
    if (!upper_.empty()) read.iterate_upper_bound = &upper_;
    if (options_.cached_only) read.read_tier = rocksdb::kBlockCacheTier;
    if (const hlc::Timestamp ts = options_.newer_than; !ts.empty()) {
      read.table_filter = [ts](const auto& file) { return MayHaveVersionsAbove(file, ts); };
      read.ignore_range_deletions = true;
    }
    read.prefix_same_as_start = options_.single_key;
    read.total_order_seek = !options_.single_key;
    Watch([&] {
      if (spares_ != nullptr) spare_ = spares_->Take();
      if (spare_.iterator != nullptr) return;
      if (options_.single_key && upper_.empty()) {
        spare_.bound = std::make_unique<SpareIterators::Bound>();
        read.iterate_upper_bound = &spare_.bound->slice;
      }
      spare_.iterator.reset(source.db->NewIterator(read, source.handle(cf)));
    });
  }
  ~RocksIterator() override {
    // Its buffers keep the size of the longest key that it has looked for.
    constexpr size_t kSpareKeyBytesMax = 64 << 10;
    if (spare_.bound != nullptr && spare_.bound->bytes.capacity() > kSpareKeyBytesMax) return;
    if (spares_ != nullptr && status().ok()) spares_->Put(std::move(spare_));
  }
  RocksIterator(const RocksIterator&) = delete;

  bool Valid() const override { return iter()->Valid() && unreadable_.ok(); }
  void Seek(std::string_view key) override {
    if (spare_.bound != nullptr) EndAfterVersionsOf(key);
    Watch([&] { iter()->Seek(ToSlice(key)); });
  }
  void SeekForPrev(std::string_view key) override {
    Watch([&] { iter()->SeekForPrev(ToSlice(key)); });
  }
  void Next() override {
    Watch([&] { iter()->Next(); });
  }
  void Prev() override {
    Watch([&] { iter()->Prev(); });
  }
  std::string_view key() const override { return ToView(iter()->key()); }
  std::string_view value() const override { return ToView(iter()->value()); }
  absl::Status status() const override {
    if (options_.cached_only && iter()->status().IsIncomplete()) return NotCachedError();
    return unreadable_.ok() ? ToStatus(iter()->status()) : unreadable_;
  }

 private:
  rocksdb::Iterator* iter() const { return spare_.iterator.get(); }

  // Without a bound, a seek for an absent key walks over all later range tombstones of the store.
  void EndAfterVersionsOf(std::string_view key) {
    std::string& bytes = spare_.bound->bytes;
    bytes.assign(MvccUserKey(key)).push_back('\0');
    bytes.append(MvccBound(""));
    spare_.bound->slice = ToSlice(bytes);
  }

  // Whether others of the same kind differ in nothing but the state that they see.
  static bool IsReusable(Cf cf, const rocksdb::Snapshot* snapshot, const IterOptions& options) {
    return cf == Cf::kData && snapshot == nullptr && options.single_key && options.lower.empty() &&
           options.upper.empty() && !options.cached_only;
  }

  // Takes a step. Where that could not read all that it had to, the iterator is of no further use.
  template <typename Step>
  void Watch(Step step) {
    const int64_t unread = unread_on_this_thread;
    if (!options_.cached_only) {
      step();
    } else if (LooksUpTableFile(step)) {
      Fail();
    }
    if (unread_on_this_thread != unread) Fail();
  }

  void Fail() {
    if (!unreadable_.ok()) return;
    if (options_.cached_only) {
      // A cache miss is counted as an unread block, but says nothing about the disk.
      unreadable_ = NotCachedError();
      return;
    }
    unreadable_ = ToStatus(iter()->status());
    if (unreadable_.ok()) {
      unreadable_ = absl::DataLossError("storage engine: a part of a table file cannot be read");
    }
    errors_->Note(unreadable_);
  }

  ReadErrors* const errors_;
  SpareIterators* const spares_;  // null: nobody else can use this one
  const IterOptions options_;
  // RocksDB keeps pointers to these.
  const rocksdb::Slice lower_;
  const rocksdb::Slice upper_;
  SpareIterators::Spare spare_;
  absl::Status unreadable_;
};

}  // namespace

absl::StatusOr<std::optional<std::string>> RocksGet(const RocksSource& source, Cf cf,
                                                    const rocksdb::Snapshot* snapshot,
                                                    rocksdb::ReadTier tier, std::string_view key) {
  CountNoComparisons();
  rocksdb::ReadOptions read;
  read.snapshot = snapshot;
  read.read_tier = tier;
  std::string value;
  const rocksdb::Status status = source.db->Get(read, source.handle(cf), ToSlice(key), &value);
  if (status.IsNotFound()) return std::nullopt;
  if (status.ok()) return value;
  const absl::Status error = ToStatus(status);
  source.errors->Note(error);
  return error;
}

std::unique_ptr<Iterator> NewRocksIterator(const RocksSource& source, Cf cf,
                                           const rocksdb::Snapshot* snapshot, IterOptions options) {
  return std::make_unique<RocksIterator>(source, cf, snapshot, std::move(options));
}

RocksSnapshot::RocksSnapshot(const RocksSource& source)
    : source_(source), snapshot_(source.db->GetSnapshot()) {}

RocksSnapshot::~RocksSnapshot() {
  source_.db->ReleaseSnapshot(snapshot_);
}

absl::StatusOr<std::optional<std::string>> RocksSnapshot::Get(Cf cf, std::string_view key) const {
  return RocksGet(source_, cf, snapshot_, rocksdb::kReadAllTier, key);
}

std::unique_ptr<Iterator> RocksSnapshot::NewIterator(Cf cf, IterOptions options) const {
  return NewRocksIterator(source_, cf, snapshot_, std::move(options));
}

}  // namespace steno::storage
