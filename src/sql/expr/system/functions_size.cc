// How much room things take: about, as the nodes that have them tell.
#include <optional>
#include <string>

#include "base/status_macros.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/server_view.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

using enum TypeId;

uint64_t In(const std::map<uint32_t, uint64_t>& sizes, uint32_t oid) {
  const auto found = sizes.find(oid);
  return found == sizes.end() ? 0 : found->second;
}

// `own`: without the table's further indexes, or these alone, or both.
Datum SizeOf(CallFrame& f, bool own, bool indexes) {
  const ServerView* const server = f.Server();
  if (server == nullptr) return Datum::Null();
  const auto oid = static_cast<uint32_t>(f.arg(0).as_int());
  const bool exists =
      f.context.catalog != nullptr && f.context.catalog->NameOf(kRegClass, oid).has_value();
  if (!exists) return Datum::Null();
  uint64_t bytes = 0;
  if (own) bytes += In(server->relation_bytes, oid);
  if (indexes) bytes += In(server->index_bytes, oid);
  return Datum::Int(static_cast<int64_t>(bytes));
}
Datum RelationSize(CallFrame& f) {
  // All is in the main fork.
  if (f.size > 1 && f.arg(1).as_string() != "main") return Datum::Int(0);
  return SizeOf(f, true, false);
}
Datum IndexesSize(CallFrame& f) {
  return SizeOf(f, false, true);
}
Datum TotalSize(CallFrame& f) {
  return SizeOf(f, true, true);
}

// As PostgreSQL would store it: what has no fixed length with a header of one byte or four.
Datum ValueSize(CallFrame& f) {
  const int length = GetType(f.arg_type(0).id).length;
  if (length > 0) return Datum::Int(length);
  std::string bytes;
  AppendBinary(f.arg_type(0), f.arg(0), *f.context.settings, &bytes);
  constexpr size_t kShortMax = 126;
  return Datum::Int(static_cast<int64_t>(bytes.size() + (bytes.size() > kShortMax ? 4 : 1)));
}

SqlStatus CheckMaySeeDatabaseSize(const SystemCatalog& catalog, uint32_t database) {
  SystemCatalog::PrivilegeQuestion question;
  question.kind = 'd';
  question.oid = database;
  question.privileges = "CONNECT";
  ASSIGN_OR_RETURN(const std::optional<bool> connects, catalog.HasPrivilege(question));
  if (connects.value_or(false)) return {};
  const uint32_t monitors = catalog.RoleOid("pg_read_all_stats").value_or(0);
  ASSIGN_OR_RETURN(const bool is_monitor, catalog.HasRole(std::nullopt, monitors, "USAGE"));
  if (is_monitor) return {};
  return errors::InsufficientPrivilege("permission denied for database " +
                                       catalog.DatabaseName(database).value_or(""));
}

Datum DatabaseSize(CallFrame& f) {
  const ServerView* const server = f.Server();
  if (server == nullptr) return Datum::Null();
  const bool by_name = f.arg_type(0).id == kName;
  for (const auto& [oid, bytes] : server->database_bytes) {
    const bool meant = by_name
                           ? f.context.catalog != nullptr && f.context.catalog->DatabaseName(oid) ==
                                                                 std::string(f.arg(0).as_string())
                           : oid == static_cast<uint32_t>(f.arg(0).as_int());
    if (!meant || f.context.catalog == nullptr) continue;
    const SqlStatus allowed = CheckMaySeeDatabaseSize(*f.context.catalog, oid);
    return allowed.has_value() ? Datum::Int(static_cast<int64_t>(bytes)) : f.Fail(allowed.error());
  }
  if (by_name) return f.Fail(errors::UndefinedDatabase(std::string(f.arg(0).as_string())));
  return Datum::Null();
}

// Nothing is in pg_global.
Datum TablespaceSize(CallFrame& f) {
  const ServerView* const server = f.Server();
  if (server == nullptr) return Datum::Null();
  const bool by_name = f.call->function->params[0] == kName;
  const auto is = [&](std::string_view name, int64_t oid) {
    return by_name ? f.arg(0).as_string() == name : f.arg(0).as_int() == oid;
  };
  if (is("pg_global", 1664)) return Datum::Int(0);
  for (const auto& [oid, tablespace] : server->tablespaces) {
    if (is(tablespace.name, oid)) return Datum::Int(static_cast<int64_t>(tablespace.bytes));
  }
  // The view omits those that the user may not see.
  SystemCatalog::PrivilegeQuestion question;
  question.kind = 't';
  question.object = by_name ? f.arg(0).as_string() : "";
  question.oid = by_name ? 0 : static_cast<uint32_t>(f.arg(0).as_int());
  question.privileges = "CREATE";
  if (f.context.catalog != nullptr) {
    const auto held = f.context.catalog->HasPrivilege(question);
    if (held.has_value() && held->has_value()) {
      const std::string name = by_name ? question.object : std::to_string(question.oid);
      return f.Fail(errors::InsufficientPrivilege("permission denied for tablespace " + name));
    }
  }
  return by_name ? f.Fail(errors::UndefinedObject("tablespace", f.arg(0).as_string()))
                 : Datum::Null();
}

}  // namespace

void AddSizeFunctions(FunctionList* out) {
  const auto add = [out](std::string_view name, std::vector<TypeId> params, Kernel kernel) {
    FunctionDef def = Fn(name, std::move(params), kInt8, kernel, Volatility::kVolatile);
    def.needs_catalog = true;
    def.server_topics = kTablesTopic;
    out->push_back(std::move(def));
  };
  add("pg_relation_size", {kRegClass}, RelationSize);
  add("pg_relation_size", {kRegClass, kText}, RelationSize);
  add("pg_table_size", {kRegClass}, RelationSize);
  add("pg_indexes_size", {kRegClass}, IndexesSize);
  add("pg_total_relation_size", {kRegClass}, TotalSize);
  add("pg_database_size", {kName}, DatabaseSize);
  add("pg_database_size", {kOid}, DatabaseSize);
  add("pg_tablespace_size", {kOid}, TablespaceSize);
  add("pg_tablespace_size", {kName}, TablespaceSize);
  out->back().added_in = ClusterFormat::kBoundRoutines;
  out->push_back(Fn("pg_column_size", {kAny}, kInt4, ValueSize, Volatility::kStable));
}

}  // namespace steno::sql
