// IS JSON, and the constructors and aggregates of SQL/JSON.
#include "sql/binder/expr/bind_json.h"

#include <algorithm>

#include "sql/binder/coerce.h"
#include "sql/binder/routine/reserved_calls.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/upgrade/stored_names.h"
#include "sql/catalog/stored_query.h"

namespace steno::sql {
namespace {

bool IsJsonType(TypeId type) {
  return type == TypeId::kJson || type == TypeId::kJsonb;
}

// Whether the JSON of such a value may depend on the session's settings.
bool HasUnstableJson(TypeId type) {
  if (IsTrueArray(type)) return HasUnstableJson(ElementOf(type));
  return IsDatetime(type) || IsComposite(type) || IsReg(type);
}

JsonOptions ConstructorOptions(const ast::JsonClauses& clauses, bool object) {
  using Nulls = ast::JsonClauses::Nulls;
  return {.absent_on_null =
              clauses.nulls == Nulls::kDefault ? !object : clauses.nulls == Nulls::kAbsent,
          .unique_keys = clauses.unique_keys};
}

}  // namespace

bool MayBeSqlJson(const ast::FunctionCall& e) {
  if (e.json != nullptr) return true;
  const std::string& name = e.name.back();
  const auto is_named = [](const ast::FunctionCall::Argument& arg) { return !arg.name.empty(); };
  if (!name.starts_with("json_") || (e.name.size() > 1 && !IsBuiltInSchema(e.name[0])) || e.star ||
      e.distinct || e.variadic || e.within_group || std::ranges::any_of(e.args, is_named)) {
    return false;
  }
  const size_t count = e.args.size();
  if (name == "json_arrayagg") return count == 1;
  if (e.filter != nullptr || e.over != nullptr || !e.order_by.empty()) return false;
  if (name == "json_scalar" || name == "json_serialize") return count == 1;
  if (name == "json_exists" || name == "json_value" || name == "json_query") return count == 2;
  return name == "json_array" || (name == "json_object" && count == 0);
}

const ast::JsonClauses& JsonClausesOf(const ast::FunctionCall& e) {
  static const auto* const none = new ast::JsonClauses();
  return e.json == nullptr ? *none : *e.json;
}

bool HoldsJsonText(TypeId type) {
  return IsJsonType(type) || IsStringType(type) || type == TypeId::kBytea;
}

ExprPtr MakeJsonCall(JsonConstruct construct, Type type, ExprList args, int position) {
  const bool queries = construct == JsonConstruct::kQuery;
  const ExprList& converted = queries ? args[1]->args : args;
  const auto is_unstable = [](const ExprPtr& e) { return HasUnstableJson(e->type.id); };
  const bool stable = std::ranges::any_of(converted, is_unstable) ||
                      (queries && !IsConstant(*args[kFirstJsonStep + kStepPath]));
  return MakeFunction(JsonFunction(construct, stable), type, std::move(args), position);
}

SqlResult<ExprPtr> JsonBinder::Test(const ast::IsTest& e) {
  ASSIGN_OR_RETURN(ExprPtr operand, exprs_.BindTyped(*e.operand));
  if (!HoldsJsonText(operand->type.id)) {
    return errors::DatatypeMismatch("cannot use type " + FormatType(operand->type.id) +
                                    " in IS JSON predicate");
  }
  const JsonOptions options{.test = e.test, .unique_keys = e.unique_keys};
  ExprPtr test = MakeJsonCall(JsonConstruct::kTest, Type{TypeId::kBool},
                              {std::move(operand), options.ToExpr()}, e.position);
  return e.negated ? MakeNot(std::move(test)) : test;
}

SqlResult<ExprPtr> JsonBinder::Call(const ast::FunctionCall& e) {
  static constexpr std::pair<std::string_view, JsonConstruct> kConstructors[] = {
      {"json", JsonConstruct::kParse},
      {"json_scalar", JsonConstruct::kScalar},
      {"json_serialize", JsonConstruct::kSerialize},
      {"json_object", JsonConstruct::kObject},
      {"json_array", JsonConstruct::kArray}};
  for (const auto& [name, construct] : kConstructors) {
    if (e.name.back() == name) return Constructor(e, construct);
  }
  return IsJsonTable(e) ? Table(e) : Query(e);
}

SqlResult<ResolvedAggregate> JsonBinder::Aggregate(const ast::FunctionCall& e, ExprList* args) {
  const bool object = args->size() == 2;
  for (size_t i = 0; i < args->size(); ++i) {
    ASSIGN_OR_RETURN((*args)[i], Formatted((*args)[i], e.args[i].format));
  }
  ASSIGN_OR_RETURN(const Type type, ConstructedType(JsonClausesOf(e), *args, e.position));
  args->push_back(MakeNull(type));
  args->push_back(ConstructorOptions(JsonClausesOf(e), object).ToExpr());
  return ResolvedAggregate{JsonAggregate(object), JsonAggregate(object)->params, type.id};
}

SqlResult<ExprPtr> JsonBinder::Constructor(const ast::FunctionCall& e, JsonConstruct construct) {
  const Clauses& clauses = JsonClausesOf(e);
  const bool collects = construct == JsonConstruct::kObject || construct == JsonConstruct::kArray;
  ExprList args;
  for (const ast::FunctionCall::Argument& arg : e.args) {
    ASSIGN_OR_RETURN(args.emplace_back(), Value(*arg.value, arg.format));
  }
  Type type{TypeId::kJson};
  if (collects) {
    ASSIGN_OR_RETURN(type, ConstructedType(clauses, args, e.position));
  } else if (construct == JsonConstruct::kParse && !HoldsJsonText(args[0]->type.id)) {
    return errors::CannotCast(args[0]->type, type).At(args[0]->position);
  } else if (construct == JsonConstruct::kSerialize) {
    if (!HoldsJsonText(args[0]->type.id)) {
      return errors::DatatypeMismatch(
                 "cannot use non-string types with implicit FORMAT JSON clause")
          .At(args[0]->position);
    }
    ASSIGN_OR_RETURN(type, clauses.type.names.empty() ? Type{TypeId::kText} : ResultType(clauses));
    if (!HoldsJsonText(type.id) || IsJsonType(type.id)) {
      return errors::DatatypeMismatch("cannot use type " + FormatType(type.id) +
                                      " in RETURNING clause of JSON_SERIALIZE()")
          .WithHint("Try returning a string type or bytea.");
    }
  }
  args.push_back(ConstructorOptions(clauses, construct == JsonConstruct::kObject).ToExpr());
  return MakeJsonCall(construct, type, std::move(args), e.position);
}

SqlResult<ExprPtr> JsonBinder::Value(const ast::Expr& e, ast::JsonFormat format) {
  ASSIGN_OR_RETURN(ExprPtr value, exprs_.Bind(e));
  return Formatted(std::move(value), format);
}

SqlResult<ExprPtr> JsonBinder::Formatted(ExprPtr value, ast::JsonFormat format) {
  ASSIGN_OR_RETURN(value, ResolveUnknown(context_, std::move(value)));
  const TypeId type = value->type.id;
  const int position = value->position;
  if (IsReg(type)) context_.traits.needs_system_catalog = true;
  if (format == ast::JsonFormat::kJsonUtf8 && type != TypeId::kBytea) {
    return errors::DatatypeMismatch("JSON ENCODING clause is only allowed for bytea input type")
        .At(position);
  }
  if (format == ast::JsonFormat::kNone || IsJsonType(type)) return value;
  if (!HoldsJsonText(type)) {
    return errors::DatatypeMismatch("cannot use non-string types with explicit FORMAT JSON clause")
        .At(position);
  }
  return MakeJsonCall(JsonConstruct::kFormat, Type{TypeId::kJson}, {std::move(value)}, position);
}

SqlResult<Type> JsonBinder::ResultType(const Clauses& clauses) {
  const ast::TypeName& name = clauses.type;
  TypePtr domain;
  ASSIGN_OR_RETURN(const Type type, LookUpType(context_, name, &domain));
  if (domain != nullptr) return Unsupported("a domain as a result of SQL/JSON is", name.position);
  if (type.id == TypeId::kRecord || type.id == TypeId::kVoid || type.id == TypeId::kUnknown ||
      type.id == TypeId::kAny || IsPolymorphic(type.id)) {
    return errors::FeatureNotSupported(
        "returning pseudo-types is not supported in SQL/JSON functions");
  }
  if (clauses.format == ast::JsonFormat::kJsonUtf8 && type.id != TypeId::kBytea) {
    return errors::FeatureNotSupported("cannot set JSON encoding for non-bytea output types")
        .At(name.position);
  }
  if (IsReg(type.id)) context_.traits.needs_system_catalog = true;
  return type;
}

SqlResult<Type> JsonBinder::ConstructedType(const Clauses& clauses, const ExprList& values,
                                            int position) {
  if (clauses.type.names.empty()) {
    const auto is_jsonb = [](const ExprPtr& e) { return e->type.id == TypeId::kJsonb; };
    return Type{std::ranges::any_of(values, is_jsonb) ? TypeId::kJsonb : TypeId::kJson};
  }
  ASSIGN_OR_RETURN(const Type type, ResultType(clauses));
  if (HoldsJsonText(type.id)) return type;
  return errors::CannotCast(Type{TypeId::kJson}, type).At(position);
}

SqlResult<bool> ExprBinder::IsSqlJson(const ast::FunctionCall& e) {
  if (!MayBeSqlJson(e)) return false;
  if (e.json != nullptr || e.name.size() > 1 || context_.view == nullptr) return true;
  if (e.resolved != nullptr) return e.resolved->Find(Reference::Kind::kRoutine) == nullptr;
  // These names are ordinary ones in PostgreSQL 15, so applications have such functions.
  ASSIGN_OR_RETURN(const std::vector<CallCandidate> fitting,
                   RoutinesFitting(TextOfCall(e), e.args.size(), context_.view));
  for (const CallCandidate& one : fitting) {
    const DescriptorId owner = one.routine->owner;
    ASSIGN_OR_RETURN(const bool is_old, FollowsOldNames(context_.view));
    ASSIGN_OR_RETURN(const bool replaces,
                     e.is_stored || is_old
                         ? HidesBuiltIn(one.all, owner, ClusterFormat::kBoundRoutines,
                                        context_.view, one.routine->oid)
                         : MayReplaceBuiltIn(one.all, owner, context_.view));
    if (replaces) return false;
  }
  return true;
}

SqlResult<ExprPtr> ExprBinder::BindSqlJson(const ast::FunctionCall& e) {
  const std::string& name = e.name.back();
  if (name.ends_with("agg"))
    return e.over != nullptr ? BindWindowCall(e, name) : BindAggregate(e, name);
  ASSIGN_OR_RETURN(ExprPtr call, JsonBinder(&context_, this).Call(e));
  return IsJsonTable(e) ? PlaceSet(std::move(call), name) : call;
}

}  // namespace steno::sql
