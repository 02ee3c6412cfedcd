// The commands that ask the catalog: \d and its kin, and \l.
#include <fmt/format.h>

#include "shell/commands.h"
#include "shell/describe_table.h"
#include "shell/session.h"

namespace steno::shell {
namespace {

constexpr char kKindOfRelation[] =
    "CASE c.relkind WHEN 'r' THEN 'table' WHEN 'p' THEN 'partitioned table' WHEN 'v' THEN 'view' "
    "WHEN 'm' THEN 'materialized view' WHEN 'i' THEN 'index' WHEN 'I' THEN 'partitioned index' "
    "WHEN 'S' THEN 'sequence' ELSE 'other' END";

// \dtS shows the system's own, too.
bool WithSystem(const BackslashCommand& command) {
  return command.name.find('S') != std::string::npos;
}

bool WithDetails(const BackslashCommand& command) {
  return command.name.find('+') != std::string::npos;
}

// Further columns, for a command that ends with +.
std::string_view Details(const CommandCall& call, std::string_view columns) {
  return WithDetails(call.command) ? columns : "";
}

// Shows what `sql` gives under `title`; `nothing` is said where that is nothing, unless it is
// empty.
bool ShowList(const CommandCall& call, const std::string& sql, std::string title,
              const std::string& nothing = {}) {
  Table table;
  std::string error;
  if (!call.session->connection().Select(sql, &table, &error)) {
    call.session->Fail(error);
    call.session->CheckConnection();
    return false;
  }
  if (table.rows.empty() && !nothing.empty()) {
    // Nothing went wrong.
    call.session->Fail(nothing);
    return true;
  }
  table.title = std::move(title);
  call.session->ShowTable(table);
  return true;
}

// relkind IN (...) for the letters of \dtvis; none of them means all.
std::string KindsOf(std::string_view name) {
  std::string kinds;
  for (const char letter : name.substr(1)) {
    if (letter == 't') kinds += ",'r','p'";
    if (letter == 'v') kinds += ",'v'";
    if (letter == 'm') kinds += ",'m'";
    if (letter == 'i') kinds += ",'i','I'";
    if (letter == 's') kinds += ",'S'";
  }
  if (kinds.empty()) kinds = ",'r','p','v','m','S'";
  return kinds.substr(1);
}

bool ListRelations(const CommandCall& call) {
  const std::string kinds = KindsOf(call.command.name);
  const bool indexes = kinds == "'i','I'";
  const std::string pattern = call.command.Argument(0);
  const std::string sql = fmt::format(
      "SELECT n.nspname AS \"Schema\", c.relname AS \"Name\", {} AS \"Type\", "
      "pg_catalog.pg_get_userbyid(c.relowner) AS \"Owner\"{}{} "
      "FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace{} "
      "WHERE c.relkind IN ({}){} ORDER BY 1, 2",
      kKindOfRelation, indexes ? ", t.relname AS \"Table\"" : "",
      Details(call,
              ", pg_size_pretty(pg_table_size(c.oid::regclass)) AS \"Size\", "
              "obj_description(c.oid, 'pg_class') AS \"Description\""),
      indexes ? " JOIN pg_catalog.pg_index i ON i.indexrelid = c.oid "
                "JOIN pg_catalog.pg_class t ON t.oid = i.indrelid"
              : "",
      kinds,
      pattern.empty() && WithSystem(call.command)
          ? ""
          : RelationConditions(&call.session->connection(), pattern));
  return ShowList(call, sql, indexes ? "List of indexes" : "List of relations",
                  pattern.empty()
                      ? "Did not find any relations."
                      : fmt::format("Did not find any relation named \"{}\".", pattern));
}

bool DescribeOrList(const CommandCall& call) {
  const std::string pattern = call.command.Argument(0);
  return pattern.empty() ? ListRelations(call)
                         : DescribeRelations(pattern, WithDetails(call.command), call.session);
}

// `AND ...` for the names that a pattern means; those of users where there is none.
std::string NameConditions(const CommandCall& call, std::string_view name) {
  Connection& connection = call.session->connection();
  const std::string pattern = call.command.Argument(0);
  if (pattern.empty()) {
    return WithSystem(call.command) ? ""
                                    : " AND n.nspname NOT IN ('pg_catalog', 'information_schema')";
  }
  const NamePattern parsed = ParseNamePattern(pattern);
  std::string out = fmt::format(" AND {} LIKE {}", name, connection.Literal(parsed.name));
  if (!parsed.schema.empty()) {
    out += fmt::format(" AND n.nspname LIKE {}", connection.Literal(parsed.schema));
  }
  return out;
}

bool ListFunctions(const CommandCall& call) {
  const std::string sql = fmt::format(
      "SELECT n.nspname AS \"Schema\", p.proname AS \"Name\", "
      "pg_catalog.pg_get_function_result(p.oid) AS \"Result data type\", "
      "pg_catalog.pg_get_function_arguments(p.oid) AS \"Argument data types\", "
      "CASE p.prokind WHEN 'a' THEN 'agg' WHEN 'w' THEN 'window' WHEN 'p' THEN 'proc' "
      "ELSE 'func' END AS \"Type\"{} "
      "FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace "
      "WHERE true{} ORDER BY 1, 2, 4",
      Details(call,
              ", CASE p.provolatile WHEN 'i' THEN 'immutable' WHEN 's' THEN 'stable' "
              "ELSE 'volatile' END AS \"Volatility\", pg_get_userbyid(p.proowner) AS \"Owner\", "
              "CASE WHEN p.prosecdef THEN 'definer' ELSE 'invoker' END AS \"Security\", "
              "p.prosrc AS \"Source code\", obj_description(p.oid, 'pg_proc') AS \"Description\""),
      NameConditions(call, "p.proname"));
  return ShowList(
      call, sql, "List of functions",
      call.command.Argument(0).empty()
          ? "Did not find any functions of users. \\df * lists the system's."
          : fmt::format("Did not find any function named \"{}\".", call.command.Argument(0)));
}

bool ListRoles(const CommandCall& call) {
  const std::string pattern = call.command.Argument(0);
  const std::string name = ParseNamePattern(pattern).name;
  const std::string condition = pattern.empty()
                                    ? "r.rolname NOT LIKE 'pg\\_%'"
                                    : "r.rolname LIKE " + call.session->connection().Literal(name);
  const std::string sql = fmt::format(
      "SELECT r.rolname AS \"Role name\", concat_ws(', ', "
      "CASE WHEN r.rolsuper THEN 'Superuser' END, "
      "CASE WHEN NOT r.rolinherit THEN 'No inheritance' END, "
      "CASE WHEN r.rolcreaterole THEN 'Create role' END, "
      "CASE WHEN r.rolcreatedb THEN 'Create DB' END, "
      "CASE WHEN NOT r.rolcanlogin THEN 'Cannot login' END, "
      "CASE WHEN r.rolreplication THEN 'Replication' END, "
      "CASE WHEN r.rolbypassrls THEN 'Bypass RLS' END) AS \"Attributes\", "
      "ARRAY(SELECT b.rolname FROM pg_catalog.pg_auth_members m "
      "JOIN pg_catalog.pg_roles b ON m.roleid = b.oid WHERE m.member = r.oid ORDER BY 1) "
      "AS \"Member of\"{} FROM pg_catalog.pg_roles r WHERE {} ORDER BY 1",
      Details(call, ", shobj_description(r.oid, 'pg_authid') AS \"Description\""), condition);
  return ShowList(call, sql, "List of roles");
}

bool ListSchemas(const CommandCall& call) {
  return ShowList(
      call,
      fmt::format("SELECT n.nspname AS \"Name\"{} FROM pg_catalog.pg_namespace n "
                  "WHERE n.nspname NOT LIKE 'pg\\_%' AND n.nspname <> 'information_schema' "
                  "ORDER BY 1",
                  Details(call,
                          ", pg_get_userbyid(n.nspowner) AS \"Owner\", "
                          "array_to_string(n.nspacl, E'\\n') AS \"Access privileges\", "
                          "obj_description(n.oid, 'pg_namespace') AS \"Description\"")),
      "List of schemas");
}

bool ListDatabases(const CommandCall& call) {
  return ShowList(call,
                  fmt::format("SELECT datname AS \"Name\"{} FROM pg_catalog.pg_database ORDER BY 1",
                              Details(call,
                                      ", pg_get_userbyid(datdba) AS \"Owner\", "
                                      "CASE WHEN has_database_privilege(datname, 'CONNECT') THEN "
                                      "pg_size_pretty(pg_database_size(datname)) END AS \"Size\", "
                                      "shobj_description(oid, 'pg_database') AS \"Description\"")),
                  "List of databases");
}

bool ListTablespaces(const CommandCall& call) {
  const std::string pattern = call.command.Argument(0);
  const std::string sql = fmt::format(
      "SELECT spcname AS \"Name\", pg_catalog.pg_get_userbyid(spcowner) AS \"Owner\", "
      "array_to_string(spcoptions, ', ') AS \"Options\"{} "
      "FROM pg_catalog.pg_tablespace WHERE spcname LIKE {} ORDER BY 1",
      Details(call,
              ", array_to_string(spcacl, E'\\n') AS \"Access privileges\", "
              "shobj_description(oid, 'pg_tablespace') AS \"Description\""),
      call.session->connection().Literal(pattern.empty() ? "%" : ParseNamePattern(pattern).name));
  return ShowList(call, sql, "List of tablespaces");
}

bool ListTypes(const CommandCall& call) {
  const std::string sql = fmt::format(
      "SELECT n.nspname AS \"Schema\", format_type(t.oid, NULL) AS \"Name\"{}, "
      "obj_description(t.oid, 'pg_type') AS \"Description\" "
      "FROM pg_catalog.pg_type t JOIN pg_catalog.pg_namespace n ON n.oid = t.typnamespace "
      "WHERE (t.typrelid = 0 OR t.typrelid IN (SELECT oid FROM pg_class WHERE relkind = 'c')) "
      "AND t.oid NOT IN (SELECT typarray FROM pg_catalog.pg_type){} ORDER BY 1, 2",
      Details(call,
              ", (SELECT string_agg(enumlabel, E'\\n' ORDER BY enumsortorder) FROM pg_enum "
              "WHERE enumtypid = t.oid) AS \"Elements\", pg_get_userbyid(t.typowner) AS \"Owner\""),
      NameConditions(call, "t.typname"));
  return ShowList(call, sql, "List of data types");
}

bool ListPrivileges(const CommandCall& call) {
  const std::string sql = fmt::format(
      "SELECT n.nspname AS \"Schema\", c.relname AS \"Name\", {} AS \"Type\", "
      "array_to_string(c.relacl, E'\\n') AS \"Access privileges\", "
      "(SELECT string_agg(attname || E':\\n  ' || array_to_string(attacl, E'\\n  '), E'\\n' "
      "ORDER BY attnum) FROM pg_attribute WHERE attrelid = c.oid AND attacl IS NOT NULL) "
      "AS \"Column privileges\", (SELECT string_agg(polname, E'\\n' ORDER BY polname) "
      "FROM pg_policy WHERE polrelid = c.oid) AS \"Policies\" "
      "FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
      "WHERE c.relkind IN ('r', 'p', 'v', 'm', 'S'){} ORDER BY 1, 2",
      kKindOfRelation, NameConditions(call, "c.relname"));
  return ShowList(call, sql, "Access privileges");
}

bool ListExtensions(const CommandCall& call) {
  const std::string sql = fmt::format(
      "SELECT e.extname AS \"Name\", e.extversion AS \"Version\", n.nspname AS \"Schema\" "
      "FROM pg_catalog.pg_extension e JOIN pg_catalog.pg_namespace n ON n.oid = e.extnamespace "
      "WHERE true{} ORDER BY 1",
      call.command.Argument(0).empty() ? "" : NameConditions(call, "e.extname"));
  return ShowList(call, sql, "List of installed extensions");
}

constexpr CommandEntry kCatalogCommands[] = {
    {"d", "\\d [PATTERN]", "relations; with a PATTERN their columns, indexes and constraints",
     DescribeOrList},
    {"dt dv di ds dm", "\\dt \\dv \\di \\ds [PATTERN]", "tables, views, indexes, sequences",
     ListRelations},
    {"df", "\\df [PATTERN]", "functions", ListFunctions},
    {"dT", "\\dT [PATTERN]", "data types", ListTypes},
    {"dp z", "\\dp [PATTERN]", "privileges on tables, views and sequences", ListPrivileges},
    {"dx", "\\dx [PATTERN]", "extensions", ListExtensions},
    {"du dg", "\\du [PATTERN]", "roles", ListRoles},
    {"dn", "\\dn", "schemas", ListSchemas},
    {"db", "\\db [PATTERN]", "tablespaces", ListTablespaces},
    {"l list", "\\l", "databases", ListDatabases},
};

}  // namespace

std::span<const CommandEntry> CatalogCommands() {
  return kCatalogCommands;
}

}  // namespace steno::shell
