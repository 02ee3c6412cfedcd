#include <algorithm>
#include <set>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/expr/branch_guard.h"
#include "sql/binder/expr/collations.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/expr/extension_schemas.h"
#include "sql/binder/expr/search_objects.h"
#include "sql/binder/expr/user_casts.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/project_sets.h"
#include "sql/binder/query/sort_direction.h"
#include "sql/binder/result_name.h"
#include "sql/binder/routine/call_resolver.h"
#include "sql/binder/routine/routine_access.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/new_syntax.h"
#include "sql/binder/stored/query_log.h"
#include "sql/binder/stored/relation_constant.h"
#include "sql/binder/upgrade/old_patterns.h"
#include "sql/binder/upgrade/stored_names.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/collate.h"
#include "sql/expr/expr_printer.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/function.h"
#include "sql/expr/functions/derived_functions.h"
#include "sql/expr/missing_functions.h"
#include "sql/parser/parser.h"
#include "sql/types/coercion.h"

namespace steno::sql {
namespace {

std::vector<TypeId> TypesOf(const ExprList& args) {
  std::vector<TypeId> types;
  for (const ExprPtr& arg : args) types.push_back(arg->type.id);
  return types;
}

// JDBC's {? = call f(?)} comes as f($1, $2), where the first has the type void: no argument, but
// the place of the result.
bool IsPlaceOfResult(const Expr& e) {
  return e.kind == ExprKind::kParameter && e.type.id == TypeId::kVoid;
}

ExprPtr InSqlSyntax(ExprPtr e) {
  if (e->kind != ExprKind::kFunction && e->kind != ExprKind::kCast) return e;
  auto copy = std::make_shared<Expr>(*e);
  copy->flag = true;
  return copy;
}

ExprPtr CastCalled(const std::string& name, const Expr& cast) {
  auto copy = std::make_shared<Expr>(cast);
  copy->name = QuoteIdentifier(name);
  return copy;
}

// Whether `key` is one of the arguments, before they were converted to what the aggregate takes.
bool IsArgument(const Expr& key, const ExprList& args) {
  return std::any_of(args.begin(), args.end(), [&](const ExprPtr& arg) {
    const Expr* written = arg.get();
    while (!Equal(*written, key) && written->kind == ExprKind::kCast && written->implicit) {
      written = written->args[0].get();
    }
    return Equal(*written, key);
  });
}

std::string TextOf(const std::string& name, const AggregateCall& call, bool star) {
  std::string out = name + "(" + (star ? "*" : call.distinct ? "DISTINCT " : "");
  const bool within_group = call.aggregate->direct >= 0;
  const size_t args = within_group ? call.direct_args() : call.args.size();
  for (size_t i = 0; i < args; ++i) {
    if (i > 0) out += ", ";
    out += ToPgText(*call.args[i]);
  }
  out += ")";
  if (within_group) {
    out += " WITHIN GROUP (ORDER BY ";
    for (size_t i = 0; i < call.order_by.size(); ++i) {
      out += (i > 0 ? ", " : "") + ToPgText(*call.order_by[i].expr) +
             (call.order_by[i].descending ? " DESC" : "");
    }
    out += ")";
  }
  if (call.filter != nullptr) out += " FILTER (WHERE " + ToPgText(*call.filter) + ")";
  return out;
}

// "DEFAULT expressions", where the place of one thing is named.
std::string Plural(std::string_view construct) {
  const bool one = construct.ends_with(" expression") || construct.ends_with(" constraint");
  return std::string(construct) + (one ? "s" : "");
}

bool Same(const ExprPtr& a, const ExprPtr& b) {
  if (a == nullptr || b == nullptr) return a == b;
  return Equal(*a, *b) && !AnyNode(*a, IsVolatileCall);
}

bool SameCall(const AggregateCall& a, const AggregateCall& b) {
  return a.aggregate == b.aggregate && a.type == b.type && a.distinct == b.distinct &&
         Same(a.filter, b.filter) &&
         std::equal(a.args.begin(), a.args.end(), b.args.begin(), b.args.end(), Same) &&
         std::equal(a.order_by.begin(), a.order_by.end(), b.order_by.begin(), b.order_by.end(),
                    [](const AggregateCall::Order& x, const AggregateCall::Order& y) {
                      return x.descending == y.descending && x.nulls_first == y.nulls_first &&
                             Same(x.expr, y.expr);
                    });
}

SqlResult<AggregateCall::Order> OrderOf(const ast::SortItem& item, ExprPtr key) {
  ASSIGN_OR_RETURN(const bool descending, IsDescending(item, key->type.id));
  const bool nulls_first = item.nulls == ast::SortItem::Nulls::kDefault
                               ? descending
                               : item.nulls == ast::SortItem::Nulls::kFirst;
  return AggregateCall::Order{std::move(key), descending, nulls_first};
}

// rank(1, 'a') WITHIN GROUP (ORDER BY x, y): each argument and its key come to have one type.
SqlStatus UnifyPairs(BindContext& context, ExprList* args) {
  const size_t keys = args->size() / 2;
  for (size_t i = 0; i < keys; ++i) {
    ExprList pair = {(*args)[i], (*args)[keys + i]};
    RETURN_IF_ERROR(UnifyTypes(context, &pair, "WITHIN GROUP"));
    (*args)[i] = std::move(pair[0]);
    (*args)[keys + i] = std::move(pair[1]);
  }
  return {};
}

// What is written twice is computed once, so that a key of ORDER BY is known again. Null: new, or
// there are too many to be compared with each other.
const PendingAggregate* FindCall(const Pending& pending, const AggregateCall& call) {
  constexpr size_t kComparedMax = 1664;  // as many as a select list has members
  if (pending.aggregates.size() > kComparedMax) return nullptr;
  const auto it =
      std::find_if(pending.aggregates.begin(), pending.aggregates.end(),
                   [&](const PendingAggregate& known) { return SameCall(known.call, call); });
  return it == pending.aggregates.end() ? nullptr : &*it;
}

// Some system columns are bound as constants, but still decide which query an aggregate belongs to.
AggregateCall WithSystemRows(AggregateCall call, const BindContext& context, size_t from) {
  for (const ColumnId first : std::span(context.reads.system_rows).subspan(from)) {
    call.args.push_back(context.columns.Ref(first));
  }
  return call;
}

// ORDER BY in the call, or the keys of WITHIN GROUP, which are its last arguments.
SqlStatus AddOrder(BindContext& context, const ast::FunctionCall& e,
                   const std::function<SqlResult<ExprPtr>(const ast::Expr&)>& bind,
                   AggregateCall* call) {
  for (size_t i = 0; i < e.order_by.size(); ++i) {
    const ast::SortItem& item = e.order_by[i];
    if (e.within_group) {
      ASSIGN_OR_RETURN(call->order_by.emplace_back(),
                       OrderOf(item, call->args[call->direct_args() + i]));
      continue;
    }
    ASSIGN_OR_RETURN(ExprPtr key, bind(*item.expr));
    ASSIGN_OR_RETURN(key, ResolveUnknown(context, std::move(key)));
    if (e.distinct && !IsArgument(*key, call->args)) {
      return errors::Make(sqlstate::kInvalidColumnReference,
                          "in an aggregate with DISTINCT, ORDER BY expressions must appear in "
                          "argument list")
          .At(item.expr->position);
    }
    ASSIGN_OR_RETURN(call->order_by.emplace_back(), OrderOf(item, std::move(key)));
  }
  return {};
}

// 'a' and NULL, which have the type that their place wants.
bool IsUntyped(const ast::Expr& e) {
  if (e.kind != ast::ExprKind::kLiteral) return false;
  const ast::Literal::Type type = ast::As<ast::Literal>(e).type;
  return type == ast::Literal::Type::kString || type == ast::Literal::Type::kNull;
}

// The kernel of pg_collation_for() sees only a COLLATE and the rules, which collations can share.
ExprPtr WithNamedCollation(ExprPtr call) {
  const ExprPtr& value = call->args[0];
  const ExprCollation collation = CollationOfExpr(*value);
  if (collation.strength != ExprCollation::Strength::kImplicit) return call;
  auto named = std::make_shared<Expr>(*call);
  named->args[0] = MakeCollate(value, collation.oid, CollationOf(value->type.id), value->position);
  return named;
}

// Programs do without such a function after 42501, which PostgreSQL would give to this role.
SqlStatus CheckMayCallMissing(const std::string& name, CatalogView* view) {
  const MissingCallers callers = CallersOfMissing(name);
  if (callers == MissingCallers::kAll || view == nullptr) return {};
  const DescriptorId user = view->scope().user;
  if (user == kRootRoleId) return {};
  const Roles* const roles = view->FindRoles(user);
  if (roles == nullptr) return NeedsLoading();
  const bool is_monitor =
      callers == MissingCallers::kMonitors && roles->Inherits(user, kMonitorRole);
  const RoleDescriptor* const role = roles->Find(user);
  if (callers == MissingCallers::kReplicators && role != nullptr && role->replicates) return {};
  if (is_monitor || roles->IsSuperuser(user)) return {};
  return errors::InsufficientPrivilege("permission denied for function " + name);
}

}  // namespace

ExprList ExprsOf(const AggregateCall& call) {
  ExprList exprs = call.args;
  if (call.filter != nullptr) exprs.push_back(call.filter);
  for (const AggregateCall::Order& key : call.order_by) exprs.push_back(key.expr);
  return exprs;
}

SqlResult<ExprPtr> ExprBinder::BindCall(const ast::FunctionCall& e) {
  const std::string& name = e.name.back();
  if (e.name.size() > 2) return Unsupported("functions of other databases are", e.position);
  RETURN_IF_ERROR(CheckMayNameSchema(context_, e));
  if (e.name == ast::Names{"information_schema", "_pg_expandarray"}) return BindExpandArray(e);
  if (e.name.size() == 2 && !FindFunctions(e.name[0] + "." + name).empty()) {
    return BindFunction(e, e.name[0] + "." + name);
  }
  if (std::exchange(context_.calls_procedure, false)) return BindProcedure(e);
  ASSIGN_OR_RETURN(const bool json, IsSqlJson(e));
  if (json) return BindSqlJson(e);
  if (context_.merge_action >= 0 && e.name == ast::Names{"merge_action"} && e.args.empty()) {
    return context_.columns.Ref(context_.merge_action);
  }
  ASSIGN_OR_RETURN(const bool own_aggregate, NamesOwnAggregate(e));
  if (own_aggregate) return e.over != nullptr ? BindWindowCall(e, name) : BindAggregate(e, name);
  if (e.name.size() == 2 && !IsBuiltInSchema(e.name[0])) {
    ASSIGN_OR_RETURN(ExprPtr routine, BindRoutineCall(e));
    if (routine != nullptr) return routine;
    // Dumps name extensions' functions where PostgreSQL has them: public.uuid_generate_v4().
    ASSIGN_OR_RETURN(const bool of_extension,
                     e.resolved != nullptr
                         ? SqlResult<bool>(true)
                         : NamesExtensionFunction(e.name[0], name, context_.view));
    if (!of_extension) return NoneInSchema(e);
    if (FindAggregates(name).empty()) return BindFunction(e, name);
  }
  if (e.name == ast::Names{"grouping"}) return BindGrouping(e);
  if (e.variadic) {
    ASSIGN_OR_RETURN(ExprPtr routine, BindRoutineCall(e));
    if (routine != nullptr) return routine;
    if (FindFunctions(VariadicKey(name)).empty()) return Unsupported("VARIADIC is", e.position);
    ExprList args;
    for (const ast::FunctionCall::Argument& arg : e.args) {
      ASSIGN_OR_RETURN(args.emplace_back(), Bind(*arg.value));
    }
    const TypeId last = args.back()->type.id;
    if (last != TypeId::kUnknown && !IsTrueArray(last)) {
      return errors::DatatypeMismatch("VARIADIC argument must be an array")
          .At(e.args.back().value->position);
    }
    return MakeCall(VariadicKey(name), std::move(args), e.position);
  }
  RETURN_IF_ERROR(CheckArgumentNames(e));
  if (e.over != nullptr) return BindWindowCall(e, name);
  if (IsWindowFunction(name) && !e.within_group) {
    ASSIGN_OR_RETURN(ExprPtr routine, BindRoutineCall(e));
    if (routine != nullptr) return routine;
    return errors::Make(sqlstate::kWrongObjectType,
                        "window function " + name + " requires an OVER clause")
        .At(e.position);
  }
  return FindAggregates(name).empty() ? BindFunction(e, name) : BindAggregate(e, name);
}

// t.f is another way to write f(t). Returns null if no function of that name takes the row.
SqlResult<ExprPtr> ExprBinder::BindCallOnRow(const ast::ColumnRef& e) {
  auto row = std::make_unique<ast::ColumnRef>();
  row->names = {e.names[0]};
  row->star = true;
  row->position = e.position;
  row->resolved = e.resolved;
  const ast::Resolution& of_row = row->resolved;
  const auto made_call = std::make_shared<ast::FunctionCall>();
  if (context_.log != nullptr) context_.log->made.push_back(made_call);
  ast::FunctionCall& call = *made_call;
  call.name = {e.names[1]};
  call.args.emplace_back().value = std::move(row);
  call.position = e.position;
  call.is_stored = e.is_stored;
  call.resolved = e.resolved;
  // It is never a cast, so that t.name does not turn a row into a string.
  const bool names_type = TypeByName(e.names[1]).has_value();
  SqlResult<ExprPtr> bound = names_type ? BindRoutineCall(call) : BindCall(call);
  if (context_.log != nullptr && bound.has_value() && *bound != nullptr)
    bound = context_.log->Note(call, *bound, *pending_);
  if (ResolutionLog* const log = context_.resolutions) {
    const ast::Resolution mark;
    log->Note(mark, {{Reference::Kind::kCallOnRow}});
    for (const ast::Resolution* const made : {&mark, &of_row, &std::as_const(call.resolved)})
      log->MoveNotes(*made, e.resolved);
  }
  if (bound.has_value() || IsNeedsLoading(bound.error())) return bound;
  const std::string& state = bound.error().sqlstate;
  const bool is_found =
      state == sqlstate::kGroupingError || state == sqlstate::kInsufficientPrivilege;
  return is_found ? bound : SqlResult<ExprPtr>(ExprPtr());
}

SqlError ExprBinder::NoneInSchema(const ast::FunctionCall& e) {
  if (e.name[0] != "public" && e.name[0] != "information_schema") {
    if (context_.view == nullptr) return errors::UndefinedSchema(e.name[0]).At(e.position);
    // This lookup fails if the schema does not exist.
    SqlResult<TypePtr> type = context_.view->FindType(e.name[0], e.name[1]);
    if (!type.has_value()) return Positioned(std::move(type).error(), e.position);
  }
  std::string signature = e.name[0] + "." + e.name[1] + "(";
  for (size_t i = 0; i < e.args.size(); ++i) {
    SqlResult<ExprPtr> arg = Bind(*e.args[i].value);
    if (!arg.has_value()) return std::move(arg).error();
    signature += (i > 0 ? ", " : "") + FormatType((*arg)->type.id);
  }
  return errors::UndefinedFunction(signature + ")").At(e.position);
}

SqlResult<ExprPtr> ExprBinder::BindAggregate(const ast::FunctionCall& e, const std::string& name) {
  // Inside its arguments no other aggregate may stand.
  Options inner_options = options_;
  inner_options.allow_aggregates = inner_options.allow_sets = false;
  inner_options.windows = Options::Windows::kInAggregate;
  const size_t system_rows_before = context_.reads.system_rows.size();
  Pending nested = pending_->ForAggregateArguments();
  ExprBinder inner(&context_, scope_, queries_, &nested, inner_options);
  const auto bind_inner = [&](const ast::Expr& arg) -> SqlResult<ExprPtr> {
    SqlResult<ExprPtr> bound = inner.Bind(arg);
    const bool nesting = options_.allow_aggregates && !bound.has_value() &&
                         bound.error().sqlstate == sqlstate::kGroupingError &&
                         bound.error().message.starts_with("aggregate functions are not allowed");
    if (!nesting) return bound;
    return errors::Make(sqlstate::kGroupingError, "aggregate function calls cannot be nested")
        .At(bound.error().position);
  };
  ExprList args;
  for (const ast::FunctionCall::Argument& arg : e.args) {
    ASSIGN_OR_RETURN(args.emplace_back(), bind_inner(*arg.value));
  }
  // The keys of WITHIN GROUP are arguments too.
  const auto direct = static_cast<int>(args.size());
  if (e.within_group) {
    for (const ast::SortItem& item : e.order_by) {
      ASSIGN_OR_RETURN(args.emplace_back(), bind_inner(*item.expr));
    }
  }
  std::shared_ptr<Expr> fold;
  ASSIGN_OR_RETURN(const ResolvedAggregate resolved, WithUserCasts(context_, [&] {
                     return ChooseAggregate(e, &args, e.within_group ? direct : -1, &fold);
                   }));
  if (resolved.aggregate == nullptr) return BindFunction(e, name);
  RETURN_IF_ERROR(CheckMayExecuteBuiltin(context_, name, resolved.aggregate->oid));
  if (resolved.aggregate->hypothetical) RETURN_IF_ERROR(UnifyPairs(context_, &args));
  PendingAggregate pending;
  pending.position = e.position;
  AggregateCall& call = pending.call;
  for (size_t i = 0; i < args.size(); ++i) {
    ASSIGN_OR_RETURN(ExprPtr arg,
                     resolved.params[i] == TypeId::kAny
                         ? LeaveOpen(context_, std::move(args[i]))
                         : CoerceArgument(context_, std::move(args[i]), resolved.params[i]));
    call.args.push_back(std::move(arg));
  }
  call.aggregate = resolved.aggregate;
  ASSIGN_OR_RETURN(const Collation rules, DeriveCollation(call.args));
  call.type = Type{ResultBy(rules, resolved.result)};
  call.distinct = e.distinct;
  if (e.filter != nullptr) {
    ASSIGN_OR_RETURN(ExprPtr filter, bind_inner(*e.filter));
    ASSIGN_OR_RETURN(call.filter, CoerceToBool(context_, std::move(filter), "FILTER"));
  }
  RETURN_IF_ERROR(AddOrder(context_, e, bind_inner, &call));
  if (!fold) RETURN_IF_ERROR(ApplyAggregateCasts(context_, name, &call));
  const AggregateCall over = WithSystemRows(call, context_, system_rows_before);
  ASSIGN_OR_RETURN(ExprBinder* const home, HomeOf(over, nested, e.position));
  if (!home->options_.allow_aggregates) {
    return errors::Make(sqlstate::kGroupingError, "aggregate functions are not allowed in " +
                                                      Plural(home->options_.construct))
        .At(e.position);
  }
  Pending& waiting = *home->pending_;
  if (const auto* known = FindCall(waiting, call)) return AggregateValue(known->column, fold);
  pending.column = context_.columns.Add(
      ColumnOfType(TextOf(name, call, e.star), DeclaredTypeOfCall(context_, name, call)));
  waiting.subqueries.merge(nested.subqueries);
  return AggregateValue(waiting.aggregates.emplace_back(std::move(pending)).column, fold);
}

SqlResult<ExprPtr> ExprBinder::BindGrouping(const ast::FunctionCall& e) {
  constexpr size_t kArgumentsMax = 31;
  if (e.args.size() > kArgumentsMax) {
    return errors::Make(sqlstate::kTooManyArguments, "GROUPING must have fewer than 32 arguments")
        .At(e.position);
  }
  PendingGrouping call;
  call.position = e.position;
  const size_t system_rows_before = context_.reads.system_rows.size();
  for (const ast::FunctionCall::Argument& arg : e.args) {
    ASSIGN_OR_RETURN(call.args.emplace_back(), BindTyped(*arg.value));
  }
  AggregateCall over;
  over.args = call.args;
  over = WithSystemRows(std::move(over), context_, system_rows_before);
  ASSIGN_OR_RETURN(ExprBinder* const home, HomeOf(over, Pending(), e.position));
  if (!home->options_.allow_aggregates) {
    return errors::Make(sqlstate::kGroupingError, "grouping operations are not allowed in " +
                                                      Plural(home->options_.construct))
        .At(e.position);
  }
  for (const PendingGrouping& known : home->pending_->groupings) {
    if (std::ranges::equal(known.args, call.args,
                           std::bind_front(&WrittenForms::AreSame, &home->pending_->written)))
      return context_.columns.Ref(known.column);
  }
  call.column =
      context_.columns.Add({.name = "grouping", .table = {}, .type = Type{TypeId::kInt4}});
  ExprPtr out = context_.columns.Ref(call.column);
  home->pending_->groupings.push_back(std::move(call));
  return out;
}

// Whose aggregate it is: that of the innermost query whose columns it is over, which may be one
// around this one.
SqlResult<ExprBinder*> ExprBinder::HomeOf(const AggregateCall& call, const Pending& nested,
                                          int position) {
  std::set<int> used;
  for (const ExprPtr& e : ExprsOf(call)) CollectColumns(*e, &used);
  for (const auto& [column, subquery] : nested.subqueries) {
    used.merge(FreeColumns(*subquery.plan));
  }
  const auto owns = [&](const Scope& scope) {
    return std::ranges::any_of(scope.columns(),
                               [&](const ScopeColumn& c) { return used.contains(c.id); }) ||
           std::ranges::any_of(scope.tables(), [&](const ScopeTable& t) {
             return used.contains(t.present) || (t.stored != nullptr && used.contains(t.first));
           });
  };
  const Scope* home = scope_;
  while (home != nullptr && !owns(*home)) home = home->parent();
  if (home == nullptr || home == scope_) return this;
  const auto place = std::ranges::find(context_.places.rbegin(), context_.places.rend(), home,
                                       &SubqueryPlace::scope);
  if (place != context_.places.rend()) {
    // An aggregate in its arguments may have gone to the same query.
    for (const PendingAggregate& other : place->binder->pending_->aggregates) {
      if (!used.contains(other.column)) continue;
      return errors::Make(sqlstate::kGroupingError, "aggregate function calls cannot be nested")
          .At(other.position);
    }
    return place->binder;
  }
  return errors::Make(sqlstate::kGroupingError,
                      "aggregate functions are not allowed in FROM clause of their own query level")
      .At(position);
}

SqlResult<ExprPtr> ExprBinder::BindFunction(const ast::FunctionCall& e, const std::string& name) {
  const char* misplaced = e.star                ? "(*)"
                          : e.distinct          ? "DISTINCT"
                          : e.filter != nullptr ? "FILTER"
                          : !e.order_by.empty() ? "ORDER BY"
                                                : nullptr;
  if (misplaced != nullptr) {
    return errors::Make(sqlstate::kWrongObjectType, std::string(misplaced) + " specified, but " +
                                                        name + " is not an aggregate function")
        .At(e.position);
  }
  ExprList args;
  for (const ast::FunctionCall::Argument& arg : e.args) {
    ASSIGN_OR_RETURN(ExprPtr bound, Bind(*arg.value));
    if (!IsPlaceOfResult(*bound)) args.push_back(std::move(bound));
  }
  // The functions of steno and cron are registered with their schema, and come before any other.
  const bool is_settled = name != e.name.back() && ResolveFunction(name, TypesOf(args)).has_value();
  return WithUserCasts(context_, [&]() -> SqlResult<ExprPtr> {
    if (is_settled) return BindBuiltInCall(e, name, args);
    ASSIGN_OR_RETURN(ExprPtr routine, BindRoutine(TextOfCall(e), args));
    return routine != nullptr ? routine : BindBuiltInCall(e, name, args);
  });
}

SqlResult<ExprPtr> ExprBinder::BindBuiltInCall(const ast::FunctionCall& e, const std::string& name,
                                               ExprList args) {
  if (args.size() == 2 && (name == "jsonb_populate_record" || name == "json_populate_record")) {
    const TypeId document = name.starts_with("jsonb") ? TypeId::kJsonb : TypeId::kJson;
    if (args[1]->type.id == TypeId::kUnknown) {
      ASSIGN_OR_RETURN(args[1], CoerceArgument(context_, std::move(args[1]), document));
    }
    return PopulatedRow(args[0], args[1], e.position);
  }
  if (args.size() == 2 &&
      (name == "jsonb_populate_recordset" || name == "json_populate_recordset")) {
    ASSIGN_OR_RETURN(ExprPtr rows, PopulatedRows(name, args[0], args[1], e.position));
    return MakeCall("unnest", {std::move(rows)}, e.position);
  }
  if (name == "substring") {
    ASSIGN_OR_RETURN(const bool takes_positions, TakesUntypedPositions(context_, args));
    if (takes_positions) {
      ASSIGN_OR_RETURN(args[2], CoerceArgument(context_, std::move(args[2]), TypeId::kInt4));
    }
  }
  if (const std::optional<TypeId> type = TypeOfCastCall(name, args)) {
    ASSIGN_OR_RETURN(ExprPtr cast,
                     ExplicitCast(context_, std::move(args[0]), Type{*type}, e.position));
    const bool call = context_.mode.prints() && cast->kind == ExprKind::kCast && !cast->implicit &&
                      CastsByFunction(*cast);
    return call ? CastCalled(name, *cast) : cast;
  }
  if (name == "lower" || name == "upper" || name == "initcap" || name == "casefold")
    RETURN_IF_ERROR(ApplyDeclaredRules(context_, &e, &args));
  ASSIGN_OR_RETURN(ExprList placed, PlaceNamed(e, name, args));
  ASSIGN_OR_RETURN(ExprPtr call, MakeCall(name, std::move(placed), e.position));
  // EXTRACT(year FROM d) and its like come from the parser under their full names.
  const bool has_syntax = e.name.size() == 2 && e.name[0] != kBuiltInSchema && !e.args.empty();
  if (has_syntax) call = InSqlSyntax(std::move(call));
  if (name == "pg_collation_for" && !context_.mode.prints() && context_.log == nullptr)
    return IsUntyped(*e.args[0].value) ? MakeNull(call->type) : WithNamedCollation(std::move(call));
  if (name != "pg_typeof" || e.args.size() != 1) return call;
  if (IsUntyped(*e.args[0].value)) {
    return MakeConstant(call->type, Datum::Int(static_cast<int64_t>(TypeId::kUnknown)));
  }
  const Expr& value = *call->args[0];
  // Release 0.5 tells only the domain of a column or a cast.
  if (value.domain != 0 && value.kind != ExprKind::kColumn &&
      e.args[0].value->kind != ast::ExprKind::kTypeCast && context_.view != nullptr) {
    ASSIGN_OR_RETURN(const bool is_old, FollowsOldNames(context_.view));
    if (is_old) return call;
  }
  return WithDeclaredType(std::move(call));
}

SqlResult<ExprPtr> ExprBinder::MakeCall(const std::string& name, ExprList args, int position) {
  const std::vector<TypeId> types = TypesOf(args);
  SqlResult<ResolvedCall> resolved = KeepBuiltInChoice(
      context_, name, /*is_operator=*/false, types,
      context_.mode.in_stored_text ? ResolveStoredCall(name, types) : ResolveFunction(name, types));
  if (!resolved.has_value()) RETURN_IF_ERROR(CheckMayCallMissing(name, context_.view));
  // PostgreSQL gives no position where a polymorphic type stays open.
  if (!resolved.has_value() && resolved.error().sqlstate == sqlstate::kDatatypeMismatch) {
    return std::move(resolved).error();
  }
  ASSIGN_OR_RETURN(ResolvedCall call, WithPosition(std::move(resolved), position));
  RETURN_IF_ERROR(CheckMayExecuteBuiltin(context_, name, call.function->oid));
  if (call.function->added_in > kOldestServedFormat) {
    RETURN_IF_ERROR(CheckNewSyntax(context_.view, call.function->added_in, "function " + name));
  }
  ASSIGN_OR_RETURN(const Collation rules, DeriveCollation(args));
  const DescriptorId domain =
      DomainOfBuiltInCall(context_, name, call.function->params, call.function->result, args);
  const bool needed_catalog = context_.traits.needs_system_catalog;
  for (size_t i = 0; i < args.size(); ++i) {
    ASSIGN_OR_RETURN(args[i], call.params[i] == TypeId::kAny
                                  ? LeaveOpen(context_, std::move(args[i]))
                                  : CoerceArgument(context_, std::move(args[i]), call.params[i]));
  }
  if (call.function->calls_host && !args.empty()) {
    ASSIGN_OR_RETURN(args[0], LookUpRelation(context_, std::move(args[0])));
    if (IsConstant(*args[0])) context_.traits.needs_system_catalog = needed_catalog;
  }
  // format_type() can do without the catalog, but then knows only the built-in types.
  if (call.function->needs_catalog || name == "format_type") {
    context_.traits.needs_system_catalog = true;
    const bool will_run =
        context_.will_run && !context_.mode.prints() && context_.resolutions == nullptr;
    if (will_run && context_.view != nullptr) context_.view->NoteCatalogCall();
  }
  context_.traits.server_topics |= call.function->server_topics;
  RETURN_IF_ERROR(ApplyOutputCasts(context_, name, &args));
  RETURN_IF_ERROR(ApplyRules(rules, &call, &args));
  RETURN_IF_ERROR(ApplyRulesOfPattern(context_, *call.function, rules, &args));
  RETURN_IF_ERROR(ChoosePatternRules(context_, &call, &args));
  ExprPtr out = MakeFunction(call.function, Type{call.result}, std::move(args), position);
  ASSIGN_OR_RETURN(out, WithSearchRules(context_, WithDomain(std::move(out), domain)));
  if (call.function->set_kernel == nullptr) return out;
  if (!options_.in_from) RETURN_IF_ERROR(CheckSetAsValue(*out));
  return PlaceSet(std::move(out), name);
}

SqlResult<ExprPtr> ExprBinder::BindRoutineCall(const ast::FunctionCall& e) {
  ExprList args;
  for (const ast::FunctionCall::Argument& arg : e.args) {
    ASSIGN_OR_RETURN(ExprPtr bound, Bind(*arg.value));
    if (!IsPlaceOfResult(*bound)) args.push_back(std::move(bound));
  }
  return WithUserCasts(context_, [&] { return BindRoutine(TextOfCall(e), args); });
}

SqlResult<ExprPtr> ExprBinder::BindProcedure(const ast::FunctionCall& e) {
  ExprList args;
  for (const ast::FunctionCall::Argument& arg : e.args) {
    ASSIGN_OR_RETURN(args.emplace_back(), Bind(*arg.value));
  }
  RoutineCallText call = TextOfCall(e);
  call.procedure = true;
  ASSIGN_OR_RETURN(ExprPtr bound, WithUserCasts(context_, [&] { return BindRoutine(call, args); }));
  if (bound != nullptr) return bound;
  const std::string& name = e.name.back();
  if (e.name.size() == 1 && (!FindFunctions(name).empty() || !FindAggregates(name).empty())) {
    std::vector<Type> types;
    types.reserve(args.size());
    for (const ExprPtr& arg : args) types.push_back(arg->type);
    return errors::Make(sqlstate::kWrongObjectType,
                        SignatureOf(name, types) + " is not a procedure")
        .At(e.position);
  }
  SqlError missing = errors::UndefinedFunction(SignatureOf(e.name.back(), {})).At(e.position);
  missing.message = "procedure " + e.name.back() + " does not exist";
  return missing;
}

SqlResult<ExprPtr> ExprBinder::PlaceSet(ExprPtr out, const std::string& name) {
  if (!options_.allow_sets) {
    return errors::FeatureNotSupported("set-returning functions are not allowed in " +
                                       Plural(options_.construct))
        .At(out->position);
  }
  for (const PendingSet& known : pending_->sets) {
    const bool same = Equal(*known.call, *out) && VolatilityOf(*out) != Volatility::kVolatile;
    if (same) return context_.columns.Ref(known.column);
  }
  PendingSet set;
  set.column = AddColumnFor(&context_, *out, name);
  KeepRowShape(&context_, *out, set.column);
  set.call = std::move(out);
  ExprPtr ref = context_.columns.Ref(set.column);
  pending_->sets.push_back(std::move(set));
  return ref;
}

SqlResult<ExprPtr> ExprBinder::BindSqlValue(const ast::SqlValue& e) {
  using Function = ast::SqlValue::Function;
  static constexpr std::pair<Function, const char*> kNames[] = {
      {Function::kCurrentDate, "current_date"},
      {Function::kCurrentTime, "current_time"},
      {Function::kCurrentTimestamp, "current_timestamp"},
      {Function::kLocalTime, "localtime"},
      {Function::kLocalTimestamp, "localtimestamp"},
      {Function::kCurrentRole, "current_role"},
      {Function::kCurrentUser, "current_user"},
      {Function::kUser, "user"},
      {Function::kSessionUser, "session_user"},
      {Function::kCurrentCatalog, "current_catalog"},
      {Function::kCurrentSchema, "current_schema"}};
  for (const auto& [function, name] : kNames) {
    if (function != e.function) continue;
    ASSIGN_OR_RETURN(ExprPtr call, MakeCall(name, {}, e.position));
    call = InSqlSyntax(std::move(call));
    if (!e.precision.has_value()) return call;
    Type type = call->type;
    type.typmod = std::min(*e.precision, kTimePrecisionMax);
    ASSIGN_OR_RETURN(call, ExplicitCast(context_, std::move(call), type, e.position));
    return InSqlSyntax(std::move(call));
  }
  return errors::Internal("unknown SQL value function");
}

}  // namespace steno::sql
