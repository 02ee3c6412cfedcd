#include "kv/storage/rocks_file_times.h"

#include <algorithm>
#include <string>

#include "absl/strings/numbers.h"
#include "kv/storage/mvcc_key.h"
#include "kv/storage/rocks_util.h"

namespace steno::storage {
namespace {

constexpr const char* kNewestProperty = "steno.newest";

class FileTimeCollector final : public rocksdb::TablePropertiesCollector {
 public:
  const char* Name() const override { return kNewestProperty; }
  rocksdb::Status AddUserKey(const rocksdb::Slice& key, const rocksdb::Slice& /*value*/,
                             rocksdb::EntryType type, rocksdb::SequenceNumber /*sequence*/,
                             uint64_t /*file_size*/) override {
    if (type == rocksdb::kEntryPut && key.size() >= kMvccSuffixBytes) {
      newest_ = std::max(newest_, MvccTimestamp(ToView(key)));
    }
    return rocksdb::Status::OK();
  }
  rocksdb::Status Finish(rocksdb::UserCollectedProperties* properties) override {
    (*properties)[kNewestProperty] = std::to_string(newest_.raw());
    return rocksdb::Status::OK();
  }
  rocksdb::UserCollectedProperties GetReadableProperties() const override { return {}; }

 private:
  hlc::Timestamp newest_;
};

class FileTimeRecorder final : public rocksdb::TablePropertiesCollectorFactory {
 public:
  const char* Name() const override { return kNewestProperty; }
  rocksdb::TablePropertiesCollector* CreateTablePropertiesCollector(Context /*context*/) override {
    return std::make_unique<FileTimeCollector>().release();
  }
};

}  // namespace

std::shared_ptr<rocksdb::TablePropertiesCollectorFactory> NewFileTimeRecorder() {
  return std::make_shared<FileTimeRecorder>();
}

bool MayHaveVersionsAbove(const rocksdb::TableProperties& file, hlc::Timestamp ts) {
  const auto found = file.user_collected_properties.find(kNewestProperty);
  uint64_t newest = 0;
  return found == file.user_collected_properties.end() ||
         !absl::SimpleAtoi(found->second, &newest) || newest > ts.raw();
}

}  // namespace steno::storage
