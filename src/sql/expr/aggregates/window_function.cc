#include "sql/expr/aggregates/window_function.h"

#include <algorithm>
#include <optional>
#include <string>

#include "sql/types/coercion.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using enum TypeId;

SqlResult<Datum> RowNumber(const WindowRow& row) {
  return Datum::Int(row.row + 1);
}
SqlResult<Datum> Rank(const WindowRow& row) {
  return Datum::Int(row.peers_begin + 1);
}
SqlResult<Datum> DenseRank(const WindowRow& row) {
  return Datum::Int(row.peer_group + 1);
}
SqlResult<Datum> PercentRank(const WindowRow& row) {
  if (row.partition_rows <= 1) return Datum::Double(0);
  return Datum::Double(static_cast<double>(row.peers_begin) /
                       static_cast<double>(row.partition_rows - 1));
}
SqlResult<Datum> CumeDist(const WindowRow& row) {
  return Datum::Double(static_cast<double>(row.peers_end) /
                       static_cast<double>(row.partition_rows));
}

// Buckets of sizes that differ by one at most, the larger ones first.
SqlResult<Datum> Ntile(const WindowRow& row) {
  ASSIGN_OR_RETURN(const Datum argument, row.argument(0, 0));
  if (argument.is_null()) return Datum();
  const int64_t buckets = argument.as_int();
  if (buckets <= 0) {
    return errors::Make("22014", "argument of ntile must be greater than zero");
  }
  const int64_t size = row.partition_rows / buckets;
  const int64_t larger = row.partition_rows % buckets;
  const int64_t rows_in_larger = larger * (size + 1);
  if (row.row < rows_in_larger) return Datum::Int(row.row / (size + 1) + 1);
  return Datum::Int(larger + (row.row - rows_in_larger) / size + 1);
}

// lag and lead: value [, offset [, otherwise]].
template <int kSign, int kArguments>
SqlResult<Datum> Shifted(const WindowRow& row) {
  int64_t offset = 1;
  if constexpr (kArguments > 1) {
    ASSIGN_OR_RETURN(const Datum given, row.argument(1, row.row));
    if (given.is_null()) return Datum();
    offset = given.as_int();
  }
  const int64_t at = row.row + kSign * offset;
  if (at >= 0 && at < row.partition_rows) return row.argument(0, at);
  if constexpr (kArguments > 2) return row.argument(2, row.row);
  return Datum();
}

SqlResult<Datum> FirstValue(const WindowRow& row) {
  if (row.frame_rows == 0) return Datum();
  return row.argument(0, row.frame_row(0));
}
SqlResult<Datum> LastInFrame(const WindowRow& row) {
  if (row.frame_rows == 0) return Datum();
  return row.argument(0, row.frame_row(row.frame_rows - 1));
}
SqlResult<Datum> NthValue(const WindowRow& row) {
  ASSIGN_OR_RETURN(const Datum n, row.argument(1, row.row));
  if (n.is_null()) return Datum();
  if (n.as_int() <= 0) {
    return errors::Make("22016", "argument of nth_value must be greater than zero");
  }
  if (n.as_int() > row.frame_rows) return Datum();
  return row.argument(0, row.frame_row(n.as_int() - 1));
}

constexpr uint32_t kFirstOid = 15780;

const std::vector<WindowFunctionDef>& Definitions() {
  static const auto* const definitions = [] {
    auto* out = new std::vector<WindowFunctionDef>{
        {"row_number", {}, kInt8, RowNumber},
        {"rank", {}, kInt8, Rank},
        {"dense_rank", {}, kInt8, DenseRank},
        {"percent_rank", {}, kFloat8, PercentRank},
        {"cume_dist", {}, kFloat8, CumeDist},
        {"ntile", {kInt4}, kInt4, Ntile},
        {"lag", {kAnyElement}, kAnyElement, Shifted<-1, 1>},
        {"lag", {kAnyElement, kInt4}, kAnyElement, Shifted<-1, 2>},
        {"lag", {kAnyCompatible, kInt4, kAnyCompatible}, kAnyCompatible, Shifted<-1, 3>},
        {"lead", {kAnyElement}, kAnyElement, Shifted<1, 1>},
        {"lead", {kAnyElement, kInt4}, kAnyElement, Shifted<1, 2>},
        {"lead", {kAnyCompatible, kInt4, kAnyCompatible}, kAnyCompatible, Shifted<1, 3>},
        {"first_value", {kAnyElement}, kAnyElement, FirstValue, true},
        {"last_value", {kAnyElement}, kAnyElement, LastInFrame, true},
        {"nth_value", {kAnyElement, kInt4}, kAnyElement, NthValue, true}};
    uint32_t oid = kFirstOid;
    for (WindowFunctionDef& def : *out) def.oid = oid++;
    return out;
  }();
  return *definitions;
}

}  // namespace

std::span<const WindowFunctionDef> AllWindowFunctions() {
  return Definitions();
}

bool IsWindowFunction(std::string_view name) {
  return std::ranges::any_of(Definitions(), [&](const auto& def) { return def.name == name; });
}

SqlResult<ResolvedWindowFunction> ResolveWindowFunction(std::string_view name,
                                                        std::span<const TypeId> arguments) {
  std::vector<const WindowFunctionDef*> fitting;
  std::vector<std::span<const TypeId>> candidates;
  for (const WindowFunctionDef& def : Definitions()) {
    if (def.name != name || def.params.size() != arguments.size()) continue;
    fitting.push_back(&def);
    candidates.emplace_back(def.params);
  }
  std::string signature = std::string(name) + "(";
  for (size_t i = 0; i < arguments.size(); ++i) {
    signature += (i > 0 ? ", " : "") + FormatType(arguments[i]);
  }
  const OverloadResult found = ResolveOverload(arguments, candidates);
  if (found.outcome != OverloadOutcome::kFound) return errors::UndefinedFunction(signature + ")");
  const WindowFunctionDef* def = fitting[found.index];
  std::optional<ConcreteSignature> concrete = BindPolymorphic(def->params, def->result, arguments);
  if (!concrete.has_value()) {
    return errors::DatatypeMismatch(
        "could not determine polymorphic type because input has type unknown");
  }
  return ResolvedWindowFunction{def, std::move(concrete->parameters), concrete->result};
}

}  // namespace steno::sql
