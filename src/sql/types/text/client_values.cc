#include "sql/types/text/client_values.h"

#include <vector>

#include "sql/types/hstore.h"
#include "sql/types/io.h"
#include "sql/types/range/multirange.h"
#include "sql/types/range/range.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/encoding.h"
#include "sql/types/text/ltree.h"
#include "sql/types/text/text_search.h"
#include "sql/types/text/ts_query.h"
#include "sql/types/text/ts_vector.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql {
namespace {

// Copies a binary form, and converts the texts in it. What is malformed is copied as it is, for
// BinaryIn to report.
class BinaryRecoder {
 public:
  enum class Direction { kFromClient, kToClient };

  BinaryRecoder(Direction direction, const FormatSettings& settings, std::string_view bytes,
                std::string* out)
      : direction_(direction), settings_(settings), rest_(bytes), out_(*out) {}

  SqlStatus Value(TypeId type) {
    RETURN_IF_ERROR(Parts(Uncollated(type)));
    out_.append(rest_);
    return {};
  }

 private:
  SqlStatus Parts(TypeId type) {
    if (type == TypeId::kBytea || type == TypeId::kChar) return {};
    // The version byte of jsonb, jsonpath and ltree is ASCII.
    if (HasStringAsBinaryForm(type) || IsEnum(type) || type == TypeId::kJsonb ||
        type == TypeId::kJsonPath) {
      return Text(rest_.size());
    }
    if (IsRowType(type)) return Fields(type);
    if (ElementOf(type) != TypeId::kInvalid) {
      const uint32_t dimensions = Number(4);
      Copy(8 + size_t{8} * dimensions);
      return SizedValues(ElementOf(type));
    }
    if (IsOfLtree(type)) return Text(rest_.size());
    if (type == kTsVectorType) return Lexemes();
    if (type == kTsQueryType) return QueryItems();
    if (IsRange(type)) {
      Copy(1);
      return SizedValues(BoundTypeOf(type));
    }
    if (type != kHstoreType && !IsMultirange(type)) return {};
    Copy(4);
    return SizedValues(type == kHstoreType ? TypeId::kText : RangeIn(type));
  }

  std::string_view Take(size_t size) {
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  void Copy(size_t size) { out_.append(Take(size)); }
  // Copies a big-endian number, and returns it.
  uint32_t Number(size_t size) {
    uint32_t number = 0;
    for (const unsigned char c : rest_.substr(0, size)) number = number << 8 | c;
    Copy(size);
    return number;
  }

  SqlStatus Text(size_t size) {
    const TextEncoding& encoding = *settings_.client_encoding;
    if (direction_ == Direction::kToClient) {
      const size_t start = out_.size();
      Copy(size);
      return EncodeTail(encoding, start, &out_);
    }
    ASSIGN_OR_RETURN(const std::string text, DecodeText(encoding, Take(size)));
    out_ += text;
    return {};
  }

  SqlStatus TerminatedText() {
    RETURN_IF_ERROR(Text(rest_.find('\0')));
    Copy(1);
    return {};
  }

  SqlStatus SizedValue(TypeId type) {
    const size_t at = out_.size();
    const uint32_t size = Number(4);
    if (size == UINT32_MAX || rest_.empty()) return {};
    if (size > rest_.size()) {
      Copy(rest_.size());
      return {};
    }
    RETURN_IF_ERROR(BinaryRecoder(direction_, settings_, Take(size), &out_).Value(type));
    std::string length;
    AppendInt32(static_cast<int32_t>(out_.size() - at - 4), &length);
    out_.replace(at, length.size(), length);
    return {};
  }

  SqlStatus SizedValues(TypeId type) {
    while (!rest_.empty()) RETURN_IF_ERROR(SizedValue(type));
    return {};
  }

  // The types that a client names are not believed: they could nest without end.
  SqlStatus Fields(TypeId type) {
    const bool declared = IsComposite(type) && settings_.own_types != nullptr;
    const std::vector<TypeField>* const fields =
        declared ? settings_.own_types->FieldsOf(type) : nullptr;
    Copy(4);
    for (size_t i = 0; !rest_.empty(); ++i) {
      TypeId field{Number(4)};
      if (direction_ == Direction::kFromClient) {
        if (fields == nullptr || i >= fields->size()) break;
        field = (*fields)[i].type.id;
      }
      RETURN_IF_ERROR(SizedValue(field));
    }
    return {};
  }

  // See ts_vector.h and ts_query.h for these two forms.
  SqlStatus Lexemes() {
    Copy(4);
    while (!rest_.empty()) {
      RETURN_IF_ERROR(TerminatedText());
      Copy(size_t{2} * Number(2));
    }
    return {};
  }

  SqlStatus QueryItems() {
    constexpr uint32_t kOperandTag = 1;
    constexpr uint32_t kPhraseTag = 4;
    Copy(4);
    while (!rest_.empty()) {
      if (Number(1) == kOperandTag) {
        Copy(2);
        RETURN_IF_ERROR(TerminatedText());
      } else if (Number(1) == kPhraseTag) {
        Copy(2);
      }
    }
    return {};
  }

  const Direction direction_;
  const FormatSettings& settings_;
  std::string_view rest_;
  std::string& out_;
};

}  // namespace

SqlResult<Datum> ClientTextIn(Type type, std::string_view bytes, const FormatSettings& settings) {
  std::string decoded;
  if (settings.client_encoding != nullptr) {
    ASSIGN_OR_RETURN(decoded, DecodeText(*settings.client_encoding, bytes));
    bytes = decoded;
  }
  RETURN_IF_ERROR(ValidateUtf8(bytes));
  return TextIn(type, bytes, settings);
}

SqlResult<Datum> ClientBinaryIn(Type type, std::string_view bytes, const FormatSettings& settings) {
  if (settings.client_encoding == nullptr) return BinaryIn(type, bytes, settings);
  std::string decoded;
  BinaryRecoder recoder(BinaryRecoder::Direction::kFromClient, settings, bytes, &decoded);
  RETURN_IF_ERROR(recoder.Value(type.id));
  return BinaryIn(type, decoded, settings);
}

SqlStatus AppendClientText(Type type, const Datum& value, const FormatSettings& settings,
                           std::string* out) {
  if (settings.client_encoding == nullptr) return AppendText(type, value, settings, out);
  const size_t start = out->size();
  RETURN_IF_ERROR(AppendText(type, value, settings, out));
  return EncodeTail(*settings.client_encoding, start, out);
}

SqlStatus AppendClientBinary(Type type, const Datum& value, const FormatSettings& settings,
                             std::string* out) {
  if (settings.client_encoding == nullptr) {
    AppendBinary(type, value, settings, out);
    return {};
  }
  std::string bytes;
  AppendBinary(type, value, settings, &bytes);
  return BinaryRecoder(BinaryRecoder::Direction::kToClient, settings, bytes, out).Value(type.id);
}

}  // namespace steno::sql
