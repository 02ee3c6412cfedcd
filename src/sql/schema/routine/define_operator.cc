// The attributes of CREATE OPERATOR and ALTER OPERATOR.
#include <fmt/format.h>

#include <algorithm>

#include "sql/binder/expr/user_operators.h"
#include "sql/catalog/describe/system_objects.h"
#include "sql/expr/function.h"
#include "sql/schema/routine/definitions.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// They tell PostgreSQL's planner about an operator. Here they are only checked and shown.
struct PlannerAttribute {
  std::string_view name;
  std::string_view ability;  // completes "only binary operators can"
  bool needs_binary;
  bool needs_boolean;
  // It has one of these.
  std::string OperatorDefinition::* text = nullptr;
  bool OperatorDefinition::* flag = nullptr;
};
constexpr PlannerAttribute kPlannerAttributes[] = {
    {"commutator", "have commutators", true, false, &OperatorDefinition::commutator},
    {"negator", "have negators", false, true, &OperatorDefinition::negator},
    {"restrict", "have restriction selectivity", false, true,
     &OperatorDefinition::restrict_estimator},
    {"join", "have join selectivity", true, true, &OperatorDefinition::join_estimator},
    {"merges", "merge join", true, true, nullptr, &OperatorDefinition::merges},
    {"hashes", "hash", true, true, nullptr, &OperatorDefinition::hashes}};

SqlError BadOperator(std::string message) {
  return errors::Make(sqlstate::kInvalidFunctionDefinition, std::move(message));
}

// Returns "" for an attribute that is turned off.
SqlResult<std::string> PlannerAttributeValue(const ast::Option& option) {
  const ast::Names name = NameInOption(option);
  std::string value = name.empty() ? "" : name.back();
  if (option.name == "merges" || option.name == "hashes") {
    return std::string(value == "false" || value == "off" || value == "0" ? "" : "true");
  }
  if (option.name == "commutator" || option.name == "negator") {
    if (!value.empty() && value.find_first_not_of("+-*/<>=~!@#%^&|`?") == value.npos) return value;
    return errors::Make("42602", fmt::format("\"{}\" is not a valid operator name", value));
  }
  if (value.empty() || value == "none") return std::string();
  const bool is_join = option.name == "join";
  if (value.ends_with("sel") && value.ends_with("joinsel") == is_join &&
      FindSystemFunction(std::string_view(value)) != nullptr)
    return value;
  return errors::UndefinedFunction(value + (is_join
                                                ? "(internal, oid, internal, smallint, internal)"
                                                : "(internal, oid, internal, integer)"));
}

SqlStatus SetPlannerAttribute(const PlannerAttribute& attribute, const ast::Option& option,
                              std::string_view name, OperatorDefinition* op) {
  ASSIGN_OR_RETURN(std::string value, PlannerAttributeValue(option));
  if (!value.empty() && attribute.needs_binary && op->operands.size() != 2) {
    return BadOperator(fmt::format("only binary operators can {}", attribute.ability));
  }
  if (!value.empty() && attribute.needs_boolean && op->result.type.id != TypeId::kBool) {
    return BadOperator(fmt::format("only boolean operators can {}", attribute.ability));
  }
  if (option.name == "negator" && value == name)
    return BadOperator("operator cannot be its own negator or sort operator");
  if (attribute.flag != nullptr) {
    op->*attribute.flag = !value.empty();
  } else {
    op->*attribute.text = std::move(value);
  }
  return {};
}

// 0A000 for an operator that PostgreSQL would prefer to a built-in one, but the binder would not.
SqlStatus CheckOperatorIsReachable(const std::string& name, const OperatorDefinition& op) {
  const std::vector<TypeId> types = BaseTypes(op.operands);
  if (std::ranges::any_of(types, IsPolymorphic)) return {};
  const SqlResult<ResolvedCall> builtin = ResolveOperatorCall(name, types);
  if (!builtin.has_value()) return {};
  const bool has_domain = types != DeclaredTypes(op.operands);
  if (!has_domain && (builtin->function->params == types || !IsSettledOperator(name, types)))
    return {};
  return Unsupported(fmt::format("operator {}{}", name, OperandsText(op)))
      .WithDetail(
          "A built-in operator of that name takes these types, or those that they are based on.");
}

SqlStatus SetOperatorFunction(const std::vector<ast::Option>& options, CatalogView* view,
                              OperatorDefinition* op) {
  const ast::Option* option = FindOption(options, "function");
  if (option == nullptr) option = FindOption(options, "procedure");
  if (option == nullptr || NameInOption(*option).empty())
    return BadOperator("operator function must be specified");
  ASSIGN_OR_RETURN(const SupportFunction found,
                   FindImplementation(NameInOption(*option), DeclaredTypes(op->operands), view));
  op->function = found.function.name;
  op->result = {Type{found.result}};
  if (found.all != nullptr) {
    const Routine& function = *found.all->Find(found.function.oid);
    op->result = {function.result, function.result_row_of};
  }
  return CheckMayExecuteSupport(found, view);
}

}  // namespace

SqlStatus ApplyToDefinition(const ast::DefinitionStatement& statement, CatalogView* view,
                            OperatorDefinition* op, Warnings* warnings) {
  const bool creates = statement.op == ast::DefinitionStatement::Op::kCreate;
  const std::string& name = statement.objects[0].name.name;
  if (creates) {
    RETURN_IF_ERROR(SetOperatorFunction(statement.options, view, op));
    RETURN_IF_ERROR(CheckOperatorIsReachable(name, *op));
  }
  for (const ast::Option& option : statement.options) {
    const auto* const known = std::ranges::find(kPlannerAttributes, std::string_view(option.name),
                                                &PlannerAttribute::name);
    if (known != std::end(kPlannerAttributes)) {
      RETURN_IF_ERROR(SetPlannerAttribute(*known, option, name, op));
      continue;
    }
    const bool is_fixed = option.name == "function" || option.name == "procedure" ||
                          option.name == "leftarg" || option.name == "rightarg";
    SqlError error =
        errors::SyntaxError(fmt::format("operator attribute \"{}\" {}", option.name,
                                        is_fixed ? "cannot be changed" : "not recognized"),
                            0);
    if (!creates) return error;
    if (!is_fixed) warnings->push_back(std::move(error));
  }
  return {};
}

}  // namespace steno::sql
