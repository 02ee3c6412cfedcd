// CatalogView: one statement's view of the catalog, told what it needs by a loader (catalog.h).
// Pure, so that the binder is: it never waits. Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/cluster_format.h"
#include "kv/api/access.h"
#include "kv/api/types.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/names/resolver.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

namespace ast {
struct Expr;
}

// In place of a role that nobody has set. It is not the id of any role, and is no superuser.
inline constexpr DescriptorId kNoRole = UINT32_MAX;

struct CatalogScope {
  DescriptorId database_id = kDefaultDatabaseId;
  std::string database = kDefaultDatabase;
  SearchPath path{std::vector<std::string>{"public"}};
  // The role whose privileges count.
  DescriptorId user = kNoRole;
  bool row_security = true;      // the setting: off refuses what policies would change
  bool restricts_views = false;  // restrict_nonsystem_relation_kind lists `view`
  bool run_as_owner = false;  // steno.run_as_owner: a function may run as another role than `user`
  // Evaluates the argument of AS OF SYSTEM TIME. If empty, the clause is not allowed.
  std::function<SqlResult<kv::Timestamp>(const ast::Expr&)> resolve_time = nullptr;
  kv::Timestamp now = {};  // for CatalogView::Present
  // The newest format whose functions, types and syntax may be used. While DDL binds what it will
  // store, this is the cluster's format: see binder/stored/new_syntax.h.
  ClusterFormat usable_format = kNewestFormat;
  bool loads_format = false;  // otherwise CatalogView::Format is the newest one
};

// In place of a descriptor's id: what the roles may do (roles.h), and who they are.
inline constexpr DescriptorId kRolesId = 1260;

// The version of a descriptor under which a plan was made.
struct Dependency {
  // With kRoles, `id` names no descriptor, but a version of privileges (StoredRoles).
  enum class Kind : uint8_t { kOther, kTable, kPartitionedTable, kDomain, kRoles };

  DescriptorId id = 0;
  kv::Timestamp version;  // zero: the transaction's own change
  Kind kind = Kind::kOther;
  // A partition that matters only to executions that read or write it (plan/partition_pruning.h).
  bool prunable = false;
  kv::TablespaceId tablespace = kv::kDefaultTablespace;

  TableKeyId key_id() const { return KeyIdIn(tablespace, id); }
  // Whether rows that were written under an older version may violate a newer one.
  bool constrains_rows() const { return kind != Kind::kOther && kind != Kind::kRoles; }
  friend bool operator==(const Dependency&, const Dependency&) = default;
};

// What COMMENT ON is about: an object with a descriptor, or a part of it. 1: a column, by its id;
// 2: an index and 3: a constraint, by their OIDs.
struct CommentedObject {
  enum class Part : uint8_t {
    kWhole = 0,
    kColumn = 1,
    kIndex = 2,
    kConstraint = 3,
    kRoutine = 4,
    kTrigger = 5,
    kLargeObject = 6,       // of a database
    kEventTrigger = 16,     // of a database
    kNameFormat = 64,       // not a comment: see upgrade/name_formats.h
    kExtensionSchema = 65,  // nor this: see objects/extensions.h
  };
  DescriptorId object = 0;
  Part part = Part::kWhole;
  uint32_t part_id = 0;
  friend auto operator<=>(const CommentedObject&, const CommentedObject&) = default;
};

// A relation, a type or an overload, whose name has an age (upgrade/name_formats.h).
struct NamedObject {
  DescriptorId id = 0;
  DescriptorId overload = 0;
  kv::Key dated_by = {};  // a key that has not changed since the object got its name
  friend auto operator<=>(const NamedObject&, const NamedObject&) = default;
};

struct EventTrigger;     // event_triggers.h
struct InitialSettings;  // initial_settings.h
struct Publication;      // publications.h
class SnapshotMemo;      // snapshot_memo.h
struct Tablespace;       // tablespaces.h

// Every descriptor of the cluster, as of one read: what virtual tables and catalog functions see.
// Each list is ordered by id.
struct CatalogSnapshot {
  std::vector<DatabaseDescriptor> databases;
  std::vector<SchemaDescriptor> schemas;   // of all databases; without the virtual ones
  std::vector<TablePtr> tables;            // of all databases; without the virtual ones
  std::vector<SequencePtr> sequences;      // of all databases
  std::vector<ViewPtr> views;              // of all databases
  std::vector<TypePtr> types;              // of all databases
  std::vector<RoutinePtr> routines;        // of all databases
  std::vector<CollationPtr> collations;    // of all databases
  std::vector<DefinitionPtr> definitions;  // of all databases
  std::map<CommentedObject, std::string> comments;
  RolesPtr roles = std::make_shared<const Roles>(StoredRoles());
  std::map<DescriptorId, RelationAccess> access;  // of relations, where it is not the default
  std::shared_ptr<const InitialSettings> initial_settings;  // null: there are none
  std::map<DescriptorId, std::shared_ptr<const std::vector<Publication>>>
      publications;  // by database
  // By database.
  std::map<DescriptorId, std::shared_ptr<const std::vector<EventTrigger>>> event_triggers;
  std::map<kv::TablespaceId, std::shared_ptr<const Tablespace>> tablespaces;  // the stored ones
  // By database; empty unless sessions share the snapshot. A copy that is changed must drop them.
  std::map<DescriptorId, std::shared_ptr<SnapshotMemo>> memos;

  const RelationAccess& AccessOf(DescriptorId relation) const;
};

// Returns null if no user-defined collation has the OID.
const CollationDescriptor* FindOwnCollation(const CatalogSnapshot& catalog, DescriptorId oid);

// Calls `visit` with the snapshot's list for each alternative of Relation.
template <typename Snapshot, typename Visit>
void ForEachRelationList(Snapshot& catalog, const Visit& visit) {
  const auto visit_all = [&](auto&... lists) {
    static_assert(sizeof...(lists) == std::variant_size_v<Relation>);
    (visit(lists), ...);
  };
  visit_all(catalog.types, catalog.collations, catalog.routines, catalog.definitions,
            catalog.sequences, catalog.tables, catalog.views);
}

class CatalogView final : public NameSource {
 public:
  explicit CatalogView(CatalogScope scope) : scope_(std::move(scope)) {}

  const CatalogScope& scope() const { return scope_; }
  // While it lives, names are bound with the privileges of `role`.
  class ActingAs {
   public:
    ActingAs(CatalogView* view, DescriptorId role)
        : scope_(view->scope_), outer_(std::exchange(scope_.user, role)) {}
    ~ActingAs() { scope_.user = outer_; }
    ActingAs(const ActingAs&) = delete;

   private:
    CatalogScope& scope_;
    const DescriptorId outer_;
  };

  // For Resolver. What is found becomes a dependency, and what is missing a guard.
  const SearchPath& path() const override { return scope_.path; }
  SqlResult<SchemaEntry> Look(std::string_view schema, std::string_view key) override;
  SqlResult<bool> MayUseBuiltInSchema(DescriptorId schema) override;
  SqlResult<std::string> ExtensionSchema(std::string_view extension) override;

  // The relation that `name` stands for; an empty schema means the search path.
  // Errors: 42P01, 42809, 42501, 0A000 (another database), or NeedsLoading().
  SqlResult<Relation> FindRelation(std::string_view database, std::string_view schema,
                                   std::string_view name);
  // The same for who takes tables alone: 42809 for all else.
  SqlResult<TablePtr> FindTable(std::string_view database, std::string_view schema,
                                std::string_view name);
  // By id, for foreign keys.
  SqlResult<TablePtr> FindTable(DescriptorId id);
  // The same for a partition of a table that the statement names; see Dependency::prunable.
  SqlResult<TablePtr> FindPrunable(DescriptorId id);
  // By id, for stored queries.
  SqlResult<Relation> FindRelation(DescriptorId id);
  // The type that the name means, if it has a descriptor; else null. 3F000.
  SqlResult<TypePtr> FindType(std::string_view schema, std::string_view name);
  // The functions that users made under the name, in the order of the search path.
  SqlResult<std::vector<RoutinePtr>> FindRoutines(std::string_view schema, std::string_view name);
  // The same for operators and the other definitions.
  SqlResult<std::vector<DefinitionPtr>> FindDefinitions(DefinitionClass of, std::string_view schema,
                                                        std::string_view name);
  // By id. Null: there are none.
  SqlResult<RoutinePtr> FindRoutines(DescriptorId id);
  SqlResult<DefinitionPtr> FindDefinitions(DescriptorId id);
  // By id, for what the catalog stores and what clients declare. Null: there is none.
  SqlResult<TypePtr> FindType(DescriptorId id);
  // The same, as far as it is known already.
  TypePtr KnownType(DescriptorId id) const;
  // The cluster's format at the time when an object got its name. Only for binder/upgrade.
  SqlResult<ClusterFormat> FindNameFormat(NamedObject name);
  // The name of the schema, as far as a relation was found in it under its name; else "".
  std::string SchemaName(DescriptorId id) const;
  // Returns the roles; null and a need while not loaded. The plan then depends on what `user` may
  // do in this database, so callers must ask about no other role. kPublicRole is only for questions
  // about built-in objects, which need no guard: see Catalog::builtins_epoch.
  const Roles* FindRoles(DescriptorId user);
  bool has_asked_about_public() const { return has_asked_about_public_; }
  // What others than its owner may do with a relation that was found here. For a built-in one,
  // FindRoles must come first.
  const RelationAccess& AccessOf(DescriptorId relation) const;
  // The cluster format that the transaction sees. If it can still change, the plan depends on it.
  SqlResult<ClusterFormat> Format();
  // The complete catalog, for constants such as 'a'::regclass; null and a need while not loaded.
  const CatalogSnapshot* Snapshot();
  // Whether an expression that is to run reads EvalContext::catalog. DDL has no plan that says so.
  bool has_catalog_call() const { return has_catalog_call_; }
  void NoteCatalogCall() { has_catalog_call_ = true; }

  // The catalog at the time that `time` names, for AS OF SYSTEM TIME. Its needs count as needs of
  // this view. It adds no dependencies, since the past does not change.
  SqlResult<CatalogView*> At(const ast::Expr& time);
  // Today's catalog, for the policies of a relation that is read at a past time.
  SqlResult<CatalogView*> Present();
  // The view that `table` was found in: this one, or one of the past.
  CatalogView* ViewOf(const TableDescriptor& table);
  // Empty for the present.
  kv::Timestamp as_of() const { return as_of_; }

  // The tables whose xmin the statement reads (rows/row_version.h). The binder learns of that after
  // it has bound the table, so adding one is a need, for which nothing has to be loaded.
  const std::set<DescriptorId>& versioned_tables() const { return versioned_tables_; }
  void AddVersionedTable(DescriptorId id) { need_versions_ |= versioned_tables_.insert(id).second; }

  bool has_needs() const;
  // Forgets what binding noted, for another attempt (what was loaded stays).
  void BeginAttempt();
  // The relations that were used since BeginAttempt, in order of id.
  std::vector<Dependency> dependencies() const;
  // The dependencies that came out of a cache, and may be old.
  std::vector<Dependency> cached_dependencies() const;
  // Guards for the names that were looked for in vain since BeginAttempt, and for their schemas. If
  // such a name appears, it may hide what was found later in the search path.
  std::vector<kv::Guard> name_guards() const;

  // Asks loaders to leave caches alone. REQUIRES: nothing is loaded yet.
  void ReadAnew() { reads_anew_ = true; }
  bool reads_anew() const { return reads_anew_; }

  // --- For loaders ---
  using RelationName = std::pair<std::string, std::string>;  // schema, name
  struct Loaded {
    std::optional<Relation> relation;  // none: there is no such relation
    bool schema_missing = false;
    bool is_index = false;  // the name belongs to an index
    kv::Timestamp version;
    bool cached = false;
    std::shared_ptr<const RelationAccess> access;  // null: the default
    // They hold while the name is missing. Empty if the transaction may have dropped it.
    std::vector<kv::Guard> name_guards = {};
  };
  const std::set<RelationName>& needed_names() const { return needed_names_; }
  const std::set<DescriptorId>& needed_ids() const { return needed_ids_; }
  bool needs_snapshot() const { return need_snapshot_; }
  void Provide(RelationName name, Loaded loaded);
  void Provide(DescriptorId id, Loaded loaded);
  const std::set<NamedObject>& needed_name_formats() const { return needed_name_formats_; }
  void ProvideNameFormat(const NamedObject& name, ClusterFormat format) {
    name_formats_[name] = format;
  }
  struct LoadedFormat {
    ClusterFormat format = kNewestFormat;
    std::optional<kv::Guard> guard = {};
  };
  bool needs_format() const { return need_format_; }
  void ProvideFormat(LoadedFormat format) { format_ = std::move(format); }
  bool needs_roles() const { return need_roles_; }
  void ProvideRoles(RolesPtr roles, bool cached);
  void ProvideSnapshot(std::shared_ptr<const CatalogSnapshot> snapshot);
  std::shared_ptr<const CatalogSnapshot> snapshot() const { return snapshot_; }
  // All types that users made which were loaded.
  std::vector<TypePtr> types() const;
  std::vector<CollationPtr> collations() const;
  // The views that At() has made, however deeply nested.
  std::vector<CatalogView*> past_views() const;

 private:
  // With the types of its columns, which who reads the relation needs too.
  SqlResult<Relation> Use(const Loaded& loaded);
  SqlStatus UseTypes(const Relation& relation);
  void UseRolesVersion(DescriptorId id, kv::Timestamp version);
  // Whether the user may look for names in the schema that it was found in. Needs roles.
  SqlResult<bool> MaySee(const Relation& relation);
  template <typename Ptr>
  SqlResult<std::vector<Ptr>> FindEvery(std::string_view schema, std::string_view key);
  // Returns null if no object of that kind has the id.
  template <typename Ptr>
  SqlResult<Ptr> FindById(DescriptorId id);
  template <typename Ptr>
  std::vector<Ptr> AllLoaded() const;
  // What the name stands for in one schema; null and a need while not loaded.
  const Loaded* FindLoaded(std::string_view schema, std::string_view name);

  CatalogView* ViewAt(kv::Timestamp at);
  // Marks a table as one of the past, if this view is.
  Loaded WithTime(Loaded loaded) const;

  CatalogScope scope_;
  kv::Timestamp as_of_;
  std::map<kv::Timestamp, std::shared_ptr<CatalogView>> past_;
  // Binding is repeated, and each attempt must get the same time. By expression and position.
  std::map<std::pair<const ast::Expr*, int>, kv::Timestamp> times_;
  std::map<RelationName, Loaded> by_name_;
  std::map<DescriptorId, Loaded> by_id_;
  std::map<DescriptorId, std::string> schema_names_;
  std::shared_ptr<const CatalogSnapshot> snapshot_;
  std::map<DescriptorId, Dependency> used_;
  std::set<DescriptorId> used_cached_;
  std::map<kv::Key, kv::Timestamp> name_guards_;
  bool reads_anew_ = false;
  std::set<RelationName> needed_names_;
  std::set<DescriptorId> needed_ids_;
  std::map<NamedObject, ClusterFormat> name_formats_;
  std::set<NamedObject> needed_name_formats_;
  std::set<DescriptorId> versioned_tables_;
  bool need_versions_ = false;
  bool need_snapshot_ = false;
  bool has_catalog_call_ = false;
  bool has_asked_about_public_ = false;
  RolesPtr roles_;
  bool roles_cached_ = false;
  bool need_roles_ = false;
  std::optional<LoadedFormat> format_;
  bool need_format_ = false;
};

// The error that stands for "load what the view needs and try again"; never reaches a client.
SqlError NeedsLoading();
bool IsNeedsLoading(const SqlError& error);

}  // namespace steno::sql
