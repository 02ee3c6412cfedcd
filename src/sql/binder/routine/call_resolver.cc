#include "sql/binder/routine/call_resolver.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>
#include <utility>

#include "sql/binder/expr/user_casts.h"
#include "sql/binder/routine/reserved_calls.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/upgrade/stored_names.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/builtin_routines.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/expr/aggregates/window_function.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/function.h"
#include "sql/expr/functions/derived_functions.h"
#include "sql/expr/stored_relations.h"
#include "sql/types/added_types.h"
#include "sql/types/coercion.h"
#include "sql/types/extension_types.h"
#include "sql/types/range/own_ranges.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

// The rank of a candidate that every schema of the search path hides.
constexpr size_t kLastRank = SIZE_MAX;

using Parameters = std::vector<const Routine::Parameter*>;

Parameters InputsOf(const Routine& routine) {
  Parameters inputs;
  for (const Routine::Parameter& parameter : routine.parameters) {
    if (IsInput(routine, parameter)) inputs.push_back(&parameter);
  }
  return inputs;
}

// Places the arguments by their names and numbers; false: the call does not fit.
bool Fits(const RoutineCallText& call, size_t count, CallCandidate* out) {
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
    const DescriptorId domain =
        call.is_stored ? 0 : DomainOfSignature(inputs[place]->type, inputs[place]->row_of);
    out->domains.push_back(element ? StoredDomainOf(domain) : domain);
  }
  for (size_t i = 0; i < inputs.size(); ++i) {
    if (!taken.contains(i) && inputs[i]->default_expr.empty()) return false;
  }
  return true;
}

// Returns the types that a built-in function wants for the arguments; nullopt if they do not fit.
std::optional<std::vector<TypeId>> WantedBy(const FunctionDef& function,
                                            const RoutineCallText& call, size_t count) {
  const std::vector<TypeId>& params = function.params;
  const size_t required = params.size() - function.defaults.size();
  if (count < required || (count > params.size() && !function.variadic)) return std::nullopt;
  std::vector<TypeId> types;
  types.reserve(count);
  for (size_t i = 0; i < count; ++i) {
    size_t place = std::min(i, params.size() - 1);
    if (!call.argument_names[i].empty()) {
      const auto found = std::ranges::find(function.param_names, call.argument_names[i]);
      if (found == function.param_names.end()) return std::nullopt;
      place = static_cast<size_t>(found - function.param_names.begin());
    }
    types.push_back(params[place]);
  }
  return types;
}

// Where PostgreSQL declares other parameters, a user's function with those must not win or tie.
std::vector<TypeId> AsInPostgres(std::string_view name, std::vector<TypeId> wanted,
                                 std::span<const TypeId> given) {
  if (wanted.size() != 1) return wanted;
  if (wanted[0] == TypeId::kAny && name.starts_with("json")) {
    if (name.ends_with("_agg") || name.ends_with("_agg_strict")) return {TypeId::kAnyElement};
  }
  const bool is_length = name == "length" || name == "char_length" || name == "character_length";
  if (is_length && wanted[0] == TypeId::kText && given[0] == TypeId::kBpchar) return {given[0]};
  return wanted;
}

struct NamedRoutines {
  std::vector<RoutinePtr> all;
  std::vector<CallCandidate> fitting;
};

SqlResult<NamedRoutines> FindNamedRoutines(const RoutineCallText& call, size_t count,
                                           CatalogView* view) {
  NamedRoutines named;
  const auto add = [&](const RoutinePtr& all, size_t rank, uint32_t only) {
    named.all.push_back(all);
    for (const Routine& routine : all->routines) {
      if (only != 0 && routine.oid != only) continue;
      CallCandidate one{.rank = rank, .all = all, .routine = &routine, .inputs = InputsOf(routine)};
      if (Fits(call, count, &one)) named.fitting.push_back(std::move(one));
    }
  };
  const std::string_view schema = SchemaInName(call.name);
  const std::string& name = call.name.back();
  if (schema == kByIdSchema) {
    const StoredRoutine id = RoutineNamedById(name);
    if (IsOwnRangeId(id.all)) return named;
    ASSIGN_OR_RETURN(const RoutinePtr all, view->FindRoutines(id.all));
    if (all == nullptr || all->Find(id.oid) == nullptr) {
      return errors::Make(sqlstate::kUndefinedFunction,
                          "function with OID " + std::to_string(id.oid) + " does not exist");
    }
    add(all, 0, id.oid);
    return named;
  }
  const Resolver resolver(view);
  if (const RoutinePtr all = BuiltinRoutine(schema == kBuiltInSchema ? "" : schema, name))
    add(all, resolver.CatalogRank(schema).value_or(kLastRank), 0);
  ASSIGN_OR_RETURN(const std::vector<SchemaEntry> stored,
                   resolver.Candidates(NameKind::kRoutine, schema, RoutineKey(name)));
  for (const SchemaEntry& one : stored) add(AsRoutine(*one.object), one.rank, 0);
  return named;
}

// Parameters for the rows of different relations all have the type record. Adds to each candidate
// how badly the row that is argument `i` fits: 0 for the relation's own row, 1 for a row with the
// same field names, else 2.
SqlStatus AddRowDistances(size_t i, TypeId type,
                          const SqlResult<std::vector<ExprBinder::NamedField>>& fields,
                          CatalogView* view, std::vector<CallCandidate>* candidates) {
  // The fields of some records are not known before the statement runs.
  if (!fields.has_value()) return IsNeedsLoading(fields.error()) ? fields.error() : SqlStatus();
  for (CallCandidate& candidate : *candidates) {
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

// Keeps one of the candidates that take the same types: the one whose rows and domains fit best,
// then the first schema's, and then one without VARIADIC or defaults.
void DropHidden(std::vector<CallCandidate>* candidates) {
  const auto order = [](const CallCandidate& c) {
    return std::tuple(c.row_distance, c.domain_distance, c.rank, c.expands, c.inputs.size());
  };
  std::vector<CallCandidate> kept;
  for (CallCandidate& candidate : *candidates) {
    const auto same = std::ranges::find_if(kept, [&](const CallCandidate& other) {
      return other.types == candidate.types && other.domains == candidate.domains;
    });
    if (same == kept.end()) {
      kept.push_back(std::move(candidate));
    } else if (order(candidate) < order(*same)) {
      *same = std::move(candidate);
    }
  }
  *candidates = std::move(kept);
}

// If their own types select no function, the rows of tables count as records: see TryCoerce.
OverloadResult ResolveWithRows(std::vector<TypeId>* types, const std::vector<DescriptorId>& given,
                               const std::vector<CallCandidate>& all) {
  const std::vector<std::span<const TypeId>> lists = ParameterListsOf(all);
  OverloadDomains domains{given, {}};
  for (const CallCandidate& one : all) domains.candidates.emplace_back(one.domains);
  const OverloadResult chosen = ResolveOverload(*types, lists, domains);
  if (chosen.outcome == OverloadOutcome::kFound) return chosen;
  for (TypeId& type : *types) {
    if (IsOwnType(type) && RelationOfRowType(static_cast<uint32_t>(type)) != 0)
      type = IsComposite(type) ? TypeId::kRecord : TypeId::kRecordArray;
  }
  return ResolveOverload(*types, lists, domains);
}

// PostgreSQL has a function for most casts, which a schema after pg_catalog cannot hide. It has
// only three for those between a string and another type.
CallCandidate CandidateOfCast(TypeId from, TypeId to, size_t catalog_rank) {
  const bool is_exception = (from == TypeId::kInt4 && to == TypeId::kChar) ||
                            (from == TypeId::kChar && to == TypeId::kInt4) ||
                            (IsStringType(from) && to == TypeId::kRegClass);
  const bool has_function =
      from == TypeId::kUnknown || IsStringType(from) == IsStringType(to) || is_exception;
  return {.types = {from},
          .rank = has_function ? catalog_rank : kLastRank,
          .form = CallCandidate::Form::kCast,
          .extension = ExtensionOfType(to),
          .added_in = FormatThatAdded(to)};
}

// Removes a cast that only the name of its type stands for, if a user's type hides that name.
// Returns whether it has.
SqlResult<bool> DropHiddenCast(const std::string& name, CatalogView* view,
                               std::vector<CallCandidate>* built_in) {
  const auto has_no_function = [](const CallCandidate& one) {
    return one.form == CallCandidate::Form::kCast &&
           (one.rank == kLastRank || !one.extension.empty());
  };
  if (std::ranges::none_of(*built_in, has_no_function)) return false;
  ASSIGN_OR_RETURN(const SchemaEntry type, Resolver(view).Find(NameKind::kType, "", name));
  if (type.state != SchemaEntry::State::kStored || type.schema == kTemporarySchema) return false;
  std::erase_if(*built_in, has_no_function);
  return true;
}

// Whether the overload is chosen as in release 0.5, which tells domains by the arguments' syntax.
SqlResult<bool> ChoosesAsStoredText(const RoutineCallText& call, CatalogView* view) {
  if (call.is_stored) return true;
  return FollowsOldNames(view);
}

}  // namespace

std::vector<std::span<const TypeId>> ParameterListsOf(const std::vector<CallCandidate>& all) {
  std::vector<std::span<const TypeId>> lists;
  lists.reserve(all.size());
  for (const CallCandidate& one : all) lists.emplace_back(one.types);
  return lists;
}

SqlResult<std::vector<CallCandidate>> RoutinesFitting(const RoutineCallText& call, size_t count,
                                                      CatalogView* view) {
  ASSIGN_OR_RETURN(NamedRoutines named, FindNamedRoutines(call, count, view));
  return std::move(named.fitting);
}

std::optional<TypeId> TypeOfCastCall(const std::string& name, const ExprList& args) {
  const TypeId type = args.size() == 1 ? FindBuiltInType("", name) : TypeId::kInvalid;
  if (type == TypeId::kInvalid) return std::nullopt;
  const auto is_unary = [](const FunctionDef* function) { return function->params.size() == 1; };
  const bool is_cast =
      args[0]->type.id == TypeId::kUnknown || std::ranges::none_of(FindFunctions(name), is_unary);
  return is_cast ? std::optional(type) : std::nullopt;
}

std::string SignatureOfCall(const RoutineCallText& call, const ExprList& args,
                            const RoutineDescriptor* known) {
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

CallResolver::CallResolver(BindContext* context, const ExprBinder* binder,
                           const RoutineCallText* call, const ExprList* args)
    : context_(*context),
      binder_(*binder),
      call_(*call),
      args_(*args),
      schema_(SchemaInName(call->name)) {
  types_.reserve(args_.size());
  for (const ExprPtr& arg : args_) {
    types_.push_back(Uncollated(arg->type.id));
    domains_.push_back(call_.is_stored ? 0 : arg->domain);
  }
  if (schema_ != kByIdSchema) AddBuiltIns();
}

void CallResolver::AddBuiltIns() {
  using enum CallCandidate::Form;
  const std::string& name = call_.name.back();
  const std::optional<size_t> catalog = Resolver(context_.view).CatalogRank(schema_);
  const size_t rank = catalog.value_or(kLastRank);
  const auto add = [&](CallCandidate one) {
    one.types = AsInPostgres(name, std::move(one.types), types_);
    one.domains.resize(one.types.size());
    // Another schema can only have the members of extensions.
    if (catalog.has_value() || !one.extension.empty()) built_ins_.push_back(std::move(one));
  };
  const bool has_own_range =
      std::ranges::any_of(types_, [](TypeId type) { return IsOwnRangeId(type); });
  for (const FunctionDef* function : FindFunctions(call_.variadic ? VariadicKey(name) : name)) {
    has_built_in_name_ = true;
    std::optional<std::vector<TypeId>> types = WantedBy(*function, call_, types_.size());
    if (!types.has_value() || (function->for_own_ranges && !has_own_range)) continue;
    // Both pg_catalog and pgcrypto have it.
    const bool is_copy = !catalog.has_value() && name == "gen_random_uuid";
    add({.types = *std::move(types),
         .rank = rank,
         .extension = is_copy ? "pgcrypto" : ExtensionOfFunction(*function),
         .added_in = function->added_in});
  }
  for (const AggregateDef* aggregate : FindAggregates(name)) {
    has_built_in_name_ = true;
    if (aggregate->direct >= 0 || aggregate->params.size() != types_.size()) continue;
    add({.types = aggregate->params,
         .rank = rank,
         .form = kAggregate,
         .extension = types_.empty() ? "" : ExtensionOfType(aggregate->params[0]),
         .added_in = aggregate->added_in});
  }
  for (const WindowFunctionDef& window : AllWindowFunctions()) {
    if (window.name != name) continue;
    has_built_in_name_ = true;
    if (window.params.size() == types_.size())
      add({.types = window.params, .rank = rank, .form = kAggregate});
  }
  const std::optional<TypeId> type = TypeOfCastCall(name, args_);
  if (!type.has_value() || !catalog.has_value()) return;
  has_built_in_name_ = true;
  if (CanCoerce(types_[0], *type, CastContext::kExplicit))
    add(CandidateOfCast(types_[0], *type, rank));
}

bool CallResolver::IsSettled() const {
  if (schema_.empty() && (call_.is_stored || !context_.view->path().BeginsWithCatalog()))
    return false;
  // A function for the domain itself would be a better match.
  if (schema_.empty() && std::ranges::any_of(domains_, [](DescriptorId one) { return one != 0; }))
    return false;
  // A literal prefers text to all other types. The name of a relation is too common an argument,
  // as in nextval('s'), to pay for a search.
  const auto matches = [](TypeId given, TypeId wanted) {
    return given == wanted ||
           (given == TypeId::kUnknown && (wanted == TypeId::kText || wanted == TypeId::kRegClass));
  };
  return std::ranges::any_of(built_ins_, [&](const CallCandidate& one) {
    return one.extension.empty() && one.rank != kLastRank &&
           std::ranges::equal(types_, one.types, matches);
  });
}

SqlStatus CallResolver::FindRoutines() {
  if (has_searched_) return {};
  if (IsSettled()) {
    const auto is_added = [](const CallCandidate& one) {
      return one.added_in > ClusterFormat::kFirst;
    };
    if (!schema_.empty() || std::ranges::none_of(built_ins_, is_added)) return {};
    ASSIGN_OR_RETURN(const bool is_old, FollowsOldNames(context_.view));
    if (!is_old) return {};
  }
  ASSIGN_OR_RETURN(NamedRoutines named, FindNamedRoutines(call_, args_.size(), context_.view));
  named_ = std::move(named.all);
  routines_ = std::move(named.fitting);
  has_searched_ = true;
  return {};
}

SqlResult<bool> CallResolver::MayMeanConstructor() {
  RETURN_IF_ERROR(FindRoutines());
  if (!has_searched_) return false;
  const auto returns_range = [](const RoutinePtr& all) {
    return std::ranges::any_of(all->routines,
                               [](const Routine& one) { return IsOwnRangeId(one.result.id); });
  };
  if (std::ranges::none_of(named_, returns_range)) return named_.empty();
  return std::ranges::count(routines_, types_, &CallCandidate::types) == 0;
}

SqlStatus CallResolver::PlaceExtensions() {
  std::vector<CallCandidate> kept;
  for (CallCandidate& one : built_ins_) {
    if (one.extension.empty()) {
      kept.push_back(std::move(one));
      continue;
    }
    ASSIGN_OR_RETURN(const std::optional<size_t> rank,
                     Resolver(context_.view).ExtensionRank(schema_, one.extension));
    // An extension that the name does not reach counts only if the call has values of its types.
    bool counts =
        rank.has_value() || ((schema_.empty() || schema_ == "public") &&
                             std::ranges::count(types_, one.extension, ExtensionOfType) > 0);
    one.rank = rank.value_or(kLastRank);
    for (const CallCandidate& own : routines_) {
      ASSIGN_OR_RETURN(const bool is_trusted,
                       MayReplaceBuiltIn(own.all, own.routine->owner, context_.view));
      // Creating, moving or dropping an extension invalidates no plans.
      if (rank.has_value() || !is_trusted) context_.traits.cacheable = false;
      // PostgreSQL would have replaced the extension's function.
      if (is_trusted && own.rank == one.rank && own.types == one.types &&
          own.domains == one.domains)
        counts = false;
    }
    if (counts) kept.push_back(std::move(one));
  }
  built_ins_ = std::move(kept);
  return {};
}

SqlStatus CallResolver::AddDistances() {
  if (routines_.size() + built_ins_.size() < 2) return {};
  ASSIGN_OR_RETURN(const bool is_old, ChoosesAsStoredText(call_, context_.view));
  for (size_t i = 0; i < args_.size(); ++i) {
    if (!IsRowType(types_[i])) continue;
    const TypeId type = is_old ? types_[i] : DeclaredTypeIdOf(*args_[i]);
    RETURN_IF_ERROR(AddRowDistances(i, type, binder_.FieldsOf(args_[i], call_.position),
                                    context_.view, &routines_));
  }
  if (is_old) AddStoredDomainDistances(context_, call_, args_, &routines_);
  return {};
}

SqlResult<std::optional<ChosenRoutine>> CallResolver::Choose() {
  std::optional<ChosenRoutine> none;
  RETURN_IF_ERROR(FindRoutines());
  const bool has_cast =
      std::ranges::count(built_ins_, CallCandidate::Form::kCast, &CallCandidate::form) > 0;
  if (named_.empty() && !(has_searched_ && has_cast)) return none;
  if (schema_.empty() && !built_ins_.empty()) {
    ASSIGN_OR_RETURN(const bool is_old, FollowsOldNames(context_.view));
    if (is_old || call_.is_stored) {
      RETURN_IF_ERROR(NarrowStoredCall(types_, &built_ins_, &routines_, context_.view));
    } else {
      ASSIGN_OR_RETURN(const bool is_hidden,
                       DropHiddenCast(call_.name[0], context_.view, &built_ins_));
      has_built_in_name_ = has_built_in_name_ && !is_hidden;
    }
  }
  std::vector<TypeId> types = types_;
  if (ResolveWithRows(&types, domains_, routines_).outcome == OverloadOutcome::kNone) {
    if (has_built_in_name_) return none;
    const RoutineDescriptor* const known = schema_ == kByIdSchema ? named_[0].get() : nullptr;
    return errors::UndefinedFunction(SignatureOfCall(call_, args_, known)).At(call_.position);
  }
  if (routines_.size() + built_ins_.size() > 1) {
    ASSIGN_OR_RETURN(const bool is_old, ChoosesAsStoredText(call_, context_.view));
    if (is_old) {
      std::ranges::fill(domains_, DescriptorId{0});
      for (CallCandidate& one : routines_) std::ranges::fill(one.domains, DescriptorId{0});
    }
  }
  RETURN_IF_ERROR(PlaceExtensions());
  RETURN_IF_ERROR(AddDistances());
  std::vector<CallCandidate> all = std::move(built_ins_);
  std::ranges::move(routines_, std::back_inserter(all));
  DropHidden(&all);
  types = types_;
  const auto exact = std::ranges::find_if(
      all, [&](const CallCandidate& one) { return one.types == types && one.domains == domains_; });
  if (exact != all.end() && exact->all == nullptr) return none;
  const OverloadResult best = ResolveWithRows(&types, domains_, all);
  if (best.outcome != OverloadOutcome::kFound)
    return errors::AmbiguousFunction(SignatureOfCall(call_, args_)).At(call_.position);
  CallCandidate& found = all[best.index];
  if (found.all == nullptr) return none;
  ASSIGN_OR_RETURN(const bool is_reserved, IsReservedCall(call_, types_, found, context_.view));
  if (is_reserved) return none;
  return std::optional(ChosenRoutine{std::move(found), std::move(types)});
}

}  // namespace steno::sql
