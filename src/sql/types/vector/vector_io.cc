// The text and binary forms of vectors.
#include <algorithm>
#include <bit>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <utility>

#include "absl/strings/ascii.h"
#include "base/status_macros.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/vector/vector.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql::vec {
namespace {

SqlStatus CheckSparseIndex(std::span<const int32_t> indexes, size_t i, int32_t dimensions) {
  const char* problem = nullptr;
  if (indexes[i] < 0 || indexes[i] >= dimensions) {
    problem = "sparsevec index out of bounds";
  } else if (i > 0 && indexes[i] < indexes[i - 1]) {
    problem = "sparsevec indices must be in ascending order";
  } else if (i > 0 && indexes[i] == indexes[i - 1]) {
    problem = "sparsevec indices must not contain duplicates";
  }
  return problem == nullptr ? SqlStatus() : errors::Make(sqlstate::kDataException, problem);
}

class VectorParser {
 public:
  VectorParser(Type type, std::string_view text) : type_(type), text_(text), rest_(text) {}

  SqlResult<Datum> Dense() {
    if (!Take('[')) return Invalid().WithDetail("Vector contents must start with \"[\".");
    if (Take(']')) return CheckDimensions(type_, 0).error();
    std::vector<float> elements;
    do {
      if (elements.size() == kElementsMax) return CheckDimensions(type_, kElementsMax + 1).error();
      ASSIGN_OR_RETURN(elements.emplace_back(), Element());
    } while (Take(','));
    if (!Take(']')) return Invalid();
    if (!AtEnd()) return Invalid().WithDetail("Junk after closing right brace.");
    RETURN_IF_ERROR(CheckDimensions(type_, std::ssize(elements)));
    return Pack(type_.id, elements);
  }

  SqlResult<Datum> SparseVector() {
    RETURN_IF_ERROR(CheckNonZeros(std::ranges::count(text_, ',') + 1));
    if (!Take('{')) return Invalid().WithDetail("Vector contents must start with \"{\".");
    std::vector<std::pair<int32_t, float>> elements;
    if (!Take('}')) {
      do {
        ASSIGN_OR_RETURN(const int32_t position, Integer());
        if (!Take(':')) return Invalid();
        ASSIGN_OR_RETURN(const float value, Element());
        if (value != 0) elements.emplace_back(position - 1, value);
      } while (Take(','));
      if (!Take('}')) return Invalid();
    }
    if (!Take('/')) return Invalid().WithDetail("Unexpected end of input.");
    ASSIGN_OR_RETURN(const int32_t dimensions, Integer());
    if (!AtEnd()) return Invalid().WithDetail("Junk after closing.");
    RETURN_IF_ERROR(CheckDimensions(type_, dimensions));
    std::ranges::sort(elements);
    std::vector<int32_t> indexes;
    std::vector<float> values;
    for (const auto& [index, value] : elements) {
      indexes.push_back(index);
      values.push_back(value);
      RETURN_IF_ERROR(CheckSparseIndex(indexes, indexes.size() - 1, dimensions));
    }
    return Pack({dimensions, indexes, values});
  }

 private:
  SqlError Invalid() const { return errors::InvalidText(text_, type_.id); }

  // Skips white space first.
  bool AtEnd() {
    while (!rest_.empty() && absl::ascii_isspace(static_cast<unsigned char>(rest_[0]))) {
      rest_.remove_prefix(1);
    }
    return rest_.empty();
  }
  bool Take(char c) {
    if (AtEnd() || rest_[0] != c) return false;
    rest_.remove_prefix(1);
    return true;
  }
  // For the C library, which needs a terminator.
  std::string NextWord() const { return std::string(rest_.substr(0, rest_.find_first_of(",:]}"))); }

  // Saturates, leaving room to subtract 1.
  SqlResult<int32_t> Integer() {
    const std::string word = NextWord();
    char* end = nullptr;
    const int64_t value = std::strtoll(word.c_str(), &end, 10);
    if (end == word.c_str()) return Invalid();
    rest_.remove_prefix(static_cast<size_t>(end - word.c_str()));
    return static_cast<int32_t>(std::clamp<int64_t>(value, INT32_MIN + 1, INT32_MAX));
  }

  // Accepts what strtof does. from_chars is faster, and enough for ordinary decimals.
  SqlResult<float> Element() {
    if (AtEnd()) return Invalid();
    float value = 0;
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
    auto length = static_cast<size_t>(end - rest_.data());
    bool out_of_range = false;
    if (error != std::errc() || (length < rest_.size() && (*end == 'x' || *end == 'X'))) {
      const std::string word = NextWord();
      char* word_end = nullptr;
      errno = 0;
      value = std::strtof(word.c_str(), &word_end);
      length = static_cast<size_t>(word_end - word.c_str());
      out_of_range =
          errno == ERANGE && (std::isinf(value) || (value == 0 && type_.id == kSparsevecType));
    }
    if (length == 0) return Invalid();
    if (type_.id == kHalfvecType && std::isfinite(value)) {
      out_of_range = std::isinf(FloatOfHalf(HalfOfFloat(value)));
    }
    if (out_of_range) return ElementOutOfRange(type_.id, rest_.substr(0, length));
    RETURN_IF_ERROR(CheckElement(type_.id, value));
    rest_.remove_prefix(length);
    return value;
  }

  const Type type_;
  const std::string_view text_;
  std::string_view rest_;
};

SqlStatus CheckNotShort(const WireReader& in) {
  if (!in.failed()) return {};
  return errors::Make(sqlstate::kProtocolViolation, "insufficient data left in message");
}

SqlStatus CheckUnusedField(int32_t unused) {
  if (unused == 0) return {};
  return errors::Make(sqlstate::kDataException,
                      "expected unused to be 0, not " + std::to_string(unused));
}

SqlResult<float> ReadWireElement(TypeId type, WireReader* in) {
  const float value = type == kHalfvecType ? FloatOfHalf(static_cast<uint16_t>(in->Int16()))
                                           : std::bit_cast<float>(in->Int32());
  RETURN_IF_ERROR(CheckNotShort(*in));
  RETURN_IF_ERROR(CheckElement(type, value));
  return value;
}

SqlResult<Datum> DenseFromWire(Type type, WireReader* in) {
  const int16_t dimensions = in->Int16();
  const int16_t unused = in->Int16();
  RETURN_IF_ERROR(CheckNotShort(*in));
  RETURN_IF_ERROR(CheckDimensions(type, dimensions));
  RETURN_IF_ERROR(CheckUnusedField(unused));
  std::vector<float> elements(static_cast<size_t>(dimensions));
  for (float& element : elements) {
    ASSIGN_OR_RETURN(element, ReadWireElement(type.id, in));
  }
  return Pack(type.id, elements);
}

SqlResult<Datum> SparseFromWire(Type type, WireReader* in) {
  const int32_t dimensions = in->Int32();
  const int32_t count = in->Int32();
  const int32_t unused = in->Int32();
  RETURN_IF_ERROR(CheckNotShort(*in));
  RETURN_IF_ERROR(CheckDimensions({type.id}, dimensions));
  if (count < 0) {
    return errors::Make(sqlstate::kDataException,
                        "sparsevec cannot have negative number of elements");
  }
  RETURN_IF_ERROR(CheckNonZeros(count));
  if (count > dimensions) {
    return errors::ProgramLimitExceeded("sparsevec cannot have more elements than dimensions");
  }
  RETURN_IF_ERROR(CheckDimensions(type, dimensions));
  RETURN_IF_ERROR(CheckUnusedField(unused));
  std::vector<int32_t> indexes(static_cast<size_t>(count));
  for (size_t i = 0; i < indexes.size(); ++i) {
    indexes[i] = in->Int32();
    RETURN_IF_ERROR(CheckNotShort(*in));
    RETURN_IF_ERROR(CheckSparseIndex(indexes, i, dimensions));
  }
  std::vector<float> values(indexes.size());
  for (float& value : values) {
    ASSIGN_OR_RETURN(value, ReadWireElement(type.id, in));
    if (value != 0) continue;
    return errors::Make(sqlstate::kDataException,
                        "binary representation of sparsevec cannot contain zero values");
  }
  return Pack({dimensions, indexes, values});
}

}  // namespace

SqlResult<Datum> Parse(Type type, std::string_view text) {
  VectorParser parser(type, text);
  return type.id == kSparsevecType ? parser.SparseVector() : parser.Dense();
}

// Always the shortest exact form, whatever extra_float_digits says.
void AppendText(TypeId type, const Datum& value, std::string* out) {
  const bool is_sparse = type == kSparsevecType;
  const std::vector<float> elements = FloatsOf(type, value);
  out->push_back(is_sparse ? '{' : '[');
  for (size_t i = 0; i < elements.size(); ++i) {
    if (i > 0) out->push_back(',');
    if (is_sparse) out->append(std::to_string(SparseOf(value).indexes[i] + 1)).push_back(':');
    AppendFloat4(elements[i], 1, out);
  }
  out->append(is_sparse ? "}/" + std::to_string(DimensionsOf(type, value)) : "]");
}

SqlResult<Datum> FromWire(Type type, std::string_view bytes) {
  WireReader in(bytes);
  SqlResult<Datum> value =
      type.id == kSparsevecType ? SparseFromWire(type, &in) : DenseFromWire(type, &in);
  if (value.has_value() && !in.Done()) return errors::InvalidBinary("incorrect binary data format");
  return value;
}

void ToWire(TypeId type, const Datum& value, std::string* out) {
  if (type == kSparsevecType) {
    const Sparse sparse = SparseOf(value);
    AppendInt32(sparse.dimensions, out);
    AppendInt32(static_cast<int32_t>(sparse.values.size()), out);
    AppendInt32(0, out);
    for (const int32_t word : ElementsOf<int32_t>(value).subspan(1)) AppendInt32(word, out);
    return;
  }
  AppendInt16(static_cast<int16_t>(DimensionsOf(type, value)), out);
  AppendInt16(0, out);
  if (type == kHalfvecType) {
    for (const int16_t half : ElementsOf<int16_t>(value)) AppendInt16(half, out);
  } else {
    for (const int32_t word : ElementsOf<int32_t>(value)) AppendInt32(word, out);
  }
}

}  // namespace steno::sql::vec
