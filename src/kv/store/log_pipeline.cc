#include "kv/store/log_pipeline.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace steno::store {

void LogPipeline::After(bool must_sync, Work done) {
  Append([](storage::LogBatch*) {}, must_sync, std::nullopt, std::move(done));
}

void LogPipeline::Append(absl::FunctionRef<void(storage::LogBatch*)> add, bool must_sync,
                         std::optional<size_t> shard, Work done) {
  absl::MutexLock lock(&mu_);
  add(&batch_);
  sync_ = sync_ || must_sync;
  if (done) gathered_.push_back({shard, std::move(done)});
}

void LogPipeline::AfterThisWrite(size_t shard, Work done) {
  {
    absl::MutexLock lock(&mu_);
    if (writing_.has_value()) return writing_->push_back({shard, std::move(done)});
  }
  done();
}

bool LogPipeline::idle() const {
  absl::MutexLock lock(&mu_);
  return !writing_.has_value() && gathered_.empty() && posted_ == 0;
}

uint64_t LogPipeline::waiting_bytes() const {
  absl::MutexLock lock(&mu_);
  return writing_.has_value() ? batch_.bytes() : 0;
}

void LogPipeline::Flush() {
  struct Write {
    storage::LogBatch batch;
    bool sync = false;
    absl::Status status;
  };
  std::shared_ptr<Write> write;
  {
    absl::MutexLock lock(&mu_);
    if (writing_.has_value() || gathered_.empty()) return;
    writing_ = std::exchange(gathered_, {});
    const bool sync = std::exchange(sync_, false);
    if (!batch_.empty()) {
      write = std::make_shared<Write>();
      std::swap(write->batch, batch_);
      write->sync = sync;
    }
  }
  // Nothing to write: the callbacks wait for earlier writes, which are done.
  if (write == nullptr) return strand_->shards() == 1 ? FinishOnOneShard() : OnWritten();
  writer_->Run(
      [log = log_, write] { write->status = log->Write(std::move(write->batch), write->sync); },
      [this, write] {
        if (write->status.ok()) return OnWritten();
        // writing_ stays, so nothing follows.
        strand_->Dispatch([this, write] { on_fatal_(write->status); });
      });
}

// Queues the callbacks before the next write may start, which keeps them in order.
void LogPipeline::OnWritten() {
  if (strand_->shards() == 1) return strand_->Dispatch([this] { FinishOnOneShard(); });
  absl::MutexLock lock(&mu_);
  Callbacks finished = std::exchange(writing_, std::nullopt).value_or(Callbacks());
  const auto is_exclusive = [](const Callback& callback) { return !callback.shard.has_value(); };
  if (std::ranges::any_of(finished, is_exclusive)) {
    return PostCallbacks(std::nullopt, std::move(finished));
  }
  std::vector<Callbacks> by_shard(strand_->shards());
  for (Callback& callback : finished) {
    by_shard[callback.shard.value_or(0)].push_back(std::move(callback));
  }
  for (size_t shard = 0; shard < by_shard.size(); ++shard) {
    // A shard that waits for the next write starts it, as the others may be busy for long.
    const auto waits = [shard](const Callback& callback) { return callback.shard == shard; };
    if (by_shard[shard].empty() && std::ranges::none_of(gathered_, waits)) continue;
    PostCallbacks(shard, std::move(by_shard[shard]));
  }
}

void LogPipeline::FinishOnOneShard() {
  Callbacks finished;
  {
    absl::MutexLock lock(&mu_);
    finished = std::exchange(writing_, std::nullopt).value_or(Callbacks());
  }
  for (Callback& callback : finished) callback.run();
  Flush();
}

void LogPipeline::PostCallbacks(std::optional<size_t> shard, Callbacks callbacks) {
  ++posted_;
  Work work = [this, callbacks = std::move(callbacks)]() mutable {
    --posted_;
    for (Callback& callback : callbacks) callback.run();
    Flush();
  };
  shard.has_value() ? strand_->Post(*shard, std::move(work)) : strand_->Post(std::move(work));
}

}  // namespace steno::store
