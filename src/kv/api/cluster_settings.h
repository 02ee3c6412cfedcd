// Settings of the cluster: one value for all nodes, kept in the map under keys::Setting.
//
//   ALTER SYSTEM SET ─► keys::Setting(name) = "600000" ─► every node reads it each second ─► Get
//
// The list below says which there are; SQL shows them, checks values by it and writes them; whoever
// needs one asks ClusterSettings, and hears of changes within moments. A new one is a line here,
// and in docs/operations.md. Thread-safe.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace steno::kv {

struct ClusterSetting {
  size_t index;  // in kClusterSettings
  std::string_view name;
  std::string_view unit;  // of its values, as PostgreSQL names units
  int64_t default_value;
  int64_t lowest;
  int64_t highest;
  std::string_view description;
};

// A transaction reads for no longer than a day, so nobody needs older versions.
inline constexpr ClusterSetting kGcTtl = {
    .index = 0,
    .name = "steno.gc_ttl",
    .unit = "ms",
    .default_value = 600'000,
    .lowest = 1'000,
    .highest = 86'400'000,
    .description = "How long row versions are kept after they were replaced or deleted."};

inline constexpr ClusterSetting kLogMinDuration = {
    .index = 1,
    .name = "log_min_duration_statement",
    .unit = "ms",
    .default_value = -1,
    .lowest = -1,
    .highest = 2'147'483'647,
    .description = "How long a statement takes that is logged; -1 logs none."};

inline constexpr ClusterSetting kRangeMaxSize = {
    .index = 2,
    .name = "steno.range_max_size",
    .unit = "kB",
    .default_value = 512 << 10,
    .lowest = 1 << 10,
    .highest = 2'147'483'647,
    .description = "How much a range may hold before it is split in two."};

// 1: what the first release reads. 2: several ranges. 3: locks of tables in all modes. 4: SSTs
// in the logs. 5: traces of intents. New clusters begin with the newest; updated ones go on with
// theirs until `steno cluster finalize`, so that there is a way back.
inline constexpr ClusterSetting kFormat = {
    .index = 3,
    .name = "steno.format",
    .unit = "",
    .default_value = 1,
    .lowest = 1,
    .highest = 5,
    .description =
        "The newest format that nodes may begin to write; steno cluster finalize raises it."};

inline constexpr std::array kClusterSettings = {&kGcTtl, &kLogMinDuration, &kRangeMaxSize,
                                                &kFormat};

class ClusterSettings {
 public:
  ClusterSettings() {
    for (const ClusterSetting* setting : kClusterSettings) Reset(*setting);
  }
  // The default where it is not set.
  int64_t Get(const ClusterSetting& setting) const { return values_[setting.index]; }
  void Set(const ClusterSetting& setting, int64_t value) { values_[setting.index] = value; }
  void Reset(const ClusterSetting& setting) { Set(setting, setting.default_value); }

  // Whether what is stored has been read. Before, a default may stand for another value.
  bool known() const { return known_; }
  void SetKnown() { known_ = true; }

 private:
  std::array<std::atomic<int64_t>, kClusterSettings.size()> values_;
  std::atomic<bool> known_ = false;
};

}  // namespace steno::kv
