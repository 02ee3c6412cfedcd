// What CREATE and ALTER FUNCTION set.
#include "absl/strings/match.h"
#include "sql/expr/function_host.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/routine/routine_body.h"
#include "sql/schema/routine/routines.h"
#include "sql/types/added_types.h"
#include "sql/types/errors.h"

namespace steno::sql {

Task<SqlStatus> CheckMaySetOptions(const std::vector<ast::Option>* options,
                                   SchemaContext* context) {
  for (const ast::Option& option : *options) {
    if (option.name != "leakproof" || option.text != "true") continue;
    CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
    if (roles->IsSuperuser(context->scope.user)) break;
    co_return errors::InsufficientPrivilege("only superuser can define a leakproof function");
  }
  co_return SqlStatus();
}

SqlStatus SetRoutineOption(const ast::Option& option, Routine* routine,
                           const SchemaContext& context) {
  if (option.name == "volatility") {
    routine->volatility = option.text[0];
  } else if (option.name == "strict") {
    routine->strict = option.text == "true";
  } else if (option.name == "leakproof") {
    routine->leakproof = option.text == "true";
  } else if (option.name == "security_definer") {
    routine->security_definer = option.text == "true";
  } else if (option.name == "parallel") {
    const bool known =
        option.text == "safe" || option.text == "unsafe" || option.text == "restricted";
    if (!known) {
      return errors::SyntaxError("parameter \"parallel\" must be SAFE, RESTRICTED, or UNSAFE", 0);
    }
    routine->parallel = option.text[0];
  } else if (option.name == "cost") {
    routine->cost = option.text;
  } else if (option.name == "rows") {
    if (!routine->returns_set && routine->oid != 0) {
      return errors::InvalidParameterValue(
          "ROWS is not applicable when function does not return a set");
    }
    routine->rows = option.text;
  } else if (option.name == "set") {
    if (option.list.empty()) {
      routine->settings.clear();
      return {};
    }
    std::erase_if(routine->settings, [&](const auto& setting) {
      return absl::EqualsIgnoreCase(setting.first, option.list[0]);
    });
    if (option.list.size() > 1) routine->settings.emplace_back(option.list[0], option.list[1]);
    if (option.text != "current") return {};
    const auto value = context.eval->session->setting(option.list[0]);
    if (!value.has_value()) {
      return errors::Make(sqlstate::kUndefinedObject,
                          "unrecognized configuration parameter \"" + option.list[0] + "\"");
    }
    routine->settings.emplace_back(option.list[0], *value);
  }
  return {};
}

plpgsql::Signature SignatureOfBody(const Routine& routine, std::string_view name) {
  plpgsql::Signature signature;
  signature.name = name;
  signature.returns_set = routine.returns_set;
  signature.returns_value = routine.result.id != TypeId::kVoid;
  if (routine.result.id == kEventTriggerType) {
    signature.variables = {"tg_event", "tg_tag"};
    signature.returns_value = false;
    return signature;
  }
  if (routine.result.id == TypeId::kTrigger) {
    signature.variables = {"new",      "old",      "tg_name",    "tg_when",       "tg_level",
                           "tg_op",    "tg_relid", "tg_relname", "tg_table_name", "tg_table_schema",
                           "tg_nargs", "tg_argv"};
    return signature;
  }
  for (const Routine::Parameter& parameter : routine.parameters) {
    signature.variables.push_back(parameter.name);
    if (parameter.mode == 'o' || parameter.mode == 'b' || parameter.mode == 't') {
      signature.returns_value = false;
    }
  }
  return signature;
}

}  // namespace steno::sql
