// Checksummer: hashes a replica's state for an audit (kv/cluster/auditor.h), in the background and
// at a bounded rate. One audit at a time; a newer one replaces a running one. On the store's
// strand.
#pragma once

#include <cstdint>
#include <memory>

#include "kv/storage/snapshot.h"
#include "kv/store/store_parts.h"

namespace steno::store {

class Checksummer {
 public:
  struct Result {
    uint64_t audit = 0;
    uint64_t checksum = 0;
  };

  explicit Checksummer(const StoreParts& parts) : parts_(parts) {}

  // Hashes what the engine holds of the range now.
  void Begin(uint64_t audit, const range::RangeDescriptor& descriptor);
  // The result of the latest audit that has ended.
  const Result& result() const { return result_; }

 private:
  struct Job {
    Result result;
    std::unique_ptr<storage::Reader> reader;
    std::unique_ptr<storage::SnapshotExporter> exporter;
    absl::StatusOr<bool> has_more = true;
  };

  void HashNextChunk();
  void OnHashed();

  const StoreParts& parts_;
  std::unique_ptr<Job> running_;  // another thread may be using it
  std::unique_ptr<Job> next_;
  Result result_;
};

}  // namespace steno::store
