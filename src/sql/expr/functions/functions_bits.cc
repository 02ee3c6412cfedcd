// Functions and operators of bit strings and of pg_lsn.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sql/expr/function_lists.h"
#include "sql/expr/given_rows.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/bit_string.h"
#include "sql/types/errors.h"
#include "sql/types/lsn.h"
#include "sql/types/numeric/numeric.h"

namespace steno::sql {
namespace {

using enum TypeId;

template <char kOperator>
Datum CombineBits(CallFrame& f) {
  std::string bits(f.arg(0).as_string());
  const std::string_view other = f.arg(1).as_string();
  if (bits.size() != other.size()) {
    const char* const name = kOperator == '&' ? "AND" : kOperator == '|' ? "OR" : "XOR";
    return f.Fail(errors::Make(sqlstate::kStringDataLengthMismatch,
                               fmt::format("cannot {} bit strings of different sizes", name)));
  }
  for (size_t i = 0; i < bits.size(); ++i) {
    const int ones = bits[i] - '0' + other[i] - '0';
    const bool set = kOperator == '&' ? ones == 2 : kOperator == '|' ? ones > 0 : ones == 1;
    bits[i] = set ? '1' : '0';
  }
  return Datum::String(bits);
}

Datum InvertBits(CallFrame& f) {
  std::string bits(f.arg(0).as_string());
  for (char& bit : bits) bit = bit == '0' ? '1' : '0';
  return Datum::String(bits);
}

template <bool kLeft>
Datum ShiftBits(CallFrame& f) {
  const std::string_view bits = f.arg(0).as_string();
  const int64_t by = f.arg(1).as_int();
  const std::string zeros(std::min(static_cast<size_t>(std::abs(by)), bits.size()), '0');
  if ((by >= 0) == kLeft) return Datum::String(std::string(bits.substr(zeros.size())) + zeros);
  return Datum::String(zeros + std::string(bits.substr(0, bits.size() - zeros.size())));
}

Datum ConcatBits(CallFrame& f) {
  return Give(f, ParseBits(std::string(f.arg(0).as_string()).append(f.arg(1).as_string())));
}

template <size_t kBitsPerUnit>
Datum LengthOfBits(CallFrame& f) {
  const size_t size = f.arg(0).as_string().size();
  return Datum::Int(static_cast<int64_t>((size + kBitsPerUnit - 1) / kBitsPerUnit));
}

Datum CountBits(CallFrame& f) {
  return Datum::Int(std::ranges::count(f.arg(0).as_string(), '1'));
}

Datum PositionOfBits(CallFrame& f) {
  const std::string_view bits = f.arg(0).as_string();
  const size_t at = bits.find(f.arg(1).as_string());
  return Datum::Int(at == std::string_view::npos || bits.empty() ? 0
                                                                 : static_cast<int64_t>(at) + 1);
}

Datum SubstringOfBits(CallFrame& f) {
  const std::string_view bits = f.arg(0).as_string();
  if (f.size > 2 && f.arg(2).as_int() < 0) {
    return f.Fail(errors::Make(sqlstate::kSubstringError, "negative substring length not allowed"));
  }
  const auto inside = [&](int64_t at) {
    return static_cast<size_t>(std::clamp<int64_t>(at - 1, 0, std::ssize(bits)));
  };
  const size_t begin = inside(f.arg(1).as_int());
  const size_t end = f.size > 2 ? inside(f.arg(1).as_int() + f.arg(2).as_int()) : bits.size();
  return Datum::String(bits.substr(begin, end - begin));
}

// overlay(bits, placed, start [, replaced])
Datum OverlayBits(CallFrame& f) {
  const std::string_view bits = f.arg(0).as_string();
  const int64_t start = f.arg(2).as_int() - 1;
  if (start < 0) {
    return f.Fail(errors::Make(sqlstate::kSubstringError, "negative substring length not allowed"));
  }
  const int64_t end = start + (f.size > 3 ? f.arg(3).as_int() : std::ssize(f.arg(1).as_string()));
  std::string changed(bits.substr(0, static_cast<size_t>(start)));
  changed.append(f.arg(1).as_string())
      .append(bits.substr(static_cast<size_t>(std::clamp<int64_t>(end, 0, std::ssize(bits)))));
  return Give(f, ParseBits(changed));
}

// get_bit with two arguments, set_bit with three.
Datum AccessBit(CallFrame& f) {
  const std::string_view bits = f.arg(0).as_string();
  const int64_t at = f.arg(1).as_int();
  if (at < 0 || at >= std::ssize(bits)) {
    return f.Fail(errors::Make(
        sqlstate::kArraySubscriptError,
        fmt::format("bit index {} out of valid range (0..{})", at, std::ssize(bits) - 1)));
  }
  if (f.size == 2) return Datum::Int(bits[static_cast<size_t>(at)] - '0');
  const int64_t bit = f.arg(2).as_int();
  if (bit != 0 && bit != 1) return f.Fail(errors::InvalidParameterValue("new bit must be 0 or 1"));
  std::string changed(bits);
  changed[static_cast<size_t>(at)] = bit == 0 ? '0' : '1';
  return Datum::String(changed);
}

Datum LsnDistance(CallFrame& f) {
  const uint64_t a = ToLsn(f.arg(0));
  const uint64_t b = ToLsn(f.arg(1));
  const std::string text = a >= b ? fmt::format("{}", a - b) : fmt::format("-{}", b - a);
  return Datum::FromNumeric(*Numeric::Parse(text));
}

// Steno has no single log: the position of a commit is its timestamp. The session keeps later
// commits above the result. Checks, join conditions and aggregates cannot wait for that.
Datum CurrentPosition(CallFrame& f) {
  if (f.context.host_calls == nullptr) {
    return FromLsn(f.context.session == nullptr ? 0 : f.context.session->HybridTime());
  }
  ReplicationCall call{.kind = ReplicationCall::Kind::kControlCheckpoint};
  if (AskHost(f, BoxedCall<ReplicationCall>(std::move(call))).is_null()) return Datum::Null();
  const SharedRows checkpoint = f.context.host_calls->Rows();
  return checkpoint == nullptr ? FromLsn(0) : checkpoint->front().front();
}
Datum NothingReplayed(CallFrame&) {
  return Datum::Null();
}

void AddLsnFunctions(FunctionList* out) {
  constexpr Volatility kVolatile = Volatility::kVolatile;
  out->push_back(Op("-", {kLsnType, kLsnType}, kNumeric, LsnDistance));
  out->push_back(Fn("pg_wal_lsn_diff", {kLsnType, kLsnType}, kNumeric, LsnDistance));
  for (const std::string_view name :
       {"pg_current_wal_lsn", "pg_current_wal_flush_lsn", "pg_current_wal_insert_lsn"}) {
    out->push_back(Fn(name, {}, kLsnType, CurrentPosition, kVolatile));
    out->back().calls_host = true;
  }
  for (const std::string_view name : {"pg_last_wal_receive_lsn", "pg_last_wal_replay_lsn"}) {
    out->push_back(Fn(name, {}, kLsnType, NothingReplayed, kVolatile));
  }
  out->push_back(Fn("pg_last_xact_replay_timestamp", {}, kTimestampTz, NothingReplayed, kVolatile));
}

}  // namespace

void AddBitFunctions(FunctionList* out) {
  out->push_back(Op("&", {kBitType, kBitType}, kBitType, CombineBits<'&'>, "&"));
  out->push_back(Op("|", {kBitType, kBitType}, kBitType, CombineBits<'|'>, "|"));
  out->push_back(Op("#", {kBitType, kBitType}, kBitType, CombineBits<'#'>, "#"));
  out->push_back(Op("~", {kBitType}, kBitType, InvertBits));
  out->push_back(Op("<<", {kBitType, kInt4}, kBitType, ShiftBits<true>));
  out->push_back(Op(">>", {kBitType, kInt4}, kBitType, ShiftBits<false>));
  out->push_back(Op("||", {kVarbitType, kVarbitType}, kVarbitType, ConcatBits));
  out->push_back(Fn("length", {kBitType}, kInt4, LengthOfBits<1>));
  out->push_back(Fn("bit_length", {kBitType}, kInt4, LengthOfBits<1>));
  out->push_back(Fn("octet_length", {kBitType}, kInt4, LengthOfBits<8>));
  out->push_back(Fn("bit_count", {kBitType}, kInt8, CountBits));
  out->push_back(Fn("position", {kBitType, kBitType}, kInt4, PositionOfBits));
  out->push_back(Fn("substring", {kBitType, kInt4}, kBitType, SubstringOfBits));
  out->push_back(Fn("substring", {kBitType, kInt4, kInt4}, kBitType, SubstringOfBits));
  out->push_back(Fn("overlay", {kBitType, kBitType, kInt4}, kBitType, OverlayBits));
  out->push_back(Fn("overlay", {kBitType, kBitType, kInt4, kInt4}, kBitType, OverlayBits));
  out->push_back(Fn("get_bit", {kBitType, kInt4}, kInt4, AccessBit));
  out->push_back(Fn("set_bit", {kBitType, kInt4, kInt4}, kBitType, AccessBit));
  AddLsnFunctions(out);
}

}  // namespace steno::sql
