#include "kv/storage/rocks_partitioner.h"

#include <cstdint>

#include "kv/storage/engine.h"
#include "kv/storage/rocks_util.h"

namespace steno::storage {
namespace {

// Small indexes share files, so that thousands of tables do not make thousands of files.
constexpr uint64_t kPartitionBytesMin = 1 << 20;
constexpr char kPartitionerName[] = "steno.index_ends";

class IndexPartitioner final : public rocksdb::SstPartitioner {
 public:
  const char* Name() const override { return kPartitionerName; }

  rocksdb::PartitionerResult ShouldPartition(const rocksdb::PartitionerRequest& request) override {
    if (request.current_output_file_size < kPartitionBytesMin) return rocksdb::kNotRequired;
    const rocksdb::Slice& last = *request.prev_user_key;
    // The keys on both sides of a cut stay in memory.
    if (last.size() > kPlainKeyBytesMax || request.current_user_key->size() > kPlainKeyBytesMax) {
      return rocksdb::kNotRequired;
    }
    const bool ends = indexes_->InDomain(last) &&
                      !request.current_user_key->starts_with(indexes_->Transform(last));
    return ends ? rocksdb::kRequired : rocksdb::kNotRequired;
  }
  bool CanDoTrivialMove(const rocksdb::Slice& /*smallest*/,
                        const rocksdb::Slice& /*largest*/) override {
    return true;
  }

 private:
  const std::shared_ptr<const rocksdb::SliceTransform> indexes_ = IndexPrefixExtractor();
};

class IndexPartitionerFactory final : public rocksdb::SstPartitionerFactory {
 public:
  const char* Name() const override { return kPartitionerName; }
  std::unique_ptr<rocksdb::SstPartitioner> CreatePartitioner(
      const rocksdb::SstPartitioner::Context& /*context*/) const override {
    return std::make_unique<IndexPartitioner>();
  }
};

}  // namespace

std::shared_ptr<rocksdb::SstPartitionerFactory> NewIndexPartitioner() {
  return std::make_shared<IndexPartitionerFactory>();
}

}  // namespace steno::storage
