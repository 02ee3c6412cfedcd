// A node's metrics of the past week, and its events, in rings of fixed size.
//
//   /metrics text ─► Reading ─► one Sample per 10 s (for an hour), 2 min (a day), 15 min (a week)
//
// Each sample and event has a slot of its own in one file (docs/format.md), so recording costs a
// few small writes and the file never grows beyond kHistoryFileBytes. Pure; thread-compatible.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "monitor/tables.h"

namespace steno::monitor {

// In the order of the columns of the table "metrics", from kFirstSeriesCell on.
enum Series : uint8_t {
  kStatementRate,
  kMedianMs,
  kP99Ms,
  kErrorRate,
  kRetryRate,
  kCpuCores,
  kMemoryBytes,
  kDiskFreeBytes,
  kDataBytes,
  kReplicationLag,
  kReplicasMissing,
  kConnections,
  kSeriesCount,
};
inline constexpr size_t kFirstSeriesCell = 3;
inline constexpr int64_t kSampleEveryS = 10;
inline constexpr size_t kHistoryFileBytes = 374'272;

struct Reading {
  int64_t time_s = 0;
  double monotonic_s = 0;
  // Totals since the start for rates, and current values for the rest.
  std::array<double, kSeriesCount> values{};
  // Cumulative counts of statements by the upper bound of their latency in seconds.
  std::vector<std::pair<double, double>> latencies;
};
// Fills `values` and `latencies` from Prometheus' text format.
Reading ParseReading(std::string_view metrics);

struct Event {
  int64_t time_s = 0;
  std::string kind;
  std::string detail;
};

struct FileWrite {
  size_t offset = 0;
  std::string bytes;
};

class History {
 public:
  // `file` is what earlier runs wrote. Slots that are missing or corrupt are empty.
  explicit History(std::string_view file);

  std::vector<FileWrite> Add(const Reading& reading);
  FileWrite Add(Event event);

  // Rows of "metrics" for the last `window_s` seconds, at the finest interval that covers them.
  // With a window of 0, all rows at all intervals.
  std::vector<TextRow> Metrics(const std::string& node, int64_t now_s, int64_t window_s) const;
  // The last few rows at each interval, which keep a copy current.
  std::vector<TextRow> LatestMetrics(const std::string& node, int64_t now_s) const;
  // Stores a row of another history's Metrics.
  void Import(const TextRow& row);
  // Whether even the longest window has no sample.
  bool IsExpired(int64_t now_s) const;
  std::vector<TextRow> Events(const std::string& node) const;
  // The rate at which free disk space has fallen steadily in the last five minutes, or 0. Half a
  // minute is enough if the disk would be full within a quarter of an hour.
  double DiskFillBytesPerS(int64_t now_s) const;

 private:
  struct Sample {
    int64_t time_s = 0;  // the end of its interval; 0 in an empty slot
    std::array<float, kSeriesCount> values{};
  };
  struct Ring {
    int64_t interval_s = 0;
    std::vector<Sample> slots;
    std::optional<Reading> start;  // of the current interval
    double lag = 0;                // the highest values in it
    double missing = 0;
    Sample earlier;  // the part of it before this process started
  };

  static Sample Summarize(const Ring& ring, const Reading& start, const Reading& end);
  // Returns the sample of `ring` that ends at `end_s`, as far as the finest ring has its parts.
  Sample Condense(const Ring& ring, int64_t end_s) const;
  // Takes over the interval that the previous process has left open, or returns it if it has ended.
  std::optional<Sample> Resume(Ring* ring, int64_t now_s) const;
  static std::vector<Sample> Between(const Ring& ring, int64_t after_s, int64_t now_s);
  static TextRow ToRow(const std::string& node, const Ring& ring, const Sample& sample);
  static double SteadyFillRate(const std::vector<Sample>& samples);

  std::array<Ring, 3> rings_;
  std::vector<Event> events_;
  uint64_t next_event_ = 0;
};

}  // namespace steno::monitor
