#include "sql/binder/expr/domain.h"

#include <algorithm>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/define_expression.h"
#include "sql/binder/stored/table_oid.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/collate.h"
#include "sql/expr/eval.h"
#include "sql/expr/function.h"
#include "sql/parser/parser.h"
#include "sql/types/missing_types.h"
#include "sql/types/own_types.h"
#include "sql/types/text/collation_names.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

constexpr Type kCheckType{TypeId::kBool};

// `domain` `check`: which fails; without a check, that it is NULL.
ExprPtr Failure(const TypeDescriptor& domain, const std::string& check, Type result) {
  const Type text{TypeId::kText};
  const std::string schema = IsBuiltinDomain(domain.id) ? "information_schema." : "";
  return MakeFunction(FindFunctions("steno_domain_error")[0], result,
                      {MakeConstant(text, Datum::String(schema + QuoteIdentifier(domain.name))),
                       MakeConstant(text, Datum::String(check))});
}

ExprPtr IsFalse(ExprPtr condition) {
  auto out = std::make_shared<Expr>();
  out->kind = ExprKind::kIsBool;
  out->type = kCheckType;
  out->args = {std::move(condition)};
  return out;
}

// Pairs of a condition and the failure that it leads to. `value` stands for VALUE.
SqlResult<ExprList> Branches(const TypeDescriptor& domain, const ExprPtr& value, Type result,
                             CatalogView* view) {
  // The rules of the domains below it come first. The view keeps these alive.
  std::vector<const TypeDescriptor*> chain = {&domain};
  while (chain.back()->base_domain != 0 && !IsDomainArray(chain.back()->base_domain)) {
    const DescriptorId id = chain.back()->base_domain;
    ASSIGN_OR_RETURN(const TypePtr below, view->FindType(id));
    if (below == nullptr) return errors::UndefinedType(std::to_string(id));
    chain.push_back(below.get());
  }
  std::ranges::reverse(chain);
  ExprList branches;
  if (std::ranges::any_of(chain, &TypeDescriptor::not_null)) {
    branches.push_back(MakeIsNull(value));
    branches.push_back(Failure(domain, "", result));
  }
  for (const TypeDescriptor* const one : chain) {
    for (const TypeDescriptor::Check& check : one->checks) {
      ASSIGN_OR_RETURN(const ExprPtr holds, DomainCheckOf(*one, check, 0, view));
      branches.push_back(IsFalse(Rewrite(holds, [&](const ExprPtr& node) {
        // The check keeps its own collation, whatever that of the value is.
        const Collation rules = CollationOf(node->type.id);
        return node->kind == ExprKind::kColumn ? WithRules(value, rules) : nullptr;
      })));
      branches.push_back(Failure(domain, check.name, result));
    }
  }
  return branches;
}

ExprPtr Case(ExprList args, Type type, bool has_operand) {
  auto out = std::make_shared<Expr>();
  out->kind = ExprKind::kCase;
  out->type = type;
  out->args = std::move(args);
  out->flag = has_operand;
  return out;
}

// Without the rules of the value's parts.
SqlResult<ExprPtr> WithOwnChecks(ExprPtr value, const TypeDescriptor& domain, CatalogView* view) {
  const Type type = value->type;
  const ExprPtr tested = MakeCaseTest(type);
  ASSIGN_OR_RETURN(ExprList branches, Branches(domain, tested, type, view));
  if (branches.empty()) return value;
  branches.insert(branches.begin(), std::move(value));
  branches.push_back(tested);
  return Case(std::move(branches), type, /*has_operand=*/true);
}

// Returns null if it has been dropped, as the domain of a view's column may be.
SqlResult<TypePtr> TypeWithId(DescriptorId id, CatalogView* view) {
  TypePtr type = view->KnownType(id);
  if (type == nullptr) {
    ASSIGN_OR_RETURN(type, view->FindType(id));
  }
  return type;
}

SqlResult<ExprPtr> WithAllChecks(ExprPtr value, DescriptorId domain, CatalogView* view);

// Returns the domain of the elements, or 0. `domain` is that of the array, or 0.
SqlResult<DescriptorId> DomainOfElements(DescriptorId domain, CatalogView* view) {
  while (domain != 0 && !IsDomainArray(domain)) {
    ASSIGN_OR_RETURN(const TypePtr type, TypeWithId(domain, view));
    domain = type == nullptr ? 0 : type->base_domain;
  }
  return StoredDomainOf(domain);
}

// Checks the elements of an array or the fields of a row. Returns `value` if they have no rules.
SqlResult<ExprPtr> WithChecksOfParts(ExprPtr value, DescriptorId domain, CatalogView* view) {
  const Type type = value->type;
  ExprList args = {value};
  const auto add = [&](const ExprPtr& part, DescriptorId of) -> SqlStatus {
    ASSIGN_OR_RETURN(ExprPtr checked, WithAllChecks(part, of, view));
    if (checked != part) args.push_back(std::move(checked));
    return {};
  };
  TypePtr row;
  if (const TypeId item = IsTrueArray(type.id) ? ElementOf(type.id) : type.id; IsComposite(item)) {
    ASSIGN_OR_RETURN(row, TypeWithId(static_cast<DescriptorId>(EnumOf(item)), view));
    // A client can give any OID as the type of a parameter.
    if (row == nullptr) return UnknownTypeOid(static_cast<uint32_t>(type.id));
  }
  if (IsTrueArray(type.id)) {
    ASSIGN_OR_RETURN(const DescriptorId of, DomainOfElements(domain, view));
    RETURN_IF_ERROR(add(MakeCaseTest({ElementOf(type.id), type.typmod}), of));
  } else if (row != nullptr) {
    for (size_t i = 0; i < row->fields.size(); ++i) {
      auto field = std::make_shared<Expr>();
      field->kind = ExprKind::kField;
      field->type = row->fields[i].type;
      field->args = {MakeCaseTest(type)};
      field->index = static_cast<int>(i);
      RETURN_IF_ERROR(add(field, row->fields[i].domain));
    }
  }
  if (args.size() == 1) return value;
  auto out = std::make_shared<Expr>();
  out->kind = ExprKind::kCheckParts;
  out->type = type;
  out->args = std::move(args);
  return ExprPtr(std::move(out));
}

SqlResult<ExprPtr> WithAllChecks(ExprPtr value, DescriptorId domain, CatalogView* view) {
  ASSIGN_OR_RETURN(value, WithChecksOfParts(std::move(value), domain, view));
  if (domain == 0) return value;
  ASSIGN_OR_RETURN(const TypePtr type, TypeWithId(domain, view));
  if (type == nullptr) return value;
  return WithOwnChecks(std::move(value), *type, view);
}

// A constant that passes needs no check when it runs. One that fails raises its error only then,
// since a definition or a branch may never evaluate it.
ExprPtr CheckedEarly(ExprPtr value, ExprPtr checked, const FormatSettings& settings) {
  if (!IsConstant(*value) || VolatilityOf(*checked) != Volatility::kImmutable) return checked;
  EvalContext eval;
  eval.settings = &settings;
  return EvaluateConstant(*checked, eval).has_value() ? value : checked;
}

// Inside of such a CASE, VALUE would be taken for the operand.
bool HasCaseWithOperand(const Expr& check) {
  return AnyNode(check, [](const Expr& node) { return node.kind == ExprKind::kCase && node.flag; });
}

std::string NameOfCast(DescriptorId domain) {
  return TypeMarker(TypeId{StoredDomainOf(domain)}) + (IsDomainArray(domain) ? "[]" : "");
}

// Returns the checks with `value` in the place of what they were built for.
ExprPtr ChecksAround(const ExprPtr& checks, const ExprPtr& value) {
  if (checks->args.empty()) return value;
  auto out = std::make_shared<Expr>(*checks);
  out->type = value->type;
  out->args[0] = ChecksAround(checks->args[0], value);
  return out;
}

// The checks are bound once for a statement, which may coerce thousands of values.
SqlResult<ExprPtr> CheckedIn(BindContext& context, const ExprPtr& value, DescriptorId domain) {
  const std::pair key(domain, value->type.id);
  if (!context.domain_checks.contains(key)) {
    ASSIGN_OR_RETURN(ExprPtr checks,
                     WithAllChecks(MakeNull(Type{key.second}), domain, context.view));
    context.domain_checks.emplace(key, std::move(checks));
  }
  const ExprPtr checks = context.domain_checks.at(key);
  if (checks->args.empty()) return value;
  context.traits.Add(LookupsOf(*checks));
  auto checked = std::make_shared<Expr>(*ChecksAround(checks, value));
  checked->position = value->position;
  checked->collation = DeclaredTypeOf(*value).collation;
  // So that it prints as the cast that it is.
  if (domain != 0) checked->name = NameOfCast(domain);
  return CheckedEarly(value, std::move(checked), *context.settings);
}

// The checks of a domain include those of its fields, which must not run twice.
ExprPtr WithoutFieldChecks(const ExprPtr& value) {
  return value->kind == ExprKind::kCheckParts && value->name.empty() ? value->args[0] : value;
}

}  // namespace

TableDescriptor ValueTable(Type base) {
  TableDescriptor table;
  table.name = "domain";
  ColumnDescriptor& value = table.columns.emplace_back();
  value.id = 1;
  value.name = "value";
  value.type = base;
  if (CollationOf(base.id) == kCCollation) {
    value.type.id = WithCollation(base.id, RulesOfKeys(kCCollation));
    value.collation = kCCollationOid;
  }
  return table;
}

SqlStatus BindDomainCheck(const ast::Expr& expr, Type base, const FormatSettings& settings,
                          CatalogView* view, StoredSql* text) {
  TypeDescriptor domain{.base = base};
  domain.base_domain = kFirstUserId;  // any, so that VALUE has the collation of `base`
  ExpressionDefiner definer(DefinitionPlace::In(domain), settings, view);
  // Who defines it need not be able to compute it.
  definer.context().will_run = false;
  SqlResult<ExprPtr> checked = definer.Bind(expr, kCheckConstruct);
  if (checked.has_value()) checked = CoerceToBool(definer.context(), *checked, "CHECK");
  // As PostgreSQL, which points into CREATE TABLE alone.
  if (!checked.has_value()) return std::move(checked).error().At(0);
  const ExprPtr bound = *std::move(checked);
  ASSIGN_OR_RETURN(const StoredSql tree, definer.TreeOf(expr, bound));
  ASSIGN_OR_RETURN(*text, definer.ForCluster(tree));
  if (!HasCaseWithOperand(*bound)) return {};
  return errors::FeatureNotSupported(
      "CASE with an operand in the check of a domain is not supported");
}

SqlResult<ExprPtr> DomainCheckOf(const TypeDescriptor& domain, const TypeDescriptor::Check& check,
                                 int ordinal, CatalogView* view) {
  ConstraintDescriptor stored;
  stored.check_expr = check.expr;
  ASSIGN_OR_RETURN(ExprPtr bound, CheckOf(stored, ValueTable(TypeOfValueIn(domain)), view));
  if (HasCaseWithOperand(*bound)) {
    ASSIGN_OR_RETURN(bound, CheckWithCallsOf(stored, ValueTable(TypeOfValueIn(domain)), view));
  }
  return RemapColumns(bound, [&](int) { return ordinal; });
}

SqlResult<ExprPtr> CheckedValue(ExprPtr value, DescriptorId domain, const FormatSettings& settings,
                                CatalogView* view) {
  ASSIGN_OR_RETURN(ExprPtr checked, WithAllChecks(value, domain, view));
  return CheckedEarly(std::move(value), std::move(checked), settings);
}

SqlResult<ExprPtr> CoerceToDomain(BindContext& context, ExprPtr value, const DeclaredType& target) {
  // Input functions make composite values without checks, so their fields do not count as checked.
  const bool has_domain = value->domain == target.domain && value->kind != ExprKind::kField;
  if (target.domain != 0 && has_domain) return value;
  if (target.domain == 0) return CheckedFields(context, WithoutFieldChecks(value));
  if (context.view == nullptr) return errors::UndefinedType(std::to_string(target.domain));
  ASSIGN_OR_RETURN(value, CheckedIn(context, WithoutFieldChecks(value), target.domain));
  return WithDomain(std::move(value), target.domain);
}

SqlResult<ExprPtr> CoerceToColumn(BindContext& context, ExprPtr value,
                                  const ColumnDescriptor& column) {
  if (column.computed) return value;
  if (value->domain != 0) {
    const bool is_stored =
        value->kind == ExprKind::kColumn && context.columns.Get(value->index).table_id != 0;
    const bool is_check =
        (value->kind == ExprKind::kCase || value->kind == ExprKind::kCheckParts) &&
        value->name == NameOfCast(value->domain);
    if (!is_stored && !is_check) value = WithDomain(std::move(value), 0);
  }
  return CoerceToDomain(context, std::move(value), column.declared());
}

SqlResult<ExprPtr> CastToDomain(BindContext& context, const ExprPtr& value,
                                const TypeDescriptor& domain) {
  const ExprPtr& plain = WithoutFieldChecks(value);
  ASSIGN_OR_RETURN(ExprPtr checked, CheckedIn(context, plain, domain.id));
  if (checked != plain || !context.mode.prints()) return WithDomain(std::move(checked), domain.id);
  auto cast = std::make_shared<Expr>();
  cast->kind = ExprKind::kCheckParts;
  cast->type = plain->type;
  cast->domain = domain.id;
  cast->args = {plain};
  cast->name = NameOfCast(domain.id);
  return ExprPtr(std::move(cast));
}

SqlResult<ExprPtr> CheckedFields(BindContext& context, ExprPtr value) {
  const bool runs = context.view != nullptr && context.log == nullptr && !context.mode.prints();
  if (!runs || !IsOwnType(value->type.id) || IsNullConstant(*value)) return value;
  return CheckedIn(context, value, 0);
}

ExprPtr AsCondition(ExprPtr checked) {
  return Case({MakeIsNull(std::move(checked)), MakeBool(true), MakeBool(true)}, kCheckType,
              /*has_operand=*/false);
}

SqlResult<std::vector<CheckConstraint>> DomainChecksOf(const TableDescriptor& table,
                                                       const ColumnFilter& is_chosen,
                                                       CatalogView* view) {
  std::vector<CheckConstraint> checks;
  for (size_t i = 0; i < table.columns.size(); ++i) {
    const ColumnDescriptor& column = table.columns[i];
    if (column.domain == 0 && (view == nullptr || !IsOwnType(column.type.id))) continue;
    if (column.hidden || !is_chosen(column)) continue;
    if (view == nullptr) return errors::UndefinedType(std::to_string(column.domain));
    const ExprPtr value = MakeColumn(static_cast<int>(i), column.type, column.name);
    ASSIGN_OR_RETURN(ExprPtr checked, WithAllChecks(value, column.domain, view));
    // It fails by itself, so that the constraint's name does not show.
    if (checked != value) checks.push_back({column.name, AsCondition(std::move(checked))});
  }
  return checks;
}

ColumnDescriptor WithDomainDefault(const ColumnDescriptor& column, const CatalogView* view) {
  ColumnDescriptor out = column;
  const bool own = !column.default_expr.empty() || column.identity != 0 || column.domain == 0;
  if (own || view == nullptr) return out;
  if (const TypePtr domain = view->KnownType(column.domain))
    out.default_expr = domain->default_expr;
  return out;
}

}  // namespace steno::sql
