#include "sql/types/vector/kernels.h"

#include <array>
#include <bit>
#include <cstring>
#include <vector>

namespace steno::sql::vec {
namespace {

// Everything is inlined into a function that names its instruction set. Lanes travel by reference,
// because the calling convention for values depends on that set.
constexpr size_t kLanes = 16;
using FloatLanes = float __attribute__((ext_vector_type(kLanes)));
using IntLanes = int32_t __attribute__((ext_vector_type(kLanes)));
using HalfLanes = uint16_t __attribute__((ext_vector_type(kLanes)));

// Lanes from `count` on are zero.
[[gnu::always_inline]] inline void LoadLanes(const float* from, size_t count, FloatLanes* lanes) {
  *lanes = 0;
  std::memcpy(lanes, from, count * sizeof(float));
}

[[gnu::always_inline]] inline void LoadLanes(const uint16_t* from, size_t count,
                                             FloatLanes* lanes) {
  HalfLanes halves = 0;
  std::memcpy(&halves, from, count * sizeof(uint16_t));
  const IntLanes bits = __builtin_convertvector(halves, IntLanes);
  const IntLanes magnitude = bits & 0x7FFF;
  const IntLanes normal = (magnitude << 13) + ((127 - 15) << 23);
  const FloatLanes subnormal = __builtin_convertvector(magnitude, FloatLanes) * 0x1p-24F;
  const IntLanes is_normal = magnitude > 0x3FF;
  const IntLanes result = (normal & is_normal) |
                          (__builtin_bit_cast(IntLanes, subnormal) & ~is_normal) |
                          (bits & 0x8000) << 16;
  *lanes = __builtin_bit_cast(FloatLanes, result);
}

// For instruction sets that convert halves in hardware. Both conversions are exact.
[[gnu::always_inline, maybe_unused]] inline void LoadLanes(const _Float16* from, size_t count,
                                                           FloatLanes* lanes) {
  using NativeLanes = _Float16 __attribute__((ext_vector_type(kLanes)));
  NativeLanes halves = {};
  std::memcpy(&halves, from, count * sizeof(_Float16));
  *lanes = __builtin_convertvector(halves, FloatLanes);
}

[[gnu::always_inline]] inline float SumOfLanes(const FloatLanes& lanes) {
  const auto eight = lanes.lo + lanes.hi;
  const auto four = eight.lo + eight.hi;
  const auto two = four.lo + four.hi;
  return two.x + two.y;
}

enum class Term { kProduct, kSquaredDifference, kAbsoluteDifference };

template <Term kTerm>
[[gnu::always_inline]] inline void AddTerm(const FloatLanes& a, const FloatLanes& b,
                                           FloatLanes* sum) {
#pragma clang fp contract(off)
  if constexpr (kTerm == Term::kProduct) {
    *sum += a * b;
  } else if constexpr (kTerm == Term::kSquaredDifference) {
    *sum += (a - b) * (a - b);
  } else {
    const FloatLanes difference = a - b;
    const IntLanes magnitude = __builtin_bit_cast(IntLanes, difference) & INT32_MAX;
    *sum += __builtin_bit_cast(FloatLanes, magnitude);
  }
}

// Calls step(first, count) for whole groups of lanes, and then for the rest.
template <typename Step>
[[gnu::always_inline]] inline void ForEachGroup(size_t count, const Step& step) {
  size_t first = 0;
  for (; first + kLanes <= count; first += kLanes) step(first, kLanes);
  if (first < count) step(first, count - first);
}

// Several rows at once hide the latency of the additions.
template <Term kTerm, size_t kRows, typename Element>
[[gnu::always_inline]] inline void SumTerms(const Element* point, const Element* const* rows,
                                            size_t count, float* out) {
  FloatLanes sums[kRows] = {};
  ForEachGroup(count, [&](size_t first, size_t lanes) __attribute__((always_inline)) {
    FloatLanes a;
    LoadLanes(point + first, lanes, &a);
#pragma unroll
    for (size_t row = 0; row < kRows; ++row) {
      FloatLanes b;
      LoadLanes(rows[row] + first, lanes, &b);
      AddTerm<kTerm>(a, b, &sums[row]);
    }
  });
#pragma unroll
  for (size_t row = 0; row < kRows; ++row) out[row] = SumOfLanes(sums[row]);
}

// `Loaded` has the bits of `Element`, and selects the LoadLanes.
template <Term kTerm, typename Element, typename Loaded = Element>
[[gnu::always_inline]] inline float PairLoop(const Element* a, const Element* b, size_t count) {
  float sum = 0;
  const auto* const row = reinterpret_cast<const Loaded*>(b);
  SumTerms<kTerm, 1>(reinterpret_cast<const Loaded*>(a), &row, count, &sum);
  return sum;
}

template <typename Element, typename Loaded>
[[gnu::always_inline]] inline CosineSums CosineLoop(const Element* a, const Element* b,
                                                    size_t count) {
  FloatLanes sums[3] = {};
  ForEachGroup(count, [&](size_t first, size_t lanes) __attribute__((always_inline)) {
    FloatLanes x;
    FloatLanes y;
    LoadLanes(reinterpret_cast<const Loaded*>(a) + first, lanes, &x);
    LoadLanes(reinterpret_cast<const Loaded*>(b) + first, lanes, &y);
    AddTerm<Term::kProduct>(x, y, &sums[0]);
    AddTerm<Term::kProduct>(x, x, &sums[1]);
    AddTerm<Term::kProduct>(y, y, &sums[2]);
  });
  return {SumOfLanes(sums[0]), SumOfLanes(sums[1]), SumOfLanes(sums[2])};
}

[[gnu::always_inline]] inline void EachRowLoop(const float* point,
                                               std::span<const float* const> rows, size_t count,
                                               float* out) {
  constexpr size_t kAtOnce = 4;
  size_t row = 0;
  for (; row + kAtOnce <= rows.size(); row += kAtOnce) {
    SumTerms<Term::kSquaredDifference, kAtOnce>(point, &rows[row], count, out + row);
  }
  for (; row < rows.size(); ++row) {
    out[row] = PairLoop<Term::kSquaredDifference>(point, rows[row], count);
  }
}

[[gnu::always_inline]] inline BitSums BitLoop(const char* code, const uint64_t* planes,
                                              size_t words) {
  BitSums sums;
  // A code is too short to repay the shuffles of a vectorized count.
#pragma clang loop vectorize(disable)
  for (size_t i = 0; i < words; ++i) {
    uint64_t word = 0;
    std::memcpy(&word, code + i * sizeof word, sizeof word);
    sums.ones += static_cast<uint32_t>(std::popcount(word));
    for (size_t plane = 0; plane < kBitPlanes; ++plane) {
      const int ones = std::popcount(word & planes[i * kBitPlanes + plane]);
      sums.levels += static_cast<uint32_t>(ones) << plane;
    }
  }
  return sums;
}

// Run<kLoop> is the loop compiled for an instruction set.
struct BaselineSet {
  using Half = uint16_t;
  template <auto kLoop, typename... Arguments>
  static auto Run(Arguments... arguments) -> decltype(kLoop(arguments...)) {
    return kLoop(arguments...);
  }
};
#if defined(__x86_64__)
struct Avx2Set {
  using Half = _Float16;
  template <auto kLoop, typename... Arguments>
  [[gnu::target("avx2,f16c,popcnt")]] static auto Run(Arguments... arguments)
      -> decltype(kLoop(arguments...)) {
    return kLoop(arguments...);
  }
};
struct Avx512Set {
  using Half = _Float16;
  template <auto kLoop, typename... Arguments>
  [[gnu::target("avx512f,popcnt")]] static auto Run(Arguments... arguments)
      -> decltype(kLoop(arguments...)) {
    return kLoop(arguments...);
  }
};
#endif

template <typename Set, typename Element, typename Loaded = Element>
PairKernels<Element> PairKernelsFor() {
  return {.product = &Set::template Run<PairLoop<Term::kProduct, Element, Loaded>>,
          .squared_l2 = &Set::template Run<PairLoop<Term::kSquaredDifference, Element, Loaded>>,
          .l1 = &Set::template Run<PairLoop<Term::kAbsoluteDifference, Element, Loaded>>,
          .cosine = &Set::template Run<CosineLoop<Element, Loaded>>};
}

template <typename Set>
Kernels KernelsFor(std::string_view name) {
  return {.name = name,
          .floats = PairKernelsFor<Set, float>(),
          .halves = PairKernelsFor<Set, uint16_t, typename Set::Half>(),
          .squared_l2_to_each = &Set::template Run<EachRowLoop>,
          .sum_bits = &Set::template Run<BitLoop>};
}

}  // namespace

std::span<const Kernels> SupportedKernels() {
  static const auto* const supported = [] {
    auto* const all = new std::vector{KernelsFor<BaselineSet>("baseline")};
#if defined(__x86_64__)
    if (__builtin_cpu_supports("avx2") && __builtin_cpu_supports("f16c")) {
      all->push_back(KernelsFor<Avx2Set>("AVX2"));
    }
    if (__builtin_cpu_supports("avx512f")) all->push_back(KernelsFor<Avx512Set>("AVX-512"));
#endif
    return all;
  }();
  return *supported;
}

}  // namespace steno::sql::vec
