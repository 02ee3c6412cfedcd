// From the catalog to what runs: types of variables, the parsed body.
#include <algorithm>

#include "sql/binder/standalone.h"
#include "sql/binder/stored/open.h"
#include "sql/catalog/objects/builtin_routines.h"
#include "sql/catalog/objects/builtin_triggers.h"
#include "sql/parser/parser.h"
#include "sql/routines/routine_runner.h"
#include "sql/routines/table_use.h"
#include "sql/schema/routine/routine_body.h"
#include "sql/types/added_types.h"
#include "sql/types/errors.h"

namespace steno::sql {

using plpgsql::RowShape;
using plpgsql::ShapePtr;
using plpgsql::Slot;

ShapePtr ShapeOfFields(const std::vector<RoutineField>& fields) {
  std::vector<std::string> names;
  std::vector<DeclaredType> types;
  for (const RoutineField& field : fields) {
    names.push_back(field.name);
    types.push_back(field.declared());
  }
  return RowShape::OfDeclared(std::move(names), std::move(types));
}

Slot SlotFor(Type type, const std::vector<RoutineField>& fields) {
  Slot slot;
  slot.type = type;
  slot.is_row = IsRowType(type.id);
  if (!slot.is_row || fields.empty()) return slot;
  slot.declared = true;
  slot.shape = ShapeOfFields(fields);
  return slot;
}

std::vector<RoutineField> CompositeFields(Type type, const FormatSettings& settings) {
  std::vector<RoutineField> out;
  if (!IsComposite(type.id) || settings.own_types == nullptr) return out;
  if (const auto* const fields = settings.own_types->FieldsOf(type.id)) {
    for (const TypeField& field : *fields)
      out.push_back({field.name, field.type, field.domain, field.collation});
  }
  return out;
}

// An instance does not depend on its arguments' row types in the catalog, which DDL may change.
static bool HasCurrentFields(const CompiledRoutine& instance, const FormatSettings& settings) {
  const auto is_current = [&](Type type, const plpgsql::ShapePtr& shape) {
    if (!IsComposite(type.id)) return true;
    const plpgsql::ShapePtr now = ShapeOfFields(CompositeFields(type, settings));
    return shape != nullptr && shape->names == now->names && shape->declared == now->declared;
  };
  const plpgsql::ResultSpec& result = instance.result;
  if (result.out.empty()) return is_current(result.type, result.row);
  return std::ranges::all_of(result.out, [&](int place) {
    const Slot& slot = instance.parameters[static_cast<size_t>(place)];
    return is_current(slot.type, slot.shape);
  });
}

CompiledPtr InstanceFor(const CompiledPtr& generic, const ExprList& args,
                        const FormatSettings& settings) {
  const auto is_open = [](const RoutineField& field) { return IsPolymorphic(field.type.id); };
  if (std::ranges::none_of(generic->gives.fields, is_open)) return generic;
  std::vector<TypeId> types;
  for (const ExprPtr& arg : args) types.push_back(arg->type.id);
  CompiledPtr& known = generic->instances[types];
  if (known != nullptr && HasCurrentFields(*known, settings)) return known;
  CompiledRoutine made{.all = generic->all,
                       .routine = *WithResultTypes(generic->routine, args),
                       .name = generic->name,
                       .function = generic->function,
                       .statements = generic->statements,
                       .result = generic->result,
                       .gives = generic->gives,
                       .parameters = generic->parameters};
  made.uses_tables = generic->uses_tables;
  made.declared_types = generic->declared_types;
  made.result.type = made.routine.result;
  if (made.result.out.empty()) made.gives.fields[0].type = made.routine.result;
  for (size_t i = 0; i < made.result.out.size(); ++i) {
    const auto place = static_cast<size_t>(made.result.out[i]);
    if (!is_open(made.gives.fields[i])) continue;
    made.gives.fields[i].type = made.routine.parameters[place].type;
    const Type type = made.gives.fields[i].type;
    made.parameters[place] = SlotFor(type, CompositeFields(type, settings));
  }
  if (made.result.out.empty() && IsComposite(made.routine.result.id)) {
    made.gives.is_row = true;
    made.gives.fields = CompositeFields(made.routine.result, settings);
  }
  if (made.gives.is_row) made.result.row = ShapeOfFields(made.gives.fields);
  known = std::make_shared<CompiledRoutine>(std::move(made));
  return known;
}

static SqlResult<Slot> SlotWithFields(Type type, CatalogView* view) {
  if (!IsComposite(type.id)) return SlotFor(type, {});
  ASSIGN_OR_RETURN(const TypePtr own, view->FindType(static_cast<DescriptorId>(EnumOf(type.id))));
  return SlotFor(type, own == nullptr ? std::vector<RoutineField>() : FieldsOf(Relation(own)));
}

// Returns the relation or the composite type of that name.
static SqlResult<Relation> FindRowsNamed(const std::string& schema, const std::string& name,
                                         CatalogView* view) {
  SqlResult<Relation> relation = view->FindRelation("", schema, name);
  if (relation.has_value() || relation.error().sqlstate != sqlstate::kWrongObjectType)
    return relation;
  ASSIGN_OR_RETURN(const TypePtr type, view->FindType(schema, name));
  if (type == nullptr || !type->composite) return relation;
  return Relation(type);
}

SqlResult<Slot> SlotOfType(const ast::TypeName& name, bool of_column, bool of_row,
                           CatalogView* view) {
  const ast::Names& names = name.names;
  const size_t n = names.size();
  if (of_column) {
    if (n < 2) return errors::UndefinedTable(names.back());
    const std::string schema = n > 2 ? names[n - 3] : "";
    ASSIGN_OR_RETURN(const Relation relation, FindRowsNamed(schema, names[n - 2], view));
    for (const RoutineField& field : FieldsOf(relation)) {
      if (field.name != names.back()) continue;
      ASSIGN_OR_RETURN(Slot slot, SlotWithFields(field.type, view));
      slot.domain = field.domain;
      slot.collation = field.collation;
      return slot;
    }
    return errors::UndefinedColumnOfRelation(names.back(), NameOf(relation));
  }
  TypePtr domain;
  SqlResult<Type> type = errors::UndefinedType(names.back());
  if (!of_row) type = BindType(name, view, &domain, RowTypes::kInArrays);
  if (type.has_value()) {
    ASSIGN_OR_RETURN(Slot slot, SlotWithFields(*type, view));
    slot.domain = domain == nullptr ? 0 : domain->id;
    return slot;
  }
  if (IsNeedsLoading(type.error())) return type.error();
  // A relation's name stands for its rows.
  const SqlResult<Relation> relation =
      view->FindRelation("", n > 1 ? names[n - 2] : "", names.back());
  if (!relation.has_value()) {
    const bool loads = IsNeedsLoading(relation.error());
    return loads || of_row ? relation.error() : type.error();
  }
  Slot slot = SlotFor(Type{TypeId::kRecord}, FieldsOf(*relation));
  slot.row_of = IdOf(*relation);
  return slot;
}

namespace {

// The functions of a name are one entry of the catalog: those that are called often are kept.
constexpr size_t kCompiledMax = 1000;

SqlResult<std::vector<Slot>> ParametersOf(const Routine& routine, CatalogView* view) {
  std::vector<Slot> slots;
  for (const Routine::Parameter& parameter : routine.parameters) {
    std::vector<RoutineField> fields;
    if (parameter.row_of != 0 && parameter.type.id == TypeId::kRecord) {
      ASSIGN_OR_RETURN(const Relation relation, view->FindRelation(parameter.row_of));
      fields = FieldsOf(relation);
    } else if (IsComposite(parameter.type.id)) {
      ASSIGN_OR_RETURN(const TypePtr own,
                       view->FindType(static_cast<DescriptorId>(EnumOf(parameter.type.id))));
      if (own != nullptr) fields = FieldsOf(Relation(own));
    }
    slots.push_back(SlotFor(parameter.type, fields));
    // Where the type is no row, the number is a domain.
    (parameter.type.id == TypeId::kRecord ? slots.back().row_of : slots.back().domain) =
        parameter.row_of;
  }
  return slots;
}

// NEW and OLD, and what TG_.. are.
std::vector<Slot> TriggerVariables(const TableDescriptor& table) {
  const std::vector<RoutineField> fields = FieldsOf(std::make_shared<const TableDescriptor>(table));
  std::vector<Slot> slots(2, SlotFor(Type{TypeId::kRecord}, fields));
  for (Slot& row : slots) row.row_of = table.id;
  for (const TypeId type :
       {TypeId::kName, TypeId::kText, TypeId::kText, TypeId::kText, TypeId::kOid, TypeId::kName,
        TypeId::kName, TypeId::kName, TypeId::kInt4, TypeId::kTextArray}) {
    slots.push_back(SlotFor(Type{type}, {}));
  }
  return slots;
}

// A function in SQL: its parameters are the variables, and it has no body but its statements.
void TakeStatements(const Routine& routine, OpenedBody body, std::string name,
                    CompiledRoutine* out) {
  plpgsql::Function& function = out->function;
  function.conflict = "use_column";
  function.numbered.emplace();
  function.scopes.push_back({-1, std::move(name), {}});
  for (const Routine::Parameter& parameter : routine.parameters) {
    const auto number = static_cast<int>(function.variables.size());
    function.variables.push_back({.name = parameter.name});
    if (IsInput(routine, parameter)) function.numbered->push_back(number);
    if (parameter.name.empty() || !IsInput(routine, parameter)) continue;
    function.scopes[0].names.emplace_back(parameter.name, number);
  }
  function.found = static_cast<int>(function.variables.size());
  function.variables.push_back({.name = "found", .type = "boolean"});
  for (ParsedStatement& one : body.statements) {
    std::string text = routine.has_standard_body()
                           ? ShownTextOf(*one.statement)
                           : routine.source.substr(one.begin, one.end - one.begin);
    if (routine.has_standard_body()) out->opened[function.pieces] = std::move(one.statement);
    out->statements.push_back({std::move(text), 0, function.pieces++, false});
  }
}

}  // namespace

Task<SqlResult<bool>> RoutineRunner::IsCurrent(const CompiledRoutine* compiled) {
  for (const Dependency& use : compiled->uses.objects) {
    if (use.id == compiled->all->id || use.kind == Dependency::Kind::kRoles) continue;
    if (use.version.empty()) co_return false;
    CO_ASSIGN_OR_RETURN(const auto loaded, co_await state_.txn().catalog()->LoadRelation(
                                               state_.txn().BeginKvIfNeeded(), use.id));
    if (loaded.version != use.version) co_return false;
  }
  // One read for all that its earlier calls have used.
  if (!compiled->routine.has_standard_body()) {
    CO_ASSIGN_OR_RETURN(const bool current, co_await checks_.AreCurrent(&compiled->uses.objects,
                                                                        &compiled->uses.names));
    if (!current) co_return false;
  }
  for (const auto& [types, instance] : compiled->instances) {
    CO_ASSIGN_OR_RETURN(const bool current, co_await IsCurrent(instance.get()));
    if (!current) co_return false;
  }
  co_return true;
}

Task<SqlResult<CatalogView::Loaded>> RoutineRunner::Load(DescriptorId id, DescriptorId oid) {
  CatalogView::Loaded loaded;
  if (RoutinePtr builtin = id < kFirstUserId ? BuiltinTrigger(id) : nullptr) {
    loaded.relation = std::move(builtin);
  } else if (RoutinePtr function = BuiltinRoutine(id)) {
    loaded.relation = std::move(function);
  } else {
    CO_ASSIGN_OR_RETURN(
        loaded, co_await state_.txn().catalog()->LoadRelation(state_.txn().BeginKvIfNeeded(), id));
  }
  const RoutinePtr all = loaded.relation.has_value() ? AsRoutine(*loaded.relation) : nullptr;
  if (all == nullptr || all->Find(oid) == nullptr) {
    co_return errors::Make(sqlstate::kUndefinedFunction,
                           "function with OID " + std::to_string(oid) + " does not exist");
  }
  co_return loaded;
}

// Today's body over old data, or an old body, may return what the caller could read neither then
// nor now. Only the owner and superusers gain nothing by it.
Task<SqlResult<bool>> RoutineRunner::NeedsPresent(DescriptorId id, DescriptorId oid) {
  CO_ASSIGN_OR_RETURN(const CatalogView::Loaded loaded, co_await Load(id, oid));
  const Routine& routine = *AsRoutine(*loaded.relation)->Find(oid);
  const DescriptorId caller = state_.settings().user().id;
  if (!routine.security_definer || routine.owner == caller || caller == kRootRoleId)
    co_return false;
  bool is_superuser = false;
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    const Roles* const roles = view->FindRoles(caller);
    if (roles == nullptr) return NeedsLoading();
    is_superuser = roles->IsSuperuser(caller);
    return {};
  };
  CO_RETURN_IF_ERROR(co_await catalog_.Bind(std::move(bind)));
  co_return !is_superuser;
}

Task<SqlResult<CompiledPtr>> RoutineRunner::Find(DescriptorId id, DescriptorId oid,
                                                 TablePtr of_trigger, DescriptorId trigger) {
  CO_ASSIGN_OR_RETURN(const CatalogView::Loaded loaded, co_await Load(id, oid));
  const RoutinePtr all = AsRoutine(*loaded.relation);
  const Routine* const routine = all->Find(oid);
  if (!loaded.version.empty() && guarded_.emplace(id, loaded.version).second) {
    catalog_.AddGuards({{id, loaded.version}});
  }
  const DescriptorId caller = state_.settings().user().id;
  const DescriptorId user = routine->security_definer ? routine->owner : caller;
  const Key key(oid, trigger, user, state_.function_path());
  const auto known = compiled_.find(key);
  if (known != compiled_.end() && (known->second->all == all || *known->second->all == *all)) {
    const CompiledPtr compiled = known->second;
    const bool same_table =
        of_trigger == nullptr || compiled->parameters[0].shape == ShapeOf(of_trigger).shape;
    CO_ASSIGN_OR_RETURN(const bool current, co_await IsCurrent(compiled.get()));
    if (current && same_table) co_return Guarded(compiled);
  }
  CO_ASSIGN_OR_RETURN(CompiledPtr compiled, co_await Compile(all, oid, of_trigger));
  if (of_trigger != nullptr) {
    for (size_t i = 0; i < 2; ++i) compiled->parameters[i].shape = ShapeOf(of_trigger).shape;
  }
  if (compiled_.size() >= kCompiledMax) compiled_.clear();
  compiled_[key] = compiled;
  co_return Guarded(compiled);
}

// The statements of a standard body have the names that its relations had when it was compiled.
CompiledPtr RoutineRunner::Guarded(CompiledPtr compiled) {
  if (!compiled->routine.has_standard_body()) return compiled;
  for (const Dependency& use : compiled->uses.objects) {
    if (guarded_.emplace(use.id, use.version).second) catalog_.AddGuards({use});
  }
  return compiled;
}

Task<SqlResult<CompiledPtr>> RoutineRunner::Compile(RoutinePtr all, DescriptorId oid,
                                                    TablePtr of_trigger) {
  auto out = std::make_shared<CompiledRoutine>();
  out->all = all;
  out->routine = *all->Find(oid);
  const Routine& routine = out->routine;
  const std::string name(RoutineName(*all));
  out->name = SignatureOf(QuoteIdentifier(name), InputTypes(routine), ",");
  out->uses_tables = MayUseTables(routine);
  if (routine.plpgsql) {
    SqlResult<plpgsql::Function> parsed =
        plpgsql::Parse(routine.source, SignatureOfBody(routine, name));
    if (!parsed.has_value()) co_return std::move(parsed).error().At(0);
    out->function = *std::move(parsed);
  }
  plpgsql::ResultSpec& result = out->result;
  result.returns_set = routine.returns_set;
  result.is_void = routine.result.id == TypeId::kVoid || routine.result.id == kEventTriggerType;
  result.is_trigger = routine.result.id == TypeId::kTrigger;
  result.type = routine.result;
  if (routine.result.id != TypeId::kRecord) result.domain = routine.result_row_of;
  if (of_trigger != nullptr) {
    out->parameters = TriggerVariables(*of_trigger);
    co_return out;
  }
  OpenedBody body;
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    if (!routine.plpgsql) {
      ASSIGN_OR_RETURN(body, OpenBody(routine, view));
    }
    ASSIGN_OR_RETURN(out->parameters, ParametersOf(routine, view));
    ASSIGN_OR_RETURN(out->gives, ResultOf(routine, view));
    out->declared_types = {};
    for (const Slot& slot : out->parameters)
      RETURN_IF_ERROR(out->declared_types.AddDeclared(slot.type, slot.row_of, view));
    return out->declared_types.AddDeclared(routine.result, routine.result_row_of, view);
  };
  CO_ASSIGN_OR_RETURN(out->uses, co_await checks_.Bind(std::move(bind)));
  if (!routine.plpgsql) TakeStatements(routine, std::move(body), name, out.get());
  for (size_t i = 0; i < routine.parameters.size(); ++i) {
    if (IsOutput(routine.parameters[i])) result.out.push_back(static_cast<int>(i));
  }
  result.returns_value = result.out.empty() && !result.is_void;
  if (out->gives.is_row && !out->gives.is_open) result.row = ShapeOfFields(out->gives.fields);
  co_return out;
}

}  // namespace steno::sql
