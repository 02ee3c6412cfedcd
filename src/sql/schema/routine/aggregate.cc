#include "sql/schema/routine/aggregate.h"

#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/routine/support_function.h"
#include "sql/types/coercion.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

SqlError BadAggregate(std::string message) {
  return errors::Make("42P13", std::move(message));
}

// Some options only describe faster ways to the same result, which are not taken.
SqlStatus CheckOtherOptions(const std::vector<ast::Option>& options, const SchemaContext& context) {
  constexpr std::string_view kUsed[] = {"sfunc",           "finalfunc",       "combinefunc",
                                        "initcond",        "parallel",        "sspace",
                                        "finalfunc_extra", "finalfunc_modify"};
  for (const ast::Option& option : options) {
    if (std::ranges::count(kUsed, option.name) > 0) continue;
    if (option.name == "hypothetical") {
      return BadAggregate("only ordered-set aggregates can be hypothetical");
    }
    context.notice("WARNING", errors::Make("01000", fmt::format("aggregate attribute \"{}\" has no "
                                                                "effect and is not stored",
                                                                option.name)));
  }
  return {};
}

SqlStatus DefineStep(const ast::Option& sfunc, const std::vector<TypeId>& types, CatalogView* view,
                     Routine::Aggregate* aggregate) {
  ASSIGN_OR_RETURN(const SupportFunction step, FindSupport(sfunc.list, types, view));
  const TypeId state = types[0];
  if (step.result != state && !(IsPolymorphic(step.result) && IsPolymorphic(state))) {
    return errors::DatatypeMismatch(fmt::format("return type of transition function {} is not {}",
                                                sfunc.list.back(), FormatType(state)));
  }
  const bool first_is_state = types.size() > 1 && types[1] == state;
  if (step.function.strict && !aggregate->initial.has_value() && !first_is_state) {
    return BadAggregate(
        "must not omit initial value when transition function is strict and transition type is "
        "not compatible with input type");
  }
  aggregate->step = step.function;
  return {};
}

}  // namespace

SqlStatus DefineAggregate(const std::vector<ast::Option>& options, Type state,
                          const SchemaContext& context, Routine* routine) {
  for (const Routine::Parameter& parameter : routine->parameters) {
    if (parameter.mode == 'v')
      return errors::FeatureNotSupported("VARIADIC aggregates are not supported");
    if (parameter.mode != 'i') {
      return errors::FeatureNotSupported("aggregates cannot have output arguments");
    }
  }
  const ast::Option* const sfunc = FindOption(options, "sfunc");
  if (sfunc == nullptr || sfunc->list.empty())
    return BadAggregate("aggregate sfunc must be specified");
  std::vector<TypeId> types = InputIds(*routine);
  if (IsPolymorphic(state.id) && std::ranges::none_of(types, IsPolymorphic)) {
    return BadAggregate("cannot determine transition data type");
  }
  types.insert(types.begin(), state.id);
  Routine::Aggregate& aggregate = routine->aggregate.emplace(Routine::Aggregate{});
  aggregate.state = routine->result = state;
  routine->volatility = 'i';
  if (const ast::Option* const initial = FindOption(options, "initcond")) {
    aggregate.initial = initial->text;
    if (!IsPolymorphic(state.id))
      RETURN_IF_ERROR(TextIn(state, initial->text, *context.eval->settings));
  }
  RETURN_IF_ERROR(DefineStep(*sfunc, types, context.view, &aggregate));
  if (const ast::Option* const option = FindOption(options, "finalfunc");
      option && !option->list.empty()) {
    const ast::Option* const extra = FindOption(options, "finalfunc_extra");
    aggregate.finish_takes_arguments = extra != nullptr && extra->text != "false";
    if (!aggregate.finish_takes_arguments) types.resize(1);
    ASSIGN_OR_RETURN(const SupportFunction finish, FindSupport(option->list, types, context.view));
    aggregate.finish = finish.function;
    routine->result = Type{finish.result};
  }
  if (IsPolymorphic(routine->result.id) &&
      std::ranges::none_of(InputIds(*routine), IsPolymorphic)) {
    return BadAggregate("cannot determine result data type");
  }
  if (const ast::Option* const option = FindOption(options, "combinefunc");
      option && !option->list.empty()) {
    ASSIGN_OR_RETURN(const SupportFunction combine,
                     FindSupport(option->list, {state.id, state.id}, context.view));
    aggregate.combine = combine.function;
  }
  if (const ast::Option* const option = FindOption(options, "parallel")) {
    ast::Option parallel = *option;
    parallel.text = absl::AsciiStrToLower(parallel.text);
    RETURN_IF_ERROR(SetRoutineOption(parallel, routine, context));
  }
  return CheckOtherOptions(options, context);
}

}  // namespace steno::sql
