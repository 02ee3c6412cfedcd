// Descriptors: what the catalog knows of a database, a schema, a table, a sequence, a view or a
// type, as one value in KV.
//
//   keys::Descriptor(id)              -> EncodeDescriptor
//   keys::Namespace(parent, name)     -> EncodeNamespaceEntry
//       parent 0: databases; a database's id: its schemas; a schema's id: its relations
//   keys::Dependent(...)              who depends on whom: sql/catalog/dependencies.h
//
// Ids are PostgreSQL's OIDs: below kFirstUserId fixed, from there on allocated. Indexes share the
// namespace of relations and have an OID of their own, but live in their table's descriptor.
//
// Column ids count from 1, are never given twice in a table, and are pg_attribute.attnum. Where
// code speaks of a column's *ordinal* it means the position in TableDescriptor::columns, and a full
// row of a table has one value an ordinal, columns that are being added or dropped included.
//
// Encoding: base/bytes.h with a version byte in front (descriptor_codec.cc).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "kv/api/keys.h"
#include "kv/api/types.h"
#include "sql/catalog/database_locale.h"
#include "sql/catalog/definition.h"
#include "sql/catalog/stored_order.h"
#include "sql/stored/stored_sql.h"
#include "sql/types/id_ranges.h"
#include "sql/types/own_types.h"
#include "sql/types/type.h"

namespace steno::sql {

using DescriptorId = uint32_t;
using kv::keys::TableKeyId;

// The rows of temporary relations stay in their session, which knows them by their keys alone.
constexpr TableKeyId KeyIdIn(kv::TablespaceId tablespace, DescriptorId id) {
  return {kTemporaryIds.Contains(id) ? kv::kDefaultTablespace : tablespace, id};
}

inline constexpr DescriptorId kFirstUserId = kPermanentIds.first;
inline constexpr DescriptorId kDefaultDatabaseId = 5;
inline constexpr DescriptorId kPublicSchemaId = 2200;  // of defaultdb
inline constexpr DescriptorId kPgCatalogId = 11;
inline constexpr DescriptorId kInformationSchemaId = 13000;
inline constexpr char kDefaultDatabase[] = "defaultdb";
inline constexpr uint32_t kRootRoleId = 10;
inline constexpr char kRootRole[] = "root";

// Where an element stands in an online schema change. Reads use kPublic ones only; writes keep up
// kWriteOnly ones too; kDeleteOnly ones see deletions alone.
enum class ElementState : uint8_t { kPublic = 0, kWriteOnly = 1, kDeleteOnly = 2 };

struct ColumnDescriptor {
  uint32_t id = 0;
  std::string name;
  Type type;
  bool not_null = false;
  // Hidden columns are not in `*` and have no name that users can write: the row id.
  bool hidden = false;
  // Empty: none.
  StoredSql default_expr;
  // GENERATED ALWAYS AS (default_expr) STORED: over the table's other columns.
  bool computed = false;
  // Declared VIRTUAL. Its expression is immutable, so it is computed and stored like the others.
  bool is_virtual = false;
  ElementState state = ElementState::kPublic;
  // GENERATED .. AS IDENTITY: 'a' for ALWAYS, 'd' for BY DEFAULT, as pg_attribute.attidentity; else
  // 0. Its values come from the sequence.
  char identity = 0;
  DescriptorId identity_sequence = 0;
  // The domain that it is declared with; `type` is what that is based on. 0: none.
  // For an array of a domain, the id of that array type (domain_arrays.h).
  DescriptorId domain = 0;
  // COLLATE: the number in pg_collation; 0: the default one. What it does is the type's business.
  DescriptorId collation = 0;
  // Names the rules of the library that its keys are made by (types/collation.h); empty: none.
  std::string collation_version;
  // CONSTRAINT name NOT NULL; empty: the default name (not_null_constraints.h).
  std::string not_null_name = {};
  // Stored rows may have been computed, indexed or partitioned by the regular expressions of
  // release 0.5, and today's may give other values (upgrade/pattern_users.h).
  bool has_old_patterns = false;
  // What a stored row without the column has in it (rows/missing_value.h); empty: NULL.
  std::string missing_value = {};

  // What an index is about that no column holds: an expression, or whether a partial index has the
  // row. Rows are written without it; who writes indexes computes it.
  bool only_in_indexes() const { return hidden && computed; }
  DeclaredType declared() const { return {type, domain, collation}; }

  friend bool operator==(const ColumnDescriptor&, const ColumnDescriptor&) = default;
};

// See rows/index_method.h.
enum class IndexMethodId : uint8_t { kBtree, kHash, kGist, kGin, kBrin, kSpgist, kIvfflat, kHnsw };

struct IndexColumn {
  uint32_t column_id = 0;
  bool descending = false;
  // As written, for who reads the definition. Keys have NULLs last ascending and first descending,
  // whatever it says, and so the planner takes the index for no other order.
  bool nulls_moved = false;
  std::string operator_class;  // empty: the type's own
  uint32_t collation = 0;      // as written, if it changes no key (rows/index_collation.h)
  friend bool operator==(const IndexColumn&, const IndexColumn&) = default;
};

struct IndexDescriptor {
  uint32_t id = 0;  // within the table, from 1; never given twice
  DescriptorId oid = 0;
  std::string name;
  bool unique = false;
  bool primary = false;
  std::vector<IndexColumn> columns;
  ElementState state = ElementState::kPublic;
  // Made for a foreign key, and shown to nobody.
  bool hidden = false;
  std::vector<uint32_t> included;  // INCLUDE: columns that entries hold beside the key
  // A partial index has the rows for which this hidden column is true; 0: it has all.
  uint32_t predicate_column = 0;
  // Has no order: an entry for each token of a value (inverted_index.h), or an index of vectors.
  bool inverted = false;
  bool nulls_not_distinct = false;
  // In a partition: the OID of the partitioned table's index that this one is attached to.
  DescriptorId inherited_from = 0;
  // WITH (m = 16). Only those of vector indexes have an effect.
  std::vector<std::pair<std::string, std::string>> options = {};
  // Not public yet, but its build has passed all rows (schema/index/surplus_entries.h).
  bool filled = false;
  IndexMethodId method = IndexMethodId::kBtree;
  // Was public until an upgrade changed the values of its expressions, and is not repaired yet. Its
  // constraint is still promised, but cannot be checked (upgrade/pattern_users.h).
  bool stale = false;

  bool partial() const { return predicate_column != 0; }

  friend bool operator==(const IndexDescriptor&, const IndexDescriptor&) = default;
};

struct ConstraintDescriptor {
  enum class Kind : uint8_t {
    kPrimaryKey = 0,
    kUnique = 1,
    kCheck = 2,
    kForeignKey = 3,
    kExclusion = 4,
  };
  DescriptorId oid = 0;
  Kind kind = Kind::kCheck;
  std::string name;
  std::vector<uint32_t> column_ids;  // of check constraints: those it refers to
  uint32_t index_id = 0;             // primary key, unique, exclusion
  StoredSql check_expr;              // without the parentheses around it
  // Foreign keys.
  DescriptorId referenced_table = 0;
  std::vector<uint32_t> referenced_column_ids;
  char on_delete = 'a';  // as pg_constraint.confdeltype: a, r, c, n, d
  char on_update = 'a';
  std::vector<uint32_t> on_delete_columns;  // SET NULL (a, b); empty: all
  bool match_full = false;
  bool deferrable = false;
  bool initially_deferred = false;
  bool validated = true;
  // Exclusion constraints: "=" or "&&", one for each of `column_ids`, which may be hidden columns.
  std::vector<std::string> operators;
  // In a partition: the OID of the partitioned table's constraint that this one is a copy of.
  DescriptorId inherited_from = 0;

  // The index of such a key is not `unique`, because it holds duplicates until the check.
  bool is_deferrable_key() const {
    return deferrable && (kind == Kind::kPrimaryKey || kind == Kind::kUnique);
  }

  friend bool operator==(const ConstraintDescriptor&, const ConstraintDescriptor&) = default;
};

// A query in the catalog, with ids in place of the names of relations and columns, so that renaming
// changes nothing.
struct StoredQuery {
  StoredSql text;  // empty: none
  // What it refers to: relations, each with the columns that it uses, ascending.
  struct Use {
    DescriptorId relation = 0;
    std::vector<uint32_t> column_ids;
    friend bool operator==(const Use&, const Use&) = default;
  };
  std::vector<Use> uses;

  friend bool operator==(const StoredQuery&, const StoredQuery&) = default;
};

// CREATE TRIGGER.
struct TriggerDescriptor {
  DescriptorId oid = 0;
  std::string name;
  DescriptorId function = 0;      // the RoutineDescriptor's id
  DescriptorId function_oid = 0;  // of the one among its routines
  char timing = 'b';              // 'b'efore, 'a'fter, 'i'nstead of
  bool each_row = false;
  bool inserts = false;
  bool updates = false;
  bool deletes = false;
  bool truncates = false;
  std::vector<uint32_t> columns;  // UPDATE OF; empty: any
  // WHEN, over "old" and "new": as the conditions of policies are stored. Empty: always.
  StoredSql condition;
  std::vector<std::string> arguments;
  std::string old_table;  // REFERENCING; empty: none
  std::string new_table;
  char enabled = 'O';  // as pg_trigger.tgenabled: O, D, R, A
  // CREATE CONSTRAINT TRIGGER.
  bool constraint = false;
  bool deferrable = false;
  bool initially_deferred = false;
  // In a partition: the OID of the partitioned table's trigger that this one is a copy of.
  DescriptorId inherited_from = 0;

  friend bool operator==(const TriggerDescriptor&, const TriggerDescriptor&) = default;
};

// A partition and its bound. Values are encoded as key columns (partition_bounds.h).
struct Partition {
  DescriptorId id = 0;
  bool is_default = false;
  std::vector<std::string> values;  // LIST
  std::string lower;                // RANGE, inclusive
  std::string upper;                // RANGE, exclusive
  uint32_t modulus = 0;             // HASH
  uint32_t remainder = 0;

  friend bool operator==(const Partition&, const Partition&) = default;
};

// PARTITION BY. A partitioned table stores no rows; each partition is a table of its own.
struct Partitioning {
  char strategy = 0;                  // 'l'ist, 'r'ange, 'h'ash; 0: the table is not partitioned
  std::vector<uint32_t> column_ids;   // an expression is a hidden column, as for an index
  std::vector<Partition> partitions;  // ordered by bound, the default one last

  friend bool operator==(const Partitioning&, const Partitioning&) = default;
};

class PartitionTree;  // partition_tree.h

struct TableDescriptor {
  DescriptorId id = 0;
  DescriptorId schema_id = 0;
  DescriptorId database_id = 0;
  std::string name;
  DescriptorId owner = kRootRoleId;
  uint32_t version = 1;  // counts changes of this descriptor
  std::vector<ColumnDescriptor> columns;
  // The primary index is always there (over the hidden row id if need be) and always the first.
  std::vector<IndexDescriptor> indexes;
  std::vector<ConstraintDescriptor> constraints;
  uint32_t next_column_id = 1;
  uint32_t next_index_id = 1;
  // WITH (fillfactor = 100): kept, shown, without effect.
  std::vector<std::pair<std::string, std::string>> options;
  // Tables with foreign keys to this one, ascending; itself too, if it has one.
  std::vector<DescriptorId> referencing_tables;
  // What a materialized view is made by: its rows are those that the query gave last.
  StoredQuery query;
  bool populated = true;
  std::vector<TriggerDescriptor> triggers;  // by name
  Partitioning partitioning;
  DescriptorId partition_of = 0;
  // CREATE TABLE .. OF: the composite type whose fields are its columns; 0: none.
  DescriptorId of_type = 0;
  char replica_identity = 'd';      // as pg_class.relreplident: d, f, n, i
  DescriptorId identity_index = 0;  // the OID of REPLICA IDENTITY USING INDEX
  // Changes when all rows are replaced, so that change streams can tell TRUNCATE from a rewrite.
  uint32_t truncations = 0;
  // Writers record their operations in the operation log (replication/streamed_tables.h).
  bool streamed = false;
  // Its log is in its own tablespace instead of pg_default. Needs cluster format 9.
  bool logs_in_tablespace = false;
  // False after DISABLE TRIGGER ALL: changes of its rows neither check foreign keys nor cascade.
  bool enforces_foreign_keys = true;
  // Holds its rows, indexes and statistics, or by default its new partitions.
  kv::TablespaceId tablespace = kv::kDefaultTablespace;
  // A copy of its database's rules, which decide its keys.
  TextRules text_rules = {};
  // Not stored: set in the copy of a partitioned table that statements use (WithPartitions).
  std::shared_ptr<const PartitionTree> tree;
  // Not stored: stands for a view that INSTEAD OF triggers write.
  bool is_view = false;
  // Not stored: a relation of pg_catalog or information_schema (virtual_table.h).
  bool is_virtual = false;
  // Not stored: if set, this is the table of that time, and its rows are read at that time.
  kv::Timestamp as_of;
  StoredOrder stored_order;

  TableKeyId key_id() const { return KeyIdIn(tablespace, id); }
  KeyType KeyTypeOf(const ColumnDescriptor& column) const { return {column.type, text_rules}; }
  KeyType KeyTypeAt(int ordinal) const { return KeyTypeOf(columns[static_cast<size_t>(ordinal)]); }
  bool is_materialized_view() const { return !query.text.empty(); }
  // As pg_class.reloftype; see TypeDescriptor::type_id.
  DescriptorId of_type_oid() const { return of_type == 0 ? 0 : of_type + 2; }
  bool is_partitioned() const { return partitioning.strategy != 0; }
  const IndexDescriptor& primary() const { return indexes[0]; }
  const ColumnDescriptor* FindColumn(std::string_view column_name) const;  // public ones
  // The position in `columns`; -1 where there is none.
  int OrdinalOf(uint32_t column_id) const;
  int OrdinalOf(std::string_view column_name) const;  // public ones
  const IndexDescriptor* FindIndex(uint32_t index_id) const;
  const IndexDescriptor* FindIndex(std::string_view index_name) const;  // see IsNamed
  bool HasHiddenKey() const;
  // Whether the index is in the namespace and in pg_class.
  bool IsNamed(const IndexDescriptor& index) const {
    return !index.hidden && !(index.primary && HasHiddenKey());
  }

  friend bool operator==(const TableDescriptor&, const TableDescriptor&) = default;
};

// Removes the hidden columns and the constraints of indexes that the table no longer has.
void DropUnusedComputed(TableDescriptor* table);

// The value itself is in KV under keys::IndexPrefix(key_id(), value_id), see sequence_value.h.
struct SequenceDescriptor {
  DescriptorId id = 0;
  DescriptorId schema_id = 0;
  DescriptorId database_id = 0;
  std::string name;
  DescriptorId owner = kRootRoleId;
  uint32_t version = 1;  // counts changes of this descriptor
  TypeId type = TypeId::kInt8;
  int64_t start = 1;
  int64_t increment = 1;
  int64_t min = 1;
  int64_t max = INT64_MAX;
  int64_t cache = 1;
  bool cycle = false;
  // Where the value lives. RESTART gives a new one, so that it takes effect with the transaction.
  uint32_t value_id = 1;
  // What nextval() gives while no value is written there.
  int64_t first = 1;
  // OWNED BY: the sequence goes with the column. 0: nobody's.
  DescriptorId owner_table = 0;
  uint32_t owner_column = 0;
  bool identity = false;                                 // of the owner column
  kv::TablespaceId tablespace = kv::kDefaultTablespace;  // of its value

  TableKeyId key_id() const { return KeyIdIn(tablespace, id); }

  friend bool operator==(const SequenceDescriptor&, const SequenceDescriptor&) = default;
};

struct ViewDescriptor {
  struct Column {
    std::string name;
    Type type;
    StoredSql default_expr = {};  // for INSERT and UPDATE through the view; empty: none
    DescriptorId domain = 0;      // as in ColumnDescriptor, but no dependency: it may be gone
    DescriptorId collation = 0;   // Not stored: for the table that CREATE TABLE AS makes.
    friend bool operator==(const Column&, const Column&) = default;
  };
  // WITH CHECK OPTION: what is written through the view must be in it; cascaded: and in those
  // below.
  enum class Check : uint8_t { kNone = 0, kLocal = 1, kCascaded = 2 };

  DescriptorId id = 0;
  DescriptorId schema_id = 0;
  DescriptorId database_id = 0;
  std::string name;
  DescriptorId owner = kRootRoleId;
  uint32_t version = 1;  // counts changes of this descriptor
  std::vector<Column> columns;
  StoredQuery query;
  Check check = Check::kNone;
  // Whether rows can be written through it: binder/view_target.h.
  bool updatable = false;
  std::vector<TriggerDescriptor> triggers;  // by name

  friend bool operator==(const ViewDescriptor&, const ViewDescriptor&) = default;
};

// An enum, a composite type, a domain, or a range or multirange (types/own_ranges.h).
struct TypeDescriptor {
  // What each value of a domain has to hold.
  struct Check {
    DescriptorId oid = 0;
    std::string name;
    StoredSql expr;  // over the column "value"
    bool validated = true;
    friend bool operator==(const Check&, const Check&) = default;
  };

  DescriptorId id = 0;  // a multiple of kOwnTypeStep: see types/type.h
  DescriptorId schema_id = 0;
  DescriptorId database_id = 0;
  std::string name;
  DescriptorId owner = kRootRoleId;
  uint32_t version = 1;           // counts changes of this descriptor
  std::vector<EnumLabel> labels;  // in order of their places
  // Domains: what they are based on; else kInvalid.
  Type base;
  DescriptorId base_domain = 0;  // the domain that it narrows, if any; `base` is that one's
  bool not_null = false;
  bool composite = false;
  StoredSql default_expr;
  std::vector<Check> checks;
  std::vector<TypeField> fields;  // of a composite type
  // A range's options, only shown: the function as stored expressions name it, the collation's OID.
  StoredSql subtype_diff;
  DescriptorId range_collation = 0;
  std::string not_null_name = {};  // as that of a column
  // Not stored: for a row type, the column of each field.
  std::vector<uint32_t> column_ids = {};
  // The ids of the fields that a composite type is known to have lost, in ascending order. Its
  // fields have the other numbers from 1 on: see FieldIdAt.
  std::vector<uint32_t> dropped_field_ids = {};

  bool is_domain() const { return base.id != TypeId::kInvalid; }
  TypeId type_id() const { return TypeId{composite ? id + 2 : id}; }
  DescriptorId array_id() const { return static_cast<DescriptorId>(type_id()) + 1; }

  friend bool operator==(const TypeDescriptor&, const TypeDescriptor&) = default;
};

// CREATE COLLATION.
struct CollationDescriptor {
  DescriptorId id = 0;
  DescriptorId schema_id = 0;
  DescriptorId database_id = 0;
  std::string name;  // see CollationKey
  DescriptorId owner = kRootRoleId;
  uint32_t version = 1;  // counts changes of this descriptor
  char provider = 0;     // as pg_collation.collprovider: i, c
  std::string locale;    // as written
  bool deterministic = true;
  Collation rules = {};
  std::string rules_version;  // as ColumnDescriptor::collation_version

  friend bool operator==(const CollationDescriptor&, const CollationDescriptor&) = default;
};

// CREATE FUNCTION or CREATE PROCEDURE.
struct Routine {
  struct Parameter {
    std::string name;         // empty: none
    Type type;                // record, for rows of a relation
    DescriptorId row_of = 0;  // that relation
    char mode = 'i';          // as pg_proc.proargmodes: i, o, b, v, t
    StoredSql default_expr;
    friend bool operator==(const Parameter&, const Parameter&) = default;
  };

  DescriptorId oid = 0;
  DescriptorId owner = kRootRoleId;
  bool procedure = false;
  bool plpgsql = false;  // else its language is SQL
  std::vector<Parameter> parameters;
  // With several results, or those of a TABLE, a record.
  Type result;
  DescriptorId result_row_of = 0;
  bool returns_set = false;
  char volatility = 'v';  // as pg_proc.provolatile: i, s, v
  char parallel = 'u';    // as pg_proc.proparallel, without effect
  bool strict = false;
  bool security_definer = false;
  bool leakproof = false;
  std::string cost;  // as written; empty: the default
  std::string rows;
  std::vector<std::pair<std::string, std::string>> settings;  // SET name = value
  // It has one of these two: a body in a string, or one written as RETURN or BEGIN ATOMIC.
  std::string source;
  StoredSql body;
  // CREATE AGGREGATE; it has no body.
  struct Aggregate {
    // A function that it calls: the name as stored expressions have it; empty: none.
    struct Function {
      StoredSql name;
      uint32_t oid = 0;  // 0: it is built in, and its OID may differ between releases
      bool strict = false;
      friend bool operator==(const Function&, const Function&) = default;
    };
    Function step;
    Function finish;
    Function combine;  // only shown
    Type state;
    std::optional<std::string> initial;
    bool finish_takes_arguments = false;  // FINALFUNC_EXTRA
    friend bool operator==(const Aggregate&, const Aggregate&) = default;
  };
  std::optional<Aggregate> aggregate;

  bool has_standard_body() const { return !body.empty(); }

  friend bool operator==(const Routine&, const Routine&) = default;
};

// All functions and procedures of one name in a schema.
struct RoutineDescriptor {
  DescriptorId id = 0;
  DescriptorId schema_id = 0;
  DescriptorId database_id = 0;
  std::string name;  // see RoutineKey
  DescriptorId owner = kRootRoleId;
  uint32_t version = 1;  // counts changes of this descriptor
  std::vector<Routine> routines;

  const Routine* Find(DescriptorId oid) const;

  friend bool operator==(const RoutineDescriptor&, const RoutineDescriptor&) = default;
};

struct CatalogDefinition {
  DescriptorId oid = 0;
  DescriptorId owner = kRootRoleId;
  DefinitionDetails details;
  StoredOrder stored_order = {};

  // REQUIRES: it is of that class.
  template <typename Details>
  const Details& As() const {
    return std::get<Details>(details);
  }

  friend bool operator==(const CatalogDefinition&, const CatalogDefinition&) = default;
};

// See definition.h.
struct DefinitionDescriptor {
  DescriptorId id = 0;
  DescriptorId schema_id = 0;  // or the database, for the classes that are in no schema
  DescriptorId database_id = 0;
  std::string name;  // see DefinitionKey
  DescriptorId owner = kRootRoleId;
  uint32_t version = 1;  // counts changes of this descriptor
  std::vector<CatalogDefinition> definitions;

  DefinitionClass definition_class() const;
  const CatalogDefinition* Find(DescriptorId oid) const;

  friend bool operator==(const DefinitionDescriptor&, const DefinitionDescriptor&) = default;
};

// Only relations and types compete for names. In the namespace and in their descriptors, the names
// of other objects begin with a byte for their kind that no text has.
std::string RoutineKey(std::string_view name);
std::string CollationKey(std::string_view name);
std::string DefinitionKey(DefinitionClass of, std::string_view name);
// Returns nullopt for the key of another kind of object.
std::optional<DefinitionClass> ClassOfDefinitionKey(std::string_view key);
// Returns the name of any kind of object as SQL writes it.
std::string_view NameInKey(std::string_view key);
std::string_view RoutineName(const RoutineDescriptor& routines);

struct SchemaDescriptor {
  DescriptorId id = 0;
  DescriptorId database_id = 0;
  std::string name;
  DescriptorId owner = kRootRoleId;
  friend bool operator==(const SchemaDescriptor&, const SchemaDescriptor&) = default;
};

struct DatabaseDescriptor {
  DescriptorId id = 0;
  std::string name;
  DescriptorId owner = kRootRoleId;
  bool is_template = false;  // whoever may create databases may copy it
  bool allows_connections = true;
  kv::TablespaceId tablespace = kv::kDefaultTablespace;  // of what is created without another
  DatabaseLocale locale = {};
  friend bool operator==(const DatabaseDescriptor&, const DatabaseDescriptor&) = default;
};

using Descriptor = std::variant<DatabaseDescriptor, SchemaDescriptor, TableDescriptor,
                                SequenceDescriptor, ViewDescriptor, TypeDescriptor,
                                RoutineDescriptor, CollationDescriptor, DefinitionDescriptor>;
using TablePtr = std::shared_ptr<const TableDescriptor>;
using SequencePtr = std::shared_ptr<const SequenceDescriptor>;
using ViewPtr = std::shared_ptr<const ViewDescriptor>;
using TypePtr = std::shared_ptr<const TypeDescriptor>;
using RoutinePtr = std::shared_ptr<const RoutineDescriptor>;
using CollationPtr = std::shared_ptr<const CollationDescriptor>;
using DefinitionPtr = std::shared_ptr<const DefinitionDescriptor>;

// What a name in a schema may stand for, but for indexes. Never null. Types are among them, as a
// relation and a type of one name exclude each other; for the others, see NameInKey.
using Relation =
    std::variant<TablePtr, SequencePtr, ViewPtr, TypePtr, RoutinePtr, CollationPtr, DefinitionPtr>;

DescriptorId IdOf(const Descriptor& descriptor);
DescriptorId IdOf(const Relation& relation);
// Only tables and sequences have keys. Other relations count as in pg_default.
TableKeyId KeyIdOf(const Relation& relation);
const std::string& NameOf(const Relation& relation);
DescriptorId SchemaOf(const Relation& relation);
// The name of a column by its number; "" where there is none.
std::string ColumnName(const Relation& relation, uint32_t number);
// As messages name it: "table", "materialized view", "function", "text search dictionary".
std::string_view KindOf(const Relation& relation);
// Null where it is another kind of relation.
TablePtr AsTable(const Relation& relation);
SequencePtr AsSequence(const Relation& relation);
ViewPtr AsView(const Relation& relation);
TypePtr AsType(const Relation& relation);
RoutinePtr AsRoutine(const Relation& relation);
CollationPtr AsCollation(const Relation& relation);
DefinitionPtr AsDefinition(const Relation& relation);
// Whether it is a table, a view or a sequence.
bool IsQueryable(const Relation& relation);
// nullopt for databases and schemas.
std::optional<Relation> RelationOf(Descriptor descriptor);

std::string EncodeDescriptor(const Descriptor& descriptor);
// nullopt: damaged, or of a format version that this build does not know.
std::optional<Descriptor> DecodeDescriptor(std::string_view bytes);

struct NamespaceEntry {
  enum class Kind : uint8_t {
    kDatabase = 0,
    kSchema = 1,
    kTable = 2,  // materialized views too
    kIndex = 3,
    kSequence = 4,
    kView = 5,
    kType = 6,
    kRoutine = 7,
  };
  Kind kind = Kind::kTable;
  DescriptorId id = 0;         // of an index: its table's
  DescriptorId index_oid = 0;  // of an index
  friend bool operator==(const NamespaceEntry&, const NamespaceEntry&) = default;
};
NamespaceEntry NamespaceEntryOf(const Relation& relation);
std::string EncodeNamespaceEntry(const NamespaceEntry& entry);
std::optional<NamespaceEntry> DecodeNamespaceEntry(std::string_view bytes);

}  // namespace steno::sql
