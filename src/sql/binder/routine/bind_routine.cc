// Calls of user-defined functions: their arguments, and what they return.
#include <algorithm>
#include <optional>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/expr/bind_json.h"
#include "sql/binder/expr/collations.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/expr/extension_schemas.h"
#include "sql/binder/expr/range_constructor.h"
#include "sql/binder/expr/row_type.h"
#include "sql/binder/expr/user_casts.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/routine/call_resolver.h"
#include "sql/binder/routine/fold_arguments.h"
#include "sql/binder/routine/inline_routine.h"
#include "sql/binder/routine/routine_access.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/new_syntax.h"
#include "sql/binder/stored/open.h"
#include "sql/binder/stored/query_log.h"
#include "sql/binder/upgrade/stored_names.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/aggregates/window_function.h"
#include "sql/expr/collate.h"
#include "sql/expr/expr_printer.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"
#include "sql/expr/stored_relations.h"
#include "sql/parser/parser.h"
#include "sql/types/added_types.h"
#include "sql/types/coercion.h"
#include "sql/types/extension_types.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/collation_names.h"
#include "sql/types/text/current_rules.h"
#include "sql/types/vector/vector_types.h"

namespace steno::sql {
namespace {

// A stored tree has the objects of users by their ids, so any other call is of a built-in one.
ast::Names NameOfStoredCall(const ast::FunctionCall& e) {
  const Reference* own = e.resolved->Find(Reference::Kind::kRoutine);
  if (own == nullptr) own = e.resolved->Find(Reference::Kind::kType);
  if (own != nullptr)
    return {std::string(kByIdSchema), std::to_string(own->id) + "." + std::to_string(own->part)};
  if (e.name[0] == "information_schema") return e.name;
  return {std::string(kBuiltInSchema), e.name.back()};
}

void NoteRoutine(const BindContext& context, const ast::FunctionCall* written,
                 const CallCandidate& found) {
  if (written == nullptr || found.all->id < kFirstUserId) return;
  NoteResolved(context, written->resolved,
               {Reference::Kind::kRoutine, found.all->id, found.routine->oid});
}

bool IsGranted(const RoutineCallText& call) {
  return call.name.size() == 2 && call.name[0] == kByIdSchema &&
         call.name[1].ends_with(kGrantedSuffix);
}

ExprPtr ArrayOfElements(ExprList elements, TypeId element, int position) {
  auto array = std::make_shared<Expr>();
  array->kind = ExprKind::kArray;
  array->type = Type{ArrayOf(element)};
  array->args = std::move(elements);
  array->position = position;
  return array;
}

// Whether a function of this kind can be called so: 42809, 0A000.
SqlStatus CheckKind(const RoutineCallText& call, const Routine& routine, const ExprList& args) {
  if (routine.procedure && !call.procedure) {
    return errors::Make(sqlstate::kWrongObjectType, SignatureOfCall(call, args) + " is a procedure")
        .WithHint("To call a procedure, use CALL.")
        .At(call.position);
  }
  if (!routine.procedure && call.procedure) {
    return errors::Make(sqlstate::kWrongObjectType,
                        SignatureOfCall(call, args) + " is not a procedure")
        .WithHint("To call a function, use SELECT.")
        .At(call.position);
  }
  if (routine.aggregate.has_value()) {
    return errors::Make(sqlstate::kWrongObjectType,
                        SignatureOfCall(call, args) + " is an aggregate function")
        .At(call.position);
  }
  if (routine.result.id == TypeId::kTrigger || routine.result.id == kEventTriggerType) {
    return errors::FeatureNotSupported("trigger functions can only be called as triggers");
  }
  return {};
}

}  // namespace

RoutineCallText TextOfCall(const ast::FunctionCall& e) {
  RoutineCallText call{.name = e.name,
                       .variadic = e.variadic,
                       .position = e.position,
                       .written = &e,
                       .is_stored = e.is_stored};
  if (e.resolved != nullptr) call.name = NameOfStoredCall(e);
  for (const ast::FunctionCall::Argument& arg : e.args) call.argument_names.push_back(arg.name);
  return call;
}

// The value of a parameter that a call leaves out.
SqlResult<ExprPtr> ExprBinder::BindDefaultArgument(const StoredSql& text, Type type) {
  ASSIGN_OR_RETURN(const ast::ExprPtr parsed, OpenExpression(text));
  const TreeScope tree(&context_, parsed->resolved);
  Pending pending;
  ExprBinder binder(&context_, nullptr, nullptr, &pending, {.construct = "DEFAULT expression"});
  const Unnoted unnoted(&context_);
  ASSIGN_OR_RETURN(ExprPtr value, binder.Bind(*parsed));
  if (IsNullConstant(*value)) return MakeNull(Type{type.id});
  ASSIGN_OR_RETURN(ExprPtr coerced,
                   TryCoerce(context_, value, Type{type.id}, CastContext::kAssignment, true));
  if (coerced != nullptr) return coerced;
  // The other arguments decide the type of a polymorphic parameter.
  return errors::DatatypeMismatch("a default of type " + FormatType(value->type) +
                                  " does not fit a parameter of type " + FormatType(type));
}

namespace {

// Signatures have base types without rules. Returns "C" for a domain that has it, else 0.
SqlResult<DescriptorId> CollationOfDomain(TypeId base, DescriptorId domain, CatalogView* view) {
  if (domain == 0 || !IsCollatable(base)) return DescriptorId{0};
  ASSIGN_OR_RETURN(const TypePtr type, view->FindType(StoredDomainOf(domain)));
  const bool is_c = type != nullptr && CollationOf(type->base.id) == kCCollation;
  return is_c ? DescriptorId{kCCollationOid} : DescriptorId{0};
}

// A parameter for a table's row has the type record, which tells no rows apart and has no domains.
SqlStatus CheckRowArgument(BindContext& context, DescriptorId relation, ExprPtr* arg) {
  const bool runs =
      !context.mode.prints() && !context.mode.from_catalog() && context.log == nullptr;
  const TypeId given = DeclaredTypeIdOf(**arg);
  const DescriptorId of =
      IsComposite((*arg)->type.id) ? RelationOfRowType(static_cast<uint32_t>(given)) : 0;
  if (!runs || (given != TypeId::kRecord && (of == 0 || of == relation))) return {};
  ASSIGN_OR_RETURN(const TypePtr row, context.view->FindType(RowTypeId(relation)));
  if (row == nullptr) return {};
  if (of != 0) {
    ASSIGN_OR_RETURN(const bool converts, RowConvertsTo(context, of, row->type_id()));
    if (converts) return {};
    return errors::CannotCast((*arg)->type, Type{row->type_id()}).At((*arg)->position);
  }
  if (std::ranges::any_of(row->fields, [](const TypeField& field) { return field.domain != 0; })) {
    ASSIGN_OR_RETURN(*arg, CoerceArgument(context, *arg, row->type_id()));
  }
  return {};
}

// Nor does it tell how to read a literal.
SqlResult<ExprPtr> CoerceToParameter(BindContext& context, ExprPtr arg,
                                     const Routine::Parameter& parameter, TypeId type) {
  if (arg->type.id == TypeId::kUnknown && !IsNullConstant(*arg) && type == TypeId::kRecord &&
      parameter.row_of >= kFirstUserId) {
    ASSIGN_OR_RETURN(const TypePtr row, context.view->FindType(RowTypeId(parameter.row_of)));
    if (row != nullptr) {
      ASSIGN_OR_RETURN(arg, CoerceArgument(context, std::move(arg), row->type_id()));
    }
  }
  if (type == TypeId::kRecord && parameter.row_of >= kFirstUserId)
    RETURN_IF_ERROR(CheckRowArgument(context, parameter.row_of, &arg));
  ASSIGN_OR_RETURN(arg, CoerceArgument(context, std::move(arg), type));
  // An inlined body must see the parameter's type. The call checks an argument without its domain.
  const bool keeps_domain = IsPolymorphic(parameter.type.id) || arg->domain == parameter.row_of;
  if (!keeps_domain) arg = WithDomain(std::move(arg), 0);
  return context.mode.in_stored_text ? WithoutDeclaredRules(std::move(arg)) : arg;
}

// A standard body was bound when it was created, so it does not see the "C" of an argument. Indexes
// may rely on release 0.5, in which it saw one that was written.
SqlResult<ExprPtr> AsSeenByStandardBody(const BindContext& context, ExprPtr arg) {
  const bool may_be_old = context.mode.in_stored_text && !CurrentTextRules().sorts_by_language();
  const bool runs = !may_be_old && !context.mode.prints();
  if (runs && CollationOf(arg->type.id) == kCCollation) {
    ASSIGN_OR_RETURN(const bool follows_old, FollowsOldNames(context.view));
    // An explicit collation would show through the argument.
    const auto weaken = [](const ExprPtr& e) -> ExprPtr {
      if (!IsCollate(*e)) return nullptr;
      auto weak = std::make_shared<Expr>(*e);
      weak->implicit = true;
      return weak;
    };
    if (!follows_old) arg = WithRules(Rewrite(arg, weaken), Collation::kDefault);
  }
  return WithoutDeclaredRules(std::move(arg));
}

// Gives the "C" of their parameters' domains to the arguments that have no collation of their own.
SqlResult<ExprList> WithCollationsOfDomains(BindContext& context, ExprList args,
                                            const CallCandidate& found) {
  for (size_t i = 0; i < found.domains.size(); ++i) {
    ASSIGN_OR_RETURN(const DescriptorId collation,
                     CollationOfDomain(found.types[i], found.domains[i], context.view));
    if (collation == 0 && found.routine->has_standard_body()) {
      // A name would bring its "C" along when it becomes a text.
      if (RulesOfValues(args[i]->type.id) == kCCollation && IsCollatable(found.types[i])) {
        ASSIGN_OR_RETURN(args[i], CoerceArgument(context, args[i], found.types[i]));
      }
      ASSIGN_OR_RETURN(args[i], AsSeenByStandardBody(context, args[i]));
    }
    if (collation == 0 || IsCollated(args[i]->type.id) || CollationOfExpr(*args[i]).oid != 0)
      continue;
    ASSIGN_OR_RETURN(const ExprPtr arg, CoerceArgument(context, args[i], found.types[i]));
    args[i] = DeclaredAs(arg, {arg->type, arg->domain, collation});
  }
  return args;
}

// The result has the collation of the arguments, even if the body does not see it.
ExprPtr WithCollationOfArguments(const ExprPtr& result, const ExprList& args) {
  if (!IsCollatable(result->type.id) || IsCollated(result->type.id)) return result;
  for (const ExprPtr& arg : args) {
    const uint32_t collation = DeclaredTypeOf(*arg).collation;
    if (collation != 0) return DeclaredAs(result, {result->type, result->domain, collation});
  }
  return result;
}

// Returns the value of each input parameter, or null if the call leaves it out.
SqlResult<ExprList> PlaceArguments(BindContext& context, const ExprList& args,
                                   const CallCandidate& found, const ConcreteSignature& concrete,
                                   int position) {
  ExprList values(found.inputs.size());
  ExprList elements;
  for (size_t i = 0; i < args.size(); ++i) {
    ASSIGN_OR_RETURN(ExprPtr value,
                     CoerceToParameter(context, args[i], *found.inputs[found.places[i]],
                                       concrete.parameters[i]));
    const size_t place = found.places[i];
    const bool element = found.expands && place + 1 == values.size();
    (element ? elements.emplace_back() : values[place]) = std::move(value);
  }
  if (found.expands) {
    const TypeId element = elements[0]->type.id;
    values.back() = ArrayOfElements(std::move(elements), element, position);
  }
  return values;
}

// Only the caller knows the domain of a polymorphic result.
SqlResult<ExprPtr> CheckedPolymorphicResult(BindContext& context, const CallCandidate& found,
                                            const ExprList& args, bool in_from, ExprPtr result) {
  const Routine& routine = *found.routine;
  const bool checks = !context.mode.prints() && !context.mode.in_stored_text;
  const DescriptorId domain = PolymorphicDomain(context, found.types, routine.result.id, args);
  if (!checks || domain == 0) return result;
  // FROM takes such columns from the bare call.
  const bool has_columns = routine.returns_set || IsComposite(result->type.id) ||
                           std::ranges::any_of(routine.parameters, IsOutput);
  if (in_from && has_columns) {
    context.routine_results[routine.oid].unchecked_domain = domain;
    return result;
  }
  const DeclaredType type{result->type, domain};
  return CoerceToDomain(context, std::move(result), type);
}

}  // namespace

SqlResult<ExprPtr> ExprBinder::BindRoutine(const RoutineCallText& call, const ExprList& args) {
  if (call.name.size() > 2) return ExprPtr();
  // Where no relation can be named, functions cannot either.
  if (context_.view == nullptr) return BindRangeConstructor(context_, call, args);
  CallResolver resolver(&context_, this, &call, &args);
  ASSIGN_OR_RETURN(const bool may_be_range, resolver.MayMeanConstructor());
  if (may_be_range) {
    ASSIGN_OR_RETURN(ExprPtr range, BindRangeConstructor(context_, call, args));
    if (range != nullptr) return range;
  }
  ASSIGN_OR_RETURN(const std::optional<ChosenRoutine> chosen, resolver.Choose());
  if (!chosen.has_value()) return ExprPtr();
  const CallCandidate& found = chosen->candidate;
  const std::vector<TypeId>& types = chosen->arguments;
  // The arguments of an aggregate are bound by other rules, so this starts over.
  if (found.routine->aggregate.has_value() && call.written != nullptr && !call.procedure)
    return BindAggregate(*call.written, call.written->name.back());
  RETURN_IF_ERROR(CheckKind(call, *found.routine, args));
  const bool is_only_defined =
      context_.mode.purpose == TextMode::Purpose::kDefine && !context_.will_run;
  if (!IsGranted(call) && !is_only_defined)
    RETURN_IF_ERROR(
        CheckMayExecute(context_.view, context_.invoker, *found.all, found.routine->oid));
  const std::optional<ConcreteSignature> concrete =
      BindPolymorphic(found.types, found.routine->result.id, types);
  if (!concrete.has_value()) {
    return errors::DatatypeMismatch(
        "could not determine polymorphic type because input has type unknown");
  }
  ASSIGN_OR_RETURN(ExprList collated, WithCollationsOfDomains(context_, args, found));
  if (found.all->id >= kFirstUserId)
    RETURN_IF_ERROR(ApplyDeclaredRules(context_, call.written, &collated));
  ASSIGN_OR_RETURN(ExprList values,
                   PlaceArguments(context_, collated, found, *concrete, call.position));
  if (context_.log != nullptr && call.written != nullptr && !found.expands)
    context_.log->NoteArguments(*call.written, values, found.places);
  // What is stored leaves out only arguments behind the last one that is given.
  size_t given = values.size();
  while (given > 0 && values[given - 1] == nullptr) --given;
  for (size_t i = 0; i < values.size(); ++i) {
    if (values[i] != nullptr) continue;
    const auto decided = BindPolymorphic(found.types, found.inputs[i]->type.id, types);
    ASSIGN_OR_RETURN(values[i], BindDefaultArgument(found.inputs[i]->default_expr,
                                                    decided.has_value() ? Type{decided->result}
                                                                        : found.inputs[i]->type));
    if (!context_.mode.prints() || i < given) continue;
    auto left_out = std::make_shared<Expr>(*values[i]);
    left_out->name = kLeftOut;
    values[i] = std::move(left_out);
  }
  NoteRoutine(context_, call.written, found);
  ASSIGN_OR_RETURN(const Collation rules, DeriveCollation(values));
  const Type type{ResultBy(rules, concrete->result)};
  ASSIGN_OR_RETURN(ExprPtr result,
                   MakeRoutine(found.all, *found.routine, type, std::move(values), call.position));
  if (found.routine->has_standard_body()) result = WithCollationOfArguments(result, args);
  return CheckedPolymorphicResult(context_, found, args, options_.in_from, std::move(result));
}

SqlResult<ExprPtr> ExprBinder::CallStored(const StoredSql& stored, ExprList args, int position) {
  const std::optional<Reference> own = stored.Find(Reference::Kind::kRoutine);
  const std::string& name = stored.bytes();
  if (!own.has_value()) return MakeCall(name.substr(name.find('.') + 1), std::move(args), position);
  const RoutineCallText call{
      .name = {std::string(kByIdSchema), std::to_string(own->id) + "." + std::to_string(own->part)},
      .argument_names = std::vector<std::string>(args.size()),
      .variadic = true,
      .position = position};
  return BindRoutine(call, args);
}

// --- Aggregates ---

SqlResult<bool> ExprBinder::NamesOwnAggregate(const ast::FunctionCall& e) {
  if (context_.view == nullptr) return false;
  const std::string& name = e.name.back();
  const bool must_aggregate =
      e.star || e.distinct || e.filter != nullptr || e.over != nullptr || !e.order_by.empty();
  // Beside a built-in function the types of the arguments decide, and these are not known yet.
  const bool is_function = !FindFunctions(name).empty() || TypeByName(name).has_value();
  const bool competes = !FindAggregates(name).empty() || IsWindowFunction(name) ||
                        name == "grouping" || (is_function && !must_aggregate);
  if (e.name.size() == 1 && competes) return false;
  ASSIGN_OR_RETURN(const std::vector<CallCandidate> fitting,
                   RoutinesFitting(TextOfCall(e), e.args.size(), context_.view));
  const auto aggregates = std::ranges::count_if(
      fitting, [](const CallCandidate& one) { return one.routine->aggregate.has_value(); });
  return aggregates > 0 && (must_aggregate || aggregates == std::ssize(fitting));
}

static SqlResult<ResolvedAggregate> BuiltInAggregate(const ast::FunctionCall& e,
                                                     const ExprList& args,
                                                     const std::vector<TypeId>& types, int direct,
                                                     CatalogView* view) {
  const std::string& name = e.name.back();
  bool is_there = e.resolved != nullptr || e.name.size() == 1 || IsBuiltInSchema(e.name[0]);
  // Dumps name the aggregates of extensions where PostgreSQL has them.
  if (!is_there && types.size() == 1 &&
      (IsVectorType(types[0]) || (types[0] == kCitextType && HasCitextOverload(name)))) {
    ASSIGN_OR_RETURN(is_there, IsExtensionIn(e.name[0], ExtensionOfType(types[0]), view));
  }
  if (!is_there || FindAggregates(name).empty())
    return errors::UndefinedFunction(direct >= 0 ? name : SignatureOfCall(TextOfCall(e), args));
  ASSIGN_OR_RETURN(ResolvedAggregate resolved, ResolveAggregate(name, types, e.star, direct));
  RETURN_IF_ERROR(CheckNewSyntax(view, resolved.aggregate->added_in, "function " + name));
  return resolved;
}

SqlResult<ResolvedAggregate> ExprBinder::ChooseAggregate(const ast::FunctionCall& e,
                                                         ExprList* arguments, int direct,
                                                         std::shared_ptr<Expr>* fold) {
  ASSIGN_OR_RETURN(const bool json, IsSqlJson(e));
  if (json) return JsonBinder(&context_, this).Aggregate(e, arguments);
  const ExprList& args = *arguments;
  std::vector<TypeId> types;
  for (const ExprPtr& arg : args) types.push_back(arg->type.id);
  const RoutineCallText call = TextOfCall(e);
  std::optional<ChosenRoutine> chosen;
  // The keys of WITHIN GROUP are among `args`, but not in `call`. Only built-in ones take them.
  if (direct < 0 && context_.view != nullptr) {
    ASSIGN_OR_RETURN(chosen, CallResolver(&context_, this, &call, &args).Choose());
  }
  // rank() and related functions are aggregates only with WITHIN GROUP.
  const bool is_function =
      chosen.has_value() ? !chosen->candidate.routine->aggregate.has_value()
                         : FindAggregates(e.name.back()).empty() || IsWindowFunction(e.name.back());
  if (is_function && direct < 0) return ResolvedAggregate();
  if (!chosen.has_value()) {
    return WithPosition(BuiltInAggregate(e, args, types, direct, context_.view), e.position);
  }
  const CallCandidate& found = chosen->candidate;
  types = chosen->arguments;
  const Routine::Aggregate& aggregate = *found.routine->aggregate;
  RETURN_IF_ERROR(CheckMayExecute(context_.view, context_.invoker, *found.all, found.routine->oid));
  const auto with_result = BindPolymorphic(found.types, found.routine->result.id, types);
  const auto with_state = BindPolymorphic(found.types, aggregate.state.id, types);
  if (!with_result.has_value() || !with_state.has_value()) {
    return errors::DatatypeMismatch(
        "could not determine polymorphic type because input has type unknown");
  }
  ASSIGN_OR_RETURN(ExprList values, FoldArguments(context_, *found.routine, with_state->parameters,
                                                  with_state->result));
  const std::string name = QuoteIdentifier(RoutineName(*found.all));
  *fold = std::make_shared<Expr>(*MakeRoutineCall({.oid = kFoldCall}, name,
                                                  RoutineFunction(false, false),
                                                  Type{with_result->result}, {}, e.position));
  (*fold)->args = std::move(values);
  NoteRoutine(context_, &e, found);
  if (context_.log != nullptr) {
    context_.log->aggregates[&e] = RoutineMarker({found.all->id, found.routine->oid}, name);
  }
  return ResolvedAggregate{CollectArguments(), with_state->parameters, TypeId::kRecordArray};
}

ExprPtr ExprBinder::AggregateValue(ColumnId column, const std::shared_ptr<Expr>& fold) {
  ExprPtr collected = context_.columns.Ref(column);
  if (fold == nullptr) return collected;
  // For printing, the column stands for the call as it was written.
  if (context_.log != nullptr) return MakeColumn(column, fold->type, collected->name);
  fold->args.back() = std::move(collected);
  return fold;
}

SqlResult<ExprPtr> ExprBinder::MakeRoutine(const RoutinePtr& all, const Routine& routine, Type type,
                                           ExprList args, int position) {
  ASSIGN_OR_RETURN(ExprPtr inlined,
                   InlineRoutine(&context_, pending_, options_, routine, type, args));
  if (inlined != nullptr && !pending_->written.is_enabled()) return inlined;
  const std::optional<Routine> concrete = WithResultTypes(routine, args);
  ASSIGN_OR_RETURN(RoutineResult result, ResultOf(concrete.value_or(routine), context_.view));
  if (routine.result.id == TypeId::kRecord && routine.result_row_of != 0) {
    RETURN_IF_ERROR(context_.view->FindRelation(routine.result_row_of));  // for KeepRowShape
  }
  std::string name = QuoteIdentifier(RoutineName(*all));
  if (context_.mode.prints()) name = RoutineMarker({all->id, routine.oid}, name);
  const CalledRoutine called{
      .descriptor = all->id,
      .oid = routine.oid,
      .is_volatile = routine.volatility == 'v',
      .is_variadic = std::ranges::count(routine.parameters, 'v', &Routine::Parameter::mode) > 0};
  ExprPtr call =
      MakeRoutineCall(called, std::move(name), RoutineFunction(routine.strict, routine.returns_set),
                      type, std::move(args), position);
  const DescriptorId domain = DomainOfSignature(routine.result, routine.result_row_of);
  ASSIGN_OR_RETURN(const DescriptorId collation, CollationOfDomain(type.id, domain, context_.view));
  call = DeclaredAs(std::move(call), {type, domain, collation});
  for (RoutineField& field : result.fields) {
    if (field.collation != 0) continue;
    ASSIGN_OR_RETURN(field.collation,
                     CollationOfDomain(field.type.id, field.domain, context_.view));
  }
  context_.routine_results.insert_or_assign(routine.oid, std::move(result));
  if (inlined != nullptr) return pending_->written.Note(std::move(inlined), call);
  if (!routine.returns_set) return call;
  return PlaceSet(std::move(call), std::string(RoutineName(*all)));
}

}  // namespace steno::sql
