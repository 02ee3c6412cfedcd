// Calls of functions that users made: which one is meant, with which arguments.
#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/expr/bind_json.h"
#include "sql/binder/expr/collations.h"
#include "sql/binder/expr/extension_schemas.h"
#include "sql/binder/expr/range_constructor.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/routine/fold_arguments.h"
#include "sql/binder/routine/inline_routine.h"
#include "sql/binder/routine/reserved_calls.h"
#include "sql/binder/routine/routine_access.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/name_log.h"
#include "sql/binder/stored/new_syntax.h"
#include "sql/binder/stored/parse_stored.h"
#include "sql/binder/stored/query_log.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/builtin_routines.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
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
#include "sql/types/range/own_ranges.h"
#include "sql/types/text/collation.h"
#include "sql/types/vector/vector_types.h"

namespace steno::sql {
namespace {

using Parameters = std::vector<const Routine::Parameter*>;

Parameters InputsOf(const Routine& routine) {
  Parameters inputs;
  for (const Routine::Parameter& parameter : routine.parameters) {
    if (IsInput(routine, parameter)) inputs.push_back(&parameter);
  }
  return inputs;
}

// A function that a call may mean.
struct Candidate {
  RoutinePtr all;
  const Routine* routine = nullptr;
  Parameters inputs;
  std::vector<size_t> places;  // of the arguments, in `inputs`
  std::vector<TypeId> types;   // that they are to have
  bool expands = false;        // the last arguments are elements of the last parameter's array
  int row_distance = 0;        // see AddRowDistances
  int domain_distance = 0;     // see AddDomainDistances

  ChosenRoutine chosen() const { return {all, *routine, types}; }
};

// Places the arguments by their names and numbers; false: the call does not fit.
bool Fits(const RoutineCallText& call, size_t count, Candidate* out) {
  const Parameters& inputs = out->inputs;
  const bool variadic = !inputs.empty() && inputs.back()->mode == 'v';
  std::set<size_t> taken;
  for (size_t i = 0; i < count; ++i) {
    const std::string& name = call.argument_names[i];
    size_t place = i;
    if (!name.empty()) {
      const auto found = std::ranges::find(inputs, name, &Routine::Parameter::name);
      if (found == inputs.end()) return false;
      place = static_cast<size_t>(found - inputs.begin());
    }
    const bool element = variadic && !call.variadic && place + 1 >= inputs.size() && name.empty();
    if (element) place = inputs.size() - 1;
    if (place >= inputs.size() || (!taken.insert(place).second && !element)) return false;
    out->expands = out->expands || element;
    out->places.push_back(place);
    const TypeId type = inputs[place]->type.id;
    const TypeId of = type == TypeId::kAnyArray             ? TypeId::kAnyElement
                      : type == TypeId::kAnyCompatibleArray ? TypeId::kAnyCompatible
                                                            : ElementOf(type);
    out->types.push_back(element ? of : type);
  }
  for (size_t i = 0; i < inputs.size(); ++i) {
    if (!taken.contains(i) && inputs[i]->default_expr.empty()) return false;
  }
  return true;
}

// It added all functions of catalog/objects/builtin_routines.h.
constexpr ClusterFormat kBuiltinRoutinesFormat = ClusterFormat::kBoundRoutines;

bool IsGranted(const RoutineCallText& call) {
  return call.name.size() == 2 && call.name[0] == kByIdSchema &&
         call.name[1].ends_with(kGrantedSuffix);
}

bool MayTake(const FunctionDef& function, size_t args) {
  const size_t most = function.params.size();
  return args + function.defaults.size() >= most && (args <= most || function.variadic);
}

// `oid`: the only one that is meant; 0: all are.
std::vector<Candidate> CandidatesFor(const RoutineCallText& call, size_t args,
                                     const std::vector<RoutinePtr>& named, uint32_t oid) {
  std::vector<Candidate> candidates;
  for (const RoutinePtr& all : named) {
    for (const Routine& routine : all->routines) {
      if (oid != 0 && routine.oid != oid) continue;
      Candidate candidate{.all = all, .routine = &routine, .inputs = InputsOf(routine)};
      if (Fits(call, args, &candidate)) candidates.push_back(std::move(candidate));
    }
  }
  return candidates;
}

// Returns those of the functions that take precedence over a built-in one which `added_in` added.
SqlResult<std::vector<RoutinePtr>> HidingRoutines(const std::vector<RoutinePtr>& named,
                                                  ClusterFormat added_in, CatalogView* view) {
  std::vector<RoutinePtr> hiding;
  for (const RoutinePtr& all : named) {
    auto kept = std::make_shared<RoutineDescriptor>(*all);
    kept->routines.clear();
    for (const Routine& routine : all->routines) {
      ASSIGN_OR_RETURN(const bool hides,
                       view->HidesBuiltIn(all, routine.owner, added_in, routine.oid));
      if (hides) kept->routines.push_back(routine);
    }
    if (!kept->routines.empty()) hiding.push_back(std::move(kept));
  }
  return hiding;
}

SqlResult<std::vector<RoutinePtr>> FindByName(const RoutineCallText& call,
                                              const std::string& schema, CatalogView* view) {
  std::vector<RoutinePtr> named;
  if (schema != kBuiltInSchema) {
    ASSIGN_OR_RETURN(named, view->FindRoutines(schema, call.name.back()));
  }
  if (schema.empty() && call.built_in_since > ClusterFormat::kFirst) {
    return HidingRoutines(named, call.built_in_since, view);
  }
  RoutinePtr builtin = BuiltinRoutine(schema == kBuiltInSchema ? "" : schema, call.name.back());
  if (builtin == nullptr) return named;
  const auto fits = [&call](const std::vector<RoutinePtr>& routines) {
    return !CandidatesFor(call, call.argument_names.size(), routines, 0).empty();
  };
  if (fits(named)) {
    if (!schema.empty() || !fits({builtin})) return named;
    ASSIGN_OR_RETURN(std::vector<RoutinePtr> hiding,
                     HidingRoutines(named, kBuiltinRoutinesFormat, view));
    if (fits(hiding)) return hiding;
  }
  named.insert(named.begin(), std::move(builtin));
  return named;
}

// The functions that a call may mean. `*id`: the one that it does mean, where it says so.
SqlResult<std::vector<RoutinePtr>> FindNamed(const RoutineCallText& call, CatalogView* view,
                                             StoredRoutine* id) {
  const std::string schema = call.name.size() == 2 ? call.name[0] : "";
  if (schema != kByIdSchema) return FindByName(call, schema, view);
  *id = RoutineNamedById(call.name.back());
  if (IsOwnRangeId(id->all)) return std::vector<RoutinePtr>();
  ASSIGN_OR_RETURN(RoutinePtr all, view->FindRoutines(id->all));
  if (all == nullptr || all->Find(id->oid) == nullptr) {
    return errors::Make(sqlstate::kUndefinedFunction,
                        "function with OID " + std::to_string(id->oid) + " does not exist");
  }
  return std::vector<RoutinePtr>{std::move(all)};
}

ExprPtr ArrayOfElements(ExprList elements, TypeId element, int position) {
  auto array = std::make_shared<Expr>();
  array->kind = ExprKind::kArray;
  array->type = Type{ArrayOf(element)};
  array->args = std::move(elements);
  array->position = position;
  return array;
}

// The signature with the names that the call gives its arguments. `known`: what the call means by a
// number; else null.
std::string TextOf(const RoutineCallText& call, const ExprList& args,
                   const RoutineDescriptor* known = nullptr) {
  std::string text;
  for (const std::string& part : call.name) text += (text.empty() ? "" : ".") + part;
  if (call.name[0] == kBuiltInSchema) text = call.name.back();
  if (known != nullptr) text = RoutineName(*known);
  text += '(';
  for (size_t i = 0; i < args.size(); ++i) {
    const std::string& name = call.argument_names[i];
    text +=
        (i > 0 ? ", " : "") + name + (name.empty() ? "" : " => ") + FormatType(args[i]->type.id);
  }
  return text + ')';
}

// Whether a function of this kind can be called so: 42809, 0A000.
SqlStatus CheckKind(const RoutineCallText& call, const Routine& routine, const ExprList& args) {
  if (routine.procedure && !call.procedure) {
    return errors::Make(sqlstate::kWrongObjectType, TextOf(call, args) + " is a procedure")
        .WithHint("To call a procedure, use CALL.")
        .At(call.position);
  }
  if (!routine.procedure && call.procedure) {
    return errors::Make(sqlstate::kWrongObjectType, TextOf(call, args) + " is not a procedure")
        .WithHint("To call a function, use SELECT.")
        .At(call.position);
  }
  if (routine.aggregate.has_value()) {
    return errors::FeatureNotSupported(
               "an aggregate and a function with the same name and number of arguments are not "
               "supported")
        .At(call.position);
  }
  if (routine.result.id == TypeId::kTrigger || routine.result.id == kEventTriggerType) {
    return errors::FeatureNotSupported("trigger functions can only be called as triggers");
  }
  return {};
}

}  // namespace

RoutineCallText TextOfCall(const ast::FunctionCall& e) {
  RoutineCallText call{
      .name = e.name, .variadic = e.variadic, .position = e.position, .written = &e};
  for (const ast::FunctionCall::Argument& arg : e.args) call.argument_names.push_back(arg.name);
  return call;
}

// The value of a parameter that a call leaves out.
SqlResult<ExprPtr> ExprBinder::BindDefaultArgument(const StoredSql& text, Type type) {
  ASSIGN_OR_RETURN(const ast::ExprPtr parsed, ParseStoredExpression(text));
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

// Parameters for the rows of different relations all have the type record. Adds to each candidate
// how badly the row that is argument `i` fits: 0 for the relation's own row, 1 for a row with the
// same field names, else 2.
SqlStatus AddRowDistances(size_t i, TypeId type,
                          const SqlResult<std::vector<ExprBinder::NamedField>>& fields,
                          CatalogView* view, std::vector<Candidate>* candidates) {
  // The fields of some records are not known before the statement runs.
  if (!fields.has_value()) return IsNeedsLoading(fields.error()) ? fields.error() : SqlStatus();
  for (Candidate& candidate : *candidates) {
    const Routine::Parameter& parameter = *candidate.inputs[candidate.places[i]];
    if (parameter.type.id != TypeId::kRecord || parameter.row_of == 0) continue;
    if (RelationOfRowType(static_cast<uint32_t>(type)) == parameter.row_of) continue;
    ASSIGN_OR_RETURN(const Relation relation, view->FindRelation(parameter.row_of));
    const bool alike = std::ranges::equal(FieldsOf(relation), *fields, {}, &RoutineField::name,
                                          &ExprBinder::NamedField::name);
    candidate.row_distance += alike ? 1 : 2;
  }
  return {};
}

// Returns 0 for a value of a base type, and nullopt if the expression does not show its domain.
std::optional<DescriptorId> DomainOfArgument(const BindContext& context, const ast::Expr& written,
                                             const Expr& arg) {
  if (written.kind == ast::ExprKind::kTypeCast) {
    TypePtr domain;
    if (!BindType(ast::As<ast::TypeCast>(written).type, context.view, &domain).has_value()) {
      return std::nullopt;
    }
    return domain == nullptr ? 0 : domain->id;
  }
  if (arg.kind == ExprKind::kColumn) {
    // A computed column, such as one of VALUES or unnest(), may have lost its domain.
    const ColumnInfo& column = context.columns.Get(arg.index);
    if (column.domain != 0 || column.table_id != 0) return column.domain;
  }
  if (arg.kind == ExprKind::kConstant || arg.kind == ExprKind::kFunction) return 0;
  return std::nullopt;
}

// A parameter of a domain has the domain's base type. Adds to each candidate, for each argument:
// 0 for the argument's own domain, 1 for the base type, else 2.
void AddDomainDistances(const BindContext& context, const RoutineCallText& call,
                        const ExprList& args, std::vector<Candidate>* candidates) {
  if (candidates->size() < 2 || call.written == nullptr) return;
  for (size_t i = 0; i < std::min(args.size(), call.written->args.size()); ++i) {
    const auto given = DomainOfArgument(context, *call.written->args[i].value, *args[i]);
    if (!given.has_value()) continue;
    for (Candidate& candidate : *candidates) {
      const Routine::Parameter& parameter = *candidate.inputs[candidate.places[i]];
      if (parameter.type.id == TypeId::kRecord || parameter.row_of == *given) continue;
      candidate.domain_distance += parameter.row_of == 0 ? 1 : 2;
    }
  }
}

// Keeps one of the candidates that take the same types: a built-in one, then the one whose rows fit
// and domains fit best, then the first schema's, and then one without VARIADIC or defaults.
void DropHidden(std::vector<Candidate>* candidates) {
  const auto rank = [](const Candidate& c, bool in_later_schema) {
    return std::tuple(c.all->id >= kFirstUserId, c.row_distance, c.domain_distance, in_later_schema,
                      c.expands, c.inputs.size());
  };
  std::vector<Candidate> kept;
  for (Candidate& candidate : *candidates) {
    const auto same = std::ranges::find(kept, candidate.types, &Candidate::types);
    if (same == kept.end()) {
      kept.push_back(std::move(candidate));
    } else if (rank(candidate, candidate.all->id != same->all->id) < rank(*same, false)) {
      *same = std::move(candidate);
    }
  }
  *candidates = std::move(kept);
}

// A range type's constructor is preferred to the functions that overload it, unless one of them has
// exactly the arguments' types.
bool MayMeanConstructor(const RoutineCallText& call, const std::vector<RoutinePtr>& named,
                        const ExprList& args) {
  const auto returns_range = [](const RoutinePtr& all) {
    return std::ranges::any_of(all->routines,
                               [](const Routine& one) { return IsOwnRangeId(one.result.id); });
  };
  if (std::ranges::none_of(named, returns_range)) return named.empty();
  return std::ranges::none_of(
      CandidatesFor(call, args.size(), named, 0), [&](const Candidate& one) {
        return std::ranges::equal(one.types, args, {}, {},
                                  [](const ExprPtr& arg) { return arg->type.id; });
      });
}

// 42883 or 42725 unless a function was chosen. `known`: as for TextOf.
SqlStatus CheckChosen(OverloadOutcome outcome, const RoutineCallText& call, const ExprList& args,
                      const RoutineDescriptor* known) {
  if (outcome == OverloadOutcome::kFound) return {};
  if (outcome == OverloadOutcome::kNone)
    return errors::UndefinedFunction(TextOf(call, args, known)).At(call.position);
  return errors::AmbiguousFunction(TextOf(call, args)).At(call.position);
}

// A parameter for a table's row has the type record, which does not tell how to read a literal.
SqlResult<ExprPtr> CoerceToParameter(BindContext& context, ExprPtr arg,
                                     const Routine::Parameter& parameter, TypeId type) {
  if (arg->type.id == TypeId::kUnknown && !IsNullConstant(*arg) && type == TypeId::kRecord &&
      parameter.row_of >= kFirstUserId) {
    ASSIGN_OR_RETURN(const TypePtr row, context.view->FindType(RowTypeId(parameter.row_of)));
    if (row != nullptr) {
      ASSIGN_OR_RETURN(arg, CoerceArgument(context, std::move(arg), row->type_id()));
    }
  }
  return CoerceArgument(context, std::move(arg), type);
}

// Returns the value of each input parameter, or null if the call leaves it out.
SqlResult<ExprList> PlaceArguments(BindContext& context, const ExprList& args,
                                   const Candidate& found, const ConcreteSignature& concrete,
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

// If their own types select no function, the rows of tables count as records: see TryCoerce.
OverloadResult ResolveWithRows(std::vector<TypeId>* types,
                               const std::vector<std::span<const TypeId>>& lists) {
  const OverloadResult chosen = ResolveOverload(*types, lists);
  if (chosen.outcome == OverloadOutcome::kFound) return chosen;
  for (TypeId& type : *types) {
    if (IsOwnType(type) && RelationOfRowType(static_cast<uint32_t>(type)) != 0)
      type = IsComposite(type) ? TypeId::kRecord : TypeId::kRecordArray;
  }
  return ResolveOverload(*types, lists);
}

}  // namespace

std::span<const std::string> SchemasBeforeCatalog(const CatalogScope& scope) {
  const auto catalog = std::ranges::find(scope.search_path, "pg_catalog");
  if (catalog == scope.search_path.end()) return {};
  return {scope.search_path.begin(), catalog};
}

SqlResult<bool> PrefersRoutine(const RoutineCallText& call, const ExprList& args,
                               CatalogView* view) {
  const bool is_positional = std::ranges::all_of(call.argument_names, &std::string::empty);
  if (view == nullptr || call.name.size() != 1 || !is_positional) return false;
  std::vector<TypeId> types;
  for (const ExprPtr& arg : args) types.push_back(Uncollated(arg->type.id));
  const SqlResult<ResolvedCall> builtin = ResolveFunction(call.name[0], types);
  if (!builtin.has_value() || (!types.empty() && builtin->function->params.empty())) return false;
  std::vector<TypeId> declared = builtin->function->params;
  if (!types.empty()) declared.resize(types.size(), TypeId{declared.back()});

  std::vector<RoutinePtr> earlier;
  for (const std::string& schema : SchemasBeforeCatalog(view->scope())) {
    if (schema == kTemporarySchema) continue;
    SqlResult<std::vector<RoutinePtr>> found = view->FindRoutines(schema, call.name[0]);
    if (!found.has_value() && IsNeedsLoading(found.error())) return std::move(found).error();
    if (found.has_value()) earlier.insert(earlier.end(), found->begin(), found->end());
  }
  const std::vector<Candidate> hiding = CandidatesFor(call, args.size(), earlier, 0);
  if (std::ranges::count(hiding, declared, &Candidate::types) > 0) return true;
  // Nothing beats an exact match, so most calls need no look into the catalog.
  const auto matches = [](TypeId given, TypeId wanted) {
    return given == wanted || given == TypeId::kUnknown;
  };
  if (std::ranges::equal(types, declared, matches)) return false;

  ASSIGN_OR_RETURN(const std::vector<RoutinePtr> named, view->FindRoutines("", call.name[0]));
  std::vector<Candidate> candidates = CandidatesFor(call, args.size(), named, 0);
  DropHidden(&candidates);
  std::vector<std::span<const TypeId>> lists = {declared};
  for (const Candidate& candidate : candidates) {
    const bool is_function =
        !candidate.routine->procedure && !candidate.routine->aggregate.has_value();
    if (is_function && candidate.types != declared) lists.emplace_back(candidate.types);
  }
  const OverloadResult chosen = ResolveOverload(types, lists);
  return chosen.outcome != OverloadOutcome::kNone &&
         chosen.outcome != OverloadOutcome::kAmbiguous && chosen.index > 0;
}

SqlResult<ExprPtr> ExprBinder::BindRoutine(const RoutineCallText& call, const ExprList& args) {
  if (call.name.size() > 2) return ExprPtr();
  // Where no relation can be named, functions cannot either.
  if (context_.view == nullptr) return BindRangeConstructor(context_, call, args);
  StoredRoutine id;
  ASSIGN_OR_RETURN(const std::vector<RoutinePtr> named, FindNamed(call, context_.view, &id));
  if (MayMeanConstructor(call, named, args)) {
    ASSIGN_OR_RETURN(ExprPtr range, BindRangeConstructor(context_, call, args));
    if (range != nullptr || named.empty()) return range;
  }
  std::vector<Candidate> candidates = CandidatesFor(call, args.size(), named, id.oid);
  for (size_t i = 0; i < args.size() && candidates.size() > 1; ++i) {
    if (!IsRowType(args[i]->type.id)) continue;
    RETURN_IF_ERROR(AddRowDistances(i, args[i]->type.id, FieldsOf(args[i], call.position),
                                    context_.view, &candidates));
  }
  AddDomainDistances(context_, call, args, &candidates);
  DropHidden(&candidates);
  std::vector<TypeId> types;
  for (const ExprPtr& arg : args) types.push_back(arg->type.id);
  std::vector<std::span<const TypeId>> lists;
  lists.reserve(candidates.size());
  for (const Candidate& candidate : candidates) lists.emplace_back(candidate.types);
  const OverloadResult chosen = ResolveWithRows(&types, lists);
  RETURN_IF_ERROR(CheckChosen(chosen.outcome, call, args, id.oid == 0 ? nullptr : named[0].get()));
  Candidate& found = candidates[chosen.index];
  ASSIGN_OR_RETURN(const bool reserved, IsReservedCall(call, args, found.chosen(), &context_));
  if (reserved) return ExprPtr();
  RETURN_IF_ERROR(CheckKind(call, *found.routine, args));
  if (!IsGranted(call))
    RETURN_IF_ERROR(
        CheckMayExecute(context_.view, context_.invoker, *found.all, found.routine->oid));
  const std::optional<ConcreteSignature> concrete =
      BindPolymorphic(found.types, found.routine->result.id, types);
  if (!concrete.has_value()) {
    return errors::DatatypeMismatch(
        "could not determine polymorphic type because input has type unknown");
  }
  ASSIGN_OR_RETURN(ExprList values,
                   PlaceArguments(context_, args, found, *concrete, call.position));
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
  if (context_.names != nullptr && call.written != nullptr && found.all->id >= kFirstUserId) {
    context_.names->routines.push_back({call.written, found.all->id, found.routine->oid});
  }
  ASSIGN_OR_RETURN(const Collation rules, DeriveCollation(values));
  return MakeRoutine(found.all, *found.routine, Type{ResultBy(rules, concrete->result)},
                     std::move(values), call.position);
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

SqlResult<bool> ExprBinder::NamesRoutine(const ast::FunctionCall& e, ClusterFormat built_in_since) {
  if (context_.view == nullptr) return false;
  RoutineCallText call = TextOfCall(e);
  call.built_in_since = built_in_since;
  StoredRoutine id;
  ASSIGN_OR_RETURN(const std::vector<RoutinePtr> named, FindNamed(call, context_.view, &id));
  return !CandidatesFor(call, e.args.size(), named, id.oid).empty();
}

SqlResult<bool> ExprBinder::NamesOwnAggregate(const ast::FunctionCall& e) {
  const std::string& name = e.name.back();
  const std::optional<TypeId> type = TypeByName(name);
  const bool built_in = OldestFormatOf(FindFunctions(name)) == ClusterFormat::kFirst ||
                        OldestFormatOf(FindAggregates(name)) == ClusterFormat::kFirst ||
                        IsWindowFunction(name) || (type.has_value() && !IsAddedType(*type)) ||
                        name == "grouping";
  if (context_.view == nullptr || (e.name.size() == 1 && built_in)) return false;
  RoutineCallText call = TextOfCall(e);
  // The types of the arguments are not known yet, so any built-in overload for so many counts.
  if (type.has_value() && e.args.size() == 1) call.built_in_since = FormatThatAdded(*type);
  for (const FunctionDef* function : FindFunctions(name)) {
    if (MayTake(*function, e.args.size()))
      call.built_in_since = std::max(call.built_in_since, function->added_in);
  }
  StoredRoutine id;
  ASSIGN_OR_RETURN(const std::vector<RoutinePtr> named, FindNamed(call, context_.view, &id));
  const std::vector<Candidate> fitting = CandidatesFor(call, e.args.size(), named, id.oid);
  return !fitting.empty() && std::ranges::all_of(fitting, [](const Candidate& candidate) {
    return candidate.routine->aggregate.has_value();
  });
}

namespace {

// The user-defined aggregates that a call may mean. Beside a `built_in` one that fits, these
// count: those that hide it, and an exact match if the built-in one is none.
SqlResult<std::vector<Candidate>> AggregatesFor(const RoutineCallText& call,
                                                const std::vector<TypeId>& types,
                                                const AggregateDef* built_in, CatalogView* view) {
  StoredRoutine id;
  ASSIGN_OR_RETURN(const std::vector<RoutinePtr> named, FindNamed(call, view, &id));
  std::vector<Candidate> aggregates;
  for (Candidate& one : CandidatesFor(call, types.size(), named, id.oid)) {
    if (!one.routine->aggregate.has_value()) continue;
    bool counts = built_in == nullptr || (one.types == types && built_in->params != types);
    if (!counts) {
      ASSIGN_OR_RETURN(counts, view->HidesBuiltIn(one.all, one.routine->owner, built_in->added_in,
                                                  one.routine->oid));
    }
    if (counts) aggregates.push_back(std::move(one));
  }
  return aggregates;
}

}  // namespace

SqlResult<ResolvedAggregate> ExprBinder::ChooseAggregate(const ast::FunctionCall& e,
                                                         ExprList* arguments, int direct,
                                                         std::shared_ptr<Expr>* fold) {
  ASSIGN_OR_RETURN(const bool json, IsSqlJson(e));
  if (json) return JsonBinder(&context_, this).Aggregate(e, arguments);
  const ExprList& args = *arguments;
  std::vector<TypeId> types;
  for (const ExprPtr& arg : args) types.push_back(arg->type.id);
  const RoutineCallText call = TextOfCall(e);
  // The keys of WITHIN GROUP are among `args`, but not in `call`.
  SqlResult<ResolvedAggregate> built_in =
      errors::UndefinedFunction(direct >= 0 ? e.name.back() : TextOf(call, args));
  // Dumps name the aggregates of extensions where PostgreSQL has them.
  bool of_extension = false;
  if (e.name.size() == 2 && !IsBuiltInSchema(e.name[0]) && types.size() == 1 &&
      (IsVectorType(types[0]) || (types[0] == kCitextType && HasCitextOverload(e.name[1])))) {
    ASSIGN_OR_RETURN(of_extension,
                     IsExtensionIn(e.name[0], ExtensionOfType(types[0]), context_.view));
  }
  if ((e.name.size() == 1 || IsBuiltInSchema(e.name[0]) || of_extension) &&
      !FindAggregates(e.name.back()).empty()) {
    built_in = ResolveAggregate(e.name.back(), types, e.star, direct);
  }
  if (built_in.has_value()) {
    const SqlStatus allowed =
        CheckNewSyntax(context_.view, built_in->aggregate->added_in, "function " + e.name.back());
    if (!allowed.has_value()) built_in = allowed.error();
  }
  built_in = WithPosition(std::move(built_in), e.position);
  const bool may_be_hidden = built_in.has_value() &&
                             built_in->aggregate->added_in > ClusterFormat::kFirst &&
                             e.name.size() == 1;
  if ((built_in.has_value() && !may_be_hidden) || direct >= 0 || context_.view == nullptr)
    return built_in;
  ASSIGN_OR_RETURN(
      const std::vector<Candidate> candidates,
      AggregatesFor(call, types, may_be_hidden ? built_in->aggregate : nullptr, context_.view));
  std::vector<std::span<const TypeId>> lists;
  lists.reserve(candidates.size());
  for (const Candidate& candidate : candidates) lists.emplace_back(candidate.types);
  const OverloadResult chosen = ResolveWithRows(&types, lists);
  if (chosen.outcome == OverloadOutcome::kNone) return built_in;
  if (chosen.outcome == OverloadOutcome::kAmbiguous)
    return errors::AmbiguousFunction(TextOf(call, args)).At(e.position);
  const Candidate& found = candidates[chosen.index];
  ASSIGN_OR_RETURN(const bool reserved, IsReservedCall(call, args, found.chosen(), &context_));
  if (reserved) return errors::AmbiguousFunction(TextOf(call, args)).At(e.position);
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
  if (context_.names != nullptr) {
    context_.names->routines.push_back({&e, found.all->id, found.routine->oid});
  }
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
  context_.routine_results.insert_or_assign(routine.oid, std::move(result));
  if (inlined != nullptr) return pending_->written.Note(std::move(inlined), call);
  if (!routine.returns_set) return call;
  return PlaceSet(std::move(call), std::string(RoutineName(*all)));
}

}  // namespace steno::sql
