// The inner loops over vectors, compiled for several instruction sets.
//
// All variants give the same bits, because pushdown, transaction replay and the simulator compute a
// value on one machine and expect it on another. So element i is always added to lane i % 16, the
// lanes are summed in a fixed order, and no multiplication is fused with an addition. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace steno::sql::vec {

struct CosineSums {
  float product = 0;
  float squares_a = 0;
  float squares_b = 0;
};

// `Element` is float, or uint16_t for a finite binary16.
template <typename Element>
struct PairKernels {
  float (*product)(const Element* a, const Element* b, size_t count);
  float (*squared_l2)(const Element* a, const Element* b, size_t count);
  float (*l1)(const Element* a, const Element* b, size_t count);
  CosineSums (*cosine)(const Element* a, const Element* b, size_t count);
};

inline constexpr size_t kBitPlanes = 4;
struct BitSums {
  uint32_t ones = 0;    // of the code
  uint32_t levels = 0;  // the sum of the numbers at which the code has a one
};

struct Kernels {
  std::string_view name;
  PairKernels<float> floats;
  PairKernels<uint16_t> halves;
  // out[i] = floats.squared_l2(point, rows[i], count)
  void (*squared_l2_to_each)(const float* point, std::span<const float* const> rows, size_t count,
                             float* out);
  // `code` has `words` unaligned 64-bit words. `planes` holds a number of kBitPlanes bits for each
  // bit of the code: for each word its planes, the lowest first.
  BitSums (*sum_bits)(const char* code, const uint64_t* planes, size_t words);
};

// The variants that this processor can run, the fastest last.
std::span<const Kernels> SupportedKernels();
inline const Kernels& FastestKernels() {
  return SupportedKernels().back();
}

}  // namespace steno::sql::vec
