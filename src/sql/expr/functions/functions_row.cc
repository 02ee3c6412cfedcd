// What a row's system columns say: where it is, and which version of it this is.
//
// ctid is made of the primary key (types/tid.h). A row without a stored xmin has a hash of its
// values instead (catalog/rows/row_version.h). The operators *= and so on compare versions too.
#include <algorithm>
#include <functional>
#include <string>

#include "sql/expr/function_lists.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/row_codec.h"
#include "sql/types/tid.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;

// A block's number in 32 bits, a place in it in 16.
constexpr uint64_t kTidMask = 0xFFFF'FFFF'FFFF;

// The values as tables keep them.
std::string BytesOfRow(const Datum& row) {
  const RecordValue& record = row.as_record();
  ValueEncoder encoder;
  for (size_t i = 0; i < record.values.size(); ++i) {
    encoder.Add(static_cast<uint32_t>(i + 1), record.values[i]);
  }
  return encoder.Take();
}

// FNV-1a.
uint64_t HashOfRow(std::string_view bytes) {
  uint64_t hash = 0xCBF2'9CE4'8422'2325;
  for (const char c : bytes) hash = (hash ^ static_cast<uint8_t>(c)) * 0x100'0000'01B3;
  return hash ^ hash >> 29;
}

// A tid may be stored, and release 0.5 cannot read one with a key.
bool TidsHaveKeys(const CallFrame& f) {
  const FunctionHost* const session = f.context.session;
  return session == nullptr || session->cluster_format() >= ClusterFormat::kNinth;
}

// The lower half of the numbers are keys themselves. The bits that do not fit often number a shard
// or a tenant, and multiples of the golden ratio put their runs of keys over a billion apart.
Datum TidOfNumber(CallFrame& f) {
  constexpr uint64_t kGoldenStep = 0x9E37'79B9'7F4B;
  constexpr uint64_t kUpperHalf = uint64_t{1} << 47;
  const auto key = static_cast<uint64_t>(f.arg(0).as_int());
  const uint64_t number = (key + (key >> 48) * kGoldenStep) & kTidMask;
  if (key < kUpperHalf || !TidsHaveKeys(f)) return Datum::Int(static_cast<int64_t>(number));
  return TidWithKey(number | kUpperHalf, std::to_string(key));
}
Datum TidOfRow(CallFrame& f) {
  const std::string key = BytesOfRow(f.arg(0));
  const uint64_t number = HashOfRow(key) & kTidMask;
  return TidsHaveKeys(f) ? TidWithKey(number, key) : Datum::Int(static_cast<int64_t>(number));
}
// The first numbers mean something else.
Datum XidOfRow(CallFrame& f) {
  constexpr uint64_t kFirst = 3;
  const uint64_t hash = HashOfRow(BytesOfRow(f.arg(0)));
  return Datum::Int(static_cast<int64_t>(hash % (UINT32_MAX - kFirst) + kFirst));
}

// A number that the transaction has for itself, as far as anybody can tell.
Datum CurrentTransaction(CallFrame& f) {
  return Datum::Int(f.context.session->transaction_time());
}

// Compares the binary forms of the fields, so 1.0 and 1.00 differ. NULL is last.
template <typename Holds>
Datum CompareImages(CallFrame& f) {
  const RecordValue& a = f.arg(0).as_record();
  const RecordValue& b = f.arg(1).as_record();
  const auto image = [&](const RecordValue& row, size_t i) {
    const bool is_null = i >= row.values.size() || row.values[i].is_null();
    std::string bytes(1, is_null ? 1 : 0);
    if (!is_null) AppendBinary(row.types[i], row.values[i], *f.context.settings, &bytes);
    return bytes;
  };
  // Values from before ADD ATTRIBUTE have fewer fields.
  const bool same_type = IsComposite(f.arg_type(0).id) && f.arg_type(0).id == f.arg_type(1).id;
  for (size_t i = 0; i < std::max(a.values.size(), b.values.size()); ++i) {
    const bool in_both = i < a.values.size() && i < b.values.size();
    if (!same_type && (!in_both || a.types[i].id != b.types[i].id)) {
      return f.Fail(errors::DatatypeMismatch("cannot compare record types with different columns"));
    }
    const int sign = image(a, i).compare(image(b, i));
    if (sign != 0) return Datum::Bool(Holds()(sign, 0));
  }
  return Datum::Bool(Holds()(0, 0));
}

}  // namespace

void AddRowFunctions(FunctionList* out) {
  out->push_back(Op("*=", {kRecord, kRecord}, kBool, CompareImages<std::equal_to<>>));
  out->push_back(Op("*<>", {kRecord, kRecord}, kBool, CompareImages<std::not_equal_to<>>));
  out->push_back(Op("*<", {kRecord, kRecord}, kBool, CompareImages<std::less<>>));
  out->push_back(Op("*<=", {kRecord, kRecord}, kBool, CompareImages<std::less_equal<>>));
  out->push_back(Op("*>", {kRecord, kRecord}, kBool, CompareImages<std::greater<>>));
  out->push_back(Op("*>=", {kRecord, kRecord}, kBool, CompareImages<std::greater_equal<>>));
  out->push_back(Fn("steno_ctid", {kInt8}, kTid, TidOfNumber));
  out->push_back(Fn("steno_ctid", {kRecord}, kTid, TidOfRow));
  out->push_back(Fn("steno_xmin", {kRecord}, kXid, XidOfRow));
  for (std::string_view name : {"txid_current", "txid_current_if_assigned", "pg_current_xact_id",
                                "pg_current_xact_id_if_assigned"}) {
    out->push_back(Fn(name, {}, kInt8, CurrentTransaction, Volatility::kStable));
  }
}

}  // namespace steno::sql
