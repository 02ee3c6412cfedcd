#include "sql/types/vector/vector.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>

#include "absl/strings/str_cat.h"
#include "base/status_macros.h"
#include "sql/types/cast.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/values.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql::vec {
namespace {

constexpr uint32_t kFloatSign = 0x8000'0000;
constexpr uint16_t kHalfSign = 0x8000;
constexpr uint16_t kHalfInfinity = 0x7C00;
constexpr uint16_t kHalfNan = 0x7E00;
// A float has so many more bits of fraction, and its exponent's bias is so much higher.
constexpr int kExtraFractionBits = 13;
constexpr uint32_t kExtraBias = uint32_t{127 - 15} << 23;
constexpr float kSmallestNormalHalf = 0x1p-14F;
constexpr float kSmallestHalf = 0x1p-24F;

template <typename Element>
std::string_view BytesOf(std::span<const Element> elements) {
  return {reinterpret_cast<const char*>(elements.data()), elements.size_bytes()};
}

SqlError DataException(std::string message) {
  return errors::Make(sqlstate::kDataException, std::move(message));
}

void AppendOrdered(float value, std::string* key) {
  const auto bits = std::bit_cast<uint32_t>(value == 0 ? 0.0F : value);
  AppendBigEndian((bits & kFloatSign) != 0 ? ~bits : bits | kFloatSign, key);
}

float ReadOrdered(WireReader* in) {
  const auto bits = static_cast<uint32_t>(in->Int32());
  return std::bit_cast<float>((bits & kFloatSign) != 0 ? bits & ~kFloatSign : ~bits);
}

// Against a vector that has a zero there, an earlier negative element is lower, and an earlier
// positive one is higher.
void AppendSparseElement(int32_t index, float value, std::string* key) {
  AppendInt32(value < 0 ? index : ~index, key);
  AppendOrdered(value, key);
}

bool SparseFromKey(WireReader in, Datum* value) {
  std::vector<int32_t> indexes;
  std::vector<float> values;
  while (in.remaining() > 0 && !in.failed()) {
    const int32_t index = in.Int32();
    indexes.push_back(index < 0 ? ~index : index);
    values.push_back(ReadOrdered(&in));
  }
  const bool ascends = std::ranges::adjacent_find(indexes, std::greater_equal()) == indexes.end();
  if (!in.Done() || indexes.empty() || !ascends) return false;
  const size_t count = indexes.size() - 1;
  *value = Pack({indexes.back(), std::span(indexes).first(count), std::span(values).first(count)});
  return true;
}

}  // namespace

Sparse SparseOf(const Datum& value) {
  const std::span<const int32_t> words = ElementsOf<int32_t>(value);
  const size_t count = words.size() / 2;
  return {words[0], words.subspan(1, count), ElementsOf<float>(value).last(count)};
}

int32_t DimensionsOf(TypeId type, const Datum& value) {
  if (type == kSparsevecType) return SparseOf(value).dimensions;
  const size_t width = type == kHalfvecType ? sizeof(uint16_t) : sizeof(float);
  return static_cast<int32_t>(value.as_string().size() / width);
}

std::vector<float> FloatsOf(TypeId type, const Datum& value) {
  if (type == kHalfvecType) {
    const std::span<const uint16_t> halves = ElementsOf<uint16_t>(value);
    std::vector<float> floats(halves.size());
    std::ranges::transform(halves, floats.begin(), FloatOfHalf);
    return floats;
  }
  const auto floats = type == kVectorType ? ElementsOf<float>(value) : SparseOf(value).values;
  return {floats.begin(), floats.end()};
}

uint16_t HalfOfFloat(float value) {
  constexpr float kRoundsToInfinity = 65520;
  const uint16_t sign = std::signbit(value) ? kHalfSign : 0;
  const float magnitude = std::abs(value);
  if (std::isnan(value)) return kHalfNan;
  if (magnitude >= kRoundsToInfinity) return sign | kHalfInfinity;
  if (magnitude < kSmallestNormalHalf) {
    return sign | static_cast<uint16_t>(std::nearbyint(magnitude / kSmallestHalf));
  }
  const uint32_t bits = std::bit_cast<uint32_t>(magnitude) - kExtraBias;
  const uint32_t below_half = (1U << (kExtraFractionBits - 1)) - 1;
  const uint32_t is_odd = (bits >> kExtraFractionBits) & 1U;
  return sign | static_cast<uint16_t>((bits + below_half + is_odd) >> kExtraFractionBits);
}

float FloatOfHalf(uint16_t half) {
  const uint32_t bits = half & (kHalfSign - 1U);
  float magnitude = std::bit_cast<float>((bits << kExtraFractionBits) + kExtraBias);
  if ((bits & kHalfInfinity) == 0) magnitude = static_cast<float>(bits) * kSmallestHalf;
  if (bits == kHalfInfinity) magnitude = std::numeric_limits<float>::infinity();
  if (bits > kHalfInfinity) magnitude = std::numeric_limits<float>::quiet_NaN();
  return (half & kHalfSign) != 0 ? -magnitude : magnitude;
}

Datum Pack(TypeId type, std::span<const float> elements) {
  if (type == kVectorType) return Datum::String(BytesOf(elements));
  if (type == kHalfvecType) {
    std::vector<uint16_t> halves(elements.size());
    std::ranges::transform(elements, halves.begin(), HalfOfFloat);
    return Datum::String(BytesOf<uint16_t>(halves));
  }
  std::vector<int32_t> indexes;
  std::vector<float> values;
  for (size_t i = 0; i < elements.size(); ++i) {
    if (elements[i] == 0) continue;
    indexes.push_back(static_cast<int32_t>(i));
    values.push_back(elements[i]);
  }
  return Pack({static_cast<int32_t>(elements.size()), indexes, values});
}

Datum Pack(const Sparse& sparse) {
  std::vector<int32_t> words = {sparse.dimensions};
  std::vector<float> values;
  for (size_t i = 0; i < sparse.values.size(); ++i) {
    if (sparse.values[i] == 0) continue;
    words.push_back(sparse.indexes[i]);
    values.push_back(sparse.values[i]);
  }
  return Datum::String(std::string(BytesOf<int32_t>(words)).append(BytesOf<float>(values)));
}

SqlResult<Datum> FromFloats(Type type, std::span<const float> elements) {
  RETURN_IF_ERROR(CheckDimensions(type, std::ssize(elements)));
  for (const float element : elements) {
    if (type.id != kHalfvecType || !std::isfinite(element)) continue;
    if (std::isfinite(FloatOfHalf(HalfOfFloat(element)))) continue;
    std::string text;
    AppendFloat4(element, 1, &text);
    return ElementOutOfRange(type.id, text);
  }
  for (const float element : elements) RETURN_IF_ERROR(CheckElement(type.id, element));
  RETURN_IF_ERROR(CheckNonZeros(std::ssize(elements) - std::ranges::count(elements, 0.0F)));
  return Pack(type.id, elements);
}

SqlStatus CheckDimensions(Type type, int64_t dimensions) {
  if (dimensions < 1) return DataException(FormatType(type.id) + " must have at least 1 dimension");
  if (dimensions > DimensionsMax(type.id)) {
    return errors::ProgramLimitExceeded(absl::StrCat(FormatType(type.id), " cannot have more than ",
                                                     DimensionsMax(type.id), " dimensions"));
  }
  if (type.typmod < 0 || type.typmod == dimensions) return {};
  return DataException(absl::StrCat("expected ", type.typmod, " dimensions, not ", dimensions));
}

SqlStatus CheckElement(TypeId type, float value) {
  if (std::isfinite(value)) return {};
  return DataException(absl::StrCat(std::isnan(value) ? "NaN" : "infinite value",
                                    " not allowed in ", FormatType(type)));
}

SqlStatus CheckNonZeros(int64_t count) {
  if (count <= kElementsMax) return {};
  return errors::ProgramLimitExceeded(
      absl::StrCat("sparsevec cannot have more than ", kElementsMax, " non-zero elements"));
}

SqlStatus CheckSameDimensions(TypeId type, const Datum& a, const Datum& b) {
  const int32_t of_a = DimensionsOf(type, a);
  const int32_t of_b = DimensionsOf(type, b);
  if (of_a == of_b) return {};
  return DataException(
      absl::StrCat("different ", FormatType(type), " dimensions ", of_a, " and ", of_b));
}

SqlError ElementOutOfRange(TypeId type, std::string_view text) {
  return errors::NumericOutOfRange("\"" + std::string(text) + "\" is out of range for type " +
                                   FormatType(type));
}

SqlResult<Datum> Convert(TypeId from, const Datum& value, Type to) {
  if (from != kSparsevecType) return FromFloats(to, FloatsOf(from, value));
  const Sparse sparse = SparseOf(value);
  RETURN_IF_ERROR(CheckDimensions(to, sparse.dimensions));
  std::vector<float> elements(static_cast<size_t>(sparse.dimensions));
  for (size_t i = 0; i < sparse.values.size(); ++i) {
    elements[static_cast<size_t>(sparse.indexes[i])] = sparse.values[i];
  }
  return FromFloats(to, elements);
}

SqlResult<Datum> FromArray(const Datum& array, Type to) {
  const ArrayValue& from = array.as_array();
  if (from.dimensions.size() > 1) return DataException("array must be 1-D");
  if (std::ranges::any_of(from.elements, &Datum::is_null)) {
    return errors::NullNotAllowed("array must not contain nulls");
  }
  RETURN_IF_ERROR(CheckDimensions(to, std::ssize(from.elements)));
  std::vector<float> elements;
  elements.reserve(from.elements.size());
  for (Datum element : from.elements) {
    if (element.kind() != Datum::Kind::kDouble) {
      ASSIGN_OR_RETURN(
          element, CastDatum(element, {from.element}, {TypeId::kFloat4}, CastContext::kExplicit));
    }
    elements.push_back(static_cast<float>(element.as_double()));
  }
  return FromFloats(to, elements);
}

Datum ToArray(TypeId type, const Datum& value) {
  std::vector<Datum> elements;
  for (const float element : FloatsOf(type, value)) elements.push_back(Datum::Double(element));
  return Datum::FromArray(ArrayValue::Of(TypeId::kFloat4, std::move(elements)));
}

int Compare(TypeId type, const Datum& a, const Datum& b) {
  const auto by_elements = [](auto x, auto y, auto to_float) {
    const auto [in_x, in_y] = std::ranges::mismatch(x, y, {}, to_float, to_float);
    if (in_x != x.end() && in_y != y.end()) return to_float(*in_x) < to_float(*in_y) ? -1 : 1;
    return static_cast<int>(in_x != x.end()) - static_cast<int>(in_y != y.end());
  };
  if (type == kVectorType) {
    return by_elements(ElementsOf<float>(a), ElementsOf<float>(b), std::identity());
  }
  if (type == kHalfvecType) {
    return by_elements(ElementsOf<uint16_t>(a), ElementsOf<uint16_t>(b), &FloatOfHalf);
  }
  return std::clamp(KeyOf(type, a).compare(KeyOf(type, b)), -1, 1);
}

std::string KeyOf(TypeId type, const Datum& value) {
  std::string key;
  if (type != kSparsevecType) {
    for (const float element : FloatsOf(type, value)) AppendOrdered(element, &key);
    return key;
  }
  const Sparse sparse = SparseOf(value);
  for (size_t i = 0; i < sparse.values.size(); ++i) {
    AppendSparseElement(sparse.indexes[i], sparse.values[i], &key);
  }
  // The end is lower than any element that a longer vector has there.
  AppendSparseElement(sparse.dimensions, -std::numeric_limits<float>::infinity(), &key);
  return key;
}

bool FromKey(TypeId type, std::string_view key, Datum* value) {
  WireReader in(key);
  if (type == kSparsevecType) return SparseFromKey(in, value);
  std::vector<float> elements(key.size() / sizeof(float));
  for (float& element : elements) element = ReadOrdered(&in);
  *value = Pack(type, elements);
  return in.Done() && !elements.empty();
}

bool HasNegativeZero(TypeId type, const Datum& value) {
  return std::ranges::any_of(FloatsOf(type, value),
                             [](float element) { return element == 0 && std::signbit(element); });
}

}  // namespace steno::sql::vec
