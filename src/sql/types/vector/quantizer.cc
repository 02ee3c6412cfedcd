#include "sql/types/vector/quantizer.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>
#include <numbers>

#include "base/rng.h"

namespace steno::sql::vec {
namespace {

constexpr size_t kWordBits = 64;
constexpr uint64_t kRotationSeed = 0x5241'4249'5451;
constexpr int kRotationRounds = 4;
constexpr float kUnbounded = std::numeric_limits<float>::infinity();

using CodeFactors = std::array<float, 2>;

CodeFactors FactorsOfCode(std::string_view code) {
  CodeFactors factors;
  std::memcpy(factors.data(), code.data(), sizeof factors);
  return factors;
}

void Butterflies(float* __restrict low, float* __restrict high, size_t count) {
  for (size_t i = 0; i < count; ++i) {
    const float sum = low[i] + high[i];
    high[i] = low[i] - high[i];
    low[i] = sum;
  }
}

void ScaleAll(std::span<float> elements, double factor) {
  for (float& element : elements) element *= static_cast<float>(factor);
}

// REQUIRES: the size is a power of two, and at least 4.
void Hadamard(std::span<float> block) {
  for (size_t i = 0; i < block.size(); i += 4) {
    Butterflies(&block[i], &block[i + 1], 1);
    Butterflies(&block[i + 2], &block[i + 3], 1);
    Butterflies(&block[i], &block[i + 2], 2);
  }
  for (size_t half = 4; half < block.size(); half *= 2) {
    for (size_t i = 0; i < block.size(); i += 2 * half) {
      Butterflies(&block[i], &block[i + half], half);
    }
  }
  ScaleAll(block, 1 / std::sqrt(static_cast<double>(block.size())));
}

void FlipSigns(std::span<float> elements, Rng* rng) {
  for (size_t first = 0; first < elements.size(); first += kWordBits) {
    const uint64_t flips = rng->Next();
    for (size_t i = 0; i < kWordBits; ++i) {
      const uint32_t sign = static_cast<uint32_t>(flips >> i) << 31;
      elements[first + i] =
          std::bit_cast<float>(std::bit_cast<uint32_t>(elements[first + i]) ^ sign);
    }
  }
}

Point DifferenceFrom(const float* centroid, Point point) {
  if (centroid == nullptr) return point;
  for (size_t i = 0; i < point.size(); ++i) point[i] -= centroid[i];
  return point;
}

float SumOfSquares(const Point& point) {
  return FastestKernels().floats.product(point.data(), point.data(), point.size());
}

// Gathers bit `plane` of 64 bytes.
uint64_t PlaneOf(const uint8_t* levels, size_t plane) {
  uint64_t word = 0;
  for (size_t byte = 0; byte < sizeof word; ++byte) {
    uint64_t eight = 0;
    std::memcpy(&eight, levels + byte * sizeof eight, sizeof eight);
    const uint64_t bits = ((eight >> plane) & 0x0101'0101'0101'0101) * 0x0102'0408'1020'4080 >> 56;
    word |= bits << (8 * byte);
  }
  return word;
}

}  // namespace

size_t PointWidth(size_t dimensions) {
  return (dimensions + kWordBits - 1) / kWordBits * kWordBits;
}

// A Hadamard transform covers a power of two. So rounds take the first and the last dimensions in
// turn, and mix the two halves in between.
Point Rotate(std::vector<float> elements) {
  elements.resize(PointWidth(elements.size()));
  const std::span<float> all(elements);
  const size_t block = std::bit_floor(all.size());
  Rng rng(kRotationSeed);
  for (int round = 0; round < kRotationRounds; ++round) {
    FlipSigns(all, &rng);
    Hadamard(round % 2 == 0 ? all.first(block) : all.last(block));
    if (block == all.size()) continue;
    Butterflies(all.data(), &all[all.size() / 2], all.size() / 2);
    ScaleAll(all, std::numbers::sqrt2 / 2);
  }
  return elements;
}

bool IsMeasurable(const Point& point) {
  constexpr float kSquaredLengthMax = 1e30F;
  return SumOfSquares(point) < kSquaredLengthMax;
}

size_t CodeBytes(size_t width) {
  return sizeof(CodeFactors) + width / 8;
}

std::string Encode(const Point& point, const float* centroid) {
  std::string code(CodeBytes(point.size()), '\0');
  CodeFactors factors = {kUnbounded, kUnbounded};
  if (IsMeasurable(point)) {
    const Point residual = DifferenceFrom(centroid, point);
    const Point origin(point.size());
    const float sum = FastestKernels().floats.l1(residual.data(), origin.data(), point.size());
    factors[0] = SumOfSquares(residual);
    factors[1] = sum == 0 ? 0 : factors[0] / sum;
    for (size_t byte = 0; byte < point.size() / 8; ++byte) {
      unsigned signs = 0;
      for (unsigned bit = 0; bit < 8; ++bit) signs |= unsigned{residual[byte * 8 + bit] > 0} << bit;
      code[sizeof factors + byte] = static_cast<char>(signs);
    }
  }
  std::memcpy(code.data(), factors.data(), sizeof factors);
  return code;
}

float SquaredRadius(std::string_view code) {
  return FactorsOfCode(code)[0];
}

Estimator::Estimator(const Point& query, const float* centroid, bool by_product, float margin)
    : by_product_(by_product), width_(static_cast<float>(query.size())) {
#pragma clang fp contract(off)
  constexpr float kHighestLevel = (1 << kBitPlanes) - 1;
  const Point target = DifferenceFrom(by_product ? nullptr : centroid, query);
  const float squares = SumOfSquares(target);
  if (!by_product) {
    score_of_centroid_ = squares;
  } else if (centroid != nullptr) {
    score_of_centroid_ = -kernels_->floats.product(query.data(), centroid, query.size());
  }
  error_factor_ = margin * std::sqrt(squares / (width_ - 1));
  float highest = target[0];
  lowest_ = target[0];
  for (const float element : target) {
    lowest_ = std::min(lowest_, element);
    highest = std::max(highest, element);
  }
  step_ = std::max((highest - lowest_) / kHighestLevel, std::numeric_limits<float>::min());
  std::vector<uint8_t> levels(target.size());
  const float lowest = lowest_;
  const float step = step_;
  uint32_t total = 0;
  for (size_t i = 0; i < levels.size(); ++i) {
    // Rounds to the nearest: the number is never negative.
    const float level = (target[i] - lowest) / step + 0.5F;
    levels[i] = static_cast<uint8_t>(level < kHighestLevel ? level : kHighestLevel);
    total += levels[i];
  }
  sum_ = lowest_ * width_ + step_ * static_cast<float>(total);
  planes_.reserve(levels.size() / kWordBits * kBitPlanes);
  for (size_t first = 0; first < levels.size(); first += kWordBits) {
    for (size_t plane = 0; plane < kBitPlanes; ++plane) {
      planes_.push_back(PlaneOf(&levels[first], plane));
    }
  }
}

float Estimator::LowerBound(std::string_view code) const {
#pragma clang fp contract(off)
  constexpr float kRoundingError = 1e-5F;
  const auto [squares, scale] = FactorsOfCode(code);
  const BitSums bits = kernels_->sum_bits(code.data() + sizeof(CodeFactors), planes_.data(),
                                          planes_.size() / kBitPlanes);
  const float under_ones =
      lowest_ * static_cast<float>(bits.ones) + step_ * static_cast<float>(bits.levels);
  const float error = error_factor_ * std::sqrt(std::max(scale * scale * width_ - squares, 0.0F));
  const float highest_product = scale * (2 * under_ones - sum_) + error;
  const float score = by_product_ ? score_of_centroid_ - highest_product
                                  : score_of_centroid_ + squares - 2 * highest_product;
  const float bound = score - kRoundingError * std::abs(score_of_centroid_);
  return std::isfinite(bound) ? bound : -kUnbounded;
}

}  // namespace steno::sql::vec
