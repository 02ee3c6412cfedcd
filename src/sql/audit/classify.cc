#include "sql/audit/classify.h"

#include "sql/schema/schema_change.h"

namespace steno::sql {
namespace {

using Kind = ast::StatementKind;

AuditClass ClassOfDdl(DdlAudit audit) {
  switch (audit) {
    case DdlAudit::kRole:
      return AuditClass::kRole;
    case DdlAudit::kWrite:
      return AuditClass::kWrite;
    case DdlAudit::kMisc:
      return AuditClass::kMisc;
    case DdlAudit::kDdl:
      break;
  }
  return AuditClass::kDdl;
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
      return tag == "ALTER ROLE" ? AuditClass::kRole : AuditClass::kDdl;
    default:
      return AuditClass::kMisc;
  }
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
    default:
      break;
  }
  if (!IsSchemaStatement(statement.kind)) return entry(ClassOfUtility(statement, tag), tag);
  const DdlRow row = DdlRowOf(statement);
  return entry(ClassOfDdl(row.audit), row.tag);
}

std::vector<DdlTarget> TargetsOfDdl(const ast::Statement& statement) {
  if (!IsSchemaStatement(statement.kind)) return {};
  return DdlRowOf(statement).targets;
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
