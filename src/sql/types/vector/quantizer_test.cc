#include "sql/types/vector/quantizer.h"

#include <gtest/gtest.h>

#include <cmath>

#include "base/checksum.h"
#include "base/rng.h"
#include "sql/types/vector/clustering.h"

namespace steno::sql::vec {
namespace {

std::vector<float> VectorAround(float center, size_t dimensions, Rng* rng) {
  std::vector<float> elements(dimensions);
  for (float& element : elements) {
    element = center + static_cast<float>(rng->Between(-1024, 1024)) / 1024;
  }
  return elements;
}

float SquaredDistance(const std::vector<float>& a, const std::vector<float>& b) {
  return FastestKernels().floats.squared_l2(a.data(), b.data(), a.size());
}

Point Finish(Clustering* clustering, size_t* count) {
  while (!clustering->done()) clustering->Step();
  *count = clustering->centroids().size();
  return clustering->centroids()[0];
}

TEST(Quantizer, BoundsNearlyAllScoresAndNotLoosely) {
  constexpr int kPairs = 300;
  Rng rng(1);
  for (const size_t dimensions : {3U, 64U, 200U, 960U}) {
    for (const bool by_product : {false, true}) {
      const Point centroid = Rotate(std::vector<float>(dimensions, 1));
      int above = 0;
      int far_below = 0;
      for (int i = 0; i < kPairs; ++i) {
        const std::vector<float> a = VectorAround(1, dimensions, &rng);
        const std::vector<float> b = VectorAround(1, dimensions, &rng);
        const float score = by_product
                                ? -FastestKernels().floats.product(a.data(), b.data(), dimensions)
                                : SquaredDistance(a, b);
        const float bound = Estimator(Rotate(a), centroid.data(), by_product, 2)
                                .LowerBound(Encode(Rotate(b), centroid.data()));
        const float spread =
            static_cast<float>(dimensions) / std::sqrt(static_cast<float>(PointWidth(dimensions)));
        above += bound > score ? 1 : 0;
        far_below += bound < score - 3 * spread ? 1 : 0;
      }
      EXPECT_LT(above, kPairs / 15) << dimensions << " " << by_product;
      EXPECT_LT(far_below, kPairs / 15) << dimensions << " " << by_product;
    }
  }
}

TEST(Quantizer, BoundsNothingForHugeVectors) {
  const Point huge = Rotate({3e38F, 3e38F, -3e38F});
  EXPECT_FALSE(IsMeasurable(huge));
  EXPECT_EQ(Estimator(Rotate({1, 2, 3}), nullptr, false, 2).LowerBound(Encode(huge, nullptr)),
            -INFINITY);
}

// Stored indexes become unreadable if this changes.
TEST(Quantizer, KeepsItsFormat) {
  Rng rng(7);
  EXPECT_EQ(Checksum(Encode(Rotate(VectorAround(0, 150, &rng)), nullptr)), 3308121155682380619U);
}

TEST(Clustering, SeparatesWhatIsApartAndNothingElse) {
  constexpr size_t kGroups = 40;
  Rng rng(2);
  std::vector<Point> points;
  points.reserve(kGroups * 20);
  for (size_t i = 0; i < kGroups * 20; ++i) {
    points.push_back(VectorAround(static_cast<float>(i % kGroups * 50), 64, &rng));
  }
  Clustering apart(RefsOf(points), 64, kGroups * 3);
  size_t count = 0;
  Finish(&apart, &count);
  EXPECT_NEAR(static_cast<double>(count), kGroups * 3, kGroups);
  const std::vector<uint32_t> nearest =
      NearestCentroids(RefsOf(points), RefsOf(apart.centroids()), 64);
  for (size_t i = 0; i < points.size(); ++i) {
    ASSERT_LT(SquaredDistance(points[i], apart.centroids()[nearest[i]]), 100);
  }
  Clustering equal(PointRefs(1000, points[1].data()), 64, kGroups);
  EXPECT_EQ(Finish(&equal, &count), points[1]);
  EXPECT_EQ(count, 1);
}

TEST(CentroidFinder, FindsTheNearestOfThousandsForNearlyAllPoints) {
  constexpr size_t kWidth = 6;
  Rng rng(3);
  std::vector<Point> points(12'000);
  for (Point& point : points) point = VectorAround(0, kWidth, &rng);
  Clustering clustering(RefsOf(points), kWidth, 3000);
  while (!clustering.done()) clustering.Step();
  const PointRefs centroids = RefsOf(clustering.centroids());
  ASSERT_GT(centroids.size(), 2500);
  points.resize(1000);
  for (Point& point : points) point = VectorAround(0, kWidth, &rng);
  points[0][0] = NAN;
  points[1][0] = INFINITY;
  const std::vector<uint32_t> exact = NearestCentroids(RefsOf(points), centroids, kWidth);
  const std::vector<uint32_t> found = CentroidFinder(centroids, kWidth).Find(RefsOf(points));
  int missed = 0;
  for (size_t i = 0; i < points.size(); ++i) missed += exact[i] == found[i] ? 0 : 1;
  EXPECT_LT(missed, 20);
}

}  // namespace
}  // namespace steno::sql::vec
