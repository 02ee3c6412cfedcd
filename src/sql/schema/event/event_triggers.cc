#include "sql/schema/event/event_triggers.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sql/catalog/objects/event_triggers.h"
#include "sql/catalog/temporary.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/object_address.h"
#include "sql/schema/routine/routines.h"
#include "sql/types/added_types.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// A filter may name any of PostgreSQL's commands, also those that Steno does not have.
struct CommandTags {
  const char* objects;  // after CREATE, ALTER or DROP
  const char* others;

  bool Has(const std::string& tag) const {
    const auto lists = [](const char* list, const std::string& word) {
      const std::vector<std::string> words = absl::StrSplit(list, ',');
      return std::ranges::count(words, word) > 0;
    };
    const size_t blank = tag.find(' ');
    return lists(others, tag) ||
           (blank != std::string::npos && lists("CREATE,ALTER,DROP", tag.substr(0, blank)) &&
            lists(objects, tag.substr(blank + 1)));
  }
};

constexpr CommandTags kTagsThatFire = {
    "ACCESS METHOD,AGGREGATE,CAST,COLLATION,CONSTRAINT,CONVERSION,DOMAIN,EXTENSION,"
    "FOREIGN DATA WRAPPER,FOREIGN TABLE,FUNCTION,INDEX,LANGUAGE,MATERIALIZED VIEW,OPERATOR,"
    "OPERATOR CLASS,OPERATOR FAMILY,POLICY,PROCEDURE,PUBLICATION,ROUTINE,RULE,SCHEMA,SEQUENCE,"
    "SERVER,STATISTICS,SUBSCRIPTION,TABLE,TEXT SEARCH CONFIGURATION,TEXT SEARCH DICTIONARY,"
    "TEXT SEARCH PARSER,TEXT SEARCH TEMPLATE,TRANSFORM,TRIGGER,TYPE,USER MAPPING,VIEW",
    "ALTER DEFAULT PRIVILEGES,ALTER LARGE OBJECT,COMMENT,CREATE TABLE AS,DROP OWNED,GRANT,"
    "IMPORT FOREIGN SCHEMA,REFRESH MATERIALIZED VIEW,REINDEX,REVOKE,SECURITY LABEL,SELECT INTO"};
constexpr CommandTags kTagsThatDoNotFire = {
    "DATABASE,EVENT TRIGGER,ROLE,TABLESPACE",
    "ALTER SYSTEM,ANALYZE,BEGIN,CALL,CHECKPOINT,CLUSTER,COMMIT,COPY,DELETE,DO,EXECUTE,EXPLAIN,"
    "GRANT ROLE,INSERT,LOCK TABLE,MERGE,PREPARE,REASSIGN OWNED,RESET,REVOKE ROLE,ROLLBACK,SELECT,"
    "SET,SHOW,TRUNCATE TABLE,UPDATE,VACUUM"};

SqlResult<std::vector<std::string>> TagsOfFilters(const std::vector<ast::Option>& filters) {
  std::vector<std::string> tags;
  for (const ast::Option& filter : filters) {
    if (filter.name != "tag")
      return errors::SyntaxError(fmt::format("unrecognized filter variable \"{}\"", filter.name),
                                 0);
    if (!tags.empty())
      return errors::SyntaxError("filter variable \"tag\" specified more than once", 0);
    for (const std::string& written : filter.list) {
      const std::string& tag = tags.emplace_back(absl::AsciiStrToUpper(written));
      if (kTagsThatFire.Has(tag)) continue;
      if (kTagsThatDoNotFire.Has(tag))
        return errors::FeatureNotSupported("event triggers are not supported for " + written);
      return errors::SyntaxError(
          fmt::format("filter value \"{}\" not recognized for filter variable \"tag\"", written),
          0);
    }
  }
  return tags;
}

SqlStatus CheckEventName(const std::string& event) {
  if (event == kDdlCommandStart || event == kDdlCommandEnd || event == kSqlDrop) return {};
  if (event == "login" || event == "table_rewrite")
    return Unsupported("an event trigger on " + event);
  return errors::SyntaxError(fmt::format("unrecognized event name \"{}\"", event), 0);
}

Task<SqlResult<EventTriggers>> LockEventTriggers(SchemaContext* context) {
  return ReadEventTriggers(context->txn, context->scope.database_id, /*lock=*/true);
}

// Applies `change` to the triggers of a database.
Task<SqlStatus> ChangeEventTriggers(DescriptorId database,
                                    std::function<SqlStatus(EventTriggers*)> change,
                                    SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const EventTriggers before,
                      co_await ReadEventTriggers(context->txn, database, /*lock=*/true));
  EventTriggers triggers = before;
  CO_RETURN_IF_ERROR(change(&triggers));
  PutEventTriggers(context->txn, database, before, std::move(triggers));
  context->changes->changed = true;
  co_return SqlStatus();
}

// REQUIRES: the statement has resolved the object, and so locked the list.
EventTrigger& EventTriggerAt(const CatalogObject& object, EventTriggers* all) {
  return *std::ranges::find(*all, object.address.part, &EventTrigger::oid);
}

SqlStatus CheckEventTriggerNameIsFree(const EventTriggers& all, const std::string& name) {
  if (std::ranges::count(all, name, &EventTrigger::name) == 0) return {};
  return errors::DuplicateObject("event trigger", name);
}

Task<SqlResult<FoundRoutine>> FindEventFunction(ast::QualifiedName name, SchemaContext* context) {
  ast::RoutineRef ref;
  ref.name = name;
  ref.arguments.emplace();
  CO_ASSIGN_OR_RETURN(const auto found, co_await FindRoutine(&ref, context));
  if (!found.has_value()) {
    co_return errors::Make(sqlstate::kUndefinedFunction,
                           fmt::format("function {}() does not exist", Dotted(name)));
  }
  if (found->routine().result.id != kEventTriggerType) {
    co_return errors::Make("42P17",
                           fmt::format("function {} must return type event_trigger", Dotted(name)));
  }
  // Other sessions could not find it.
  if (IsTemporary(found->all->id))
    co_return Unsupported("a temporary function in an event trigger");
  co_return *found;
}

Task<SqlStatus> CreateEventTrigger(const ast::EventTriggerStatement* create,
                                   SchemaContext* context) {
  EventTrigger trigger;
  trigger.name = create->names[0];
  trigger.owner = context->scope.user;
  trigger.event = create->event;
  CO_RETURN_IF_ERROR(CheckEventName(trigger.event));
  CO_ASSIGN_OR_RETURN(trigger.tags, TagsOfFilters(create->filters));
  CO_ASSIGN_OR_RETURN(const FoundRoutine function,
                      co_await FindEventFunction(create->function, context));
  trigger.function = function.all->id;
  trigger.function_oid = function.oid;
  CO_ASSIGN_OR_RETURN(trigger.oid, co_await AllocateDescriptorIds(context->db, 1));
  std::function<SqlStatus(EventTriggers*)> add = [&](EventTriggers* all) -> SqlStatus {
    RETURN_IF_ERROR(CheckEventTriggerNameIsFree(*all, trigger.name));
    all->push_back(trigger);
    return {};
  };
  co_return co_await ChangeEventTriggers(context->scope.database_id, std::move(add), context);
}

Task<SqlStatus> EnableEventTrigger(const ast::EventTriggerStatement* alter,
                                   SchemaContext* context) {
  std::function<SqlStatus(EventTriggers*)> enable = [alter](EventTriggers* all) -> SqlStatus {
    const auto found = std::ranges::find(*all, alter->names[0], &EventTrigger::name);
    if (found == all->end()) return errors::UndefinedObject("event trigger", alter->names[0]);
    const std::string& state = alter->state;
    found->enabled = state == "enable"          ? 'O'
                     : state == "disable"       ? 'D'
                     : state == "enable always" ? 'A'
                                                : 'R';
    return {};
  };
  return ChangeEventTriggers(context->scope.database_id, std::move(enable), context);
}

CatalogObject ObjectOfEventTrigger(const EventTrigger& trigger, const SchemaContext& context) {
  return {{ObjectKind::kEventTrigger, context.scope.database_id, trigger.oid},
          trigger.name,
          trigger.owner,
          "event trigger " + trigger.name};
}

Task<ResolvedObject> ResolveEventTrigger(const ObjectCommand* command, const ObjectRef* ref,
                                         SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const EventTriggers all, co_await LockEventTriggers(context));
  const auto found = std::ranges::find(all, ref->name.name, &EventTrigger::name);
  if (found != all.end()) co_return std::optional(ObjectOfEventTrigger(*found, *context));
  co_return SkipMissing(errors::UndefinedObject("event trigger", ref->name.name), *command,
                        context);
}

Task<SqlResult<CatalogObjects>> ListEventTriggers(ObjectKind, const CatalogSnapshot*,
                                                  SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const EventTriggers all, co_await LockEventTriggers(context));
  CatalogObjects objects;
  for (const EventTrigger& one : all) objects.push_back(ObjectOfEventTrigger(one, *context));
  co_return objects;
}

Task<SqlStatus> DropEventTriggers(const ObjectCommand*, CatalogObjects objects,
                                  SchemaContext* context) {
  for (const CatalogObject& one : objects)
    CO_RETURN_IF_ERROR(co_await RemoveEventTrigger(one.address.id, one.address.part, context));
  co_return SqlStatus();
}

Task<SqlStatus> RenameEventTrigger(CatalogObject object, std::string name, SchemaContext* context) {
  std::function<SqlStatus(EventTriggers*)> rename = [&](EventTriggers* all) -> SqlStatus {
    RETURN_IF_ERROR(CheckEventTriggerNameIsFree(*all, name));
    EventTriggerAt(object, all).name = name;
    return {};
  };
  co_return co_await ChangeEventTriggers(object.address.id, std::move(rename), context);
}

Task<SqlStatus> SetEventTriggerOwner(CatalogObject object, DescriptorId owner,
                                     SchemaContext* context) {
  if (owner == object.owner) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  if (!roles->IsSuperuser(owner)) {
    co_return errors::InsufficientPrivilege(
        fmt::format("permission denied to change owner of event trigger \"{}\"", object.name))
        .WithHint("The owner of an event trigger must be a superuser.");
  }
  std::function<SqlStatus(EventTriggers*)> give = [&](EventTriggers* all) -> SqlStatus {
    EventTriggerAt(object, all).owner = owner;
    return {};
  };
  co_return co_await ChangeEventTriggers(object.address.id, std::move(give), context);
}

}  // namespace

Task<SqlResult<std::string>> RunEventTrigger(const ast::EventTriggerStatement* statement,
                                             SchemaContext* context) {
  Task<SqlStatus> work = statement->op == ast::EventTriggerStatement::Op::kCreate
                             ? CreateEventTrigger(statement, context)
                             : EnableEventTrigger(statement, context);
  CO_RETURN_IF_ERROR(co_await work);
  co_return SchemaStatementTag(*statement);
}

Task<SqlResult<std::string>> NameOfEventTrigger(DependencyEntry entry, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const EventTriggers all,
                      co_await ReadEventTriggers(context->txn, entry.dependent, /*lock=*/true));
  const auto found = std::ranges::find(all, entry.dependent_part, &EventTrigger::oid);
  co_return found == all.end() ? std::string() : "event trigger " + found->name;
}

Task<SqlStatus> RemoveEventTrigger(DescriptorId database, DescriptorId oid,
                                   SchemaContext* context) {
  std::function<SqlStatus(EventTriggers*)> remove = [oid](EventTriggers* all) -> SqlStatus {
    std::erase_if(*all, [oid](const EventTrigger& one) { return one.oid == oid; });
    return {};
  };
  return ChangeEventTriggers(database, std::move(remove), context);
}

ObjectOperations EventTriggerOperations() {
  return {.noun = "event trigger",
          .resolve = ResolveEventTrigger,
          .drop = DropEventTriggers,
          .rename = RenameEventTrigger,
          .set_owner = SetEventTriggerOwner,
          .list = ListEventTriggers,
          .comment = CommentedObject::Part::kEventTrigger};
}

}  // namespace steno::sql
