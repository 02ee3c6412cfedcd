// Triggers: which ones a change fires, and what they see.
#include <algorithm>
#include <utility>

#include "base/scoped_value.h"
#include "kv/api/keys.h"
#include "sql/binder/stored/open.h"
#include "sql/catalog/objects/builtin_triggers.h"
#include "sql/catalog/objects/event_triggers.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/catalog/trees/own_columns.h"
#include "sql/expr/ddl_event.h"
#include "sql/parser/parser.h"
#include "sql/plpgsql/domain_checks.h"
#include "sql/routines/routine_call.h"
#include "sql/routines/table_use.h"
#include "sql/session/state/context_scope.h"
#include "sql/settings/acting_role.h"
#include "sql/settings/settings_table.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using plpgsql::Frame;
using plpgsql::Value;

// The places of a trigger's variables: as SignatureOfBody has them.
enum : size_t {
  kNew,
  kOld,
  kName,
  kWhen,
  kLevel,
  kOp,
  kRelid,
  kRelname,
  kTableName,
  kTableSchema,
  kNargs,
  kArgv,
  kVariables
};

std::string_view OperationOf(char event) {
  if (event == 't') return "TRUNCATE";
  return event == 'i' ? "INSERT" : event == 'u' ? "UPDATE" : "DELETE";
}

bool IsFired(const TriggerDescriptor& trigger, const ChangedRows& change, char timing,
             bool each_row, const Settings& settings) {
  if (!change.tested.empty()) {
    return change.tested[static_cast<size_t>(&trigger - change.table->triggers.data())] != 0;
  }
  if (!FiresOn(trigger, change.event, settings.replica())) return false;
  if (trigger.timing != timing || trigger.each_row != each_row) return false;
  if (change.event != 'u' || trigger.columns.empty() || change.assigned == nullptr) return true;
  return std::ranges::any_of(*change.assigned, [&](int ordinal) {
    const uint32_t column = change.table->columns[static_cast<size_t>(ordinal)].id;
    return std::ranges::count(trigger.columns, column) > 0;
  });
}

// Whether the transaction has since removed the trigger from its table.
Task<SqlResult<bool>> WasDropped(const DeferredTrigger* queued, Transaction* txn) {
  if (!txn->changes().changed) co_return false;
  // Only its own version counts: a cached one may be older than the trigger.
  const kv::Key key = kv::keys::Descriptor(queued->table->id);
  const bool is_own = IsTemporary(queued->table->id) ||
                      txn->BeginKvIfNeeded()->HasBufferedWriteIn({key, key + '\0'});
  if (!is_own) co_return false;
  CO_ASSIGN_OR_RETURN(
      const CatalogView::Loaded now,
      co_await txn->catalog()->LoadRelation(txn->BeginKvIfNeeded(), queued->table->id));
  const TablePtr table = now.relation.has_value() ? AsTable(*now.relation) : nullptr;
  co_return table !=
      nullptr&& std::ranges::count(table->triggers, queued->trigger->oid,
                                   &TriggerDescriptor::oid) == 0;
}

// Applications pass values to deferred triggers in custom settings, often just before the commit.
void TakeCustomSettings(const Settings& settings, CarriedSettings::Values* values) {
  const auto is_custom = [](const auto& entry) {
    return FindSettingDefinition(entry.first) == nullptr;
  };
  std::erase_if(*values, is_custom);
  for (const auto& entry : CarriedSettings::Of(settings)) {
    if (is_custom(entry)) values->insert(entry);
  }
}

}  // namespace

RoutineRunner::TableShape& RoutineRunner::ShapeOf(const TablePtr& table) {
  TableShape& known = shapes_[table->id];
  if (known.table != nullptr && (known.table == table || *known.table == *table)) {
    known.table = table;
    return known;
  }
  known = {.table = table};
  for (size_t i = 0; i < table->columns.size(); ++i) {
    const ColumnDescriptor& column = table->columns[i];
    if (!column.hidden && column.state == ElementState::kPublic) known.ordinals.push_back(i);
  }
  known.shape = ShapeOfFields(FieldsOf(Relation(table)));
  return known;
}

Task<SqlResult<std::string>> RoutineRunner::SchemaNameOf(TablePtr table) {
  if (table->schema_id == kPublicSchemaId) co_return std::string("public");
  std::string& known = ShapeOf(table).schema;
  if (!known.empty()) co_return known;
  CO_ASSIGN_OR_RETURN(const auto descriptor,
                      co_await Catalog::ReadDescriptor(state_.txn().BeginKvIfNeeded(),
                                                       table->schema_id, /*lock=*/false));
  if (descriptor.has_value() && std::holds_alternative<SchemaDescriptor>(*descriptor)) {
    ShapeOf(table).schema = std::get<SchemaDescriptor>(*descriptor).name;
  }
  co_return ShapeOf(table).schema;
}

Task<SqlResult<bool>> RoutineRunner::Wants(ChangedRows change, const TriggerDescriptor* trigger,
                                           CompiledPtr compiled, Frame* frame) {
  if (trigger->condition.empty()) co_return true;
  // The condition is a piece of the function by a number that no other has.
  const plpgsql::Sql condition{"(condition)", 0, -1 - static_cast<int>(trigger->oid), true};
  // It is opened only for the first row.
  const auto piece = compiled->pieces.find(condition.id);
  if (piece == compiled->pieces.end() || piece->second.statement == nullptr) {
    CO_ASSIGN_OR_RETURN(ast::ExprPtr opened,
                        OpenExpression(WithColumnNames(trigger->condition, change.table)));
    // AND converts it to a boolean, as its definition did.
    auto both = std::make_unique<ast::BoolExpr>();
    both->op = ast::BoolExpr::Op::kAnd;
    both->resolved = opened->resolved;
    both->is_stored = opened->is_stored;
    both->args.push_back(std::move(opened));
    CO_ASSIGN_OR_RETURN(both->args.emplace_back(), ParseExpression("true"));
    compiled->opened[condition.id] = StatementSelecting(std::move(both));
  }
  RoutineCall host(this, compiled.get(), nullptr);
  CO_ASSIGN_OR_RETURN(const Value value, co_await host.Evaluate(&condition, frame));
  co_return !value.value.is_null() && value.value.as_bool();
}

Task<SqlResult<Value>> RoutineRunner::Fire(ChangedRows change, const TriggerDescriptor* trigger,
                                           const Row* old_row, const Row* new_row,
                                           const TransitionTables* tables, TriggerParts parts) {
  CO_ASSIGN_OR_RETURN(
      const CompiledPtr compiled,
      co_await Find(trigger->function, trigger->function_oid, change.table, trigger->oid));
  const TableShape& shape = ShapeOf(change.table);
  Frame frame;
  frame.function = &compiled->function;
  frame.slots = compiled->parameters;
  for (const auto& [place, row] : {std::pair(kNew, new_row), std::pair(kOld, old_row)}) {
    if (row == nullptr) continue;
    Row fields;
    for (const size_t ordinal : shape.ordinals) {
      // PostgreSQL computes a virtual column only when a query reads it.
      const bool is_virtual = change.table->columns[ordinal].is_virtual;
      fields.push_back(is_virtual ? Datum::Null() : (*row)[ordinal]);
    }
    frame.slots[place].SetFields(std::move(fields));
  }
  const auto set = [&](size_t place, std::string_view text) {
    frame.slots[place].value = Datum::String(text);
  };
  set(kName, trigger->name);
  set(kWhen, trigger->timing == 'b' ? "BEFORE" : trigger->timing == 'a' ? "AFTER" : "INSTEAD OF");
  set(kLevel, trigger->each_row ? "ROW" : "STATEMENT");
  set(kOp, OperationOf(change.event));
  frame.slots[kRelid].value = Datum::Int(change.table->id);
  set(kRelname, change.table->name);
  set(kTableName, change.table->name);
  CO_ASSIGN_OR_RETURN(const std::string schema, co_await SchemaNameOf(change.table));
  set(kTableSchema, schema);
  frame.slots[kNargs].value = Datum::Int(static_cast<int64_t>(trigger->arguments.size()));
  std::vector<Datum> arguments;
  for (const std::string& argument : trigger->arguments)
    arguments.push_back(Datum::String(argument));
  if (!arguments.empty()) {
    frame.slots[kArgv].value =
        Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(arguments), /*lower_bound=*/0));
  }
  frame.slots.resize(compiled->function.variables.size());
  frame.slots[static_cast<size_t>(compiled->function.found)].type = Type{TypeId::kBool};

  bool wanted = true;
  if (parts != TriggerParts::kFunction) {
    CO_ASSIGN_OR_RETURN(wanted, co_await Wants(change, trigger, compiled, &frame));
  }
  if (parts == TriggerParts::kCondition) co_return Value{Type{TypeId::kBool}, Datum::Bool(wanted)};
  if (!wanted) {
    // As if it had returned the row.
    co_return frame.slots[new_row == nullptr ? kOld : kNew].Whole();
  }
  Output out;
  ++trigger_depth_;
  SqlStatus run = co_await Invoke(compiled, &frame, tables, &out);
  --trigger_depth_;
  CO_RETURN_IF_ERROR(run);
  // Another row than NEW or OLD has not been checked for the domains of the table.
  Slot& row = frame.slots[kNew];
  const bool is_written =
      trigger->timing == 'b' && new_row != nullptr && IsRowType(out.value.type.id);
  if (is_written && out.value.shape != row.shape && plpgsql::HasDomain(row, state_.format())) {
    RoutineCall host(this, compiled.get(), nullptr);
    CO_RETURN_IF_ERROR(co_await plpgsql::AssignChecked(&row, out.value, &host));
  }
  co_return std::move(out.value);
}

Task<SqlStatus> RoutineRunner::FireEvent(const EventTrigger* trigger, const DdlEvent* event) {
  // DDL is not planned again, so an outdated function would fail the whole transaction.
  state_.txn().catalog()->Forget(trigger->function);
  CO_ASSIGN_OR_RETURN(const CompiledPtr compiled,
                      co_await Find(trigger->function, trigger->function_oid, nullptr));
  Frame frame;
  frame.function = &compiled->function;
  frame.slots.assign(2, SlotFor(Type{TypeId::kText}, {}));
  frame.slots[0].value = Datum::String(event->event);
  frame.slots[1].value = Datum::String(event->tag);
  frame.slots.resize(compiled->function.variables.size());
  frame.slots[static_cast<size_t>(compiled->function.found)].type = Type{TypeId::kBool};
  Output out;
  const ScopedValue for_event(&ddl_event_, event);
  co_return co_await Invoke(compiled, &frame, nullptr, &out);
}

Task<SqlResult<SessionUse>> RoutineRunner::FindSessionUse(const TriggerDescriptor* trigger) {
  if (BuiltinTrigger(trigger->function) != nullptr) co_return SessionUseOf(trigger->condition);
  CO_ASSIGN_OR_RETURN(const CatalogView::Loaded loaded,
                      co_await Load(trigger->function, trigger->function_oid));
  const Routine& routine = *AsRoutine(*loaded.relation)->Find(trigger->function_oid);
  co_return std::max(SessionUseOf(routine), SessionUseOf(trigger->condition));
}

Task<SqlResult<bool>> RoutineRunner::FireBefore(ChangedRows change, const Row* old_row,
                                                Row* new_row) {
  const char timing = change.table->is_view ? 'i' : 'b';
  for (const TriggerDescriptor& trigger : change.table->triggers) {
    if (!IsFired(trigger, change, timing, /*each_row=*/true, state_.settings())) continue;
    CO_ASSIGN_OR_RETURN(const Value value,
                        co_await Fire(change, &trigger, old_row, new_row, nullptr));
    if (value.value.is_null()) co_return false;
    if (!IsRowType(value.type.id)) {
      co_return errors::DatatypeMismatch("cannot return non-composite value from a trigger");
    }
    if (new_row == nullptr) continue;
    const TableShape& shape = ShapeOf(change.table);
    const RecordValue& record = value.value.as_record();
    if (record.values.size() != shape.ordinals.size()) {
      co_return errors::DatatypeMismatch(
          "returned row structure does not match the structure of the triggering table");
    }
    for (size_t i = 0; i < shape.ordinals.size(); ++i) {
      if (change.table->columns[shape.ordinals[i]].is_virtual) continue;
      CO_ASSIGN_OR_RETURN((*new_row)[shape.ordinals[i]],
                          plpgsql::Convert({record.types[i], record.values[i]},
                                           shape.shape->types[i], state_.format()));
    }
  }
  co_return true;
}

bool RoutineRunner::SkipsStatementTriggers(char event) const {
  return event != 't' && state_.options().subscription == SubscriptionWork::kApply && !is_running();
}

Task<SqlResult<std::string>> RoutineRunner::TestConditions(ChangedRows change, const Row* old_row,
                                                           const Row* new_row) {
  const bool each_row = old_row != nullptr || new_row != nullptr;
  const bool skips = !each_row && SkipsStatementTriggers(change.event);
  std::string tested;
  for (const TriggerDescriptor& trigger : change.table->triggers) {
    bool fires = !skips && IsFired(trigger, change, 'a', each_row, state_.settings());
    if (fires && !trigger.condition.empty()) {
      CO_ASSIGN_OR_RETURN(const Value holds, co_await Fire(change, &trigger, old_row, new_row,
                                                           nullptr, TriggerParts::kCondition));
      fires = holds.value.as_bool();
    }
    tested.push_back(fires ? '\1' : '\0');
  }
  co_return tested;
}

Task<SqlStatus> RoutineRunner::FireAfter(ChangedRows change, const Row* old_row,
                                         const Row* new_row) {
  for (const TriggerDescriptor& trigger : change.table->triggers) {
    if (!IsFired(trigger, change, 'a', /*each_row=*/true, state_.settings())) continue;
    DeferredChecks& deferred = state_.txn().deferred();
    // At the commit it would run without the restrictions.
    if (!deferred.IsDeferred(trigger) || state_.settings().restricted()) {
      CO_RETURN_IF_ERROR(
          co_await Fire(change, &trigger, old_row, new_row, nullptr, TriggerParts::kFunction));
      continue;
    }
    const auto copy = [](const Row* row) {
      return row == nullptr ? std::nullopt : std::optional(*row);
    };
    CO_RETURN_IF_ERROR(
        deferred.Add(DeferredTrigger{change.table, &trigger, change.event, copy(old_row),
                                     copy(new_row), CurrentContext(state_)}));
  }
  co_return SqlStatus();
}

Task<SqlStatus> RoutineRunner::FireDeferred(bool at_commit) {
  for (size_t place = 0;;) {
    CO_ASSIGN_OR_RETURN(std::optional<DeferredTrigger> due,
                        state_.txn().deferred().TakeDue(&place, at_commit));
    if (!due.has_value()) break;
    CO_RETURN_IF_ERROR(state_.CheckGoOn());
    CO_ASSIGN_OR_RETURN(const bool is_dropped, co_await WasDropped(&*due, &state_.txn()));
    if (is_dropped) continue;
    // The settings of a function that runs as its owner are not the session's.
    if (!ActingRole::IsInForce(state_.settings())) {
      TakeCustomSettings(state_.settings(), &due->context.settings);
    }
    ContextScope scope(&state_);
    CO_RETURN_IF_ERROR(co_await scope.Enter(&due->context, ContextScope::Trigger::kRequest));
    const ChangedRows change = {due->table, due->event, nullptr};
    const Row* const old_row = due->old_row.has_value() ? &*due->old_row : nullptr;
    const Row* const new_row = due->new_row.has_value() ? &*due->new_row : nullptr;
    CO_RETURN_IF_ERROR(
        co_await Fire(change, due->trigger, old_row, new_row, nullptr, TriggerParts::kFunction));
  }
  co_return SqlStatus();
}

Task<SqlStatus> RoutineRunner::FireStatement(ChangedRows change, char timing,
                                             const RowBuffer* old_rows, const RowBuffer* new_rows) {
  if (SkipsStatementTriggers(change.event)) co_return SqlStatus();
  const TriggerParts parts = change.tested.empty() ? TriggerParts::kBoth : TriggerParts::kFunction;
  for (const TriggerDescriptor& trigger : change.table->triggers) {
    if (!IsFired(trigger, change, timing, /*each_row=*/false, state_.settings())) continue;
    TransitionTables tables;
    const int64_t first_table = next_transition_table_;
    for (const auto& [name, rows] :
         {std::pair(&trigger.old_table, old_rows), std::pair(&trigger.new_table, new_rows)}) {
      if (name->empty() || rows == nullptr) continue;
      const TableShape& shape = ShapeOf(change.table);
      tables[*name] = {shape.shape, Datum::Int(next_transition_table_)};
      transition_rows_[next_transition_table_++] = {rows, shape.ordinals};
    }
    const SqlResult<Value> fired =
        co_await Fire(change, &trigger, nullptr, nullptr, &tables, parts);
    transition_rows_.erase(transition_rows_.lower_bound(first_table), transition_rows_.end());
    CO_RETURN_IF_ERROR(fired);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
