#include "kv/store/clock_bound.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/bytes.h"
#include "base/check.h"

namespace steno::store {
namespace {

constexpr uint64_t kPseudoRange = 0;

}  // namespace

ClockBound::ClockBound(hlc::HybridClock* clock, const storage::RaftLog* log,
                       std::function<bool()> is_clock_trusted)
    : clock_(clock), is_clock_trusted_(std::move(is_clock_trusted)) {
  const std::optional<storage::LogState> state = log->State(kPseudoRange);
  if (!state.has_value() || !state->hard_state.has_value()) return;
  ByteReader in(*state->hard_state);
  uint64_t raw;
  // Release 0.5 may have stored it. The bound is then far ahead, which raises the floor instead.
  uint64_t lead_end_us = 0;
  CHECK(in.U64(&raw) && (in.empty() || in.U64(&previous_lease_)) &&
        (in.empty() || in.U64(&lead_end_us)) && in.empty())
      << "the clock's bound is damaged";
  previous_ = written_ = durable_ = hlc::Timestamp(raw);
  written_lease_ = durable_lease_ = previous_lease_;
  NoteReached(std::max(written_, hlc::Timestamp(written_lease_)));
}

void ClockBound::NoteReached(hlc::Timestamp time) {
  if (time.wall_us() > ReachedUs()) reached_us_ = time.wall_us();
}

bool ClockBound::IsFarAhead(int64_t reached_us, int64_t wall_us) const {
  // The hybrid clock may be ahead by max_offset, and a lease ends that long after it.
  return reached_us - wall_us > kAheadUsMax + 3 * clock_->max_offset_us();
}

absl::Status ClockBound::Check() const {
  if (!has_passed_previous_ && previous_ > clock_->Now()) {
    return absl::UnavailableError(
        "the clock is behind the time that this node has used before its restart");
  }
  if (durable_.empty() || clock_->Latest() < durable_) return absl::OkStatus();
  return absl::UnavailableError("the clock is ahead of its persisted bound");
}

int64_t ClockBound::BehindUs() const {
  const int64_t now_us = std::max(clock_->Latest().wall_us(), clock_->clock().WallUs());
  return std::max<int64_t>(previous_.wall_us() - now_us, 0);
}

int64_t ClockBound::WriteLatencyNs() const {
  if (written_ <= durable_) return took_ns_;
  return std::max(took_ns_, clock_->clock().MonotonicNs() - under_way_since_ns_);
}

int64_t ClockBound::AheadUs() const {
  // The next write begins when the one under way has ended.
  return std::min(kAheadUs + 2 * WriteLatencyNs() / 1000, kAheadUsMax);
}

void ClockBound::Maintain(LogPipeline* pipeline, bool syncs_anyway) {
  if (previous_ <= clock_->Latest()) has_passed_previous_ = true;
  const int64_t wall_us = std::max(clock_->Latest().wall_us(), clock_->TrustedUs());
  const int64_t ahead_us = AheadUs();
  const int64_t gain_us_min = syncs_anyway ? kGainUsMin : kAheadUs - kLeftUsMin;
  if (written_.wall_us() - wall_us >= ahead_us - gain_us_min) return;
  // After the clock was read, so that a jump in between is noticed.
  if (!is_clock_trusted_()) return;
  const int64_t began_ns = clock_->clock().MonotonicNs();
  if (written_ == durable_) under_way_since_ns_ = began_ns;
  written_ = hlc::Timestamp::FromWall(wall_us + ahead_us);
  Write(pipeline);
  pipeline->After(/*must_sync=*/true, [this, bound = written_, began_ns] {
    durable_ = std::max(durable_, bound);
    under_way_since_ns_ = clock_->clock().MonotonicNs();
    took_ns_ = under_way_since_ns_ - began_ns;
  });
}

void ClockBound::CoverLease(uint64_t lease_until, LogPipeline* pipeline) {
  if (lease_until <= written_lease_) return;
  written_lease_ = lease_until;
  Maintain(pipeline, /*syncs_anyway=*/true);
  Write(pipeline);
  pipeline->After(/*must_sync=*/true, [this, lease_until] { durable_lease_ = lease_until; });
}

void ClockBound::Write(LogPipeline* pipeline) {
  NoteReached(std::max(written_, hlc::Timestamp(written_lease_)));
  ByteWriter w;
  w.U64(written_.raw());
  if (written_lease_ != 0) w.U64(written_lease_);
  pipeline->batch().SetHardState(kPseudoRange, w.str());
}

}  // namespace steno::store
