#include "sql/session/plans/prepared_statement.h"

#include <algorithm>
#include <utility>

#include "sql/exec/memory_account.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

SqlStatus Admit(MemoryShare* memory, int64_t bytes) {
  if (!memory->Resize(bytes)) return NodeOutOfMemory(memory->limit_bytes());
  return {};
}

}  // namespace

SqlResult<std::vector<Datum>> PreparedStatement::ReadLiterals(
    const FormatSettings& settings) const {
  std::vector<Datum> values = literals;
  for (size_t i = 0; i < values.size(); ++i) {
    if (declared[i] != TypeId::kInvalid) continue;
    RETURN_IF_ERROR(ValidateUtf8(literals[i].as_string()));
    ASSIGN_OR_RETURN(values[i], TextIn(parameters[i], literals[i].as_string(), settings));
  }
  return values;
}

SqlResult<std::vector<ParsedStatement>> ParseWithin(MemoryShare* memory, std::string_view sql,
                                                    TextOrigin origin) {
  return sql::Parse(sql, origin, [memory](int64_t bytes) { return Admit(memory, bytes); });
}

SqlResult<std::vector<ParsedStatement>> ParseSent(MemoryShare* memory, std::string_view sql,
                                                  TextOrigin origin) {
  return Contain([&] { return ParseWithin(memory, sql, origin); });
}

bool IsPlanned(const ast::Statement& statement) {
  switch (statement.kind) {
    case ast::StatementKind::kSelect:
    case ast::StatementKind::kInsert:
    case ast::StatementKind::kUpdate:
    case ast::StatementKind::kDelete:
    case ast::StatementKind::kMerge:
    case ast::StatementKind::kCall:
      return true;
    default:
      return false;
  }
}

std::vector<ResultColumn> ColumnsOf(const PlannedStatement& plan) {
  std::vector<ResultColumn> columns;
  for (const OutputColumn& column : plan.columns) {
    ResultColumn& out = columns.emplace_back();
    out.name = column.name;
    out.type = column.type;
    out.table_oid = column.table;
    out.column_number = static_cast<int16_t>(column.column_number);
  }
  return columns;
}

SqlStatus CheckSameColumns(const std::vector<ResultColumn>& columns,
                           const std::vector<ResultColumn>& told) {
  const auto same = [](const ResultColumn& a, const ResultColumn& b) {
    return a.name == b.name && a.type == b.type;
  };
  if (std::ranges::equal(columns, told, same)) return {};
  return errors::FeatureNotSupported("cached plan must not change result type");
}

PreparedPtr PreparedStatements::Find(std::string_view name) const {
  const auto it = statements_.find(name);
  return it == statements_.end() ? nullptr : it->second;
}

SqlResult<PreparedPtr> PreparedStatements::Get(const std::string& name) const {
  if (PreparedPtr statement = Find(name)) return statement;
  RETURN_IF_ERROR(ValidateUtf8(name));
  if (!name.empty()) return errors::UndefinedPreparedStatement(name);
  return errors::Make(sqlstate::kInvalidSqlStatementName,
                      "unnamed prepared statement does not exist");
}

PreparedPtr PreparedStatements::FindToBind(std::string_view name) const {
  const auto own = own_statements_.find(name);
  return own == own_statements_.end() ? Find(name) : own->second;
}

SqlStatus PreparedStatements::Keep(const std::string& name, PreparedPtr statement) {
  // Parsing charges nothing for a small statement. The first ones of a session stay free, so that a
  // driver can still prepare while sorts and joins fill the pool.
  constexpr size_t kFreeStatements = 100;
  constexpr int64_t kPlanBytes = 8 << 10;
  auto& kept = statement->is_own ? own_statements_ : statements_;
  if (!name.empty() && kept.size() >= kFreeStatements) {
    const auto text_bytes = static_cast<int64_t>(statement->source->size());
    const auto own_bytes = static_cast<int64_t>(statement->parsed.end - statement->parsed.begin);
    // The statements of one message share its text.
    const int64_t sharers = std::max<int64_t>(1, statement->source.use_count() - 2);
    constexpr int64_t kTreeBytesPerByte = 16;
    const int64_t tree_bytes = std::min(own_bytes * kTreeBytesPerByte, MemoryShare::kFreeBytes);
    if (!statement->memory.Add(kPlanBytes + tree_bytes + text_bytes / sharers)) {
      return NodeOutOfMemory(statement->memory.limit_bytes());
    }
  }
  kept[name] = std::move(statement);
  return {};
}

void PreparedStatements::Close(const std::string& name) {
  if (own_statements_.erase(name) == 0) Erase(name);
}

void PreparedStatements::InvalidatePlans() {
  for (auto& [name, statement] : statements_) statement->plan_epoch = 0;
  for (auto& [name, statement] : own_statements_) statement->plan_epoch = 0;
}

std::vector<FunctionHost::PreparedInfo> PreparedStatements::List() const {
  std::vector<FunctionHost::PreparedInfo> out;
  for (const auto& [name, statement] : statements_) {
    if (name.empty()) continue;
    FunctionHost::PreparedInfo& info = out.emplace_back();
    info.name = name;
    info.statement = *statement->source;
    info.prepare_time = statement->made_micros;
    for (const Type& type : statement->parameters) info.parameter_types.push_back(type.id);
    info.from_sql = statement->from_sql;
  }
  return out;
}

}  // namespace steno::sql
