#include "sql/types/vector/distance.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <vector>

#include "base/status_macros.h"
#include "sql/types/vector/kernels.h"
#include "sql/types/vector/vector.h"

namespace steno::sql::vec {
namespace {

template <typename Element>
double DenseDistance(Metric metric, const PairKernels<Element>& kernels, std::span<const Element> a,
                     std::span<const Element> b) {
  switch (metric) {
    case Metric::kL2:
      return std::sqrt(static_cast<double>(kernels.squared_l2(a.data(), b.data(), a.size())));
    case Metric::kSquaredL2:
      return kernels.squared_l2(a.data(), b.data(), a.size());
    case Metric::kProduct:
      return kernels.product(a.data(), b.data(), a.size());
    case Metric::kNegativeProduct:
      return -kernels.product(a.data(), b.data(), a.size());
    case Metric::kL1:
      return kernels.l1(a.data(), b.data(), a.size());
    case Metric::kCosine:
      break;
  }
  const CosineSums sums = kernels.cosine(a.data(), b.data(), a.size());
  const double norms = std::sqrt(static_cast<double>(sums.squares_a) * sums.squares_b);
  return 1 - std::clamp(sums.product / norms, -1.0, 1.0);
}

// As dense vectors over the dimensions in which either has an element.
double SparseDistance(Metric metric, const Sparse& a, const Sparse& b) {
  std::vector<float> x;
  std::vector<float> y;
  x.reserve(a.values.size() + b.values.size());
  y.reserve(x.capacity());
  for (size_t i = 0, j = 0; i < a.values.size() || j < b.values.size();) {
    const int32_t in_a = i < a.values.size() ? a.indexes[i] : INT32_MAX;
    const int32_t in_b = j < b.values.size() ? b.indexes[j] : INT32_MAX;
    x.push_back(in_a <= in_b ? a.values[i++] : 0);
    y.push_back(in_b <= in_a ? b.values[j++] : 0);
  }
  return DenseDistance<float>(metric, FastestKernels().floats, x, y);
}

}  // namespace

SqlResult<double> Distance(Metric metric, TypeId type, const Datum& a, const Datum& b) {
  RETURN_IF_ERROR(CheckSameDimensions(type, a, b));
  const Kernels& kernels = FastestKernels();
  const double distance =
      type == kVectorType
          ? DenseDistance(metric, kernels.floats, ElementsOf<float>(a), ElementsOf<float>(b))
      : type == kHalfvecType
          ? DenseDistance(metric, kernels.halves, ElementsOf<uint16_t>(a), ElementsOf<uint16_t>(b))
          : SparseDistance(metric, SparseOf(a), SparseOf(b));
  // Processors differ in the sign of a NaN.
  return std::isnan(distance) ? std::numeric_limits<double>::quiet_NaN() : distance;
}

// The square of a float is exact in a double, so a fused multiply-add gives the same bits.
double Norm(std::span<const float> elements) {
  double sum = 0;
  for (const double element : elements) sum += element * element;
  return std::sqrt(sum);
}

bool Normalize(std::span<float> elements) {
  const double norm = Norm(elements);
  if (norm == 0) return false;
  for (float& element : elements) element = static_cast<float>(element / norm);
  return true;
}

}  // namespace steno::sql::vec
