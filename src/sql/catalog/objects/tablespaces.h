// Tablespaces: spans of keys with one placement, which belong to the cluster.
//
// Each has a record beside the privileges, an entry for its name, and a kv::TablespaceRecord, from
// which the planner learns its goal. pg_default has none of them until it is changed.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/placement_goal.h"
#include "kv/api/txn.h"
#include "sql/catalog/access/acl.h"
#include "sql/catalog/access/asked_privileges.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct CatalogSnapshot;

// The kind of keys::Access that holds the record, by kv::TablespaceId.
inline constexpr char kTablespaceKind = 'x';
inline constexpr std::string_view kDefaultTablespaceName = "pg_default";

constexpr DescriptorId TablespaceOid(kv::TablespaceId id) {
  return id == kv::kDefaultTablespace ? 1663 : id;
}
constexpr kv::TablespaceId TablespaceWithOid(DescriptorId oid) {
  return oid == TablespaceOid(kv::kDefaultTablespace) ? kv::kDefaultTablespace : oid;
}

// As it is constructed, it is the pg_default of a new cluster.
struct Tablespace {
  kv::TablespaceId id = kv::kDefaultTablespace;
  std::string name = std::string(kDefaultTablespaceName);
  DescriptorId owner = kRootRoleId;
  std::optional<Acl> acl = std::nullopt;
  kv::PlacementGoal goal = {};                    // its own options; see EffectiveGoal
  std::map<std::string, std::string> costs = {};  // PostgreSQL's options, which have no effect
  // False until its ranges have been seen to meet its goal. It takes no table before.
  bool placed = true;

  DescriptorId oid() const { return TablespaceOid(id); }
  Acl privileges() const { return acl.value_or(DefaultAcl(ObjectClass::kTablespace, owner)); }
};
// Always includes pg_default.
using Tablespaces = std::map<kv::TablespaceId, Tablespace>;

// The goal with pg_default's options in place of unset ones. REQUIRES: `all` has the tablespace.
kv::PlacementGoal EffectiveGoal(const Tablespaces& all, kv::TablespaceId id);

// The keys of the records.
kv::Span TablespaceKeys();
std::string EncodeTablespace(const Tablespace& tablespace);
// Returns nullopt if the record is corrupt or of an unknown version.
std::optional<Tablespace> DecodeTablespace(std::string_view bytes);

// --- In a snapshot ---
Tablespaces TablespacesOf(const CatalogSnapshot& snapshot);
// Returns null if there is none.
const Tablespace* TablespaceIn(const CatalogSnapshot& snapshot, kv::TablespaceId id);
// Returns "" if there is none.
std::string TablespaceName(const CatalogSnapshot& snapshot, kv::TablespaceId id);
kv::TablespaceId TablespaceOfDatabase(const CatalogSnapshot& snapshot, DescriptorId database);
// pg_class.reltablespace of a table or sequence: 0 stands for its database's.
DescriptorId ShownTablespaceOid(const CatalogSnapshot& snapshot, DescriptorId database,
                                TableKeyId of);
// The tables and sequences of all databases that are stored in it.
std::vector<Relation> RelationsInTablespace(const CatalogSnapshot& snapshot, kv::TablespaceId id);
// has_tablespace_privilege(), by `name`, or by `oid` if that is empty. 42704 for an unknown name,
// and nullopt for an unknown OID.
SqlResult<std::optional<bool>> HasOnTablespace(const CatalogSnapshot& snapshot, DescriptorId role,
                                               std::string_view name, DescriptorId oid,
                                               const std::vector<AskedPrivilege>& asked);

// --- Through a transaction ---
Task<SqlResult<Tablespaces>> ReadTablespaces(kv::Txn* txn);
// 42704 if it has been dropped.
Task<SqlResult<Tablespace>> ReadTablespace(kv::Txn* txn, kv::TablespaceId id, bool lock = false);
Task<SqlResult<kv::PlacementGoal>> ReadEffectiveGoal(kv::Txn* txn, kv::TablespaceId id);
// `lock` is taken on the name. DROP and RENAME take it exclusively.
Task<SqlResult<std::optional<kv::TablespaceId>>> FindTablespaceId(kv::Txn* txn, std::string name,
                                                                  kv::LockStrength lock);

// Writes its record and the planner's.
void PutTablespace(kv::Txn* txn, const Tablespace& tablespace);
// No id deletes the name.
void PutTablespaceName(kv::Txn* txn, std::string_view name, std::optional<kv::TablespaceId> id);
// The planner keeps the goal until the rows that were dropped in the span are cleared.
void DeleteTablespace(kv::Txn* txn, const Tablespace& tablespace);

}  // namespace steno::sql
