#include "console/timeline.h"

#include <algorithm>
#include <cmath>
#include <set>

namespace steno::console {
namespace {

// Until then some nodes may not have taken the newest sample, and a sum would be too low.
constexpr int64_t kSampleSettlesS = 2;

double Combine(Combination combination, double a, double b) {
  if (combination == Combination::kSum) return a + b;
  return combination == Combination::kHighest ? std::max(a, b) : std::min(a, b);
}

}  // namespace

TimeWindow TimeWindow::FittedTo(int64_t first_s) const {
  constexpr int64_t kShortestS = 120;
  return {std::max(from_s, std::min(first_s - monitor::kSampleEveryS, to_s - kShortestS)), to_s};
}

Combination CombinationOf(monitor::Series series) {
  if (series == monitor::kDiskFreeBytes) return Combination::kLowest;
  const bool is_delay = series == monitor::kMedianMs || series == monitor::kP99Ms ||
                        series == monitor::kReplicationLag;
  return is_delay ? Combination::kHighest : Combination::kSum;
}

const Point* PointAt(const Curve& curve, int64_t time_s) {
  const auto point = std::ranges::lower_bound(curve, time_s, {}, &Point::time_s);
  return point != curve.end() && point->time_s - point->interval_s < time_s ? &*point : nullptr;
}

Timeline::Timeline(const std::vector<monitor::TextRow>& metrics, TimeWindow window) {
  const auto integer = [](const std::string& cell) {
    return std::llround(monitor::NumberIn(cell));
  };
  int64_t first_s = window.to_s;
  for (const monitor::TextRow& row : metrics) {
    const int64_t time_s = integer(row[1]);
    if (time_s < window.from_s || time_s > window.to_s - kSampleSettlesS) continue;
    first_s = std::min(first_s, time_s);
    Sample& sample = nodes_[static_cast<uint32_t>(integer(row[0]))][time_s];
    sample.interval_s = integer(row[2]);
    for (size_t i = 0; i < sample.values.size(); ++i)
      sample.values[i] = monitor::NumberIn(row[monitor::kFirstSeriesCell + i]);
  }
  window_ = window.FittedTo(first_s);
}

std::map<uint32_t, Curve> Timeline::ByNode(monitor::Series series) const {
  std::map<uint32_t, Curve> curves;
  for (const auto& [node, samples] : nodes_) {
    Curve& curve = curves[node];
    for (const auto& [time_s, sample] : samples) {
      if (!std::isnan(sample.values[series]))
        curve.push_back({time_s, sample.interval_s, sample.values[series]});
    }
  }
  return curves;
}

// The intervals of the nodes may differ: the past of a dead node ends with short ones.
Curve Timeline::OfCluster(monitor::Series series) const {
  const std::map<uint32_t, Curve> curves = ByNode(series);
  std::set<int64_t> times;
  for (const auto& [node, curve] : curves) {
    for (const Point& point : curve) times.insert(point.time_s);
  }
  Curve combined;
  for (const int64_t time_s : times) {
    std::optional<Point> all;
    for (const auto& [node, curve] : curves) {
      const Point* const point = PointAt(curve, time_s);
      if (point == nullptr) continue;
      all = Point{time_s, std::max(point->interval_s, all.has_value() ? all->interval_s : 0),
                  all.has_value() ? Combine(CombinationOf(series), all->value, point->value)
                                  : point->value};
    }
    if (all.has_value()) combined.push_back(*all);
  }
  return combined;
}

std::optional<double> Timeline::Current(monitor::Series series) const {
  const Curve curve = OfCluster(series);
  if (curve.empty() || window_.to_s - curve.back().time_s > 2 * monitor::kSampleEveryS)
    return std::nullopt;
  return curve.back().value;
}

}  // namespace steno::console
