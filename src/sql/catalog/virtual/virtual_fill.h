// How the rows of virtual tables are made. Internal to the module.
//
// One file a group of tables (fill_relations.cc, ...) lists its fillers; virtual_table.cc joins
// them with the columns of virtual_columns.h. A filler sets the columns that it knows by name; the
// others are NULL, or the zero of their type where they are never NULL.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/catalog/describe/definition_texts.h"
#include "sql/catalog/own_aliases.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/types/values.h"

namespace steno::sql {

class RowMaker {
 public:
  RowMaker(const VirtualTable& table, const std::function<void(Row)>& emit);

  // REQUIRES: the table has the column.
  RowMaker& Set(std::string_view column, Datum value);
  RowMaker& Text(std::string_view column, std::string_view value) {
    return Set(column, Datum::String(value));
  }
  RowMaker& Int(std::string_view column, int64_t value) { return Set(column, Datum::Int(value)); }
  RowMaker& Bool(std::string_view column, bool value) { return Set(column, Datum::Bool(value)); }
  RowMaker& Char(std::string_view column, char value) {
    return Set(column, Datum::String(std::string_view(&value, 1)));
  }
  // Gives the row out and begins the next one.
  void Emit();

 private:
  const VirtualTable& table_;
  const std::function<void(Row)>& emit_;
  Row blank_;
  Row row_;
  size_t last_set_ = 0;
};

using Filler = void (*)(const VirtualContext& context, RowMaker& row);
struct NamedFiller {
  std::string_view schema;  // "pg_catalog" or "information_schema"
  std::string_view table;
  Filler fill;
};

std::span<const NamedFiller> RelationFillers();     // pg_class, pg_attribute, pg_index, ...
std::span<const NamedFiller> SequenceFillers();     // pg_sequence, pg_depend, pg_description, ...
std::span<const NamedFiller> ViewFillers();         // pg_views, pg_matviews, ...
std::span<const NamedFiller> PartitionFillers();    // pg_partitioned_table, pg_inherits
std::span<const NamedFiller> ReplicationFillers();  // pg_publication, pg_subscription, ...
std::span<const NamedFiller> TypeFillers();         // pg_type, pg_proc, pg_enum, ...
std::span<const NamedFiller> SearchFillers();       // pg_ts_config, pg_ts_dict, ...
std::span<const NamedFiller> CollationFillers();    // pg_collation, collations
std::span<const NamedFiller> RoutineFillers();      // pg_trigger, triggers, routines, ...
std::span<const NamedFiller> ServerFillers();       // pg_database, pg_settings, ...
std::span<const NamedFiller> StatisticsFillers();   // pg_stat_statements, ...
std::span<const NamedFiller> AccessFillers();       // pg_roles, pg_policy, table_privileges, ...
std::span<const NamedFiller> InformationFillers();  // columns, key_column_usage, ...
std::span<const NamedFiller> DeclarationFillers();  // domains, view_table_usage, ...

// --- What fillers share ---
// A relation of the database, virtual ones included.
void ForEachTable(const VirtualContext& context,
                  const std::function<void(const TableDescriptor&)>& fn);
void ForEachSequence(const VirtualContext& context,
                     const std::function<void(const SequenceDescriptor&)>& fn);
void ForEachView(const VirtualContext& context,
                 const std::function<void(const ViewDescriptor&)>& fn);

// These two serve DefinitionTexts where it cannot bind.
// The query as the catalog keeps it, with the names that all has now.
std::string DefinitionOf(const CatalogSnapshot& snapshot, const StoredQuery& query,
                         const RegNames& names, const OuterTable& outer = {});
// The function with today's names in its RETURN or BEGIN ATOMIC body.
Routine WithPrintedBody(const CatalogSnapshot& snapshot, Routine routine, const RegNames& names);

void ForEachRoutine(const VirtualContext& context,
                    const std::function<void(const RoutineDescriptor&, const Routine&)>& fn);
// The name that tells overloads apart in information_schema.
std::string SpecificName(const RoutineDescriptor& all, const Routine& routine);
// The rows of pg_proc for functions that users made.
void FillOwnRoutines(const VirtualContext& context, RowMaker& row);
// The same for pg_operator and pg_cast.
void FillOwnOperators(const VirtualContext& context, RowMaker& row);
void FillOwnCasts(const VirtualContext& context, RowMaker& row);
DescriptorId SchemaOfExtension(const VirtualContext& context, std::string_view extension);

void ForEachType(const VirtualContext& context,
                 const std::function<void(const TypeDescriptor&)>& fn);

// pg_attribute.attcollation: that of the type where none is declared; 0: it has none.
DescriptorId CollationOidOf(const VirtualContext& context, TypeId type, DescriptorId declared = 0);
// The first collation of the database that has the type's rules. Database 0: of any.
DescriptorId CollationOidOf(const CatalogSnapshot& snapshot, TypeId type,
                            DescriptorId database = 0);
// Its schema and its name; nullopt: there is none.
std::optional<std::pair<std::string, std::string>> CollationNameOf(const CatalogSnapshot& snapshot,
                                                                   DescriptorId oid);

// OIDs of the catalogs that objects are in.
inline constexpr int64_t kTablespaceClass = 1213;
inline constexpr int64_t kTypeClass = 1247;
inline constexpr int64_t kRoutineClass = 1255;
inline constexpr int64_t kRelationClass = 1259;
inline constexpr int64_t kRoleClass = 1260;
inline constexpr int64_t kExtensionClass = 3079;
inline constexpr int64_t kDatabaseClass = 1262;
inline constexpr int64_t kConstraintClass = 2606;
inline constexpr int64_t kSchemaClass = 2615;
inline constexpr int64_t kTriggerClass = 2620;
inline constexpr int64_t kAttrdefClass = 2604;
inline constexpr int64_t kRewriteClass = 2618;
inline constexpr int64_t kPolicyClass = 3256;
inline constexpr int64_t kCollationClass = 3456;
inline constexpr int64_t kEventTriggerClass = 3466;
inline constexpr int64_t kPublicationClass = 6104;
inline constexpr int64_t kPublishedTableClass = 6106;
inline constexpr int64_t kPublishedSchemaClass = 6237;
struct Comment {
  DescriptorId oid = 0;
  int64_t object_class = 0;
  int64_t column = 0;  // 0: on the whole object
  std::string text;
};
// The comments on the objects of that database, and on roles and databases.
std::vector<Comment> CommentsOf(const CatalogSnapshot& snapshot, DescriptorId database_id);

// The column `tablespace` of pg_tables and its kin; NULL: the database's.
Datum TablespaceDatum(const VirtualContext& context, const TableDescriptor& table);

// As aclitem[]; NULL: the default.
Datum AclDatum(const CatalogSnapshot& snapshot, const std::optional<Acl>& acl);

// "" for an unknown one.
std::string SchemaName(const CatalogSnapshot& snapshot, DescriptorId id);
std::string DatabaseName(const CatalogSnapshot& snapshot, DescriptorId id);
const TableDescriptor* FindTableById(const CatalogSnapshot& snapshot, DescriptorId id);
// Never given to anything: of the default of a column.
inline DescriptorId DefaultOid(DescriptorId table, uint32_t column_id) {
  return 0x80000000u | ((table * 1600 + column_id) & 0x7fffffffu);
}
// The rule that makes a view of a relation: what defines it, and its OID. No schema: the view's
// name alone.
std::string RuleText(std::string_view schema, std::string_view view, std::string_view query);
inline DescriptorId RuleOid(DescriptorId view) {
  return DefaultOid(view, 0);
}
inline bool IsShown(const ColumnDescriptor& c) {
  return !c.hidden && c.state == ElementState::kPublic;
}
// The unique index of the parent that the foreign key refers to; null where it is not found.
const IndexDescriptor* ReferencedIndexOf(const CatalogSnapshot& snapshot,
                                         const ConstraintDescriptor& constraint);
// Returns null if the index has all rows, or if nobody wrote its condition.
const StoredSql* PredicateOf(const TableDescriptor& table, const IndexDescriptor& index);
// The hidden key's index is nobody's business, nor are those made for foreign keys.
bool IsShown(const TableDescriptor& table, const IndexDescriptor& index);
// Also true of the index of a deferrable key.
bool IsShownUnique(const TableDescriptor& table, const IndexDescriptor& index);
Datum Int2Vector(const std::vector<int64_t>& values);
Datum OidVector(const std::vector<int64_t>& oids);

// CREATE UNIQUE INDEX .. / PRIMARY KEY (..): the texts of pg_get_indexdef and pg_get_constraintdef.
std::string IndexDefinitionOf(const CatalogSnapshot& snapshot, const TableDescriptor& table,
                              const IndexDescriptor& index, int column, bool pretty,
                              const DefinitionTexts& texts, bool omits_schema = false);
std::string ConstraintDefinitionOf(const CatalogSnapshot& snapshot, const TableDescriptor& table,
                                   const ConstraintDescriptor& constraint, bool pretty,
                                   const DefinitionTexts& texts);
std::string CheckText(std::string_view condition, bool validated);

// Returns 0 if there is none. `arguments` select among the overloads of a built-in function.
uint32_t OidOfStoredFunction(const StoredSql& name, std::span<const TypeId> arguments);

}  // namespace steno::sql
