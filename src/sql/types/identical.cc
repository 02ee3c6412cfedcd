#include "sql/types/identical.h"

#include <algorithm>
#include <bit>

#include "sql/types/compare.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/text/collation.h"
#include "sql/types/values.h"

namespace steno::sql {

bool AreIdentical(const Datum& a, const Datum& b) {
  if (a.kind() != b.kind()) return false;
  switch (a.kind()) {
    case Datum::Kind::kNull:
      return true;
    case Datum::Kind::kBool:
      return a.as_bool() == b.as_bool();
    case Datum::Kind::kInt:
      return a.as_int() == b.as_int();
    case Datum::Kind::kDouble:
      return std::bit_cast<uint64_t>(a.as_double()) == std::bit_cast<uint64_t>(b.as_double());
    case Datum::Kind::kTimeTz:
      return a.timetz_micros() == b.timetz_micros() &&
             a.timetz_zone_west_s() == b.timetz_zone_west_s();
    case Datum::Kind::kNumericSmall:
    case Datum::Kind::kNumericSpecial:
    case Datum::Kind::kNumericBig:
      return a.as_numeric().scale() == b.as_numeric().scale() &&
             Compare(TypeId::kNumeric, a, b) == 0;
    case Datum::Kind::kString:
      return a.as_string() == b.as_string();
    case Datum::Kind::kInterval:
      return a.as_interval() == b.as_interval();
    case Datum::Kind::kUuid:
      return a.as_uuid() == b.as_uuid();
    case Datum::Kind::kArray:
      return a.as_array().dimensions == b.as_array().dimensions &&
             std::ranges::equal(a.as_array().elements, b.as_array().elements, AreIdentical);
    case Datum::Kind::kRecord:
      return a.as_record().types == b.as_record().types &&
             AreIdentical(a.as_record().names, b.as_record().names) &&
             std::ranges::equal(a.as_record().values, b.as_record().values, AreIdentical);
  }
  return false;
}

bool EqualityIsIdentity(Type type) {
  if (IsDeterministic(CollationOf(type.id))) type = Uncollated(type);
  switch (type.id) {
    case TypeId::kBool:
    case TypeId::kInt2:
    case TypeId::kInt4:
    case TypeId::kInt8:
    case TypeId::kOid:
    case TypeId::kText:
    case TypeId::kVarchar:
    case TypeId::kUuid:
    case TypeId::kDate:
    case TypeId::kTime:
    case TypeId::kTimestamp:
    case TypeId::kTimestampTz:
      return true;
    case TypeId::kNumeric:
      return type.typmod >= 0;
    default:
      return false;
  }
}

}  // namespace steno::sql
