#include "server/cluster/served_time.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "base/bytes.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "kv/api/txn_retries.h"

namespace steno::server {
namespace {

constexpr uint8_t kServedTimeVersion = 1;

Task<kv::KvResult<bool>> WriteServedTime(const ServedTime* served, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const kv::GetResult read,
                      co_await txn->Get(ServedTime::Key(), {.lock = kv::LockStrength::kExclusive}));
  txn->Put(ServedTime::Key(), served->AddedTo(read.value.value_or("")));
  co_return true;
}

}  // namespace

std::optional<ServedTime::Periods> ServedTime::Decode(std::string_view record) {
  Periods periods;
  if (record.empty()) return periods;
  ByteReader in(record);
  uint8_t version = 0;
  if (!in.U8(&version) || version != kServedTimeVersion) return std::nullopt;
  for (int64_t last_us = 0; !in.empty(); last_us = periods.back().to_us) {
    Period& period = periods.emplace_back();
    if (!in.SignedVarint(&period.from_us) || !in.SignedVarint(&period.to_us)) return std::nullopt;
    if (period.from_us < last_us || period.to_us < period.from_us) return std::nullopt;
  }
  return periods;
}

ServedTime::Periods ServedTime::Join(Periods recorded, const Periods& own) {
  for (const Period& period : own) {
    if (recorded.empty() || period.from_us > recorded.back().to_us) {
      recorded.push_back(period);
    } else {
      recorded.back().to_us = std::max(recorded.back().to_us, period.to_us);
    }
  }
  return recorded;
}

// Closes the shortest gaps by moving the later period back. That keeps the total, and can only make
// a result of Before earlier. The last period stays, because nodes continue it.
void ServedTime::Shorten(Periods* periods) {
  while (periods->size() > kPeriodsMax) {
    const auto gap_after = [](auto period) { return period[1].from_us - period[0].to_us; };
    auto kept = periods->begin();
    for (auto it = kept; it + 2 != periods->end(); ++it) {
      if (gap_after(it) < gap_after(kept)) kept = it;
    }
    kept->to_us += kept[1].to_us - kept[1].from_us;
    periods->erase(kept + 1);
  }
}

bool ServedTime::Continues(int64_t wall_us, int64_t monotonic_ns) const {
  const int64_t elapsed_us = (monotonic_ns - noted_ns_) / 1000;
  return !own_.empty() && elapsed_us <= kPauseUsMax &&
         wall_us - own_.back().to_us <= elapsed_us + kStepUsMax;
}

bool ServedTime::OnRead(std::string_view record, kv::Timestamp now, int64_t monotonic_ns) {
  const std::optional<Periods> periods = Decode(record);
  absl::MutexLock lock(&mu_);
  recorded_ = periods.value_or(Periods());
  if (Continues(now.wall_us(), monotonic_ns)) {
    own_.back().to_us = now.wall_us();
  } else {
    own_.push_back({now.wall_us(), now.wall_us()});
    Shorten(&own_);
  }
  noted_ns_ = monotonic_ns;
  return periods.has_value();
}

kv::Timestamp ServedTime::Before(kv::Timestamp end, int64_t age_us, int64_t monotonic_ns) const {
  absl::MutexLock lock(&mu_);
  if (own_.empty()) return {};
  Periods periods = Join(recorded_, own_);
  if (Continues(end.wall_us(), monotonic_ns)) {
    periods.back().to_us = std::max(periods.back().to_us, end.wall_us());
  }
  for (size_t i = periods.size() - 1;; --i) {
    const int64_t to_us = std::min(periods[i].to_us, end.wall_us());
    const int64_t length_us = to_us - periods[i].from_us;
    if (i == 0 || age_us <= length_us) return kv::Timestamp::FromWall(to_us).Plus(-age_us);
    age_us -= std::max<int64_t>(length_us, 0);
  }
}

bool ServedTime::HasServedFor(int64_t length_us) const {
  absl::MutexLock lock(&mu_);
  for (const Period& period : Join(recorded_, own_)) length_us -= period.to_us - period.from_us;
  return length_us <= 0;
}

bool ServedTime::NeedsRecording() const {
  absl::MutexLock lock(&mu_);
  // Without a record, a restart under a wrong clock would count all earlier time as served.
  if (recorded_.empty()) return !own_.empty();
  int64_t unrecorded_us = 0;
  for (const Period& period : own_) {
    const int64_t from_us = std::max(period.from_us, recorded_.back().to_us);
    unrecorded_us += std::max<int64_t>(period.to_us - from_us, 0);
  }
  return unrecorded_us >= kUnrecordedUsMax;
}

std::string ServedTime::AddedTo(std::string_view record) const {
  absl::MutexLock lock(&mu_);
  Periods periods = Join(Decode(record).value_or(Periods()), own_);
  Shorten(&periods);
  ByteWriter out;
  out.U8(kServedTimeVersion);
  for (const Period& period : periods) {
    out.SignedVarint(period.from_us);
    out.SignedVarint(period.to_us);
  }
  return out.Take();
}

Task<void> RecordServedTime(kv::Db* db, const ServedTime* served) {
  constexpr int64_t kCheckEveryNs = 1'000'000'000;
  constexpr int64_t kPauseAfterWriteNs = 60'000'000'000;
  for (;;) {
    while (!served->NeedsRecording()) co_await Sleep(kCheckEveryNs);
    std::function<Task<kv::KvResult<bool>>(kv::Txn*)> write =
        std::bind_front(WriteServedTime, served);
    const kv::TxnOptions options{.label = "served time"};
    const kv::KvResult<bool> written =
        co_await kv::RunInTxn<bool>(db, options, {.repeats_ambiguous = true}, std::move(write));
    if (!written.has_value()) {
      LOG_INFO("node: the served time was not recorded error={}", written.error().message);
    }
    co_await Sleep(kPauseAfterWriteNs);
  }
}

}  // namespace steno::server
