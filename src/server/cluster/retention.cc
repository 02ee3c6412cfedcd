#include "server/cluster/retention.h"

#include <algorithm>
#include <functional>

#include "kv/api/history_kept.h"
#include "server/services/backup_lags.h"

namespace steno::server {

std::vector<txn::WatchedKey> Retention::Watched() {
  const auto on_served = [this](const std::string& record, kv::Timestamp) {
    return served_.OnRead(record, clock_.Now(), clock_.clock().MonotonicNs());
  };
  return {{ServedTime::Key(), on_served},
          {BackupLags::Key(), std::bind_front(&Retention::OnBackupLagsRead, this)}};
}

kv::Timestamp Retention::Before(kv::Timestamp end, int64_t age_us) const {
  return served_.Before(end, age_us, clock_.clock().MonotonicNs());
}

kv::Timestamp Retention::HistoryKeptFrom(int64_t extra_us) const {
  // A commit after the last read of the settings may have protected a time, or raised the TTL.
  const kv::Timestamp read_at = settings_.read_at();
  const kv::Timestamp kept_from = kv::HistoryKeptFrom(
      settings_, [&](int64_t age_us) { return Before(read_at, age_us); }, extra_us);
  // Downtime before the upgrade counts as served, so a protected time may be over a day old at
  // once. Operation logs need a moment to copy the catalog's history, or their slots are lost.
  constexpr int64_t kGraceUs = 600'000'000;
  const kv::Timestamp oldest(settings_.protected_time());
  if (oldest.empty() || served_.HasServedFor(kGraceUs)) return kept_from;
  return std::min(kept_from, oldest.Plus(-1));
}

std::optional<store::HistoryLimits> Retention::Limits() const {
  if (!settings_.known()) return std::nullopt;
  return store::HistoryLimits{.kept_from = HistoryKeptFrom(backup_lag_us_),
                              .oldest_snapshot = Horizon(kv::kGcTtl.highest * 1000)};
}

bool Retention::OnBackupLagsRead(const std::string& record, kv::Timestamp read_at) {
  const std::optional<BackupLags> lags = BackupLags::Decode(record);
  if (!lags.has_value()) return false;
  backup_lag_us_ = lags->LargestUs(Before(read_at, settings_.Get(kv::kGcTtl) * 1000).wall_us());
  return true;
}

}  // namespace steno::server
