#include "kv/store/raft/log_keeper.h"

#include <algorithm>
#include <memory>
#include <set>

#include "base/check.h"
#include "kv/api/keys.h"
#include "kv/store/raft/log_truncation.h"

namespace steno::store {
namespace {

uint64_t FlushedIndex(const storage::Engine& engine, kv::RangeId range) {
  const auto read = engine.GetFlushed(storage::Cf::kLocal, kv::keys::RangeApplied(range));
  CHECK(read.ok()) << read.status();
  if (!read->has_value()) return 0;
  const auto state = range::AppliedState::Decode(**read);
  CHECK(state.has_value());
  return state->index;
}

}  // namespace

void LogKeeper::Maintain() {
  const Tuning& tuning = parts_.options.tuning;
  const storage::RaftLog& log = *parts_.options.log;
  const uint64_t total = log.TotalBytes();
  // A pass reads the engine for every replica. So unless the log grows, it gets one call for each
  // kReplicasPerCall of them.
  static constexpr size_t kReplicasPerCall = 100;
  const uint64_t written = log.Stats().written_bytes;
  const bool has_grown = written - passed_bytes_ >= tuning.keep_log_bytes / 4;
  if (!has_grown && ++skipped_calls_ * kReplicasPerCall < parts_.replicas.all().size()) return;
  passed_bytes_ = written;
  skipped_calls_ = 0;
  std::set<uint64_t> pinning;
  if (total > tuning.keep_log_bytes + tuning.flush_log_bytes) {
    for (const uint64_t range : log.PinnedBy(parts_.replicas.all().size())) pinning.insert(range);
  }
  const bool spares_absent = total <= tuning.keep_log_bytes_max + tuning.flush_log_bytes;
  const uint64_t live_bytes =
      parts_.health.disk_space().full()
          ? tuning.keep_log_bytes_max
          : std::max(tuning.keep_log_bytes_max, tuning.keep_live_log_bytes_max);
  uint64_t unflushed = 0;
  bool waits_for_flush = false;
  for (range::Replica* replica : parts_.replicas.all()) {
    if (!replica->initialized()) continue;
    const range::RangeView view = replica->View();
    const uint64_t range = view.range.value();
    const auto bytes_up_to = [&](uint64_t index) { return log.BytesUpTo(range, index); };
    const LogExtent extent{.first_index = log.FirstIndex(range),
                           .flushed_index = FlushedIndex(*parts_.options.engine, view.range),
                           .bytes_up_to = bytes_up_to};
    const uint64_t applied_bytes = bytes_up_to(view.applied);
    unflushed += applied_bytes - std::min(applied_bytes, bytes_up_to(extent.flushed_index));
    const bool pins = pinning.contains(range);
    if (pins && extent.flushed_index < extent.first_index && extent.first_index <= view.applied) {
      waits_for_flush = true;
    }
    const LogRetention retention{
        .keep_bytes = pins ? 0 : tuning.keep_log_bytes,
        .absent_follower_bytes = pins && !spares_absent ? 0 : tuning.keep_log_bytes_max,
        .live_follower_bytes = live_bytes};
    const std::optional<uint64_t> cut = TruncationIndex(view, extent, retention, parts_.NowNs());
    const std::optional<uint64_t> term = cut.has_value() ? log.Term(range, *cut) : std::nullopt;
    if (!cut.has_value() || !term.has_value()) continue;
    parts_.pipeline.batch().Truncate(range, *cut, *term);
    parts_.pipeline.After(/*must_sync=*/false, [] {});
    replica->CountTruncation();
  }
  if (waits_for_flush || unflushed > tuning.flush_log_bytes) FlushEngine();
}

void LogKeeper::FlushEngine() {
  if (flushing_) return;
  flushing_ = true;
  auto status = std::make_shared<absl::Status>();
  parts_.options.background->Run([this, status] { *status = parts_.options.engine->Flush(); },
                                 [this, status] {
                                   parts_.strand.Dispatch([this, status] {
                                     flushing_ = false;
                                     if (!status->ok()) parts_.options.on_fatal(*status);
                                   });
                                 });
}

}  // namespace steno::store
