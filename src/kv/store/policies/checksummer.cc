#include "kv/store/policies/checksummer.h"

#include <utility>

#include "base/checksum.h"
#include "base/log.h"
#include "kv/store/snapshots.h"

namespace steno::store {
namespace {

// Between two chunks: at most 32 MiB a second.
constexpr int64_t kChunkPauseNs = 16'000'000;

}  // namespace

void Checksummer::Begin(uint64_t audit, const range::RangeDescriptor& descriptor) {
  next_ = std::make_unique<Job>();
  next_->result.audit = audit;
  next_->reader = parts_.options.engine->NewSnapshot();
  next_->exporter =
      std::make_unique<storage::SnapshotExporter>(next_->reader.get(), SnapshotSpans(descriptor));
  if (running_ == nullptr) HashNextChunk();
}

void Checksummer::HashNextChunk() {
  if (next_ != nullptr) running_ = std::move(next_);
  parts_.options.collector->Run(
      [job = running_.get()] {
        const auto chunk = job->exporter->Next();
        job->has_more = chunk.ok() ? absl::StatusOr<bool>(chunk->has_value()) : chunk.status();
        if (job->has_more.value_or(false)) {
          job->result.checksum = Checksum(**chunk, job->result.checksum);
        }
      },
      [this] { parts_.strand.Post([this] { OnHashed(); }); });
}

void Checksummer::OnHashed() {
  if (running_->has_more.value_or(false)) {
    parts_.options.executor->PostAfter(
        kChunkPauseNs, [this] { parts_.strand.Dispatch([this] { HashNextChunk(); }); });
    return;
  }
  if (running_->has_more.ok()) {
    result_ = running_->result;
  } else {
    // The DamageWatch takes over from here.
    LOG_ERROR("audit: the replica cannot be read error={}", running_->has_more.status().ToString());
  }
  running_.reset();
  if (next_ != nullptr) HashNextChunk();
}

}  // namespace steno::store
