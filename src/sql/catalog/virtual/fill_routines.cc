// Functions and triggers that users made.
#include <algorithm>
#include <cstdlib>
#include <map>
#include <tuple>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "sql/catalog/access/languages.h"
#include "sql/catalog/describe/routine_text.h"
#include "sql/catalog/objects/builtin_routines.h"
#include "sql/catalog/objects/builtin_triggers.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/objects/event_triggers.h"
#include "sql/catalog/virtual/builtin_privilege_rows.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/function.h"
#include "sql/types/extension_types.h"

namespace steno::sql {

void ForEachRoutine(const VirtualContext& context,
                    const std::function<void(const RoutineDescriptor&, const Routine&)>& fn) {
  for (const RoutinePtr& all : context.snapshot.routines) {
    if (all->database_id != context.database_id) continue;
    for (const Routine& routine : all->routines) fn(*all, routine);
  }
}

std::string SpecificName(const RoutineDescriptor& all, const Routine& routine) {
  return std::string(RoutineName(all)) + "_" + std::to_string(routine.oid);
}

namespace {

bool IsInput(const Routine::Parameter& parameter) {
  return parameter.mode != 'o' && parameter.mode != 't';
}

Datum Oids(const std::vector<int64_t>& oids, int lower_bound = 1) {
  std::vector<Datum> out;
  out.reserve(oids.size());
  for (const int64_t oid : oids) out.push_back(Datum::Int(oid));
  return Datum::FromArray(ArrayValue::Of(TypeId::kOid, std::move(out), lower_bound));
}

Datum Texts(const std::vector<std::string>& texts, TypeId type = TypeId::kText) {
  std::vector<Datum> out;
  out.reserve(texts.size());
  for (const std::string& text : texts) out.push_back(Datum::String(text));
  return Datum::FromArray(ArrayValue::Of(type, std::move(out)));
}

void SetParameters(const Routine& routine, RowMaker& row) {
  std::vector<int64_t> inputs;
  std::vector<int64_t> all;
  std::vector<std::string> modes;
  std::vector<std::string> names;
  int64_t defaults = 0;
  bool named = false;
  for (const Routine::Parameter& parameter : routine.parameters) {
    const auto type = static_cast<int64_t>(DeclaredTypeId(parameter.type, parameter.row_of));
    if (IsInput(parameter)) inputs.push_back(type);
    if (parameter.mode == 'v') {
      row.Int("provariadic", static_cast<int64_t>(ElementOf(parameter.type.id)));
    }
    defaults += parameter.default_expr.empty() ? 0 : 1;
    all.push_back(type);
    modes.emplace_back(1, parameter.mode);
    names.push_back(parameter.name);
    named = named || !parameter.name.empty();
  }
  row.Int("pronargs", static_cast<int64_t>(inputs.size()))
      .Int("pronargdefaults", defaults)
      .Set("proargtypes", Oids(inputs, 0));
  const bool plain = std::ranges::all_of(modes, [](const std::string& m) { return m == "i"; });
  if (!plain) row.Set("proallargtypes", Oids(all)).Set("proargmodes", Texts(modes, TypeId::kChar));
  if (named) row.Set("proargnames", Texts(names));
}

// A procedure gives a row of what comes out of it.
TypeId ResultOf(const Routine& routine) {
  if (!routine.procedure) return DeclaredTypeId(routine.result, routine.result_row_of);
  const bool gives = std::ranges::any_of(
      routine.parameters, [](const auto& p) { return p.mode == 'b' || p.mode == 'o'; });
  return gives ? TypeId::kRecord : TypeId::kVoid;
}

// A number as written: it has no say in plans.
double NumberOf(const std::string& text, double otherwise) {
  return text.empty() ? otherwise : std::strtod(text.c_str(), nullptr);
}

template <typename Fn>
void ForEachTrigger(const VirtualContext& context, Fn fn) {
  ForEachTable(context, [&](const TableDescriptor& table) {
    if (table.triggers.empty()) return;
    const Relation relation = std::make_shared<const TableDescriptor>(table);
    for (const TriggerDescriptor& trigger : table.triggers) fn(relation, trigger);
  });
  ForEachView(context, [&](const ViewDescriptor& view) {
    if (view.triggers.empty()) return;
    const Relation relation = std::make_shared<const ViewDescriptor>(view);
    for (const TriggerDescriptor& trigger : view.triggers) fn(relation, trigger);
  });
}

void FillTrigger(const VirtualContext& context, RowMaker& row) {
  ForEachTrigger(context, [&](const Relation& relation, const TriggerDescriptor& trigger) {
    const int64_t type = (trigger.each_row ? 1 : 0) | (trigger.timing == 'b' ? 2 : 0) |
                         (trigger.inserts ? 4 : 0) | (trigger.deletes ? 8 : 0) |
                         (trigger.updates ? 16 : 0) | (trigger.truncates ? 32 : 0) |
                         (trigger.timing == 'i' ? 64 : 0);
    std::string arguments;
    for (const std::string& argument : trigger.arguments) arguments += argument + '\0';
    row.Int("oid", trigger.oid)
        .Int("tgrelid", IdOf(relation))
        .Int("tgparentid", trigger.inherited_from)
        .Text("tgname", trigger.name)
        .Int("tgfoid", trigger.function_oid)
        .Int("tgtype", type)
        .Char("tgenabled", trigger.enabled)
        .Int("tgconstraint", trigger.constraint ? trigger.oid : 0)
        .Bool("tgdeferrable", trigger.deferrable)
        .Bool("tginitdeferred", trigger.initially_deferred)
        .Int("tgnargs", static_cast<int64_t>(trigger.arguments.size()))
        .Set("tgattr", Int2Vector({trigger.columns.begin(), trigger.columns.end()}))
        .Text("tgargs", arguments);
    if (!trigger.condition.empty()) {
      row.Text("tgqual", NodeTreeOf(IdOf(relation), trigger.condition));
    }
    if (!trigger.old_table.empty()) row.Text("tgoldtable", trigger.old_table);
    if (!trigger.new_table.empty()) row.Text("tgnewtable", trigger.new_table);
    row.Emit();
  });
}

const RoutineDescriptor* FindRoutines(const VirtualContext& context, DescriptorId id) {
  const auto found = std::ranges::find_if(context.snapshot.routines,
                                          [&](const RoutinePtr& all) { return all->id == id; });
  return found == context.snapshot.routines.end() ? BuiltinTrigger(id).get() : found->get();
}

// One row an event.
void FillTriggers(const VirtualContext& context, RowMaker& row) {
  std::map<std::tuple<DescriptorId, std::string_view, char, bool>, int> counts;
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  ForEachTrigger(context, [&](const Relation& relation, const TriggerDescriptor& trigger) {
    const std::string schema = SchemaName(context.snapshot, SchemaOf(relation));
    const RoutineDescriptor* const function = FindRoutines(context, trigger.function);
    const std::string name = function == nullptr ? "" : std::string(RoutineName(*function));
    for (const auto& [fires, event] :
         {std::pair(trigger.inserts, "INSERT"), std::pair(trigger.deletes, "DELETE"),
          std::pair(trigger.updates, "UPDATE")}) {
      if (!fires) continue;
      row.Text("trigger_catalog", database)
          .Text("trigger_schema", schema)
          .Text("trigger_name", trigger.name)
          .Text("event_manipulation", event)
          .Text("event_object_catalog", database)
          .Text("event_object_schema", schema)
          .Text("event_object_table", NameOf(relation))
          .Int("action_order", ++counts[{IdOf(relation), event, trigger.timing, trigger.each_row}])
          .Text("action_statement", TriggerActionOf(trigger, name))
          .Text("action_orientation", trigger.each_row ? "ROW" : "STATEMENT")
          .Text("action_timing", trigger.timing == 'b'   ? "BEFORE"
                                 : trigger.timing == 'a' ? "AFTER"
                                                         : "INSTEAD OF");
      if (!trigger.condition.empty()) {
        row.Text("action_condition",
                 context.catalog->definition_texts()->Expression(
                     trigger.condition, {DefinitionPlace::Kind::kOldAndNew, relation}));
      }
      if (!trigger.old_table.empty()) row.Text("action_reference_old_table", trigger.old_table);
      if (!trigger.new_table.empty()) row.Text("action_reference_new_table", trigger.new_table);
      row.Emit();
    }
  });
}

std::string DataType(TypeId type) {
  if (ElementOf(type) != TypeId::kInvalid) return "ARRAY";
  return IsOwnType(type) ? "USER-DEFINED" : FormatType(type);
}

std::string PrintedSourceOf(const VirtualContext& context, const RoutineDescriptor& all,
                            const Routine& routine) {
  if (!routine.has_standard_body()) return routine.source;
  return context.catalog->definition_texts()->Body(all, routine);
}

// The functions of extensions are left out, since a database may not have created them.
void FillBuiltinRoutines(const std::string& database, RowMaker& row) {
  for (const FunctionDef* const function : AllFunctions()) {
    if (function->of_extension || std::ranges::any_of(function->params, IsExtensionType)) continue;
    row.Text("specific_catalog", database)
        .Text("specific_schema", "pg_catalog")
        .Text("specific_name", std::string(function->name) + "_" + std::to_string(function->oid))
        .Text("routine_catalog", database)
        .Text("routine_schema", "pg_catalog")
        .Text("routine_name", function->name)
        .Text("routine_type", "FUNCTION")
        .Text("routine_body", "EXTERNAL")
        .Text("external_language", "INTERNAL")
        .Text("parameter_style", "GENERAL")
        .Text("is_deterministic", function->volatility == Volatility::kImmutable ? "YES" : "NO")
        .Text("is_null_call", function->strict ? "YES" : "NO")
        .Text("security_type", "INVOKER")
        .Text("data_type", DataType(function->result))
        .Text("type_udt_name", GetType(function->result).name)
        .Emit();
  }
}

void FillStandardRoutines(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  FillBuiltinRoutines(database, row);
  ForEachRoutine(context, [&](const RoutineDescriptor& all, const Routine& routine) {
    const std::string schema = SchemaName(context.snapshot, all.schema_id);
    row.Text("specific_catalog", database)
        .Text("specific_schema", schema)
        .Text("specific_name", SpecificName(all, routine))
        .Text("routine_catalog", database)
        .Text("routine_schema", schema)
        .Text("routine_name", RoutineName(all))
        .Text("routine_type", routine.procedure ? "PROCEDURE" : "FUNCTION")
        .Text("routine_body", routine.plpgsql ? "EXTERNAL" : "SQL")
        .Text("routine_definition", PrintedSourceOf(context, all, routine))
        .Text("external_language", routine.plpgsql ? "PLPGSQL" : "SQL")
        .Text("parameter_style", "GENERAL")
        .Text("is_deterministic", routine.volatility == 'i' ? "YES" : "NO")
        .Text("sql_data_access", "MODIFIES")
        .Text("schema_level_routine", "YES")
        .Int("max_dynamic_result_sets", 0)
        .Text("security_type", routine.security_definer ? "DEFINER" : "INVOKER");
    if (!routine.procedure) {
      row.Text("is_null_call", routine.strict ? "YES" : "NO")
          .Text("data_type", DataType(routine.result.id));
      if (const TypeInfo* type = FindType(routine.result.id)) row.Text("type_udt_name", type->name);
    }
    row.Emit();
  });
}

void FillParameters(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  ForEachRoutine(context, [&](const RoutineDescriptor& all, const Routine& routine) {
    int64_t number = 0;
    for (const Routine::Parameter& parameter : routine.parameters) {
      row.Text("specific_catalog", database)
          .Text("specific_schema", SchemaName(context.snapshot, all.schema_id))
          .Text("specific_name", SpecificName(all, routine))
          .Int("ordinal_position", ++number)
          .Text("parameter_mode", parameter.mode == 'b' ? "INOUT"
                                  : IsInput(parameter)  ? "IN"
                                                        : "OUT")
          .Text("is_result", "NO")
          .Text("as_locator", "NO")
          .Text("data_type", DataType(parameter.type.id));
      if (!parameter.name.empty()) row.Text("parameter_name", parameter.name);
      if (!parameter.default_expr.empty())
        row.Text("parameter_default", context.catalog->definition_texts()->Expression(
                                          parameter.default_expr, {}, {.on_lines = false}));
      if (const TypeInfo* type = FindType(parameter.type.id)) row.Text("udt_name", type->name);
      row.Emit();
    }
  });
}

uint32_t OidOfSupport(const Routine::Aggregate::Function& function) {
  if (function.oid != 0 || function.name.empty()) return function.oid;
  const std::string_view name = function.name.bytes();
  const auto overloads = FindFunctions(name.substr(name.find('.') + 1));
  return overloads.empty() ? 0 : overloads[0]->oid;
}

void FillAggregate(const VirtualContext& context, RowMaker& row) {
  // pg_dump reads the row of each aggregate whose privileges it writes.
  ForEachChangedFunction(context, [&](const BuiltinFunction& function) {
    if (!function.is_aggregate) return;
    row.Int("aggfnoid", function.oid)
        .Char("aggkind", 'n')
        .Char("aggfinalmodify", 'r')
        .Char("aggmfinalmodify", 'r')
        .Int("aggtranstype", static_cast<int64_t>(function.result))
        .Emit();
  });
  ForEachRoutine(context, [&](const RoutineDescriptor&, const Routine& routine) {
    if (!routine.aggregate.has_value()) return;
    const Routine::Aggregate& aggregate = *routine.aggregate;
    if (aggregate.initial.has_value()) row.Text("agginitval", *aggregate.initial);
    row.Int("aggfnoid", routine.oid)
        .Char("aggkind", 'n')
        .Int("aggtransfn", OidOfSupport(aggregate.step))
        .Int("aggfinalfn", OidOfSupport(aggregate.finish))
        .Int("aggcombinefn", OidOfSupport(aggregate.combine))
        .Bool("aggfinalextra", aggregate.finish_takes_arguments)
        .Char("aggfinalmodify", 'r')
        .Char("aggmfinalmodify", 'r')
        .Int("aggtranstype", static_cast<int64_t>(aggregate.state.id))
        .Emit();
  });
}

void FillEventTrigger(const VirtualContext& context, RowMaker& row) {
  for (const EventTrigger& one : EventTriggersOf(context.snapshot, context.database_id)) {
    std::vector<Datum> tags;
    tags.reserve(one.tags.size());
    for (const std::string& tag : one.tags) tags.push_back(Datum::String(tag));
    if (!tags.empty())
      row.Set("evttags", Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(tags))));
    row.Int("oid", one.oid)
        .Text("evtname", one.name)
        .Text("evtevent", one.event)
        .Int("evtowner", one.owner)
        .Int("evtfoid", one.function_oid)
        .Char("evtenabled", one.enabled)
        .Emit();
  }
}

constexpr NamedFiller kRoutineFillers[] = {
    {"pg_catalog", "pg_event_trigger", FillEventTrigger},
    {"pg_catalog", "pg_aggregate", FillAggregate},
    {"pg_catalog", "pg_trigger", FillTrigger},
    {"information_schema", "triggers", FillTriggers},
    {"information_schema", "routines", FillStandardRoutines},
    {"information_schema", "parameters", FillParameters},
};

}  // namespace

std::span<const NamedFiller> RoutineFillers() {
  return kRoutineFillers;
}

void FillOwnRoutines(const VirtualContext& context, RowMaker& row) {
  const auto emit = [&](const RoutineDescriptor& all, const Routine& routine) {
    row.Int("oid", routine.oid)
        .Text("proname", RoutineName(all))
        .Int("pronamespace", all.schema_id)
        .Int("proowner", routine.owner)
        .Int("prolang", routine.plpgsql ? kPlpgsqlLanguage : kSqlLanguage)
        .Set("procost", Datum::Double(NumberOf(routine.cost, 100)))
        .Set("prorows", Datum::Double(routine.returns_set ? NumberOf(routine.rows, 1000) : 0))
        .Char("prokind", routine.aggregate.has_value() ? 'a'
                         : routine.procedure           ? 'p'
                                                       : 'f')
        .Bool("prosecdef", routine.security_definer)
        .Bool("proleakproof", routine.leakproof)
        .Bool("proisstrict", routine.strict)
        .Bool("proretset", routine.returns_set)
        .Char("provolatile", routine.volatility)
        .Char("proparallel", routine.parallel)
        .Int("prorettype", static_cast<int64_t>(ResultOf(routine)))
        .Text("prosrc", routine.source);
    SetParameters(routine, row);
    if (routine.has_standard_body()) row.Text("prosqlbody", NodeTreeOf(routine.oid, routine.body));
    std::vector<std::string> settings;
    settings.reserve(routine.settings.size());
    for (const auto& [name, value] : routine.settings) {
      // pg_dump prints nothing for an empty list, so it has one empty name, as in PostgreSQL.
      const bool is_list = name == "search_path" || name == "temp_tablespaces";
      settings.push_back(absl::StrCat(name, "=", is_list && value.empty() ? R"("")" : value));
    }
    if (!settings.empty()) row.Set("proconfig", Texts(settings));
    const RelationAccess& access = context.snapshot.AccessOf(all.id);
    const auto acl = access.columns.find(routine.oid);
    if (acl != access.columns.end()) row.Set("proacl", AclDatum(context.snapshot, acl->second));
    if (all.id < kFirstUserId) SetBuiltinFunctionAcl(context, routine.oid, row);
    row.Emit();
  };
  ForEachRoutine(context, emit);
  for (const RoutinePtr& all : BuiltinRoutines()) {
    for (const Routine& routine : all->routines) emit(*all, routine);
  }
}

}  // namespace steno::sql
