#include "sql/binder/upgrade/old_patterns.h"

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "sql/expr/functions/pattern_calls.h"
#include "sql/types/upgrade/pattern_changes.h"

namespace steno::sql {
namespace {

SqlResult<bool> FollowsOldPatterns(const BindContext& context) {
  if (context.view == nullptr) return false;
  ASSIGN_OR_RETURN(const ClusterFormat format, context.view->Format());
  return format < ClusterFormat::kNinth;
}

// The text may be stored, as an expression or as a query.
bool MayDefinePattern(const BindContext& context) {
  return context.mode.purpose == TextMode::Purpose::kDefine || context.resolutions != nullptr ||
         context.log != nullptr;
}

std::optional<std::string_view> ConstantTextOf(const Expr& e) {
  if (!IsConstant(e) || e.value.is_null() || e.type.id == TypeId::kInt4 || IsTrueArray(e.type.id)) {
    return std::nullopt;
  }
  return e.value.as_string();
}

}  // namespace

SqlStatus ChoosePatternRules(const BindContext& context, ResolvedCall* call, ExprList* args) {
  const FunctionDef* const twin = WithOldPatterns(call->function);
  if (twin == nullptr) return {};
  const std::optional<PatternCall> shape = PatternCallOf(twin->name, args->size());
  ASSIGN_OR_RETURN(const bool follows_old, FollowsOldPatterns(context));
  if (follows_old) call->function = twin;
  // With three arguments, substring() takes the syntax of SIMILAR TO.
  if (follows_old || !shape.has_value() || (twin->name == "substring" && args->size() == 3)) {
    return {};
  }
  const bool is_stored = context.mode.in_stored_text;
  const std::optional<std::string_view> written = ConstantTextOf(*(*args)[1]);
  if (!written.has_value() || (!is_stored && !MayDefinePattern(context))) return {};
  const std::string_view flags =
      shape->flags.has_value() ? ConstantTextOf(*(*args)[*shape->flags]).value_or("") : "";
  if (!is_stored) return CheckNotOnlyOldPattern(*written, flags);
  const std::string pattern = WithWordBoundaries(*written, flags);
  if (!CheckNotOnlyOldPattern(pattern, flags).has_value()) {
    call->function = twin;
  } else if (pattern != *written) {
    auto constant = std::make_shared<Expr>(*(*args)[1]);
    constant->value = Datum::String(pattern);
    (*args)[1] = std::move(constant);
  }
  return {};
}

SqlResult<bool> TakesUntypedPositions(const BindContext& context, const ExprList& args) {
  if (args.size() != 3 || args[1]->type.id != TypeId::kUnknown ||
      args[2]->type.id != TypeId::kUnknown) {
    return false;
  }
  const Datum& length = args[2]->value;
  if (!length.is_null() &&
      length.as_string().find_first_of("0123456789") == std::string_view::npos) {
    return false;
  }
  if (context.mode.in_stored_text) return true;
  return FollowsOldPatterns(context);
}

}  // namespace steno::sql
