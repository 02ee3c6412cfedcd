// One bit for each dimension, with a bound on the error (RaBitQ; Gao and Long, SIGMOD 2024).
//
// A vector is rotated at random, which spreads its length evenly over the dimensions. Its code has
// the signs of its difference r from a centroid:
//
//   code := float |r|^2, float |r|^2 / sum |r[i]|, a bit for each r[i] > 0
//
// The rotation and the code are part of the stored format. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/vector/kernels.h"

namespace steno::sql::vec {

// A rotated vector.
using Point = std::vector<float>;

// A multiple of 64.
size_t PointWidth(size_t dimensions);
// Keeps lengths and angles.
Point Rotate(std::vector<float> elements);
// Whether its distances from other such points are far from overflowing.
bool IsMeasurable(const Point& point);

size_t CodeBytes(size_t width);
// A null centroid is the origin. The code of a point that is not measurable bounds nothing.
std::string Encode(const Point& point, const float* centroid);
// The squared distance of the point from its centroid.
float SquaredRadius(std::string_view code);

// Compares a query with the codes around one centroid.
class Estimator {
 public:
  // Its score is the squared distance, or with `by_product` the negated inner product. `margin` is
  // the error to allow for, in standard deviations. REQUIRES: IsMeasurable(query).
  Estimator(const Point& query, const float* centroid, bool by_product, float margin);

  // The point's score is unlikely to be lower. Never NaN. REQUIRES: the code has CodeBytes.
  float LowerBound(std::string_view code) const;

 private:
  const Kernels* kernels_ = &FastestKernels();
  bool by_product_;
  float width_;
  float score_of_centroid_ = 0;
  // The vector that r is multiplied with is about lowest_ + step_ * level, in each dimension.
  float lowest_ = 0;
  float step_ = 0;
  float sum_ = 0;
  float error_factor_ = 0;
  std::vector<uint64_t> planes_;
};

}  // namespace steno::sql::vec
