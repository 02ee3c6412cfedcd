#include "sql/types/vector/kernels.h"

#include <gtest/gtest.h>

#include <array>
#include <bit>
#include <cmath>
#include <vector>

#include "base/rng.h"
#include "sql/types/vector/vector.h"

namespace steno::sql::vec {
namespace {

std::vector<float> RandomElements(size_t count, Rng* rng) {
  std::vector<float> elements(count);
  for (float& element : elements) {
    element = std::ldexp(static_cast<float>(rng->Between(-1'000'000, 1'000'000)),
                         static_cast<int>(rng->Between(-40, -10)));
  }
  return elements;
}

// The definition, one float at a time.
template <typename TermOf>
float SumInLanes(const std::vector<float>& a, const std::vector<float>& b, TermOf term_of) {
  std::array<float, 16> lanes = {};
  for (size_t i = 0; i < a.size(); ++i) {
    const volatile float term = term_of(a[i], b[i]);  // keeps it from being fused
    lanes[i % lanes.size()] += term;
  }
  for (size_t width = lanes.size() / 2; width > 0; width /= 2) {
    for (size_t i = 0; i < width; ++i) lanes[i] += lanes[i + width];
  }
  return lanes[0];
}

template <typename Element>
void ExpectDefinedBits(TypeId type, const PairKernels<Element>& kernels, size_t count, Rng* rng) {
  const Datum first = Pack(type, RandomElements(count, rng));
  const Datum second = Pack(type, RandomElements(count, rng));
  const std::vector<float> a = FloatsOf(type, first);
  const std::vector<float> b = FloatsOf(type, second);
  const Element* const x = ElementsOf<Element>(first).data();
  const Element* const y = ElementsOf<Element>(second).data();
  EXPECT_EQ(kernels.product(x, y, count), SumInLanes(a, b, std::multiplies()));
  EXPECT_EQ(kernels.squared_l2(x, y, count),
            SumInLanes(a, b, [](float p, float q) { return (p - q) * (p - q); }));
  EXPECT_EQ(kernels.l1(x, y, count),
            SumInLanes(a, b, [](float p, float q) { return std::abs(p - q); }));
  const CosineSums sums = kernels.cosine(x, y, count);
  EXPECT_EQ(sums.product, SumInLanes(a, b, std::multiplies()));
  EXPECT_EQ(sums.squares_a, SumInLanes(a, a, std::multiplies()));
  EXPECT_EQ(sums.squares_b, SumInLanes(b, b, std::multiplies()));
}

TEST(VectorKernels, GiveTheDefinedBitsOnEveryInstructionSet) {
  for (const Kernels& kernels : SupportedKernels()) {
    Rng rng(1);
    for (size_t count = 1; count < 2000; count += 1 + count / 40) {
      SCOPED_TRACE(testing::Message() << kernels.name << ", " << count << " elements");
      ExpectDefinedBits(kVectorType, kernels.floats, count, &rng);
      ExpectDefinedBits(kHalfvecType, kernels.halves, count, &rng);
    }
  }
}

TEST(VectorKernels, MeasureSeveralRowsAsTheyDoOne) {
  constexpr size_t kCount = 70;
  Rng rng(2);
  const std::vector<float> elements = RandomElements(kCount * 2, &rng);
  std::vector<const float*> rows;
  for (size_t i = 1; i <= 11; ++i) rows.push_back(&elements[i]);
  for (const Kernels& kernels : SupportedKernels()) {
    std::vector<float> distances(rows.size());
    kernels.squared_l2_to_each(elements.data(), rows, kCount, distances.data());
    for (size_t i = 0; i < rows.size(); ++i) {
      EXPECT_EQ(distances[i], kernels.floats.squared_l2(elements.data(), rows[i], kCount));
    }
  }
}

TEST(VectorKernels, SumTheLevelsUnderACode) {
  const std::array<uint64_t, 2> code = {0b101, uint64_t{1} << 63};
  const std::array<uint64_t, 8> planes = {0b111, 0b001, 0b010, 0b100, 0, 0, UINT64_MAX, 1};
  for (const Kernels& kernels : SupportedKernels()) {
    const BitSums sums = kernels.sum_bits(reinterpret_cast<const char*>(&code), planes.data(), 2);
    EXPECT_EQ(sums.ones, 3);
    EXPECT_EQ(sums.levels, 3 + 9 + 4);
  }
}

TEST(HalfFloats, RoundToTheNearestAndTiesToEven) {
  for (uint16_t half = 0; half < 0x7BFF; ++half) {
    const auto next = static_cast<uint16_t>(half + 1);
    const float middle = (FloatOfHalf(half) + FloatOfHalf(next)) / 2;
    ASSERT_EQ(HalfOfFloat(-FloatOfHalf(half)), half | 0x8000);
    ASSERT_EQ(HalfOfFloat(middle), half % 2 == 0 ? half : next);
    ASSERT_EQ(HalfOfFloat(std::nextafter(middle, 0.0F)), half);
    ASSERT_EQ(HalfOfFloat(std::nextafter(middle, 1e9F)), next);
  }
  EXPECT_EQ(FloatOfHalf(0x7BFF), 65504);
}

}  // namespace
}  // namespace steno::sql::vec
