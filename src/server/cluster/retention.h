// Retention: a node's view of how long old data has to be kept. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "kv/api/cluster_settings.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/store/policies/history_limits.h"
#include "kv/txn/settings_watch.h"
#include "server/cluster/served_time.h"

namespace steno::server {

class Retention {
 public:
  // Both outlive it.
  Retention(hlc::HybridClock* clock, const kv::ClusterSettings* settings)
      : clock_(*clock), settings_(*settings) {}

  // The records that it needs to have read with the settings.
  std::vector<txn::WatchedKey> Watched();
  const ServedTime& served() const { return served_; }

  // See kv::Db::RetentionHorizon.
  kv::Timestamp Horizon(int64_t age_us) const { return Before(clock_.Now(), age_us); }
  // See kv::HistoryKeptFrom.
  kv::Timestamp HistoryKeptFrom(int64_t extra_us = 0) const;
  // Returns nullopt until the settings have been read.
  std::optional<store::HistoryLimits> Limits() const;

 private:
  kv::Timestamp Before(kv::Timestamp end, int64_t age_us) const;
  bool OnBackupLagsRead(const std::string& record, kv::Timestamp read_at);

  hlc::HybridClock& clock_;
  const kv::ClusterSettings& settings_;
  ServedTime served_;
  std::atomic<int64_t> backup_lag_us_ = 0;  // see BackupLags
};

}  // namespace steno::server
