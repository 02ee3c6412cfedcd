// What a row's system columns say: where it is, and which version of it this is.
//
// ctid is made of the primary key, so that it is as long the row's as the key is; xmin of all
// values, so that it changes with them. Both are the same on all nodes. The operators *= and so on
// tell versions of a row apart, too.
#include <algorithm>
#include <functional>
#include <string>

#include "sql/expr/function_lists.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/row_codec.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;

// A block's number in 32 bits, a place in it in 16.
constexpr uint64_t kTidMask = 0xFFFF'FFFF'FFFF;

// FNV-1a, over the values as tables keep them.
uint64_t HashOfRow(const Datum& row) {
  const RecordValue& record = row.as_record();
  ValueEncoder encoder;
  for (size_t i = 0; i < record.values.size(); ++i) {
    encoder.Add(static_cast<uint32_t>(i + 1), record.values[i]);
  }
  uint64_t hash = 0xCBF2'9CE4'8422'2325;
  for (const char c : encoder.Take()) {
    hash = (hash ^ static_cast<uint8_t>(c)) * 0x100'0000'01B3;
  }
  return hash ^ hash >> 29;
}

// The bits that do not fit often number a shard or a tenant. Multiples of the golden ratio put
// their runs of keys over a billion apart.
Datum TidOfNumber(CallFrame& f) {
  constexpr uint64_t kGoldenStep = 0x9E37'79B9'7F4B;
  const auto key = static_cast<uint64_t>(f.arg(0).as_int());
  return Datum::Int(static_cast<int64_t>((key + (key >> 48) * kGoldenStep) & kTidMask));
}
Datum TidOfRow(CallFrame& f) {
  return Datum::Int(static_cast<int64_t>(HashOfRow(f.arg(0)) & kTidMask));
}
// The first numbers mean something else.
Datum XidOfRow(CallFrame& f) {
  constexpr uint64_t kFirst = 3;
  return Datum::Int(static_cast<int64_t>(HashOfRow(f.arg(0)) % (UINT32_MAX - kFirst) + kFirst));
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
