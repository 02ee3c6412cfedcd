// Groups points around centroids (k-means). The same points give the same centroids. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "base/rng.h"
#include "sql/types/vector/quantizer.h"

namespace steno::sql::vec {

// Points that are stored elsewhere.
using PointRefs = std::vector<const float*>;
PointRefs RefsOf(std::span<const Point> points);

// Returns the position of each point's nearest centroid; of equally near ones the first.
// REQUIRES: there is a centroid.
std::vector<uint32_t> NearestCentroids(std::span<const float* const> points,
                                       std::span<const float* const> centroids, size_t width);

// NearestCentroids for very many points. If there are thousands of centroids, it groups them and
// searches only the groups near a point, so it may return a centroid that is almost the nearest.
class CentroidFinder {
 public:
  // The centroids outlive it. It is most accurate if they are in the order of Clustering.
  CentroidFinder(std::span<const float* const> centroids, size_t width);

  std::vector<uint32_t> Find(std::span<const float* const> points) const;

 private:
  struct Group {
    PointRefs centroids;
    std::vector<uint32_t> positions;
  };

  // Returns for each group the points that have to search it.
  std::vector<std::vector<uint32_t>> PointsByGroup(std::span<const float* const> points) const;

  size_t width_;
  PointRefs centroids_;
  std::vector<Point> centers_;  // of the groups; empty: there are too few centroids
  std::vector<Group> groups_;
};

// Works in steps of some milliseconds. It divides the points again and again into a few groups,
// and then lets all centroids compete for all points.
class Clustering {
 public:
  // REQUIRES: there is a point; all are measurable, and outlive it.
  Clustering(PointRefs points, size_t width, size_t wanted);

  bool done() const { return groups_.empty() && passes_left_ == 0; }
  void Step();
  // About as many as were wanted, or fewer if too many points are equal. REQUIRES: done().
  const std::vector<Point>& centroids() const { return centroids_; }

 private:
  struct Group {
    PointRefs points;  // in random order
    size_t wanted = 0;
  };

  std::vector<Point> Seeds(std::span<const float* const> points, size_t count);
  void Divide(const Group& group);
  void Refine();

  const size_t width_;
  Rng rng_{1};
  PointRefs points_;
  std::vector<Group> groups_;
  std::vector<Point> centroids_;
  int passes_left_ = 0;
  std::optional<CentroidFinder> finder_;  // of this pass
  std::vector<uint32_t> nearest_;         // of the first points, in this pass
};

}  // namespace steno::sql::vec
