// The parts of UUIDs (RFC 9562), and the generators that functions_session.cc does not have.
#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/datetime/datetime_functions.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;
constexpr int64_t kUnixToPostgresMicros = kPostgresEpochUnixSeconds * kMicrosPerSecond;
// Version 7 begins with the milliseconds since 1970.
constexpr size_t kUuidMillisBytes = 6;

int64_t UuidField(const Uuid& uuid, size_t at, size_t bytes) {
  int64_t field = 0;
  for (size_t i = at; i < at + bytes; ++i) field = field << 8 | uuid.bytes[i];
  return field;
}

// Other variants than the RFC's have no version.
Datum UuidVersion(CallFrame& f) {
  const Uuid& uuid = f.arg(0).as_uuid();
  return uuid.bytes[8] >> 6 == 2 ? Datum::Int(uuid.bytes[6] >> 4) : Datum::Null();
}

Datum UuidTimestamp(CallFrame& f) {
  const Uuid& uuid = f.arg(0).as_uuid();
  Datum version = UuidVersion(f);
  if (version.is_null()) return version;
  if (version.as_int() == 7) {
    return Datum::Int(UuidField(uuid, 0, kUuidMillisBytes) * 1000 - kUnixToPostgresMicros);
  }
  if (version.as_int() != 1) return Datum::Null();
  // Tenths of microseconds since the Gregorian calendar began.
  const int64_t ticks =
      (UuidField(uuid, 6, 2) & 0xFFF) << 48 | UuidField(uuid, 4, 2) << 32 | UuidField(uuid, 0, 4);
  return Datum::Int(ticks / 10 + DaysFromCivil(1582, 10, 15) * kMicrosPerDay);
}

Datum UuidOfVersion4(CallFrame& f) {
  return FindFunctions("gen_random_uuid")[0]->kernel(f);
}

// What uuidv7() gives, with the time moved by an interval.
Datum ShiftedUuid(CallFrame& f) {
  Uuid uuid = FindFunctions("uuidv7")[0]->kernel(f).as_uuid();
  const Datum now = Datum::Int(UuidField(uuid, 0, kUuidMillisBytes) * 1000 - kUnixToPostgresMicros);
  Datum moved = Give(f, kernels::TimestampTzAddInterval(now, f.arg(0), *f.context.settings));
  if (moved.is_null()) return moved;
  int64_t millis = moved.as_int() / 1000 + kUnixToPostgresMicros / 1000;
  if (millis >> (8 * kUuidMillisBytes) != 0)
    return f.Fail(errors::DatetimeOutOfRange(kTimestampTz));
  for (size_t i = kUuidMillisBytes; i-- > 0; millis >>= 8)
    uuid.bytes[i] = static_cast<uint8_t>(millis);
  return Datum::FromUuid(uuid);
}

}  // namespace

void AddUuidFunctions(FunctionList* out) {
  out->push_back(Fn("uuid_extract_version", {kUuid}, kInt2, UuidVersion));
  out->push_back(Fn("uuid_extract_timestamp", {kUuid}, kTimestampTz, UuidTimestamp));
  out->push_back(Fn("uuidv4", {}, kUuid, UuidOfVersion4, Volatility::kVolatile));
  out->push_back(Fn("uuidv7", {kInterval}, kUuid, ShiftedUuid, Volatility::kVolatile));
  out->back().param_names = {"shift"};
}

}  // namespace steno::sql
