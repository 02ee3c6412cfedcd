// CREATE TRIGGER, and what becomes of triggers.
#include <fmt/format.h>

#include <algorithm>

#include "sql/binder/routine/check_routine.h"
#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/objects/builtin_triggers.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/cron_extension.h"
#include "sql/schema/object_address.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/table/foreign_key.h"
#include "sql/schema/table/partitions.h"
#include "sql/schema/table/table_options.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using TriggerOp = ast::TriggerStatement::Op;
using Timing = ast::TriggerStatement::Timing;

SqlError InvalidTrigger(std::string message) {
  return errors::Make("42P17", std::move(message));
}

SqlError Missing(const std::string& trigger, const Relation& relation, bool skipped = false) {
  return errors::Make(sqlstate::kUndefinedObject,
                      fmt::format("trigger \"{}\" for {} \"{}\" does not exist", trigger,
                                  skipped ? "relation" : "table", NameOf(relation)));
}

// What tables and views can have.
SqlStatus CheckKind(const ast::TriggerStatement& create, const Relation& relation) {
  const auto refuse = [&](std::string_view is, std::string detail) {
    return errors::Make(sqlstate::kWrongObjectType,
                        fmt::format("\"{}\" is {}", NameOf(relation), is))
        .WithDetail(std::move(detail));
  };
  const bool instead = create.timing == Timing::kInsteadOf;
  const TablePtr table = AsTable(relation);
  if (table != nullptr && table->is_materialized_view()) {
    return errors::WrongObjectType(NameOf(relation), "a table or view");
  }
  if (table != nullptr && instead) {
    return refuse("a table", "Tables cannot have INSTEAD OF triggers.");
  }
  if (table == nullptr && !instead && create.each_row) {
    return refuse("a view", "Views cannot have row-level BEFORE or AFTER triggers.");
  }
  if (std::ranges::count(create.events, "truncate") > 0) {
    if (table == nullptr) return refuse("a view", "Views cannot have TRUNCATE triggers.");
    if (create.each_row) {
      return errors::FeatureNotSupported("TRUNCATE FOR EACH ROW triggers are not supported");
    }
    if (!create.old_table.empty() || !create.new_table.empty()) {
      return errors::FeatureNotSupported(
          "TRUNCATE triggers with transition tables are not supported");
    }
  }
  if (create.attributes.initially_deferred && !create.constraint) {
    return InvalidTrigger("only constraint triggers can be deferred");
  }
  if (instead && !create.each_row)
    return errors::FeatureNotSupported("INSTEAD OF triggers must be FOR EACH ROW");
  if (instead && create.when != nullptr) {
    return errors::FeatureNotSupported("INSTEAD OF triggers cannot have WHEN conditions");
  }
  if (instead && !create.columns.empty()) {
    return errors::FeatureNotSupported("INSTEAD OF triggers cannot have column lists");
  }
  if (create.constraint && (create.timing != Timing::kAfter || !create.each_row)) {
    return InvalidTrigger("constraint triggers must be AFTER ROW triggers");
  }
  const bool transition = !create.old_table.empty() || !create.new_table.empty();
  if (transition && create.timing != Timing::kAfter) {
    return InvalidTrigger("transition table name can only be specified for an AFTER trigger");
  }
  if (transition && create.each_row) return Unsupported("a transition table FOR EACH ROW");
  return {};
}

SqlResult<TriggerDescriptor> Define(const ast::TriggerStatement& create, const Relation& relation,
                                    SchemaContext* context) {
  TriggerDescriptor out;
  out.name = create.name;
  constexpr char kTimings[] = {'b', 'a', 'i'};
  out.timing = kTimings[static_cast<size_t>(create.timing)];
  out.each_row = create.each_row;
  const auto on = [&](const char* event) { return std::ranges::count(create.events, event) > 0; };
  out.inserts = on("insert");
  out.updates = on("update");
  out.deletes = on("delete");
  out.truncates = on("truncate");
  for (const std::string& name : create.columns) {
    const uint32_t column = ColumnNumberOf(relation, name);
    if (column == 0) return errors::UndefinedColumnOfRelation(name, NameOf(relation));
    out.columns.push_back(column);
  }
  out.arguments = create.arguments;
  out.old_table = create.old_table;
  out.new_table = create.new_table;
  out.constraint = create.constraint;
  out.deferrable = create.attributes.deferrable;
  out.initially_deferred = create.attributes.initially_deferred;
  if (create.when == nullptr) return out;
  ASSIGN_OR_RETURN(out.condition, BindTriggerCondition(*create.when, relation, out,
                                                       *context->eval->settings, context->view));
  return out;
}

Task<SqlStatus> FindFunction(const ast::TriggerStatement* create, TriggerDescriptor* trigger,
                             SchemaContext* context) {
  const bool in_catalog =
      create->function.schema.empty() || create->function.schema == "pg_catalog";
  for (const RoutinePtr& builtin : BuiltinTriggers()) {
    if (!in_catalog || RoutineName(*builtin) != create->function.name) continue;
    trigger->function = trigger->function_oid = builtin->id;
    co_return SqlStatus();
  }
  ast::RoutineRef ref;
  ref.name = create->function;
  ref.arguments.emplace();
  CO_ASSIGN_OR_RETURN(const auto found, co_await FindRoutine(&ref, context));
  if (!found.has_value()) {
    co_return errors::Make(sqlstate::kUndefinedFunction,
                           fmt::format("function {}() does not exist", Dotted(create->function)));
  }
  if (found->routine().result.id != TypeId::kTrigger) {
    co_return InvalidTrigger(
        fmt::format("function {} must return type trigger", Dotted(create->function)));
  }
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const RelationAccess access,
                      co_await ReadRelationAccess(context->txn, found->all->id));
  const DescriptorId user = context->scope.user;
  const auto acl = access.columns.find(found->oid);
  const bool may =
      acl == access.columns.end() || roles->IsSuperuser(user) ||
      (HeldInDatabase(*roles, found->all->database_id, user, found->routine().owner, acl->second)
           .granted &
       privilege::kExecute) != 0;
  if (!may) {
    co_return errors::InsufficientPrivilege("permission denied for function " +
                                            std::string(RoutineName(*found->all)));
  }
  trigger->function = found->all->id;
  trigger->function_oid = found->oid;
  co_return SqlStatus();
}

Task<SqlStatus> Create(const ast::TriggerStatement* create, Relation relation,
                       SchemaContext* context) {
  CO_RETURN_IF_ERROR(CheckKind(*create, relation));
  TriggerDescriptor trigger;
  std::function<SqlStatus()> define = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(trigger, Define(*create, relation, context));
    return {};
  };
  SqlStatus defined = co_await BindNames(std::move(define), context);
  CO_RETURN_IF_ERROR(defined);
  defined = co_await FindFunction(create, &trigger, context);
  CO_RETURN_IF_ERROR(defined);
  std::vector<TriggerDescriptor> triggers = *TriggersOf(relation);
  const auto before = std::ranges::find(triggers, create->name, &TriggerDescriptor::name);
  if (before != triggers.end()) {
    if (!create->or_replace || before->inherited_from != 0) {
      co_return errors::Make(sqlstate::kDuplicateObject,
                             fmt::format("trigger \"{}\" for relation \"{}\" already exists",
                                         create->name, NameOf(relation)));
    }
    trigger.oid = before->oid;
    *before = std::move(trigger);
  } else {
    CO_ASSIGN_OR_RETURN(trigger.oid, co_await AllocateDescriptorIds(context->db, 1));
    triggers.push_back(std::move(trigger));
    std::ranges::sort(triggers, {}, &TriggerDescriptor::name);
  }
  PutTriggers(relation, std::move(triggers), context);
  co_return SqlStatus();
}

SqlStatus Switch(const ast::TriggerStatement& statement, Relation relation, bool superuser,
                 SchemaContext* context) {
  std::vector<TriggerDescriptor> triggers = *TriggersOf(relation);
  const char state = statement.state == "disable"          ? 'D'
                     : statement.state == "enable"         ? 'O'
                     : statement.state == "enable replica" ? 'R'
                                                           : 'A';
  bool found = statement.name.empty();
  for (TriggerDescriptor& trigger : triggers) {
    if (!statement.name.empty() && trigger.name != statement.name) continue;
    trigger.enabled = state;
    found = true;
  }
  if (!found) return Missing(statement.name, relation);
  const TablePtr table = AsTable(relation);
  const bool references = table != nullptr && TakesPartInForeignKey(*table);
  if (table != nullptr && statement.name.empty() && !statement.only_user) {
    if (state == 'D' && references && !superuser) {
      context->notice("WARNING", ForeignKeysStayOn());
    } else {
      auto switched = std::make_shared<TableDescriptor>(*table);
      switched->enforces_foreign_keys = state != 'D' || !references;
      relation = TablePtr(std::move(switched));
    }
  }
  PutTriggers(relation, std::move(triggers), context);
  return {};
}

// The copies in partitions follow the triggers of the table.
Task<SqlStatus> SwitchInPartitions(const ast::TriggerStatement* statement, DescriptorId id,
                                   SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const TableDescriptor table, co_await LockTable(id, context));
  const PartitionChange follow = [&](const TableDescriptor* parent,
                                     TableDescriptor* below) -> Task<SqlStatus> {
    const bool all = statement->name.empty();
    for (TriggerDescriptor& trigger : below->triggers) {
      const auto from =
          std::ranges::find(parent->triggers, trigger.inherited_from, &TriggerDescriptor::oid);
      if (from == parent->triggers.end() || (!all && from->name != statement->name)) continue;
      trigger.enabled = from->enabled;
    }
    if (all && !statement->only_user) below->enforces_foreign_keys = parent->enforces_foreign_keys;
    co_return SqlStatus();
  };
  co_return co_await ChangePartitions(&table, &follow, context);
}

Task<ResolvedObject> ResolveTrigger(const ObjectCommand* command, const ObjectRef* ref,
                                    SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto relation, co_await LockUnchecked(ref->name, context));
  if (!relation.has_value())
    co_return SkipMissing(errors::UndefinedTable(Dotted(ref->name)), *command, context);
  const std::vector<TriggerDescriptor>* const triggers = TriggersOf(*relation);
  if (triggers == nullptr) co_return errors::WrongObjectType(NameOf(*relation), "a table or view");
  const auto found = std::ranges::find(*triggers, ref->part, &TriggerDescriptor::name);
  if (found == triggers->end())
    co_return SkipMissing(Missing(ref->part, *relation, command->if_exists), *command, context);
  co_return std::optional(PartOf(*relation, ObjectKind::kTrigger, found->oid, ref->part));
}

// Renames the trigger, or drops it if `name` is empty.
Task<SqlStatus> ChangeTrigger(CatalogObject object, std::string name, SchemaContext* context) {
  const bool drops = name.empty();
  CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(object.address.id, context));
  const TablePtr table = AsTable(relation);
  if (table != nullptr) {
    CO_RETURN_IF_ERROR(
        CheckNoPendingEvents(*table, drops ? "DROP TRIGGER" : "ALTER TRIGGER", *context));
  }
  std::vector<TriggerDescriptor> triggers = *TriggersOf(relation);
  const auto found = std::ranges::find(triggers, object.address.part, &TriggerDescriptor::oid);
  if (found->inherited_from != 0) {
    co_return errors::Make(
        drops ? sqlstate::kDependentObjectsStillExist : sqlstate::kFeatureNotSupported,
        fmt::format("cannot {} trigger {} on table {} because its partitioned table requires it",
                    drops ? "drop" : "rename", found->name, NameOf(relation)));
  }
  if (drops) {
    PutComment(context->txn, {IdOf(relation), CommentedObject::Part::kTrigger, found->oid},
               std::nullopt);
    triggers.erase(found);
  } else {
    if (std::ranges::count(triggers, name, &TriggerDescriptor::name) > 0) {
      co_return errors::Make(
          sqlstate::kDuplicateObject,
          fmt::format("trigger \"{}\" for relation \"{}\" already exists", name, NameOf(relation)));
    }
    found->name = std::move(name);
    std::ranges::sort(triggers, {}, &TriggerDescriptor::name);
  }
  PutTriggers(relation, std::move(triggers), context);
  if (table == nullptr || !table->is_partitioned()) co_return SqlStatus();
  co_return co_await SyncPartitions(table->id, context);
}

// The statement names one trigger.
Task<SqlStatus> DropTrigger(const ObjectCommand*, CatalogObjects objects, SchemaContext* context) {
  co_return co_await ChangeTrigger(std::move(objects[0]), std::string(), context);
}

}  // namespace

const std::vector<TriggerDescriptor>* TriggersOf(const Relation& relation) {
  if (const TablePtr table = AsTable(relation)) return &table->triggers;
  const ViewPtr view = AsView(relation);
  return view == nullptr ? nullptr : &view->triggers;
}

void PutTriggers(const Relation& relation, std::vector<TriggerDescriptor> triggers,
                 SchemaContext* context) {
  if (const TablePtr table = AsTable(relation)) {
    TableDescriptor changed = *table;
    changed.triggers = std::move(triggers);
    return PutTable(std::move(changed), context);
  }
  ViewDescriptor changed = *AsView(relation);
  changed.triggers = std::move(triggers);
  PutChanged(std::make_shared<const ViewDescriptor>(std::move(changed)), context);
}

Task<SqlResult<std::string>> RunTrigger(const ast::TriggerStatement* statement,
                                        SchemaContext* context) {
  const std::string tag = SchemaStatementTag(*statement);
  const Privileges enough = statement->op == TriggerOp::kCreate ? privilege::kTrigger : 0;
  CO_ASSIGN_OR_RETURN(const std::optional<Relation> relation,
                      co_await LockRelation(statement->table, context, enough));
  if (!relation.has_value()) {
    const bool skips = statement->if_exists;
    SqlError missing = errors::UndefinedTable(Dotted(statement->table));
    CO_RETURN_IF_ERROR(SkipOrFail(std::move(missing), skips, context));
    co_return tag;
  }
  if (TriggersOf(*relation) == nullptr) {
    co_return errors::WrongObjectType(NameOf(*relation), "a table or view");
  }
  if (const TablePtr table = AsTable(*relation)) {
    CO_RETURN_IF_ERROR(co_await CheckNotOfCron(*relation, "change the triggers of", context));
    CO_RETURN_IF_ERROR(CheckNoPendingEvents(*table, tag, *context));
    // Partitions get a copy of a row trigger.
    if (statement->each_row)
      CO_RETURN_IF_ERROR(co_await CheckMayChangePartitions(table.get(), enough, context));
  }
  SqlStatus done;
  if (statement->op == TriggerOp::kCreate) {
    done = co_await Create(statement, *relation, context);
  } else {
    CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
    done = Switch(*statement, *relation, roles->IsSuperuser(context->scope.user), context);
  }
  const TablePtr table = AsTable(*relation);
  CO_RETURN_IF_ERROR(done);
  if (table == nullptr || !table->is_partitioned() || statement->only) co_return tag;
  const bool creates = statement->op == TriggerOp::kCreate;
  if (creates) CO_RETURN_IF_ERROR(co_await SyncPartitions(table->id, context));
  // Replacing a trigger also enables it.
  if (!creates || (statement->or_replace && statement->each_row))
    CO_RETURN_IF_ERROR(co_await SwitchInPartitions(statement, table->id, context));
  co_return tag;
}

ObjectOperations TriggerOperations() {
  return {.noun = "trigger",
          .resolve = ResolveTrigger,
          .drop = DropTrigger,
          .rename = ChangeTrigger,
          .comment = CommentedObject::Part::kTrigger};
}

}  // namespace steno::sql
