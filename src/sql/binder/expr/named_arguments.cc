// Named arguments in calls of built-in functions.
#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sql/binder/expr_binder.h"
#include "sql/binder/result_name.h"
#include "sql/expr/aggregate.h"
#include "sql/expr/function.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlStatus ExprBinder::CheckArgumentNames(const ast::FunctionCall& e) const {
  std::set<std::string_view> names;
  for (const ast::FunctionCall::Argument& arg : e.args) {
    if (arg.name.empty()) {
      if (names.empty()) continue;
      return errors::SyntaxError("positional argument cannot follow named argument",
                                 StartOf(*arg.value));
    }
    if (!names.insert(arg.name).second) {
      return errors::SyntaxError("argument name \"" + arg.name + "\" used more than once",
                                 e.position);
    }
  }
  const bool plain = e.over == nullptr && FindAggregates(e.name.back()).empty();
  if (names.empty() || plain) return {};
  return Unsupported("named arguments of aggregate and window functions are", e.position);
}

// The arguments in the order of the parameters, with the defaults of what is left out before the
// last one.
SqlResult<ExprList> ExprBinder::PlaceNamed(const ast::FunctionCall& e, const std::string& name,
                                           const ExprList& args) const {
  const bool named = !e.args.empty() && !e.args.back().name.empty();
  if (!named) return args;
  for (const FunctionDef* function : FindFunctions(name)) {
    const std::vector<std::string_view>& names = function->param_names;
    ExprList placed(function->params.size());
    size_t end = 0;
    bool fits = true;
    for (size_t i = 0; i < args.size() && fits; ++i) {
      const auto found = std::find(names.begin(), names.end(), e.args[i].name);
      const bool by_position = e.args[i].name.empty();
      const auto at = by_position ? i : static_cast<size_t>(found - names.begin());
      fits = (by_position || found != names.end()) && at < placed.size() && placed[at] == nullptr;
      if (!fits) break;
      placed[at] = args[i];
      end = std::max(end, at + 1);
    }
    placed.resize(end);
    const size_t first_default = function->params.size() - function->defaults.size();
    for (size_t i = 0; i < end && fits; ++i) {
      if (placed[i] != nullptr) continue;
      fits = i >= first_default;
      if (!fits) break;
      placed[i] = MakeConstant(Type{TypeId::kUnknown},
                               Datum::String(function->defaults[i - first_default]));
    }
    if (fits) return placed;
  }
  std::string signature = name + "(";
  for (size_t i = 0; i < args.size(); ++i) {
    const std::string& argument = e.args[i].name;
    signature += (i > 0 ? ", " : "") + argument + (argument.empty() ? "" : " => ") +
                 FormatType(args[i]->type.id);
  }
  return errors::UndefinedFunction(signature + ")").At(e.position);
}

}  // namespace steno::sql
