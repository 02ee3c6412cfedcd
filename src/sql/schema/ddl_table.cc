#include "sql/schema/ddl_table.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <type_traits>

#include "base/check.h"
#include "sql/catalog/temporary.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/parser/visit.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/publications.h"
#include "sql/schema/event/event_triggers.h"
#include "sql/schema/routine/definitions.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/table/sequence.h"
#include "sql/schema/tablespace/statements.h"

namespace steno::sql {
namespace {
namespace ddl_rows {

using Needs = DdlRow::Needs;
using Lookup = DdlTarget::Lookup;
using Targets = std::vector<DdlTarget>;
using Tag = SqlResult<std::string>;
using enum TableLocking;
using enum DdlAudit;
using enum DdlRoles;

// --- Tags ---

std::string ObjectKeywords(ast::ObjectType type) {
  switch (type) {
    case ast::ObjectType::kTable:
      return "TABLE";
    case ast::ObjectType::kIndex:
      return "INDEX";
    case ast::ObjectType::kView:
      return "VIEW";
    case ast::ObjectType::kMaterializedView:
      return "MATERIALIZED VIEW";
    case ast::ObjectType::kSequence:
      return "SEQUENCE";
    case ast::ObjectType::kSchema:
      return "SCHEMA";
    case ast::ObjectType::kDatabase:
      return "DATABASE";
    case ast::ObjectType::kType:
      return "TYPE";
    case ast::ObjectType::kDomain:
      return "DOMAIN";
    case ast::ObjectType::kColumn:
      return "COLUMN";
    case ast::ObjectType::kConstraint:
      return "CONSTRAINT";
    case ast::ObjectType::kRole:
      return "ROLE";
    case ast::ObjectType::kFunction:
      return "FUNCTION";
    case ast::ObjectType::kExtension:
      return "EXTENSION";
    case ast::ObjectType::kTablespace:
      return "TABLESPACE";
    case ast::ObjectType::kLanguage:
      return "LANGUAGE";
    case ast::ObjectType::kCollation:
      return "COLLATION";
    case ast::ObjectType::kPublication:
      return "PUBLICATION";
    case ast::ObjectType::kLargeObject:
      return "LARGE OBJECT";
  }
  return "OBJECT";
}

template <typename Statement>
std::string TagByOp(const Statement& statement, const std::string& object) {
  if (statement.op == Statement::Op::kCreate) return "CREATE " + object;
  return (statement.op == Statement::Op::kDrop ? "DROP " : "ALTER ") + object;
}

std::string CommandTagOf(const ast::RoutineStatement& statement) {
  using Op = ast::RoutineStatement::Op;
  if (statement.op == Op::kGrant) return "GRANT";
  if (statement.op == Op::kRevoke) return "REVOKE";
  if (statement.op == Op::kComment) return "COMMENT";
  const std::string verb = statement.op == Op::kDrop ? "DROP " : "ALTER ";
  switch (statement.object) {
    case ast::RoutineKind::kFunction:
      return verb + "FUNCTION";
    case ast::RoutineKind::kProcedure:
      return verb + "PROCEDURE";
    case ast::RoutineKind::kAggregate:
      return verb + "AGGREGATE";
    case ast::RoutineKind::kRoutine:
      break;
  }
  return verb + "ROUTINE";
}

std::string CommandTagOf(const ast::TriggerStatement& statement) {
  using Op = ast::TriggerStatement::Op;
  switch (statement.op) {
    case Op::kCreate:
      return "CREATE TRIGGER";
    case Op::kDrop:
      return "DROP TRIGGER";
    case Op::kRename:
      return "ALTER TRIGGER";
    case Op::kEnable:
      return "ALTER TABLE";
    case Op::kComment:
      break;
  }
  return "COMMENT";
}

// --- Handlers ---

template <typename Node>
Task<Tag> CallWithNode(Task<Tag> (*handler)(const Node*, SchemaContext*),
                       const ast::Statement* statement, SchemaContext* context) {
  return handler(&ast::As<Node>(*statement), context);
}

template <auto kHandler>
Task<Tag> Run(const ast::Statement* statement, SchemaContext* context) {
  return CallWithNode(kHandler, statement, context);
}

Task<Tag> RunOnObjects(const ast::Statement* statement, SchemaContext* context) {
  const std::optional<ObjectCommand> command = ObjectCommandOf(*statement);
  if (!command.has_value()) co_return Unsupported(SchemaStatementTag(*statement));
  CO_RETURN_IF_ERROR(co_await RunObjectCommand(&*command, context));
  co_return SchemaStatementTag(*statement);
}

Task<Tag> RunInHost(const ast::SubscriptionStatement* statement, SchemaContext* context) {
  return context->host->ChangeSubscription(statement, context);
}

// --- Privileges ---

Needs CheckedIn(std::string_view function) {
  return Needs(need::CheckedIn(function));
}

ObjectRef Plain(ObjectKind kind, const std::string& name) {
  ObjectRef object{kind};
  object.name.name = name;
  return object;
}

Needs OwnerOf(ObjectKind kind, const std::string& name) {
  return Needs(need::OwnerOfObject{Plain(kind, name)});
}

// Whether the action creates an index or a sequence.
bool CreatesRelation(const ast::AlterTableAction& action) {
  using Action = ast::AlterTableAction::Type;
  const auto creates = [](const ast::Constraint& constraint) {
    using enum ast::Constraint::Type;
    return constraint.using_index.empty() &&
           (constraint.type == kPrimaryKey || constraint.type == kUnique ||
            constraint.type == kExclude || constraint.type == kIdentity);
  };
  if (action.type == Action::kAddConstraint) return creates(action.constraint);
  if (action.type != Action::kAddColumn) return action.type == Action::kAddIdentity;
  return SerialType(action.column.type).has_value() ||
         std::ranges::any_of(action.column.constraints, creates);
}

// --- Targets ---

Lookup LookupOf(ast::ObjectType object) {
  using Type = ast::ObjectType;
  constexpr Type kRelations[] = {
      Type::kTable,    Type::kIndex,  Type::kView,      Type::kMaterializedView,
      Type::kSequence, Type::kColumn, Type::kConstraint};
  if (std::ranges::count(kRelations, object) > 0) return Lookup::kRelation;
  if (object == Type::kType || object == Type::kDomain) return Lookup::kType;
  return object == Type::kFunction ? Lookup::kRoutine : Lookup::kNone;
}

Targets Named(const ast::QualifiedName& name, Lookup lookup) {
  return {DdlTarget{"", name, lookup}};
}

// An object that is in no schema.
Targets Global(const std::string& name) {
  ast::QualifiedName plain;
  plain.name = name;
  return Named(plain, Lookup::kNone);
}

// An index, trigger or policy. An index without a name has none yet.
template <typename Node>
Targets PartOfTable(const Node& s) {
  return {DdlTarget{s.name.empty() ? "TABLE" : "", s.table, Lookup::kRelation, s.name}};
}

// --- Events ---

DdlEvents Silent() {
  return {.mode = DdlEvents::Mode::kSilent};
}

DdlEvents Fires(bool may_drop = false) {
  return {.mode = DdlEvents::Mode::kAtomic, .may_drop = may_drop};
}

DdlEvents FiresOn(const ast::QualifiedName& relation, int64_t catalog = 0, std::string part = {}) {
  DdlEvents events = Fires();
  events.relation = relation;
  events.part_catalog = catalog;
  events.part = std::move(part);
  return events;
}

DdlEvents FiresOn(ObjectRef object, bool may_drop = false) {
  DdlEvents events = Fires(may_drop);
  events.object = std::move(object);
  return events;
}

DdlEvents FiresOnPrivileges(std::string type) {
  DdlEvents events = Fires();
  events.privileges_on = std::move(type);
  return events;
}

// Objects of the whole cluster fire no event triggers.
bool IsOfCluster(ast::ObjectType type) {
  return type == ast::ObjectType::kRole || type == ast::ObjectType::kDatabase ||
         type == ast::ObjectType::kTablespace;
}

// --- Rows that several kinds share ---

DdlRow Creates(std::string tag, DdlRow::Handler handler, const ast::QualifiedName& name) {
  return {std::move(tag), handler, Needs(need::CreateInSchema{name}), kLast,
          kDdl,           kKeeps,  Named(name, Lookup::kNew),         Fires()};
}

// For kinds that can be temporary: by the keyword, or by the schema in their name.
DdlRow MayBeTemporary(DdlRow row, bool keyword) {
  row.may_be_temporary = true;
  DdlTarget& target = row.targets[0];
  if (keyword) target.name.schema = kTemporarySchema;
  if (target.name.schema == kTemporarySchema) target.lookup = Lookup::kNewTemporary;
  return row;
}

DdlRow Alters(std::string tag, DdlRow::Handler handler, const ast::QualifiedName& name,
              Lookup lookup, TableLocking locking = kLast) {
  const NameKind kind = lookup == Lookup::kType ? NameKind::kType : NameKind::kRelation;
  return {std::move(tag),
          handler,
          Needs(need::OnRelation{name, 0, kind}),
          locking,
          kDdl,
          kKeeps,
          Named(name, lookup),
          FiresOn(name)};
}

// DROP, RENAME, SET SCHEMA, OWNER TO and COMMENT: see object_address.h.
DdlRow OnObjects(std::string tag, Targets targets) {
  const bool drops = tag.starts_with("DROP");
  return {std::move(tag), RunOnObjects, CheckedIn("ResolveAndCheck"), kLast,
          kDdl,           kKeeps,       std::move(targets),           Fires(drops)};
}

// The same with a tag of `verb` and the type. The privileges on databases are stored with roles.
DdlRow OnObjectsOf(const std::string& verb, ast::ObjectType type, Targets targets) {
  DdlRow row = OnObjects(verb + " " + ObjectKeywords(type), std::move(targets));
  if (type == ast::ObjectType::kRole) row.audit = kRole;
  if (type == ast::ObjectType::kRole || type == ast::ObjectType::kDatabase) row.roles = kMayChange;
  if (IsOfCluster(type)) row.events = Silent();
  return row;
}

bool IsObjectCommand(const ast::Statement& statement) {
  return ObjectCommandOf(statement).has_value();
}

// --- Relations ---

DdlRow Row(const ast::CreateTableStatement& s) {
  DdlRow row = Creates("CREATE TABLE", Run<CreateTable>, s.name);
  // A new partition takes rows from the default one.
  if (s.partition_of.has_value()) row.locking = kFirst;
  return MayBeTemporary(std::move(row), s.persistence == ast::Persistence::kTemporary);
}

DdlRow Row(const ast::CreateTableAsStatement& s) {
  const std::string tag = s.materialized_view ? "CREATE MATERIALIZED VIEW" : "CREATE TABLE AS";
  DdlRow row = Creates(tag, Run<CreateTableAs>, s.name);
  if (s.select_into) row.events.tag = "SELECT INTO";
  row = MayBeTemporary(std::move(row), s.persistence == ast::Persistence::kTemporary);
  row.may_be_temporary = !s.materialized_view;
  return row;
}

DdlRow Row(const ast::CreateViewStatement& s) {
  return MayBeTemporary(Creates("CREATE VIEW", Run<CreateView>, s.name), s.temporary);
}

DdlRow Row(const ast::CreateSequenceStatement& s) {
  return MayBeTemporary(Creates("CREATE SEQUENCE", Run<CreateSequence>, s.name),
                        s.persistence == ast::Persistence::kTemporary);
}

DdlRow Row(const ast::CreateIndexStatement& s) {
  const Needs needs(need::OnRelation{s.table}, {need::CreateBeside{s.table}});
  DdlEvents events = Fires();
  if (s.concurrently) events.mode = DdlEvents::Mode::kInSteps;
  return {"CREATE INDEX", Run<CreateIndex>, needs, kFirst, kDdl, kKeeps, PartOfTable(s), events};
}

DdlRow Row(const ast::AlterTableStatement& s) {
  const DdlRow::Handler handler = s.object == ast::ObjectType::kDomain ? Run<AlterDomain>
                                  : s.object == ast::ObjectType::kType ? Run<AlterComposite>
                                                                       : Run<AlterTable>;
  const bool only_validates =
      s.object == ast::ObjectType::kTable &&
      std::ranges::all_of(s.actions, [](const ast::AlterTableAction& action) {
        return action.type == ast::AlterTableAction::Type::kValidateConstraint;
      });
  DdlRow row = Alters("ALTER " + ObjectKeywords(s.object), handler, s.name, LookupOf(s.object),
                      only_validates ? kOnline : kFirst);
  if (s.object == ast::ObjectType::kTable && s.actions.size() == 1 &&
      s.actions[0].type == ast::AlterTableAction::Type::kAttachPartition) {
    row.locking = kAttach;
  }
  if (std::ranges::any_of(s.actions, CreatesRelation)) {
    row.privileges.emplace_back(need::CreateBeside{s.name});
  }
  row.events.may_drop = true;
  for (const ast::AlterTableAction& action : s.actions) {
    using Action = ast::AlterTableAction::Type;
    if (action.type == Action::kDropColumn || action.type == Action::kDropConstraint)
      row.events.dropped_parts.insert(action.name);
  }
  return row;
}

DdlRow Row(const ast::AlterSequenceStatement& s) {
  return Alters("ALTER SEQUENCE", Run<AlterSequence>, s.name, Lookup::kRelation);
}

DdlRow Row(const ast::RefreshStatement& s) {
  DdlRow row = Alters("REFRESH MATERIALIZED VIEW", Run<Refresh>, s.name, Lookup::kRelation, kFirst);
  row.privileges = {need::OnRelation{s.name, kToMaintain}};
  return row;
}

DdlRow Row(const ast::TruncateStatement& s) {
  Needs needs(need::OnRelation{s.tables[0].name, privilege::kTruncate});
  Targets targets;
  for (const auto& table : s.tables) {
    if (!targets.empty())
      needs.all.emplace_back(need::OnRelation{table.name, privilege::kTruncate});
    targets.push_back({"", table.name, Lookup::kRelation});
  }
  return {"TRUNCATE TABLE", Run<Truncate>, needs, kFirst, kWrite, kKeeps, targets, Silent()};
}

DdlRow Row(const ast::ReindexStatement& s) {
  if (s.refreshes_version) {
    const bool of_database = s.object == ast::ObjectType::kDatabase;
    return {of_database ? "ALTER DATABASE" : "ALTER COLLATION",
            Run<Reindex>,
            CheckedIn("Reindex"),
            kLast,
            kDdl,
            kKeeps,
            Named(s.name, Lookup::kNone),
            of_database ? Silent() : Fires()};
  }
  const bool of_relation = s.object.has_value() && LookupOf(*s.object) == Lookup::kRelation;
  return {"REINDEX", Run<Reindex>, CheckedIn("UpkeepTargets::Find"),       kLast, kMisc,
          kKeeps,    {},           of_relation ? FiresOn(s.name) : Fires()};
}

DdlRow Row(const ast::CheckStatement&) {
  return {"CHECK", Run<CheckTables>, CheckedIn("CheckTables"), kLast, kMisc, kKeeps, {}, Silent()};
}

DdlRow Row(const ast::TriggerStatement& s) {
  if (IsObjectCommand(s)) return OnObjects(CommandTagOf(s), PartOfTable(s));
  const bool creates = s.op == ast::TriggerStatement::Op::kCreate;
  const Needs needs(need::OnRelation{s.table, creates ? privilege::kTrigger : Privileges{0}});
  return {CommandTagOf(s),
          Run<RunTrigger>,
          needs,
          kLast,
          kDdl,
          kKeeps,
          PartOfTable(s),
          FiresOn(s.table, creates ? kTriggerClass : 0, s.name)};
}

DdlRow Row(const ast::PolicyStatement& s) {
  if (IsObjectCommand(s)) return OnObjects(TagByOp(s, "POLICY"), PartOfTable(s));
  const Needs needs(need::OnRelation{s.table});
  return {TagByOp(s, "POLICY"),
          Run<RunPolicy>,
          needs,
          kLast,
          kDdl,
          kKeeps,
          PartOfTable(s),
          FiresOn(s.table, kPolicyClass, s.name)};
}

// --- Types and functions ---

DdlRow Row(const ast::CreateEnumStatement& s) {
  return Creates("CREATE TYPE", Run<CreateEnum>, s.name);
}

DdlRow Row(const ast::CreateRangeStatement& s) {
  return Creates("CREATE TYPE", Run<CreateRange>, s.name);
}

DdlRow Row(const ast::CreateCompositeStatement& s) {
  return Creates("CREATE TYPE", Run<CreateComposite>, s.name);
}

DdlRow Row(const ast::CreateDomainStatement& s) {
  return Creates("CREATE DOMAIN", Run<CreateDomain>, s.name);
}

DdlRow Row(const ast::CreateCollationStatement& s) {
  return Creates("CREATE COLLATION", Run<CreateCollation>, s.name);
}

DdlRow Row(const ast::AlterEnumStatement& s) {
  return Alters("ALTER TYPE", Run<AlterEnum>, s.name, Lookup::kType);
}

DdlRow Row(const ast::CreateRoutineStatement& s) {
  const std::string object = s.aggregate ? "AGGREGATE" : s.procedure ? "PROCEDURE" : "FUNCTION";
  return MayBeTemporary(Creates("CREATE " + object, Run<CreateRoutine>, s.name), false);
}

DdlRow Row(const ast::RoutineStatement& s) {
  Targets targets;
  for (const ast::RoutineRef& routine : s.routines) {
    targets.push_back({"FUNCTION", routine.name, Lookup::kRoutine});
  }
  if (IsObjectCommand(s)) return OnObjects(CommandTagOf(s), targets);
  if (s.op != ast::RoutineStatement::Op::kAlter) {
    constexpr const char* kTypes[] = {"FUNCTION", "PROCEDURE", "ROUTINE", "FUNCTION"};
    return {CommandTagOf(s),
            Run<RunRoutine>,
            CheckedIn("GrantOn"),
            kLast,
            kRole,
            kKeeps,
            targets,
            FiresOnPrivileges(kTypes[static_cast<int>(s.object)])};
  }
  const ast::RoutineRef& one = s.routines[0];
  const ObjectRef routine{ObjectKind::kRoutine, one.name, {}, &one, s.object};
  const Needs needs(need::OwnerOfObject{routine});
  return {CommandTagOf(s), Run<RunRoutine>, needs, kLast, kDdl, kKeeps, targets, FiresOn(routine)};
}

DdlRow Row(const ast::DefinitionStatement& s) {
  using Op = ast::DefinitionStatement::Op;
  const std::string tag = s.op == Op::kComment ? "COMMENT" : TagByOp(s, ast::KeywordsOf(s.object));
  if (IsObjectCommand(s)) return OnObjects(tag, {});
  const ObjectRef definition{
      .kind = ObjectKind::kDefinition, .routine = s.objects.data(), .definition_kind = s.object};
  const Needs needs = CheckedIn(s.op == Op::kCreate ? "CreateDefinition" : "ResolveAndCheck");
  return {tag, Run<RunDefinition>, needs, kLast, kDdl, kKeeps, {}, FiresOn(definition)};
}

// --- Databases and what is directly in them ---

DdlRow Row(const ast::CreateSchemaStatement& s) {
  const Needs needs(need::CreateInDatabase{});
  return {"CREATE SCHEMA", Run<CreateSchema>, needs, kLast, kDdl, kKeeps, Global(s.name), Fires()};
}

DdlRow Row(const ast::CreateExtensionStatement& s) {
  ObjectRef extension{ObjectKind::kExtension};
  extension.name.name = s.name;
  const Needs needs = s.update ? Needs(need::OwnerOfObject{std::move(extension)})
                               : Needs(need::ToCreateExtension{s.name});
  return {s.update ? "ALTER EXTENSION" : "CREATE EXTENSION",
          Run<CreateExtension>,
          needs,
          kLast,
          kDdl,
          kKeeps,
          Global(s.name),
          Fires()};
}

DdlRow Row(const ast::PublicationStatement& s) {
  const std::string tag = TagByOp(s, "PUBLICATION");
  if (IsObjectCommand(s)) return OnObjects(tag, {});
  const Needs needs = s.op == ast::PublicationStatement::Op::kCreate
                          ? Needs(need::CreateInDatabase{})
                          : OwnerOf(ObjectKind::kPublication, s.names[0]);
  return {tag,   Run<RunPublication>,
          needs, kLast,
          kDdl,  kKeeps,
          {},    FiresOn(Plain(ObjectKind::kPublication, s.names[0]), /*may_drop=*/true)};
}

DdlRow Row(const ast::EventTriggerStatement& s) {
  using Op = ast::EventTriggerStatement::Op;
  const std::string& name = s.names[0];
  const std::string tag = s.op == Op::kComment ? "COMMENT" : TagByOp(s, "EVENT TRIGGER");
  Targets targets;
  for (const std::string& one : s.names) {
    targets.push_back(Global(one)[0]);
    targets.back().type = "EVENT TRIGGER";
  }
  if (IsObjectCommand(s)) {
    return {tag,     RunOnObjects, CheckedIn("ResolveAndCheck"), kLast, kDdl, kKeeps,
            targets, Silent()};
  }
  const Needs needs =
      s.op == Op::kCreate
          ? Needs(need::Superuser{"permission denied to create event trigger \"" + name + "\""})
          : OwnerOf(ObjectKind::kEventTrigger, name);
  return {tag, Run<RunEventTrigger>, needs, kLast, kDdl, kKeeps, targets, Silent()};
}

DdlRow Row(const ast::SubscriptionStatement& s) {
  const Needs needs = CheckedIn("SubscriptionChange::Run");
  return {TagByOp(s, "SUBSCRIPTION"), Run<RunInHost>, needs, kLast, kDdl, kKeeps, {}, Fires()};
}

DdlRow Row(const ast::CreateDatabaseStatement& s) {
  const std::string tag = s.alters ? "ALTER DATABASE" : "CREATE DATABASE";
  const Needs needs =
      s.alters ? OwnerOf(ObjectKind::kDatabase, s.name)
               : Needs(need::Attribute{&RoleDescriptor::creates_databases, "create database"});
  return {tag, Run<CreateDatabase>, needs, kLast, kDdl, kMayChange, Global(s.name), Silent()};
}

DdlRow Row(const ast::DropDatabaseStatement& s) {
  return OnObjectsOf("DROP", ast::ObjectType::kDatabase, Global(s.name));
}

DdlRow Row(const ast::TablespaceStatement& s) {
  const bool creates = s.op == ast::TablespaceStatement::Op::kCreate;
  const std::string tag = creates ? "CREATE TABLESPACE" : "ALTER TABLESPACE";
  // The check of the owner locks the tablespace, which only the step that changes it may do.
  const Needs needs =
      creates ? Needs(need::Superuser{"permission denied to create tablespace \"" + s.name + "\""})
              : CheckedIn("CheckOwnsTablespace");
  return {tag, Run<RunTablespace>, needs, kLast, kDdl, kKeeps, Global(s.name), Silent()};
}

DdlRow Row(const ast::AllInTablespaceStatement& s) {
  const std::string tag = "ALTER " + ObjectKeywords(s.object);
  const Needs needs = CheckedIn("TablesToMove");
  Targets targets = Global(s.source);
  targets[0].type = "TABLESPACE";
  return {tag, Run<MoveAllInTablespace>, needs, kFirst, kDdl, kKeeps, targets, Fires()};
}

// --- Roles and privileges ---

DdlRow Row(const ast::CreateRoleStatement&) {
  const Needs needs(need::Attribute{&RoleDescriptor::creates_roles, "create role"});
  return {"CREATE ROLE", Run<CreateRole>, needs, kLast, kRole, kMayChange, {}, Silent()};
}

DdlRow Row(const ast::AlterRoleStatement&) {
  return {"ALTER ROLE", Run<AlterRole>, CheckedIn("MayAlter"), kLast, kRole, kMayChange,
          {},           Silent()};
}

DdlRow Row(const ast::DropRoleStatement&) {
  const Needs needs(need::Attribute{&RoleDescriptor::creates_roles, "drop role"});
  return {"DROP ROLE", RunOnObjects, needs, kLast, kRole, kMayChange, {}, Silent()};
}

DdlRow Row(const ast::GrantStatement& s) {
  const std::string verb = s.revoke ? "REVOKE" : "GRANT";
  if (s.object.has_value()) {
    const DdlEvents events =
        IsOfCluster(*s.object) ? Silent() : FiresOnPrivileges(ObjectKeywords(*s.object));
    return {verb, Run<Grant>, CheckedIn("TellOfOthers"), kLast, kRole, kKeeps, {}, events};
  }
  const Needs needs = CheckedIn("CheckAdministers");
  return {verb + " ROLE", Run<GrantRoles>, needs, kLast, kRole, kMayChange, {}, Silent()};
}

DdlRow Row(const ast::DefaultPrivilegesStatement& s) {
  const auto object = ast::As<ast::GrantStatement>(*s.grant).object;
  const DdlEvents events =
      FiresOnPrivileges(ObjectKeywords(object.value_or(ast::ObjectType::kTable)) + "S");
  const Needs needs = CheckedIn("ChangeDefaults");
  return {"ALTER DEFAULT PRIVILEGES", Run<ChangeDefaults>, needs, kLast, kRole, kKeeps, {}, events};
}

DdlRow Row(const ast::OwnedStatement& s) {
  const std::string tag = s.to.empty() ? "DROP OWNED" : "REASSIGN OWNED";
  return {tag,
          Run<RunOwned>,
          CheckedIn("RunOwned"),
          kLast,
          kDdl,
          kMayChange,
          {},
          s.to.empty() ? Fires(/*may_drop=*/true) : Silent()};
}

// --- Statements on many kinds of object ---

DdlRow Row(const ast::DropStatement& s) {
  Targets targets;
  for (const ast::QualifiedName& name : s.names) targets.push_back({"", name, LookupOf(s.object)});
  return OnObjectsOf("DROP", s.object, targets);
}

DdlRow Row(const ast::RenameStatement& s) {
  if (s.sub_name.empty()) return OnObjectsOf("ALTER", s.object, Named(s.name, LookupOf(s.object)));
  const bool field = s.object == ast::ObjectType::kColumn && s.relation == ast::ObjectType::kType;
  DdlRow row = Alters("ALTER " + ObjectKeywords(s.relation),
                      field ? Run<RenameField> : Run<RenamePart>, s.name, LookupOf(s.object));
  const bool of_column = s.object == ast::ObjectType::kColumn;
  row.events = FiresOn(s.name, of_column ? kRelationClass : kConstraintClass, s.new_name);
  return row;
}

DdlRow Row(const ast::AlterOwnerStatement& s) {
  return OnObjectsOf("ALTER", s.object, Named(s.name, LookupOf(s.object)));
}

DdlRow Row(const ast::SetSchemaStatement& s) {
  return OnObjectsOf("ALTER", s.object, Named(s.name, LookupOf(s.object)));
}

DdlRow Row(const ast::CommentStatement& s) {
  const ast::ObjectType object = s.sub_name.empty() ? s.object : ast::ObjectType::kTable;
  DdlRow row = OnObjects("COMMENT", {DdlTarget{ObjectKeywords(object), s.name, LookupOf(object)}});
  if (IsOfCluster(object)) row.events = Silent();
  return row;
}

}  // namespace ddl_rows
}  // namespace

DdlRow DdlRowOf(const ast::Statement& statement) {
  std::optional<DdlRow> row =
      ast::Visit(statement, []<typename Node>(const Node& node) -> std::optional<DdlRow> {
        if constexpr (IsSchemaStatement(Node::kKind)) {
          return ddl_rows::Row(node);
        } else {
          return std::nullopt;
        }
      });
  CHECK(row.has_value()) << "not a DDL statement";
  // "ALTER MATERIALIZED VIEW" names a "MATERIALIZED VIEW".
  const std::string type = row->tag.substr(row->tag.find(' ') + 1);
  for (DdlTarget& target : row->targets) {
    if (target.type.empty()) target.type = type == "TABLE AS" ? "TABLE" : type;
  }
  if (row->events.tag.empty()) row->events.tag = row->tag;
  return *std::move(row);
}

}  // namespace steno::sql
