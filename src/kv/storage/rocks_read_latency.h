// RocksReadLatency: a moving average of how long RocksDB's reads of single blocks take. It tells
// the page cache from a disk. Thread-safe.
#pragma once

#include <rocksdb/listener.h>

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace steno::storage {

class RocksReadLatency final : public rocksdb::EventListener {
 public:
  bool is_slow() const { return average_ns_.load(std::memory_order_relaxed) > kSlowNs; }

  bool ShouldBeNotifiedOnFileIO() override { return true; }
  // Concurrent samples may overwrite each other, which an average tolerates.
  void OnFileReadFinish(const rocksdb::FileOperationInfo& read) override {
    if (read.length > kBlockBytesMax) return;
    // One read that was preempted must not tip the average.
    const int64_t sample_ns = std::min<int64_t>(read.duration.count(), kSampleNsMax);
    const int64_t average_ns = average_ns_.load(std::memory_order_relaxed);
    average_ns_.store(average_ns + (sample_ns - average_ns) / kWeight, std::memory_order_relaxed);
  }

 private:
  static constexpr int64_t kSlowNs = 100'000;
  static constexpr int64_t kSampleNsMax = 1'000'000;
  static constexpr int64_t kWeight = 32;
  static constexpr size_t kBlockBytesMax = 64 << 10;

  std::atomic<int64_t> average_ns_ = 0;
};

}  // namespace steno::storage
