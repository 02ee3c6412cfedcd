#include "kv/storage/rocks_util.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "kv/storage/mvcc_key.h"
#include "kv/storage/rocks_long_keys.h"

namespace steno::storage {
namespace {

class MvccComparator final : public rocksdb::Comparator {
 public:
  // Persisted by RocksDB: a store opens with the order it was created with only.
  const char* Name() const override { return "steno.mvcc.1"; }
  int Compare(const rocksdb::Slice& a, const rocksdb::Slice& b) const override {
    return CompareMvccKeys(ToView(a), ToView(b));
  }
  bool Equal(const rocksdb::Slice& a, const rocksdb::Slice& b) const override { return a == b; }
  void FindShortestSeparator(std::string* start, const rocksdb::Slice& limit) const override {
    ShortenLongSeparator(start, ToView(limit));
  }
  void FindShortSuccessor(std::string* key) const override { ShortenLongSuccessor(key); }
  bool CanKeysWithDifferentByteContentsBeEqual() const override { return false; }
};

class UserKeyTransform final : public rocksdb::SliceTransform {
 public:
  const char* Name() const override { return "steno.mvcc.user_key.1"; }
  rocksdb::Slice Transform(const rocksdb::Slice& key) const override {
    return {key.data(), key.size() - kMvccSuffixBytes};
  }
  bool InDomain(const rocksdb::Slice& key) const override { return key.size() >= kMvccSuffixBytes; }
};

// As kv/api/keys.h has them, local keys of one kind come in their own order: the applied index of a
// range over and over, and a record behind the last one.
// RocksDB takes these places for those of spans that are deleted, too, and ends the process: no
// command may delete a span of local keys.
class LocalPlaceTransform final : public rocksdb::SliceTransform {
 public:
  const char* Name() const override { return "steno.local.place"; }
  rocksdb::Slice Transform(const rocksdb::Slice& key) const override {
    return {key.data(), kKindBytes};
  }
  bool InDomain(const rocksdb::Slice& key) const override { return key.size() >= kKindBytes; }

 private:
  // Two of the prefix, eight of the range's id, and the tag.
  static constexpr size_t kKindBytes = 11;
};

// Takes the prefix of the table and the index (kv/api/keys.h). Range deletions must get no hint, as
// above. They start at an MvccBound, which WriteBatch checks.
class IndexPrefixTransform final : public rocksdb::SliceTransform {
 public:
  const char* Name() const override { return "steno.mvcc.index"; }
  rocksdb::Slice Transform(const rocksdb::Slice& key) const override {
    return {key.data(), kIndexBytes};
  }
  bool InDomain(const rocksdb::Slice& key) const override {
    return key.size() >= kIndexBytes + kMvccSuffixBytes && key[0] == kTablePrefix &&
           MvccTimestamp(key.ToStringView()) != hlc::Timestamp::Max();
  }

 private:
  static constexpr char kTablePrefix = '\x10';
  static constexpr size_t kIndexBytes = 17;
};

}  // namespace

absl::Status ToStatus(const rocksdb::Status& status) {
  if (status.ok()) return absl::OkStatus();
  const std::string message = absl::StrCat("storage engine: ", status.ToString());
  if (status.IsNoSpace()) return absl::ResourceExhaustedError(message);
  if (status.IsCorruption()) return absl::DataLossError(message);
  return absl::InternalError(message);
}

const rocksdb::Comparator* MvccKeyComparator() {
  static const auto* const comparator = new MvccComparator();
  return comparator;
}

std::shared_ptr<const rocksdb::SliceTransform> UserKeyExtractor() {
  static const auto* const extractor =
      new std::shared_ptr<const rocksdb::SliceTransform>(new UserKeyTransform());
  return *extractor;
}

std::shared_ptr<const rocksdb::SliceTransform> LocalPlaceExtractor() {
  static const auto* const extractor =
      new std::shared_ptr<const rocksdb::SliceTransform>(new LocalPlaceTransform());
  return *extractor;
}

std::shared_ptr<const rocksdb::SliceTransform> IndexPrefixExtractor() {
  return std::make_shared<IndexPrefixTransform>();
}

}  // namespace steno::storage
