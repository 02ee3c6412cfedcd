// The rows of the table "metrics" as curves over time, for each node and for the cluster. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "monitor/history.h"
#include "monitor/tables.h"

namespace steno::console {

struct TimeWindow {
  int64_t from_s = 0;
  int64_t to_s = 0;

  // Starts shortly before `first_s`, so that the curves of a young cluster fill the chart.
  TimeWindow FittedTo(int64_t first_s) const;
};

// The value for the interval that ends at `time_s`.
struct Point {
  int64_t time_s = 0;
  int64_t interval_s = 0;
  double value = 0;
};
using Curve = std::vector<Point>;

// How the values of the nodes make that of the cluster.
enum class Combination : uint8_t { kSum, kHighest, kLowest };
Combination CombinationOf(monitor::Series series);

class Timeline {
 public:
  // `window` ends now.
  Timeline(const std::vector<monitor::TextRow>& metrics, TimeWindow window);

  TimeWindow window() const { return window_; }
  std::map<uint32_t, Curve> ByNode(monitor::Series series) const;
  Curve OfCluster(monitor::Series series) const;
  // The last point of OfCluster, unless it is too old to stand for the present.
  std::optional<double> Current(monitor::Series series) const;

 private:
  struct Sample {
    int64_t interval_s = 0;
    std::array<double, monitor::kSeriesCount> values{};
  };

  TimeWindow window_;
  std::map<uint32_t, std::map<int64_t, Sample>> nodes_;  // by the end of the interval
};

// Returns the point whose interval contains `time_s`, or null.
const Point* PointAt(const Curve& curve, int64_t time_s);

}  // namespace steno::console
