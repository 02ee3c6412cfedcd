// Names to descriptors: the node's cache, and one statement's view of the catalog.
//
//   Catalog (per node, cached)        CatalogView (per statement, pure)         binder
//      │ Load(txn, view needs) ─────────► tables by name, dependencies ◄──────── Find
//
// The binder does no I/O. It asks the view; what the view has not been told yet it notes as a need
// and fails with NeedsLoading(), and the caller loads and binds again:
//
//   CatalogView view(scope);
//   for (;;) {
//     planned = PlanStatement(..., &view);                      // optimizer/planner.h
//     if (planned.has_value() || !view.has_needs()) break;
//     CO_RETURN_IF_ERROR(co_await catalog.Load(txn, &view));
//   }
//   for (const auto& d : planned->dependencies) txn->AddGuard({keys::Descriptor(d.id), d.version});
//
// Cached descriptors may be old. They are used all the same, and proven current by the guards in
// the same round as the statement's first read. On kGuardFailed: catalog.Forget(id), plan again.
// An error is no more certain than what it rests on: where binding fails over cached descriptors
// (cached_dependencies), they are read anew before the error is one, and where a statement fails
// that has read nothing, its guards are proven first.
// A cached plan is current if its dependencies are, and if its name guards hold
// (the search path must be the same too: key the plan cache by it).
//
// A missing name is always read through the transaction, never answered from the cache. Once a
// transaction has changed the catalog (HasBufferedWriteIn(CatalogSpan())), Load bypasses the cache
// and reads everything through it, so it sees its own changes and nobody else does; dependencies
// with a zero version are such own changes and need no guard.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/txn.h"
#include "sql/catalog/catalog_view.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/snapshot/snapshot_cache.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// The SqlError of a failed KV operation on the catalog (and on anything else: exec uses it too).
SqlError FromKvError(const kv::Error& error);

class Catalog {
 public:
  // Cached catalogs count against `memory`, which outlives it; null: there is no limit.
  explicit Catalog(MemoryPool* memory = nullptr) : snapshots_(memory) {}
  // A cache for the transactions of one time in the past. Roles, owners, privileges, policies and
  // SECURITY DEFINER functions are read from `present`, or for a dropped relation from its last
  // version. Those of the past are in RelationAccess::past.
  explicit Catalog(kv::Db* present) : present_(present), past_roles_(std::make_unique<Catalog>()) {}

  // Loads what the past views of `view` need.
  static Task<SqlStatus> LoadPast(kv::Db* db, CatalogView* view);
  // Returns whether the changes of a guarded key since `snapshot` are known to deny no role access.
  static Task<bool> KeepsAccess(kv::Db* db, kv::Key key, kv::Timestamp snapshot);
  // Reads what the view needs, from the cache where it may, else through `txn`.
  Task<SqlStatus> Load(kv::Txn* txn, CatalogView* view);
  // Everything, through `txn`: for statements whose plan says needs_system_catalog.
  // With kNone, later DDL of others does not fail the transaction.
  enum class Dependence : uint8_t { kAll, kNone };
  Task<SqlResult<std::shared_ptr<const CatalogSnapshot>>> LoadSnapshot(
      kv::Txn* txn, Dependence dependence = Dependence::kAll);

  // Always through `txn`. nullopt: there is none.
  static Task<SqlResult<std::optional<DatabaseDescriptor>>> FindDatabase(kv::Txn* txn,
                                                                         std::string name);
  static Task<SqlResult<std::optional<SchemaDescriptor>>> FindSchema(kv::Txn* txn,
                                                                     DescriptorId database_id,
                                                                     std::string name);
  // `lock`: exclusively, by a statement that will change it.
  static Task<SqlResult<std::optional<NamespaceEntry>>> FindEntry(kv::Txn* txn, DescriptorId parent,
                                                                  std::string name, bool lock);
  // All that is in a schema, or in a database.
  static Task<SqlResult<std::vector<NamespaceEntry>>> ReadEntries(kv::Txn* txn,
                                                                  DescriptorId parent);
  static Task<SqlResult<std::optional<Descriptor>>> ReadDescriptor(kv::Txn* txn, DescriptorId id,
                                                                   bool lock);

  // The relation, from the cache where it may be, else through `txn`; none: there is none.
  Task<SqlResult<CatalogView::Loaded>> LoadRelation(kv::Txn* txn, DescriptorId id)
      ABSL_LOCKS_EXCLUDED(mu_);

  // `error`, of a transaction that failed so, with the table and the key that it is about in its
  // detail, where they are cached.
  SqlError WithNames(SqlError error, const kv::Error& failure) ABSL_LOCKS_EXCLUDED(mu_);
  // Caches the relation that a key of the catalog is about, if any, so that WithNames can name it.
  Task<void> LoadNameOf(kv::Db* db, kv::Key key) ABSL_LOCKS_EXCLUDED(mu_);

  // All roles and what goes with them: one read where the cached ones are the newest.
  // The transaction does not fail by a later RolesChange::kAdds, unless it has written roles.
  Task<SqlResult<RolesPtr>> LoadRoles(kv::Txn* txn) ABSL_LOCKS_EXCLUDED(mu_);
  // As they were read last, and perhaps old; null: they were not read.
  RolesPtr CachedRoles() ABSL_LOCKS_EXCLUDED(mu_);
  // The same, but null if this node knows of a later change.
  RolesPtr CachedRolesUnlessOld() ABSL_LOCKS_EXCLUDED(mu_);

  // No guard proves that PUBLIC may still call a built-in function (ADR 41). So plans are kept
  // only until this number changes. It must be read before the roles.
  uint64_t builtins_epoch() const { return builtins_epoch_.load(); }
  // Privileges on built-in objects have changed at `changed_at`, through any node.
  void ForgetBuiltinPrivileges(kv::Timestamp changed_at) ABSL_LOCKS_EXCLUDED(mu_);
  // A node may miss that call. So it trusts its roles only for this long after RefreshRoles began,
  // and the caller of a change waits as long if a node does not answer.
  static constexpr int64_t kRolesLeaseUs = 5'000'000;
  bool HasRolesLease(kv::Timestamp now) const;
  // Returns true to one caller in each half of a lease, which starts RefreshRoles.
  bool ClaimRolesRefresh(kv::Timestamp now);
  int64_t roles_claimed_us() const { return roles_claimed_us_.load(); }
  Task<void> RefreshRoles(kv::Db* db) ABSL_LOCKS_EXCLUDED(mu_);

  // The descriptor turned out to be old.
  void Forget(DescriptorId id) ABSL_LOCKS_EXCLUDED(mu_);
  // Forgets what is stored under these keys. `now` is as for ForgetAll.
  void ForgetKeys(const std::set<kv::Key>& keys, kv::Timestamp now) ABSL_LOCKS_EXCLUDED(mu_);
  // What older transactions than `now` read is not kept any more either.
  void ForgetAll(kv::Timestamp now) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  struct Entry {
    Relation relation;
    kv::Timestamp version;
    std::shared_ptr<const RelationAccess> access;
  };
  static CatalogView::Loaded FromCache(Entry entry);
  std::optional<Entry> Cached(const CatalogScope& scope, const CatalogView::RelationName& name)
      ABSL_LOCKS_EXCLUDED(mu_);
  std::optional<Entry> Cached(DescriptorId id) ABSL_LOCKS_EXCLUDED(mu_);
  // Keeps it unless something newer is there; false: it may be older than what was forgotten.
  // `as_of`: when it was read.
  bool Keep(const Entry& entry, kv::Timestamp as_of) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Remember(const CatalogScope& scope, const std::string& schema, const Entry& entry,
                kv::Timestamp as_of) ABSL_LOCKS_EXCLUDED(mu_);
  Task<SqlResult<CatalogView::Loaded>> ReadByName(kv::Txn* txn, const CatalogScope* scope,
                                                  CatalogView::RelationName name);
  Task<SqlResult<CatalogView::Loaded>> ReadById(kv::Txn* txn, DescriptorId id);
  static Task<SqlResult<CatalogView::Loaded>> ReadStored(kv::Txn* txn, DescriptorId id);
  // Reads the relations in one round trip, caches them and provides them to the view.
  Task<SqlStatus> LoadIds(kv::Txn* txn, std::vector<DescriptorId> ids, CatalogView* view);
  // Caches what `txn` has read, unless that may be its own change.
  void KeepRead(const CatalogView::Loaded& loaded, const kv::Txn& txn) ABSL_LOCKS_EXCLUDED(mu_);
  // Reads the present version of a relation that existed at `since`. If it has been dropped, reads
  // its last one, and sets *last_roles to the roles of that time.
  Task<SqlResult<CatalogView::Loaded>> ReadLastVersion(DescriptorId id, kv::Timestamp since,
                                                       RolesPtr* last_roles);
  std::unique_ptr<kv::Txn> BeginPresent() const;
  Task<SqlResult<CatalogView::LoadedFormat>> LoadFormat(kv::Txn* txn) ABSL_LOCKS_EXCLUDED(mu_);

  kv::Db* const present_ = nullptr;
  // (database id, schema, name)
  using NameKey = std::tuple<DescriptorId, std::string, std::string>;
  std::unique_ptr<Catalog> past_roles_;  // with present_: caches the roles of the past
  SnapshotCache snapshots_{nullptr};
  std::atomic<uint64_t> builtins_epoch_ = 0;
  std::atomic<int64_t> roles_claimed_us_ = 0;
  std::atomic<int64_t> roles_leased_until_us_ = 0;
  absl::Mutex mu_;
  std::map<NameKey, DescriptorId> ids_ ABSL_GUARDED_BY(mu_);
  // The names of schemas, as they were read last.
  std::map<DescriptorId, std::string> schema_names_ ABSL_GUARDED_BY(mu_);
  std::map<DescriptorId, Entry> relations_ ABSL_GUARDED_BY(mu_);
  kv::Timestamp forgotten_at_ ABSL_GUARDED_BY(mu_);
  kv::Timestamp newest_format_since_ ABSL_GUARDED_BY(mu_);  // empty: not known to have it
  RolesPtr roles_ ABSL_GUARDED_BY(mu_);
  bool roles_old_ ABSL_GUARDED_BY(mu_) = false;  // there may be newer ones
};

// What a guard of the dependency looks at.
kv::Key GuardedKey(const Dependency& dependency);

// --- Writing: buffered in `txn`, so all or nothing with the rest of the transaction ---
kv::Span CatalogSpan();
void PutDescriptor(kv::Txn* txn, const Descriptor& descriptor);
void DeleteDescriptor(kv::Txn* txn, DescriptorId id);
void PutNamespaceEntry(kv::Txn* txn, DescriptorId parent, std::string_view name,
                       const NamespaceEntry& entry);
void DeleteNamespaceEntry(kv::Txn* txn, DescriptorId parent, std::string_view name);

// No text: none. Comments go with what they are about: DeleteComments.
void PutComment(kv::Txn* txn, const CommentedObject& object,
                const std::optional<std::string>& text);
// The comments on the object and on its parts.
Task<SqlResult<std::map<CommentedObject, std::string>>> ReadComments(kv::Txn* txn,
                                                                     DescriptorId object);
// Deletes the comments on the object and on its parts.
Task<SqlStatus> DeleteComments(kv::Txn* txn, DescriptorId object);

// --- Who may do what: see access.h ---
enum class RolesChange {
  kAdds,  // what is there already holds as before
  // The same for one schema or database, which is new or has been passed to DependOnPlace, or for
  // what has been passed to DependOnDefaults. It does not conflict with other changes of roles.
  kAddsToPlace,
  kChanges,  // plans that depend on roles are made anew, on every node
};
// Makes the transaction fail by any later change of roles. Called before it reads those that it
// is going to change.
Task<SqlStatus> DependOnAllRoles(kv::Txn* txn);
// The same for the privileges on one schema or database.
Task<SqlStatus> DependOnPlace(kv::Txn* txn, DescriptorId place);
// The same for one role's default privileges.
Task<SqlStatus> DependOnDefaults(kv::Txn* txn, DescriptorId role);
// The same for what the role may do in the database: see StoredRoles::privilege_versions.
Task<SqlStatus> DependOnPrivilegeVersions(kv::Txn* txn, DescriptorId role, DescriptorId database);
// Makes the transaction fail if one of the roles is dropped before it commits.
// Returns 42704 if one is gone already.
Task<SqlStatus> DependOnRoles(kv::Txn* txn, std::set<DescriptorId> roles);
// Goes with every write of roles, places and default privileges.
Task<SqlStatus> NoteRolesChange(kv::Txn* txn, RolesChange change);
// Invalidates the plans of these roles, or in these databases, on every node. Returns false if one
// had no version, so that only RolesChange::kChanges invalidates its plans.
Task<SqlResult<bool>> RenewPrivilegeVersions(kv::Txn* txn, std::set<DescriptorId> subjects);
void PutPrivilegeVersion(kv::Txn* txn, DescriptorId subject);
void DeletePrivilegeVersion(kv::Txn* txn, DescriptorId subject);
// Both for the first role that a cluster has, before it serves.
std::vector<kv::Write> FirstRoleWrites(const RoleDescriptor& role);
void PutRole(kv::Txn* txn, const RoleDescriptor& role);
void DeleteRole(kv::Txn* txn, DescriptorId role);
void PutPlace(kv::Txn* txn, DescriptorId id, const PlaceAccess& place);
void DeletePlace(kv::Txn* txn, DescriptorId id);
// All of the role's; none: an empty list.
void PutDefaultPrivileges(kv::Txn* txn, DescriptorId role,
                          const std::vector<DefaultPrivileges>& defaults);
Task<SqlResult<RelationAccess>> ReadRelationAccess(kv::Txn* txn, DescriptorId id);
// A new version of the relation has to go with it, for who has cached it.
void PutRelationAccess(kv::Txn* txn, DescriptorId id, const RelationAccess& access);

// `count` ids for descriptors, indexes and constraints: the first of them; all >= kFirstUserId.
Task<SqlResult<DescriptorId>> AllocateDescriptorIds(kv::Db* db, uint32_t count);

}  // namespace steno::sql
