// Values of the vector types. Each is a string Datum of packed little-endian numbers, which rows
// store as it is:
//
//   vector      a float for each dimension
//   halfvec     an IEEE 754 binary16 for each dimension
//   sparsevec   int32 dimensions; the int32 indexes of the non-zero elements, ascending from 0;
//               their floats
//
// Elements are finite. Errors are pgvector's. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"
#include "sql/types/vector/vector_types.h"

namespace steno::sql::vec {

// Limits the dimensions of a dense vector, and the non-zero elements of a sparse one.
inline constexpr int32_t kElementsMax = 16'000;

inline int32_t DimensionsMax(TypeId type) {
  return type == kSparsevecType ? 1'000'000'000 : kElementsMax;
}

struct Sparse {
  int32_t dimensions = 0;
  std::span<const int32_t> indexes;
  std::span<const float> values;
};

// --- Reading. Views live as long as the Datum. ---
template <typename Element>
std::span<const Element> ElementsOf(const Datum& dense) {
  const std::string_view bytes = dense.as_string();
  return {reinterpret_cast<const Element*>(bytes.data()), bytes.size() / sizeof(Element)};
}
Sparse SparseOf(const Datum& value);
int32_t DimensionsOf(TypeId type, const Datum& value);
// All elements of a dense vector; the non-zero ones of a sparse vector.
std::vector<float> FloatsOf(TypeId type, const Datum& value);

// --- Making ---
// Rounds to the nearest, halves to even, and to infinity beyond the range.
uint16_t HalfOfFloat(float value);
float FloatOfHalf(uint16_t half);
// Without checks. A sparse vector leaves out the zeros.
Datum Pack(TypeId type, std::span<const float> elements);
Datum Pack(const Sparse& sparse);
// Pack with all checks.
SqlResult<Datum> FromFloats(Type type, std::span<const float> elements);

// 22000 or 54000 unless the type allows that many, and its modifier is none or equal.
SqlStatus CheckDimensions(Type type, int64_t dimensions);
// 22000 for NaN and infinity.
SqlStatus CheckElement(TypeId type, float value);
SqlStatus CheckNonZeros(int64_t count);
SqlStatus CheckSameDimensions(TypeId type, const Datum& a, const Datum& b);
// 22003 for a number that is written as `text`.
SqlError ElementOutOfRange(TypeId type, std::string_view text);

// --- Casts ---
SqlResult<Datum> Convert(TypeId from, const Datum& value, Type to);
// From an array of integer, real, double precision or numeric.
SqlResult<Datum> FromArray(const Datum& array, Type to);
// To real[]. REQUIRES: the type is dense.
Datum ToArray(TypeId type, const Datum& value);

// --- Order: by elements, and a prefix comes first ---
int Compare(TypeId type, const Datum& a, const Datum& b);
// Bytes in that order. They do not hold the sign of a zero.
std::string KeyOf(TypeId type, const Datum& value);
bool FromKey(TypeId type, std::string_view key, Datum* value);
bool HasNegativeZero(TypeId type, const Datum& value);

// --- vector_io.cc ---
SqlResult<Datum> Parse(Type type, std::string_view text);
void AppendText(TypeId type, const Datum& value, std::string* out);
SqlResult<Datum> FromWire(Type type, std::string_view bytes);
void ToWire(TypeId type, const Datum& value, std::string* out);

}  // namespace steno::sql::vec
