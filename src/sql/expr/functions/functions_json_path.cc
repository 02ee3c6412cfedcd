// jsonb_path_query() and its kin, @? and @@.
#include <string>
#include <utility>

#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/json/json_path.h"

namespace steno::sql {
namespace {

using enum TypeId;

// function(document, path [, variables [, silent]])
Datum VariablesOf(const CallFrame& f) {
  return f.size > 2 ? f.arg(2) : Datum::String("{}");
}
bool IsSilent(const CallFrame& f) {
  return f.size > 3 && f.arg(3).as_bool();
}
// Only the functions named *_tz may depend on the session's zone.
const FormatSettings* ZoneFor(const CallFrame& f) {
  return f.call != nullptr && f.call->function->name.ends_with("_tz") ? f.context.settings
                                                                      : nullptr;
}

Datum Exists(CallFrame& f) {
  return Give(f, JsonPathExists(f.arg(0), f.arg(1), VariablesOf(f), IsSilent(f), ZoneFor(f)));
}
Datum Match(CallFrame& f) {
  return Give(f, JsonPathMatch(f.arg(0), f.arg(1), VariablesOf(f), IsSilent(f), ZoneFor(f)));
}
Datum ExistsOperator(CallFrame& f) {
  return Give(f, JsonPathExists(f.arg(0), f.arg(1), VariablesOf(f), /*silent=*/true, nullptr));
}
Datum MatchOperator(CallFrame& f) {
  return Give(f, JsonPathMatch(f.arg(0), f.arg(1), VariablesOf(f), /*silent=*/true, nullptr));
}

SqlResult<Datum> FirstOf(const CallFrame& f) {
  ASSIGN_OR_RETURN(const std::vector<Datum> items,
                   JsonPathQuery(f.arg(0), f.arg(1), VariablesOf(f), IsSilent(f), ZoneFor(f)));
  return items.empty() ? Datum::Null() : items[0];
}
SqlResult<Datum> ArrayOfAll(const CallFrame& f) {
  ASSIGN_OR_RETURN(const std::vector<Datum> items,
                   JsonPathQuery(f.arg(0), f.arg(1), VariablesOf(f), IsSilent(f), ZoneFor(f)));
  std::string out = "[";
  for (const Datum& item : items) {
    if (out.size() > 1) out += ", ";
    out += item.as_string();
  }
  return Datum::String(out + "]");
}
Datum QueryFirst(CallFrame& f) {
  return Give(f, FirstOf(f));
}
Datum QueryArray(CallFrame& f) {
  return Give(f, ArrayOfAll(f));
}

class Items final : public SetGenerator {
 public:
  explicit Items(std::vector<Datum> items) : items_(std::move(items)) {}
  SqlResult<bool> Next(Row* row) override {
    if (next_ == items_.size()) return false;
    row->push_back(std::move(items_[next_++]));
    return true;
  }

 private:
  std::vector<Datum> items_;
  size_t next_ = 0;
};

std::unique_ptr<SetGenerator> Query(CallFrame& f) {
  SqlResult<std::vector<Datum>> items =
      JsonPathQuery(f.arg(0), f.arg(1), VariablesOf(f), IsSilent(f), ZoneFor(f));
  if (!items.has_value()) {
    f.Fail(std::move(items).error());
    return nullptr;
  }
  return std::make_unique<Items>(*std::move(items));
}

}  // namespace

void AddJsonPathFunctions(FunctionList* out) {
  const auto add = [&](std::string_view name, std::string_view with_zone, TypeId result,
                       Kernel kernel) {
    FunctionDef def = Fn(name, {kJsonb, kJsonPath, kJsonb, kBool}, result, kernel);
    def.param_names = {"target", "path", "vars", "silent"};
    def.defaults = {"{}", "false"};
    if (kernel == nullptr) def.set_kernel = Query;
    out->push_back(def);
    def.name = with_zone;
    def.volatility = Volatility::kStable;
    out->push_back(std::move(def));
  };
  add("jsonb_path_exists", "jsonb_path_exists_tz", kBool, Exists);
  add("jsonb_path_match", "jsonb_path_match_tz", kBool, Match);
  add("jsonb_path_query_first", "jsonb_path_query_first_tz", kJsonb, QueryFirst);
  add("jsonb_path_query_array", "jsonb_path_query_array_tz", kJsonb, QueryArray);
  add("jsonb_path_query", "jsonb_path_query_tz", kJsonb, nullptr);
  out->push_back(Op("@?", {kJsonb, kJsonPath}, kBool, ExistsOperator));
  out->push_back(Op("@@", {kJsonb, kJsonPath}, kBool, MatchOperator));
}

}  // namespace steno::sql
