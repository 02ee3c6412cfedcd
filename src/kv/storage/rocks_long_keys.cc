#include "kv/storage/rocks_long_keys.h"

#include <rocksdb/slice.h>
#include <rocksdb/table.h>

#include <algorithm>
#include <array>
#include <vector>

#include "kv/storage/engine.h"
#include "kv/storage/mvcc_key.h"

namespace steno::storage {
namespace {

// Shorter keys cost the index little.
constexpr size_t kLongKeyBytesMin = 512;
// A block grows to so many times its separator, so the index takes that part of a file at most.
constexpr size_t kBlockPerSeparator = 32;
// Blocks are read whole, so beyond this size they grow only to twice their separator.
constexpr size_t kGrownBlockBytesMax = 4 << 20;

size_t SharedBytes(std::string_view a, std::string_view b) {
  return rocksdb::Slice(a).difference_offset(b);
}

// Increments the first byte of the user key from `from` on that allows it, and drops the rest.
void RaiseAndCut(size_t from, std::string* key) {
  const std::string_view user_key = MvccUserKey(*key);
  const size_t raised = user_key.find_first_not_of('\xff', from);
  if (raised == std::string_view::npos || raised + 1 == user_key.size()) return;
  std::string above(user_key.substr(0, raised + 1));
  above.back() = static_cast<char>(static_cast<unsigned char>(above.back()) + 1);
  *key = MvccBound(above);
}

class LongKeyBlockPolicy final : public rocksdb::FlushBlockPolicy {
 public:
  LongKeyBlockPolicy(rocksdb::FlushBlockPolicy* by_size, int restart_interval)
      : by_size_(by_size), restart_interval_(static_cast<size_t>(restart_interval)) {}

  // Returns whether the block ends before `key`.
  bool Update(const rocksdb::Slice& key, const rocksdb::Slice& value) override {
    size_t shared = SharedBytes(previous_, key.ToStringView());
    const size_t grown_bytes =
        std::min(kBlockPerSeparator * shared, std::max(2 * shared, kGrownBlockBytesMax));
    const bool ends =
        by_size_->Update(key, value) && (shared < kLongKeyBytesMin || bytes_ >= grown_bytes);
    if (ends) bytes_ = keys_ = 0;
    // A block stores a key without the prefix that it shares, except at a restart point.
    if (keys_++ % restart_interval_ == 0) shared = 0;
    bytes_ += key.size() - shared + value.size();
    previous_.assign(key.data(), key.size() < kLongKeyBytesMin ? 0 : key.size());
    return ends;
  }

 private:
  const std::unique_ptr<rocksdb::FlushBlockPolicy> by_size_;
  const size_t restart_interval_;
  std::string previous_;  // the last key if it is long, else empty
  size_t keys_ = 0;       // in the current block
  size_t bytes_ = 0;      // likewise, about
};

class LongKeyBlockPolicyFactory final : public rocksdb::FlushBlockPolicyFactory {
 public:
  const char* Name() const override { return "steno.long_keys"; }
  rocksdb::FlushBlockPolicy* NewFlushBlockPolicy(
      const rocksdb::BlockBasedTableOptions& options,
      const rocksdb::BlockBuilder& block) const override {
    auto policy = std::make_unique<LongKeyBlockPolicy>(by_size_.NewFlushBlockPolicy(options, block),
                                                       options.block_restart_interval);
    return policy.release();
  }

 private:
  const rocksdb::FlushBlockBySizePolicyFactory by_size_;
};

}  // namespace

void ShortenLongSeparator(std::string* start, std::string_view limit) {
  if (start->size() < kLongKeyBytesMin || limit.size() < kMvccSuffixBytes) return;
  const std::string_view below = MvccUserKey(*start);
  const std::string_view above = MvccUserKey(limit);
  const size_t length = SharedBytes(below, above) + 1;
  if (length >= below.size()) return;
  // Both choices lie strictly between the two user keys, as the filters of prefixes need.
  if (length < above.size()) {
    *start = MvccBound(above.substr(0, length));
    return;
  }
  RaiseAndCut(length, start);
}

void ShortenLongSuccessor(std::string* key) {
  if (key->size() >= kLongKeyBytesMin) RaiseAndCut(kLongKeyBytesMin / 2, key);
}

std::shared_ptr<rocksdb::FlushBlockPolicyFactory> NewLongKeyBlockPolicy() {
  return std::make_shared<LongKeyBlockPolicyFactory>();
}

void EncloseLongKeys(WriteBatch* batch) {
  if (batch->bytes() <= kPlainKeyBytesMax) return;
  std::array<bool, kCfCount> has_long = {};
  batch->ForEach([&has_long](const WriteBatch::Op& op) {
    const size_t end_bytes = op.kind == WriteBatch::OpKind::kDeleteRange ? op.value.size() : 0;
    if (std::max(op.key.size(), end_bytes) > kPlainKeyBytesMax) {
      has_long[static_cast<size_t>(op.cf)] = true;
    }
  });
  // All keys of kv/api/keys.h lie strictly between these.
  for (const std::string_view end : {"\x01", "\xff"}) {
    if (has_long[static_cast<size_t>(Cf::kLocal)]) batch->Delete(Cf::kLocal, end);
    if (has_long[static_cast<size_t>(Cf::kData)]) batch->Delete(Cf::kData, MvccBound(end));
  }
}

void LongFileBounds::Count(rocksdb::DB* db) {
  absl::MutexLock lock(&count_mu_);
  std::vector<rocksdb::LiveFileMetaData> files;
  db->GetLiveFilesMetaData(&files);
  int64_t sum = 0;
  for (const rocksdb::LiveFileMetaData& file : files) {
    for (const size_t size : {file.smallestkey.size(), file.largestkey.size()}) {
      if (size > kPlainKeyBytesMax) sum += static_cast<int64_t>(size);
    }
  }
  bytes_ = sum;
  has_counted_ = true;
}

int64_t LongFileBounds::MemoryBytes(rocksdb::DB* db) {
  // Four in the files' metadata, the versions of the tree and a compaction's inputs. The rest is
  // for the bounds of its outputs, which are more, and which the manifest's record copies again.
  constexpr int64_t kCopies = 10;
  if (!has_counted_) Count(db);
  return kCopies * bytes_;
}

}  // namespace steno::storage
