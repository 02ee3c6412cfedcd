#include "kv/storage/rocks_spare_iterators.h"

#include <utility>

namespace steno::storage {
namespace {

class FileChanges final : public rocksdb::EventListener {
 public:
  explicit FileChanges(SpareIterators* spares) : spares_(*spares) {}

  void OnFlushCompleted(rocksdb::DB* /*db*/, const rocksdb::FlushJobInfo& /*info*/) override {
    spares_.Drop();
  }
  void OnCompactionCompleted(rocksdb::DB* /*db*/,
                             const rocksdb::CompactionJobInfo& /*info*/) override {
    spares_.Drop();
  }
  void OnExternalFileIngested(rocksdb::DB* /*db*/,
                              const rocksdb::ExternalFileIngestionInfo& /*info*/) override {
    spares_.Drop();
  }

 private:
  SpareIterators& spares_;
};

}  // namespace

SpareIterators::Spare SpareIterators::Take() {
  Spare spare;
  {
    absl::MutexLock lock(&mutex_);
    spare.generation = generation_;
    if (spares_.empty()) return spare;
    spare = std::move(spares_.back());
    spares_.pop_back();
  }
  if (!spare.iterator->Refresh().ok()) spare.iterator = nullptr;
  return spare;
}

void SpareIterators::Put(Spare spare) {
  absl::MutexLock lock(&mutex_);
  if (spare.generation != generation_ || spares_.size() >= kSparesMax) return;
  spares_.push_back(std::move(spare));
}

void SpareIterators::Drop() {
  std::vector<Spare> dropped;
  absl::MutexLock lock(&mutex_);
  ++generation_;
  dropped.swap(spares_);
}

std::shared_ptr<rocksdb::EventListener> SpareIterators::NewListener() {
  return std::make_shared<FileChanges>(this);
}

}  // namespace steno::storage
