#include "sql/audit/classify.h"

#include <utility>

#include "sql/catalog/temporary.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {
namespace {

using Kind = ast::StatementKind;
using Lookup = DdlTarget::Lookup;

AuditClass ClassOfDdl(std::string_view command) {
  if (command.starts_with("TRUNCATE")) return AuditClass::kWrite;
  const bool of_roles = command.starts_with("GRANT") || command.starts_with("REVOKE") ||
                        command.ends_with(" ROLE") || command.ends_with(" PRIVILEGES");
  return of_roles ? AuditClass::kRole : AuditClass::kDdl;
}

AuditClass ClassOfUtility(const ast::Statement& statement, std::string_view tag) {
  switch (statement.kind) {
    case Kind::kSelect:
    case Kind::kDeclareCursor:
      return AuditClass::kRead;
    case Kind::kCopy:
      return ast::As<ast::CopyStatement>(statement).from ? AuditClass::kWrite : AuditClass::kRead;
    case Kind::kPrepare:
      return ClassifyStatement(*ast::As<ast::PrepareStatement>(statement).statement, "")
          .audit_class;
    case Kind::kDo:
      return AuditClass::kFunction;
    case Kind::kSet:
    case Kind::kReset:
      return AuditClass::kMiscSet;
    case Kind::kAlterSetting:
    case Kind::kAlterSystem:
    case Kind::kSplitAt:
      return ClassOfDdl(tag);
    default:
      return AuditClass::kMisc;
  }
}

Lookup LookupOf(ast::ObjectType object) {
  switch (object) {
    case ast::ObjectType::kTable:
    case ast::ObjectType::kIndex:
    case ast::ObjectType::kView:
    case ast::ObjectType::kMaterializedView:
    case ast::ObjectType::kSequence:
    case ast::ObjectType::kColumn:
    case ast::ObjectType::kConstraint:
      return Lookup::kRelation;
    case ast::ObjectType::kType:
    case ast::ObjectType::kDomain:
      return Lookup::kType;
    case ast::ObjectType::kFunction:
      return Lookup::kRoutine;
    default:
      return Lookup::kNone;
  }
}

// "ALTER MATERIALIZED VIEW" -> "MATERIALIZED VIEW"
std::string TypeInCommand(const ast::Statement& statement) {
  std::string type = SchemaStatementTag(statement);
  type.erase(0, type.find(' ') + 1);
  return type == "TABLE AS" ? "TABLE" : type;
}

std::string TypeOfObject(ast::ObjectType object) {
  ast::DropStatement drop;  // its tag has the name of the type
  drop.object = object;
  return TypeInCommand(drop);
}

template <typename Node>
DdlTarget NamedTarget(const ast::Statement& statement, Lookup lookup) {
  return {TypeInCommand(statement), ast::As<Node>(statement).name, lookup};
}

template <typename Node>
DdlTarget ObjectTarget(const ast::Statement& statement) {
  return NamedTarget<Node>(statement, LookupOf(ast::As<Node>(statement).object));
}

template <typename Node>
DdlTarget GlobalTarget(const ast::Statement& statement) {
  DdlTarget target{.type = TypeInCommand(statement), .name = {}};
  target.name.name = ast::As<Node>(statement).name;
  return target;
}

template <typename Node>
DdlTarget NewRelationTarget(const ast::Statement& statement) {
  DdlTarget target = NamedTarget<Node>(statement, Lookup::kNew);
  if (ast::As<Node>(statement).persistence == ast::Persistence::kTemporary) {
    target.name.schema = kTemporarySchema;
  }
  return target;
}

template <typename Node>
DdlTarget TableTarget(const ast::Statement& statement) {
  const auto& node = ast::As<Node>(statement);
  // An index without a name has none yet.
  return {node.name.empty() ? "TABLE" : TypeInCommand(statement), node.table, Lookup::kRelation,
          node.name};
}

std::vector<DdlTarget> TargetsOfList(const ast::Statement& statement) {
  std::vector<DdlTarget> targets;
  if (statement.kind == Kind::kDrop) {
    const auto& drop = ast::As<ast::DropStatement>(statement);
    for (const ast::QualifiedName& name : drop.names) {
      targets.push_back({TypeInCommand(statement), name, LookupOf(drop.object)});
    }
  } else if (statement.kind == Kind::kTruncate) {
    for (const auto& table : ast::As<ast::TruncateStatement>(statement).tables) {
      targets.push_back({"TABLE", table.name, Lookup::kRelation});
    }
  } else if (statement.kind == Kind::kRoutine) {
    for (const ast::RoutineRef& routine : ast::As<ast::RoutineStatement>(statement).routines) {
      targets.push_back({"FUNCTION", routine.name, Lookup::kRoutine});
    }
  }
  return targets;
}

}  // namespace

AuditEntry ClassifyStatement(const ast::Statement& statement, std::string_view tag) {
  const auto entry = [](AuditClass audit_class, std::string_view command) {
    return AuditEntry{.audit_class = audit_class, .command = std::string(command)};
  };
  switch (statement.kind) {
    case Kind::kInsert:
      return entry(AuditClass::kWrite, "INSERT");
    case Kind::kUpdate:
      return entry(AuditClass::kWrite, "UPDATE");
    case Kind::kDelete:
      return entry(AuditClass::kWrite, "DELETE");
    case Kind::kMerge:
      return entry(AuditClass::kWrite, "MERGE");
    case Kind::kExecute:
      return entry(AuditClass::kMisc, "EXECUTE");
    case Kind::kReindex:
      return entry(AuditClass::kMisc, "REINDEX");
    case Kind::kCheck:
      return entry(AuditClass::kMisc, "CHECK");
    default:
      break;
  }
  if (!IsSchemaStatement(statement.kind)) return entry(ClassOfUtility(statement, tag), tag);
  const std::string command = SchemaStatementTag(statement);
  return entry(ClassOfDdl(command), command);
}

std::vector<DdlTarget> TargetsOfDdl(const ast::Statement& statement) {
  switch (statement.kind) {
    case Kind::kCreateTable:
      return {NewRelationTarget<ast::CreateTableStatement>(statement)};
    case Kind::kCreateTableAs:
      return {NewRelationTarget<ast::CreateTableAsStatement>(statement)};
    case Kind::kCreateSequence:
      return {NewRelationTarget<ast::CreateSequenceStatement>(statement)};
    case Kind::kCreateView: {
      DdlTarget view = NamedTarget<ast::CreateViewStatement>(statement, Lookup::kNew);
      if (ast::As<ast::CreateViewStatement>(statement).temporary) {
        view.name.schema = kTemporarySchema;
      }
      return {std::move(view)};
    }
    case Kind::kCreateCollation:
      return {NamedTarget<ast::CreateCollationStatement>(statement, Lookup::kNew)};
    case Kind::kCreateRange:
      return {NamedTarget<ast::CreateRangeStatement>(statement, Lookup::kNew)};
    case Kind::kCreateEnum:
      return {NamedTarget<ast::CreateEnumStatement>(statement, Lookup::kNew)};
    case Kind::kCreateComposite:
      return {NamedTarget<ast::CreateCompositeStatement>(statement, Lookup::kNew)};
    case Kind::kCreateDomain:
      return {NamedTarget<ast::CreateDomainStatement>(statement, Lookup::kNew)};
    case Kind::kCreateRoutine:
      return {NamedTarget<ast::CreateRoutineStatement>(statement, Lookup::kNew)};
    case Kind::kAlterSequence:
      return {NamedTarget<ast::AlterSequenceStatement>(statement, Lookup::kRelation)};
    case Kind::kRefresh:
      return {NamedTarget<ast::RefreshStatement>(statement, Lookup::kRelation)};
    case Kind::kAlterEnum:
      return {NamedTarget<ast::AlterEnumStatement>(statement, Lookup::kType)};
    case Kind::kAlterTable:
      return {ObjectTarget<ast::AlterTableStatement>(statement)};
    case Kind::kRename:
      return {ObjectTarget<ast::RenameStatement>(statement)};
    case Kind::kAlterOwner:
      return {ObjectTarget<ast::AlterOwnerStatement>(statement)};
    case Kind::kSetSchema:
      return {ObjectTarget<ast::SetSchemaStatement>(statement)};
    case Kind::kCreateIndex:
      return {TableTarget<ast::CreateIndexStatement>(statement)};
    case Kind::kTrigger:
      return {TableTarget<ast::TriggerStatement>(statement)};
    case Kind::kPolicy:
      return {TableTarget<ast::PolicyStatement>(statement)};
    case Kind::kComment: {
      const auto& comment = ast::As<ast::CommentStatement>(statement);
      const ast::ObjectType object =
          comment.sub_name.empty() ? comment.object : ast::ObjectType::kTable;
      return {{TypeOfObject(object), comment.name, LookupOf(object)}};
    }
    case Kind::kCreateSchema:
      return {GlobalTarget<ast::CreateSchemaStatement>(statement)};
    case Kind::kCreateExtension:
      return {GlobalTarget<ast::CreateExtensionStatement>(statement)};
    case Kind::kCreateDatabase:
      return {GlobalTarget<ast::CreateDatabaseStatement>(statement)};
    case Kind::kDropDatabase:
      return {GlobalTarget<ast::DropDatabaseStatement>(statement)};
    default:
      return TargetsOfList(statement);
  }
}

std::string NameOfChanged(const ast::Statement& statement) {
  switch (statement.kind) {
    case Kind::kInsert:
      return ast::As<ast::InsertStatement>(statement).table.name;
    case Kind::kUpdate:
      return ast::As<ast::UpdateStatement>(statement).table.name;
    case Kind::kDelete:
      return ast::As<ast::DeleteStatement>(statement).table.name;
    case Kind::kMerge:
      return ast::As<ast::MergeStatement>(statement).table.name;
    case Kind::kExplain:
      return NameOfChanged(*ast::As<ast::ExplainStatement>(statement).statement);
    default:
      return "";
  }
}

const ast::ExecuteStatement* ExecuteWithin(const ast::Statement& statement) {
  switch (statement.kind) {
    case Kind::kExecute:
      return &ast::As<ast::ExecuteStatement>(statement);
    case Kind::kExplain:
      return ExecuteWithin(*ast::As<ast::ExplainStatement>(statement).statement);
    case Kind::kCreateTableAs:
      return ExecuteWithin(*ast::As<ast::CreateTableAsStatement>(statement).source);
    default:
      return nullptr;
  }
}

}  // namespace steno::sql
