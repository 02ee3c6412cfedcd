// How rows become bytes on disk. The format is API: testdata/codec holds golden bytes, and
// docs/format.md lists it.
//
// Key columns are order-preserving and self-delimiting: for columns of one type,
// CompareNullsLast(a, b) has the sign of memcmp(Encode(a), Encode(b)); a descending column is the
// complement of the ascending bytes, so NULLs come last ascending and first descending.
//
//   column   := 0x01 payload | 0xFE (NULL)
//   bool     := 0x00 | 0x01
//   integers, oid, date, time, timestamp(tz) := 8 bytes (base/encoding.h)
//   floats   := 8 bytes; text, bytea, name, varchar, bpchar (trailing blanks cut), and an enum's
//               place := escaped bytes
//   text by the rules of a language := its sort key, then (if they are deterministic) itself; both
//               escaped bytes. The rules are those of its type, or else of its database, which
//               also hold for the texts in arrays and jsonb
//   citext   := its small letters, as a text
//   range    := its value, escaped; if its bounds are texts in a language's order, after the same
//               with the bounds as such keys
//   numeric  := 0x10 -Infinity | 0x20 negative | 0x30 zero | 0x40 positive | 0x50 Infinity
//             | 0x60 NaN; then, for a value 0.d1d2d3... * 100^e: e, then base-100 digits as 2d+1,
//               the last as 2d; all complemented for negatives
//   uuid     := 16 bytes; interval := 16 bytes, total microseconds; timetz := 8 + 4 bytes
//   array    := (0x02 element | 0x03 NULL)* 0x01 dimensions
//
// Equal values have equal keys, so a key cannot hold what equality ignores: the scale of a numeric,
// the blanks of a bpchar, the days and months of an interval, the sign of zero. KeyLosesDatum says
// when that happens; the writer then keeps the column in the value too, and the reader takes the
// value's copy where there is one.
//
// Values are a tuple that describes itself, so that rows written under an older schema still read:
//
//   tuple    := (varint((column id - previous id) << 4 | tag) payload)*      ids ascending
//
// An absent column has its schema's default; NULL is a tag. All functions are pure; decoders accept
// any bytes and return false, without effect beyond their outputs, on bytes that are no encoding.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "sql/types/batch.h"
#include "sql/types/datum.h"
#include "sql/types/text_rules.h"
#include "sql/types/type.h"

namespace steno::sql {

// Whether values of `type` can be key columns: comparable types except records.
bool IsKeyType(TypeId type);
// Whether their keys have the order of the values. Those of jsonb put [] behind the scalars.
inline bool HasOrderedKeys(TypeId type) {
  return type != TypeId::kJsonb && type != TypeId::kJsonbArray;
}
// Whether all of their payloads are integers of 8 bytes.
bool HasIntegerKey(TypeId type);

// REQUIRES: IsKeyType(key.type.id).
void EncodeKeyColumn(KeyType key, const Datum& value, bool descending, std::string* out);
// Takes one column off the front of *in.
bool DecodeKeyColumn(KeyType key, bool descending, std::string_view* in, Datum* value);
// Steps over one column without building it.
bool SkipKeyColumn(KeyType key, bool descending, std::string_view* in);

// Whether decoding the key of `value` gives something else than `value` (equal, but not the same).
bool KeyLosesDatum(KeyType key, const Datum& value);
// Whether there are such values of the type.
bool KeyMayLose(Type type);
// Returns the rules of ICU that the keys depend on; kDefault if they depend on none.
Collation IcuRulesOf(KeyType key);

struct ValueColumn {
  uint32_t id;
  Datum value;
};

// Writes tuples. REQUIRES: ids strictly ascending over the calls of Add.
class ValueEncoder {
 public:
  ValueEncoder() = default;
  // Appends to `out`, for the memory that it has.
  explicit ValueEncoder(std::string out) : out_(std::move(out)) {}
  void Add(uint32_t column_id, const Datum& value);
  std::string Take();

 private:
  std::string out_;
  uint32_t previous_id_ = 0;
};
std::string EncodeValueColumns(std::span<const ValueColumn> columns);

// Reads tuples column by column.
//
//   ValueDecoder d(bytes);
//   while (d.Next()) if (Wanted(d.column_id())) d.Read(&datum);     // unread columns are skipped
//   if (!d.ok()) return Corrupt();
class ValueDecoder {
 public:
  explicit ValueDecoder(std::string_view bytes) : in_(bytes) {}

  // Moves to the next column; false at the end or on damage.
  bool Next();
  uint32_t column_id() const { return id_; }
  // The current column's value; false on damage. At most once per Next.
  bool Read(Datum* value);
  // The same without decoding it.
  bool ReadEncoded(uint8_t* tag, std::string_view* payload);
  bool ok() const { return ok_; }

 private:
  std::string_view in_;
  uint32_t id_ = 0;
  uint8_t tag_ = 0;
  bool pending_ = false;  // the current column's payload is still in in_
  bool ok_ = true;
};

// The same for many tuples of which the same columns are wanted: ids[i] (ascending) goes to
// columns[i][row]; what the tuple lacks stays there as it is. False on damage.
bool DecodeValueColumns(std::string_view bytes, std::span<const uint32_t> ids,
                        std::span<Datum* const> columns, size_t row);

}  // namespace steno::sql
