// FormatSettings: what a session's settings change about reading and printing values. Passed in,
// never global; the default value is UTC with PostgreSQL's defaults.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/datetime/time_zone.h"
#include "sql/types/own_types.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

struct TextEncoding;  // text/encoding.h

// Where a database has a built-in extension.
struct ExtensionPlace {
  std::string schema = "public";
  bool visible = true;  // the search path has that schema
  bool created = false;
};

// A call of a built-in function or operator that is about to be printed.
struct BuiltInCall {
  std::string_view name;
  std::string_view extension;  // empty for pg_catalog
  std::vector<TypeId> arguments;
  bool is_operator = false;
  bool is_exact = false;  // the arguments have no domains, and the types of the parameters
};

// How regclass and its kin become names and back; the catalog implements it.
class RegNames : public OwnTypes {
 public:
  // The name that prints for `oid`, quoted and qualified as needed; nullopt prints the number.
  virtual std::optional<std::string> NameOf(TypeId reg_type, uint32_t oid) const = 0;
  virtual SqlResult<uint32_t> OidOf(TypeId reg_type, std::string_view name) const = 0;
  virtual ExtensionPlace PlaceOfExtension(std::string_view /*extension*/) const { return {}; }
  // Whether the bare name may lead to a user's function or operator instead.
  virtual bool IsHidden(const BuiltInCall& /*call*/) const { return false; }
};

// The setting IntervalStyle.
enum class IntervalStyle { kPostgres, kPostgresVerbose, kSqlStandard, kIso8601 };

// How DateStyle reads a date such as 01/02/03.
enum class DateOrder { kMonthFirst, kDayFirst, kYearFirst };

// How DateStyle prints dates and timestamps.
enum class DateStyle { kIso, kSql, kPostgres, kGerman };

struct FormatSettings {
  enum class ByteaOutput { kHex, kEscape };

  TimeZone time_zone;
  // The transaction's start for 'now', 'today' and age(): microseconds since 2000-01-01 UTC.
  int64_t now_micros = 0;
  // If not null, set to true when a conversion depends on now_micros.
  bool* used_now = nullptr;
  // 1 to 3: shortest text that reads back the same; 0 and below: 15 (float4: 6) digits plus it.
  int extra_float_digits = 1;
  ByteaOutput bytea_output = ByteaOutput::kHex;
  IntervalStyle interval_style = IntervalStyle::kPostgres;
  DateStyle date_style = DateStyle::kIso;
  DateOrder date_order = DateOrder::kMonthFirst;
  // nullptr: reg* types read and print numbers (regtype also knows the built-in types).
  const RegNames* reg_names = nullptr;
  // nullptr: values of enums read and print as markers.
  const OwnTypes* own_types = nullptr;
  // For text/client_values.h. nullptr: the client's text is not converted.
  const TextEncoding* client_encoding = nullptr;

  int64_t Now() const {
    if (used_now != nullptr) *used_now = true;
    return now_micros;
  }
  // Takes what SET can change about the conversion of values.
  void TakeStyles(const FormatSettings& other) {
    time_zone = other.time_zone;
    extra_float_digits = other.extra_float_digits;
    bytea_output = other.bytea_output;
    interval_style = other.interval_style;
    date_style = other.date_style;
    date_order = other.date_order;
  }
  static const FormatSettings& Default();
  friend bool operator==(const FormatSettings&, const FormatSettings&) = default;
};

}  // namespace steno::sql
