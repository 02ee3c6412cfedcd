#include "sql/types/vector/clustering.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "sql/types/vector/kernels.h"

namespace steno::sql::vec {
namespace {

constexpr size_t kBranchesMax = 16;
constexpr size_t kPointsPerBranch = 128;
constexpr int kLloydIterations = 8;
constexpr int kRefiningPasses = 2;
constexpr size_t kElementsPerStep = 1 << 28;
// More points hardly improve the centroids.
constexpr size_t kPointsPerCentroidMax = 40;
constexpr size_t kGroupedCentroidsMin = 2048;
constexpr size_t kGroupsPerSearched = 10;

// Leaves out groups without points.
std::vector<PointRefs> GroupBy(std::span<const float* const> points,
                               std::span<const uint32_t> numbers) {
  std::vector<PointRefs> groups(*std::ranges::max_element(numbers) + size_t{1});
  for (size_t i = 0; i < points.size(); ++i) groups[numbers[i]].push_back(points[i]);
  std::erase(groups, PointRefs());
  return groups;
}

std::vector<Point> MeansOf(std::span<const PointRefs> groups, size_t width) {
  std::vector<Point> means;
  for (const PointRefs& group : groups) {
    std::vector<double> sums(width);
    for (const float* const point : group) {
      for (size_t i = 0; i < width; ++i) sums[i] += point[i];
    }
    for (double& sum : sums) sum /= static_cast<double>(group.size());
    means.emplace_back(sums.begin(), sums.end());
  }
  return means;
}

}  // namespace

PointRefs RefsOf(std::span<const Point> points) {
  PointRefs refs;
  refs.reserve(points.size());
  for (const Point& point : points) refs.push_back(point.data());
  return refs;
}

// A tile of centroids stays in the processor's first cache while a batch of points passes.
std::vector<uint32_t> NearestCentroids(std::span<const float* const> points,
                                       std::span<const float* const> centroids, size_t width) {
  constexpr size_t kTileElements = 6 << 10;
  constexpr size_t kBatchPoints = 64;
  const size_t tile_size = std::max<size_t>(kTileElements / width / 4, 1) * 4;
  const Kernels& kernels = FastestKernels();
  std::vector<uint32_t> nearest(points.size());
  std::vector<float> best(points.size(), std::numeric_limits<float>::infinity());
  std::vector<float> distances(tile_size);
  for (size_t batch = 0; batch < points.size(); batch += kBatchPoints) {
    for (size_t first = 0; first < centroids.size(); first += tile_size) {
      const auto tile = centroids.subspan(first, std::min(tile_size, centroids.size() - first));
      for (size_t p = batch; p < std::min(batch + kBatchPoints, points.size()); ++p) {
        kernels.squared_l2_to_each(points[p], tile, width, distances.data());
        for (size_t c = 0; c < tile.size(); ++c) {
          if (distances[c] >= best[p]) continue;
          best[p] = distances[c];
          nearest[p] = static_cast<uint32_t>(first + c);
        }
      }
    }
  }
  return nearest;
}

CentroidFinder::CentroidFinder(std::span<const float* const> centroids, size_t width)
    : width_(width), centroids_(centroids.begin(), centroids.end()) {
  if (centroids.size() < kGroupedCentroidsMin) return;
  // Clustering puts near centroids next to each other, so the means of runs are good centers.
  const auto run = static_cast<uint32_t>(std::sqrt(centroids.size()) / 4);
  std::vector<uint32_t> numbers(centroids.size());
  for (uint32_t i = 0; i < numbers.size(); ++i) numbers[i] = i / run;
  for (int pass = 0; pass < 2; ++pass) {
    centers_ = MeansOf(GroupBy(centroids, numbers), width);
    numbers = NearestCentroids(centroids, RefsOf(centers_), width);
  }
  groups_.resize(centers_.size());
  for (uint32_t i = 0; i < numbers.size(); ++i) {
    groups_[numbers[i]].centroids.push_back(centroids[i]);
    groups_[numbers[i]].positions.push_back(i);
  }
}

std::vector<std::vector<uint32_t>> CentroidFinder::PointsByGroup(
    std::span<const float* const> points) const {
  const PointRefs centers = RefsOf(centers_);
  std::vector<std::vector<uint32_t>> by_group(centers.size());
  std::vector<float> distances(centers.size());
  std::vector<float> ordered;
  for (uint32_t p = 0; p < points.size(); ++p) {
    FastestKernels().squared_l2_to_each(points[p], centers, width_, distances.data());
    if (std::isnan(distances[0])) continue;  // then all are
    ordered = distances;
    const auto last = ordered.begin() + static_cast<ptrdiff_t>(ordered.size() / kGroupsPerSearched);
    std::ranges::nth_element(ordered, last);
    for (size_t group = 0; group < centers.size(); ++group) {
      if (distances[group] <= *last) by_group[group].push_back(p);
    }
  }
  return by_group;
}

std::vector<uint32_t> CentroidFinder::Find(std::span<const float* const> points) const {
  if (centers_.empty()) return NearestCentroids(points, centroids_, width_);
  const std::vector<std::vector<uint32_t>> by_group = PointsByGroup(points);
  std::vector<uint32_t> nearest(points.size());
  std::vector<float> best(points.size(), std::numeric_limits<float>::infinity());
  for (size_t number = 0; number < groups_.size(); ++number) {
    const Group& group = groups_[number];
    std::vector<float> distances(group.centroids.size());
    for (const uint32_t p : by_group[number]) {
      FastestKernels().squared_l2_to_each(points[p], group.centroids, width_, distances.data());
      for (size_t c = 0; c < distances.size(); ++c) {
        if (distances[c] >= best[p]) continue;
        best[p] = distances[c];
        nearest[p] = group.positions[c];
      }
    }
  }
  return nearest;
}

Clustering::Clustering(PointRefs points, size_t width, size_t wanted)
    : width_(width),
      points_(std::move(points)),
      passes_left_(wanted > kBranchesMax ? kRefiningPasses : 0) {
  for (size_t i = points_.size(); i > 1; --i) std::swap(points_[i - 1], points_[rng_.Below(i)]);
  const size_t enough = std::max(wanted * kPointsPerCentroidMax, kBranchesMax * kPointsPerBranch);
  points_.resize(std::min(points_.size(), enough));
  groups_.push_back({points_, wanted});
}

void Clustering::Step() {
  if (groups_.empty()) return Refine();
  const Group group = std::move(groups_.back());
  groups_.pop_back();
  Divide(group);
}

// k-means++: the farther a point is from the seeds so far, the likelier it is the next one.
std::vector<Point> Clustering::Seeds(std::span<const float* const> points, size_t count) {
  std::vector<Point> seeds;
  std::vector<float> nearest(points.size(), std::numeric_limits<float>::infinity());
  std::vector<float> distances(points.size());
  std::vector<double> sums(points.size());
  for (size_t next = 0; seeds.size() < count && next < points.size();) {
    seeds.emplace_back(points[next], points[next] + width_);
    FastestKernels().squared_l2_to_each(points[next], points, width_, distances.data());
    double total = 0;
    for (size_t i = 0; i < points.size(); ++i) {
      nearest[i] = std::min(nearest[i], distances[i]);
      sums[i] = total += nearest[i];
    }
    const double drawn = total * static_cast<double>(rng_.Next() >> 11) * 0x1p-53;
    next = static_cast<size_t>(std::ranges::upper_bound(sums, drawn) - sums.begin());
  }
  return seeds;
}

void Clustering::Divide(const Group& group) {
  std::vector<PointRefs> parts = {group.points};
  if (group.wanted > 1) {
    const size_t branches = std::min(group.wanted, kBranchesMax);
    const auto some =
        std::span(group.points).first(std::min(group.points.size(), branches * kPointsPerBranch));
    std::vector<Point> centers = Seeds(some, branches);
    for (int i = 0; i < kLloydIterations; ++i) {
      centers = MeansOf(GroupBy(some, NearestCentroids(some, RefsOf(centers), width_)), width_);
    }
    parts = GroupBy(group.points, NearestCentroids(group.points, RefsOf(centers), width_));
  }
  if (parts.size() == 1) {
    centroids_.push_back(std::move(MeansOf(parts, width_)[0]));
    return;
  }
  for (PointRefs& part : parts) {
    const size_t share =
        (group.wanted * part.size() + group.points.size() / 2) / group.points.size();
    groups_.push_back({std::move(part), std::clamp<size_t>(share, 1, group.wanted - 1)});
  }
}

void Clustering::Refine() {
  const size_t count = std::min(kElementsPerStep / (centroids_.size() * width_) + 1,
                                points_.size() - nearest_.size());
  if (!finder_.has_value()) finder_.emplace(RefsOf(centroids_), width_);
  const std::vector<uint32_t> more =
      finder_->Find(std::span(points_).subspan(nearest_.size(), count));
  nearest_.insert(nearest_.end(), more.begin(), more.end());
  if (nearest_.size() < points_.size()) return;
  centroids_ = MeansOf(GroupBy(points_, std::exchange(nearest_, {})), width_);
  finder_.reset();
  --passes_left_;
}

}  // namespace steno::sql::vec
