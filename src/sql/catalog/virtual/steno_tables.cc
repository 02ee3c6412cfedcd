#include "sql/catalog/virtual/steno_tables.h"

#include <array>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/virtual/monitor_tables.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

constexpr DescriptorId kKeysId = 16001;
constexpr DescriptorId kKeyHistoryId = 16002;
constexpr DescriptorId kLeasesId = 16003;
constexpr DescriptorId kLeaseKeysId = 16004;
constexpr DescriptorId kLogId = 16005;
constexpr DescriptorId kNotificationsId = 16006;
constexpr DescriptorId kLocksId = 16007;
// From the OID of a table to that of its index.
constexpr DescriptorId kToIndexOid = 100;

struct ColumnSpec {
  std::string_view name;
  TypeId type;
  std::string_view default_expr = {};
};

// The first `key_columns` are the primary key.
TablePtr MakeTable(DescriptorId id, std::string name, const std::vector<ColumnSpec>& columns,
                   size_t key_columns) {
  auto table = std::make_shared<TableDescriptor>();
  table->id = id;
  table->schema_id = kStenoSchemaId;
  table->name = std::move(name);
  IndexDescriptor primary;
  primary.id = 1;
  primary.oid = id + kToIndexOid;
  primary.name = table->name + "_pkey";
  primary.unique = primary.primary = true;
  for (const ColumnSpec& column : columns) {
    ColumnDescriptor added;
    added.id = table->next_column_id++;
    added.name = std::string(column.name);
    added.type = Type{column.type};
    added.not_null = true;
    added.default_expr = StoredSql::Expression(std::string(column.default_expr));
    if (table->columns.size() < key_columns) primary.columns.push_back({.column_id = added.id});
    table->columns.push_back(std::move(added));
  }
  table->indexes.push_back(std::move(primary));
  table->next_index_id = 2;
  return table;
}

// Returns SQL for a bytea as text. Only etcd clients can write what is not UTF-8 or has a zero
// byte, which is escaped.
std::string AsTextOrEscaped(const std::string& bytes) {
  // The byte sequences of RFC 3629, in hexadecimal.
  const std::string tail = "[89ab].";
  const std::string character =
      "0[1-9a-f]|[1-7].|(?:c[2-9a-f]|d.|e0[ab].|ed[89].|(?:e[1-9abcef]|f0[9ab].|f48.|f[1-3]" +
      tail + ")" + tail + ")" + tail;
  return "CASE WHEN encode(" + bytes + ", 'hex') ~ '^(?:" + character + ")*$' THEN convert_from(" +
         bytes + ", 'UTF8') ELSE encode(" + bytes + ", 'escape') END";
}

// A key that stands for a lock ends with a slash and its lease: who came first holds it.
ViewPtr MakeLocksView() {
  auto view = std::make_shared<ViewDescriptor>();
  view->id = kLocksId;
  view->schema_id = kStenoSchemaId;
  view->name = "locks";
  view->columns = {{"name", Type{TypeId::kText}},
                   {"token", Type{TypeId::kInt8}},
                   {"held", Type{TypeId::kBool}},
                   {"holder", Type{TypeId::kText}},
                   {"lease", Type{TypeId::kInt8}}};
  view->query.text = StoredSql::Query(
      "SELECT " + AsTextOrEscaped("l.name") +
      " AS name, l.create_revision AS token, "
      "l.create_revision = min(l.create_revision) OVER (PARTITION BY l.name) AS held, " +
      AsTextOrEscaped("l.value") +
      " AS holder, l.lease "
      "FROM (SELECT decode(regexp_replace(encode(k.key, 'escape'), '/[^/]*$', ''), 'escape') "
      "AS name, "
      "k.create_revision, k.value, k.lease FROM " +
      NameById({.kind = Reference::Kind::kRelation, .id = kKeysId}) +
      " AS k "
      "WHERE k.lease <> 0 AND substring(encode(k.key, 'escape'), '/([^/]*)$') IN (to_hex(k.lease), "
      // etcd's Go client writes a negative id with its sign. The lowest one cannot be negated.
      "'-' || to_hex(CASE WHEN k.lease < -9223372036854775807 THEN k.lease "
      "WHEN k.lease < 0 THEN -k.lease END))) AS l");
  view->query.uses = {{kKeysId, {1, 2, 3, 6}}};
  return view;
}

const ViewPtr& LocksView() {
  static const auto& view = *new ViewPtr(MakeLocksView());
  return view;
}

// All databases share these tables, so a text in a key has the collation "C" in each of them.
TablePtr WithCurrentTextRules(const TablePtr& shared) {
  if (CurrentTextRules() == TextRules()) return shared;
  auto table = std::make_shared<TableDescriptor>(*shared);
  table->text_rules = CurrentTextRules();
  for (const IndexColumn& part : table->primary().columns) {
    TypeId& type = table->columns[static_cast<size_t>(table->OrdinalOf(part.column_id))].type.id;
    if (IsCollatable(type)) type = WithCollation(type, RulesOfKeys(kCCollation));
  }
  return table;
}

std::array<TablePtr, 6> AllTables() {
  return {KeysTable(),      KeyHistoryTable(), LeasesTable(),
          LeaseKeysTable(), LogTable(),        NotificationsTable()};
}

}  // namespace

const TablePtr& KeysTable() {
  static const auto& table = *new TablePtr(MakeTable(kKeysId, "kv",
                                                     {{"key", TypeId::kBytea},
                                                      {"value", TypeId::kBytea},
                                                      {"create_revision", TypeId::kInt8, "0"},
                                                      {"mod_revision", TypeId::kInt8, "0"},
                                                      {"version", TypeId::kInt8, "0"},
                                                      {"lease", TypeId::kInt8, "0"}},
                                                     1));
  return table;
}

const TablePtr& KeyHistoryTable() {
  static const auto& table = *new TablePtr(MakeTable(kKeyHistoryId, "kv_history",
                                                     {{"revision", TypeId::kInt8},
                                                      {"key", TypeId::kBytea},
                                                      {"deleted", TypeId::kBool},
                                                      {"value", TypeId::kBytea},
                                                      {"create_revision", TypeId::kInt8},
                                                      {"version", TypeId::kInt8},
                                                      {"lease", TypeId::kInt8},
                                                      {"previous_revision", TypeId::kInt8},
                                                      {"changed_at", TypeId::kTimestampTz}},
                                                     2));
  return table;
}

const TablePtr& LeasesTable() {
  static const auto& table = *new TablePtr(MakeTable(
      kLeasesId, "leases",
      {{"lease", TypeId::kInt8}, {"ttl_ms", TypeId::kInt8}, {"deadline_us", TypeId::kInt8}}, 1));
  return table;
}

const TablePtr& LeaseKeysTable() {
  static const auto& table = *new TablePtr(MakeTable(
      kLeaseKeysId, "lease_keys",
      {{"lease", TypeId::kInt8}, {"key", TypeId::kBytea}, {"create_revision", TypeId::kInt8}}, 3));
  return table;
}

const TablePtr& LogTable() {
  static const auto& table = *new TablePtr(MakeTable(kLogId, "log",
                                                     {{"log", TypeId::kText},
                                                      {"position", TypeId::kInt8},
                                                      {"payload", TypeId::kText},
                                                      {"appended_at", TypeId::kTimestampTz}},
                                                     2));
  return table;
}

const TablePtr& NotificationsTable() {
  static const auto& table = *new TablePtr(MakeTable(kNotificationsId, "notifications",
                                                     {{"position", TypeId::kInt8},
                                                      {"number", TypeId::kInt8},
                                                      {"database", TypeId::kOid},
                                                      {"channel", TypeId::kText},
                                                      {"payload", TypeId::kText},
                                                      {"pid", TypeId::kInt4},
                                                      {"sent_at", TypeId::kTimestampTz}},
                                                     2));
  return table;
}

std::optional<Relation> FindStenoRelation(std::string_view name) {
  if (name == LocksView()->name) return LocksView();
  for (const TablePtr& table : AllTables()) {
    if (table->name == name && table->id != kLeaseKeysId) return WithCurrentTextRules(table);
  }
  return FindMonitorRelation(name);
}

std::optional<Relation> FindStenoRelation(DescriptorId id) {
  if (id < kKeysId || id > kLocksId) return FindMonitorView(id);
  if (id == kLocksId) return LocksView();
  for (const TablePtr& table : AllTables()) {
    if (table->id == id) return WithCurrentTextRules(table);
  }
  return std::nullopt;
}

// The schema is named pg_steno, because a user's own schema steno could hide the relation.
std::optional<std::string> NameOfStenoRelation(DescriptorId id) {
  std::optional<Relation> relation = FindStenoRelation(id);
  if (const VirtualTable* const table = FindVirtualTable(id)) relation = DescriptorOf(*table);
  if (!relation.has_value() || SchemaOf(*relation) != kStenoSchemaId) return std::nullopt;
  return "pg_steno." + QuoteIdentifier(NameOf(*relation));
}

bool IsWrittenByServer(const TableDescriptor& table) {
  return table.schema_id == kStenoSchemaId && table.id != kKeysId;
}

SqlStatus CheckNotWrittenByServer(const TableDescriptor& table) {
  if (!IsWrittenByServer(table)) return {};
  return errors::InsufficientPrivilege("permission denied: \"" + table.name +
                                       "\" is written by the server");
}

}  // namespace steno::sql
