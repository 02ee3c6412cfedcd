#include "sql/types/type_ops.h"

#include <utility>

#include "absl/hash/hash.h"
#include "base/status_macros.h"
#include "sql/types/bit_string.h"
#include "sql/types/errors.h"
#include "sql/types/geometry/shape.h"
#include "sql/types/hstore.h"
#include "sql/types/io.h"
#include "sql/types/lsn.h"
#include "sql/types/network/mac_address.h"
#include "sql/types/network/network.h"
#include "sql/types/range/multirange.h"
#include "sql/types/range/range.h"
#include "sql/types/text/ltree.h"
#include "sql/types/text/text_util.h"
#include "sql/types/text/ts_query.h"
#include "sql/types/text/ts_vector.h"
#include "sql/types/vector/vector.h"

namespace steno::sql {
namespace {

constexpr char kLtreeWireVersion = 1;

int CompareValueBytes(TypeId, const Datum& a, const Datum& b) {
  return a.as_string().compare(b.as_string());
}
size_t HashKeyBytes(std::string_view bytes) {
  return absl::HashOf(absl::string_view(bytes.data(), bytes.size()));
}
size_t HashValueBytes(TypeId, const Datum& value) {
  return HashKeyBytes(value.as_string());
}

SqlResult<Datum> LtreeFromText(Type type, std::string_view text, const FormatSettings&) {
  return ltree::Parse(type.id, text);
}
SqlResult<Datum> LtreeFromWire(Type type, std::string_view bytes, const FormatSettings&) {
  if (!bytes.starts_with(kLtreeWireVersion)) {
    return errors::InvalidBinary(StrCat("unsupported ", FormatType(type.id), " version number"));
  }
  RETURN_IF_ERROR(ValidateUtf8(bytes.substr(1)));
  return ltree::Parse(type.id, bytes.substr(1));
}
void LtreeToWire(TypeId, const Datum& value, const FormatSettings&, std::string* out) {
  StrAppend(out, kLtreeWireVersion, ltree::TextOf(value));
}

}  // namespace

constinit const TypeOps kBitStringOps = {
    .text_in = [](Type type, std::string_view text, const FormatSettings&) -> SqlResult<Datum> {
      ASSIGN_OR_RETURN(Datum bits, ParseBits(text));
      return FitBits(type, std::move(bits), /*is_explicit=*/false);
    },
    .binary_in = [](Type type, std::string_view bytes,
                    const FormatSettings&) { return BitsFromWire(type, bytes); },
    .binary_out = [](TypeId, const Datum& value, const FormatSettings&,
                     std::string* out) { BitsToWire(value.as_string(), out); },
    .compare = CompareValueBytes,
    .hash = HashValueBytes,
    .is_key_as_bytes = true,
};

constinit const TypeOps kHstoreOps = {
    .text_in = [](Type, std::string_view text, const FormatSettings&) { return ParseHstore(text); },
    .binary_in = [](Type, std::string_view bytes,
                    const FormatSettings&) { return HstoreFromWire(bytes); },
    .binary_out = [](TypeId, const Datum& value, const FormatSettings&,
                     std::string* out) { HstoreToWire(value, out); },
    .compare = CompareValueBytes,
    .hash = HashValueBytes,
    .is_key_as_bytes = true,
};

constinit const TypeOps kLsnOps = {
    .text_in = [](Type, std::string_view text, const FormatSettings&) { return ParseLsn(text); },
    .binary_in = [](Type, std::string_view bytes,
                    const FormatSettings&) { return LsnFromWire(bytes); },
    .text_out =
        [](TypeId, const Datum& value, const FormatSettings&, std::string* out) {
          out->append(LsnText(value));
          return SqlStatus();
        },
    .compare = CompareValueBytes,
    .hash = HashValueBytes,
    .is_key_as_bytes = true,
};

constinit const TypeOps kLtreeOps = {
    .text_in = LtreeFromText,
    .binary_in = LtreeFromWire,
    .text_out =
        [](TypeId, const Datum& value, const FormatSettings&, std::string* out) {
          out->append(ltree::TextOf(value));
          return SqlStatus();
        },
    .binary_out = LtreeToWire,
    .compare = CompareValueBytes,
    .hash = HashValueBytes,
    .is_key_as_bytes = true,
};

constinit const TypeOps kLtreeQueryOps = {
    .text_in = LtreeFromText,
    .binary_in = LtreeFromWire,
    .binary_out = LtreeToWire,
};

constinit const TypeOps kMacAddressOps = {
    .text_in = [](Type type, std::string_view text,
                  const FormatSettings&) { return ParseMacAddress(text, type.id); },
    .binary_in = [](Type type, std::string_view bytes,
                    const FormatSettings&) { return MacAddressFromWire(bytes, type.id); },
    .text_out =
        [](TypeId, const Datum& value, const FormatSettings&, std::string* out) {
          out->append(MacAddressText(value));
          return SqlStatus();
        },
    .compare = CompareValueBytes,
    .hash = HashValueBytes,
    .is_key_as_bytes = true,
};

constinit const TypeOps kMultirangeOps = {
    .text_in =
        [](Type type, std::string_view text, const FormatSettings& settings) {
          return ParseMultirange(text, type.id, settings);
        },
    .binary_in =
        [](Type type, std::string_view bytes, const FormatSettings& settings) {
          return MultirangeFromWire(bytes, type.id, settings);
        },
    .text_out = [](TypeId type, const Datum& value, const FormatSettings& settings,
                   std::string* out) { return AppendMultirange(value, type, settings, out); },
    .binary_out = [](TypeId type, const Datum& value, const FormatSettings& settings,
                     std::string* out) { MultirangeToWire(value, type, settings, out); },
    .compare =
        [](TypeId type, const Datum& a, const Datum& b) {
          return KeyOfMultirange(type, a.as_string()).compare(KeyOfMultirange(type, b.as_string()));
        },
    .hash =
        [](TypeId type, const Datum& value) {
          return HashKeyBytes(KeyOfMultirange(type, value.as_string()));
        },
    .is_key_as_bytes = true,
};

constinit const TypeOps kNetworkOps = {
    .text_in = [](Type type, std::string_view text,
                  const FormatSettings&) { return ParseNetwork(text, type.id); },
    .binary_in = [](Type type, std::string_view bytes,
                    const FormatSettings&) { return NetworkFromWire(bytes, type.id); },
    .text_out =
        [](TypeId type, const Datum& value, const FormatSettings&, std::string* out) {
          AppendNetwork(value, type, out);
          return SqlStatus();
        },
    .binary_out = [](TypeId type, const Datum& value, const FormatSettings&,
                     std::string* out) { NetworkToWire(value, type, out); },
    .compare = CompareValueBytes,
    .hash = HashValueBytes,
    .is_key_as_bytes = true,
};

constinit const TypeOps kRangeOps = {
    .text_in = [](Type type, std::string_view text,
                  const FormatSettings& settings) { return ParseRange(text, type.id, settings); },
    .binary_in =
        [](Type type, std::string_view bytes, const FormatSettings& settings) {
          return RangeFromWire(bytes, type.id, settings);
        },
    .text_out =
        [](TypeId type, const Datum& value, const FormatSettings& settings, std::string* out) {
          return AppendRange(ToRange(type, value), type, settings, out);
        },
    .binary_out = [](TypeId type, const Datum& value, const FormatSettings& settings,
                     std::string* out) { RangeToWire(ToRange(type, value), type, settings, out); },
    .compare =
        [](TypeId type, const Datum& a, const Datum& b) {
          const int order =
              KeyOfRange(type, a.as_string()).compare(KeyOfRange(type, b.as_string()));
          return static_cast<int>(order > 0) - static_cast<int>(order < 0);
        },
    .hash = [](TypeId type,
               const Datum& value) { return HashKeyBytes(KeyOfRange(type, value.as_string())); },
    .is_key_as_bytes = true,
};

constinit const TypeOps kShapeOps = {
    .text_in = [](Type type, std::string_view text,
                  const FormatSettings&) { return geo::ParseShape(type.id, text); },
    .binary_in = [](Type type, std::string_view bytes,
                    const FormatSettings&) { return geo::ShapeFromWire(type.id, bytes); },
    .text_out =
        [](TypeId type, const Datum& value, const FormatSettings& settings, std::string* out) {
          geo::AppendShape(geo::ToShape(type, value), settings.extra_float_digits, out);
          return SqlStatus();
        },
};

constinit const TypeOps kTsQueryOps = {
    .text_in = [](Type, std::string_view text,
                  const FormatSettings&) { return ParseTsQuery(text); },
    .binary_in = [](Type, std::string_view bytes,
                    const FormatSettings&) { return TsQueryFromWire(bytes); },
    .text_out =
        [](TypeId, const Datum& value, const FormatSettings&, std::string* out) {
          AppendTsQuery(value, out);
          return SqlStatus();
        },
    .compare = [](TypeId, const Datum& a, const Datum& b) { return CompareTsQueries(a, b); },
    .hash = [](TypeId, const Datum& value) { return HashTsQuery(value); },
};

constinit const TypeOps kTsVectorOps = {
    .text_in = [](Type, std::string_view text,
                  const FormatSettings&) { return ParseTsVector(text); },
    .binary_in = [](Type, std::string_view bytes,
                    const FormatSettings&) { return TsVectorFromWire(bytes); },
    .text_out =
        [](TypeId, const Datum& value, const FormatSettings&, std::string* out) {
          AppendTsVector(value, out);
          return SqlStatus();
        },
    .compare = [](TypeId, const Datum& a, const Datum& b) { return CompareTsVectors(a, b); },
    .hash = HashValueBytes,
};

// Vectors have a key form of their own in row_codec.cc.
constinit const TypeOps kVectorOps = {
    .text_in = [](Type type, std::string_view text,
                  const FormatSettings&) { return vec::Parse(type, text); },
    .binary_in = [](Type type, std::string_view bytes,
                    const FormatSettings&) { return vec::FromWire(type, bytes); },
    .text_out =
        [](TypeId type, const Datum& value, const FormatSettings&, std::string* out) {
          vec::AppendText(type, value, out);
          return SqlStatus();
        },
    .binary_out = [](TypeId type, const Datum& value, const FormatSettings&,
                     std::string* out) { vec::ToWire(type, value, out); },
    .compare = vec::Compare,
    .hash = [](TypeId type, const Datum& value) { return HashKeyBytes(vec::KeyOf(type, value)); },
};

}  // namespace steno::sql
