#include "sql/catalog/objects/tablespaces.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "kv/api/keys.h"
#include "kv/api/placement_records.h"
#include "kv/api/tablespace_records.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/record_bytes.h"
#include "sql/catalog/temporary.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr uint8_t kTablespaceVersion = 1;

kv::Key TablespaceKey(uint64_t id) {
  return kv::keys::Access(kTablespaceKind, id);
}

kv::Key TablespaceNameKey(std::string_view name) {
  return kv::Key{kv::keys::kCatalogPrefix, 't'}.append(name);
}

}  // namespace

kv::Span TablespaceKeys() {
  return {TablespaceKey(0), TablespaceKey(UINT64_MAX)};
}

std::string EncodeTablespace(const Tablespace& tablespace) {
  RecordWriter w;
  w.U8(kTablespaceVersion);
  w.Varint(tablespace.id);
  w.String(tablespace.name);
  w.String(EncodePlace({.owner = tablespace.owner, .acl = tablespace.acl}));
  w.String(tablespace.goal.Encode());
  w.Varint(tablespace.costs.size());
  for (const auto& [name, value] : tablespace.costs) {
    w.String(name);
    w.String(value);
  }
  w.Bool(tablespace.placed);
  return w.Take();
}

kv::PlacementGoal EffectiveGoal(const Tablespaces& all, kv::TablespaceId id) {
  return all.at(id).goal.Or(all.at(kv::kDefaultTablespace).goal);
}

std::optional<Tablespace> DecodeTablespace(std::string_view bytes) {
  RecordReader r(bytes);
  r.Require(r.U8() == kTablespaceVersion);
  Tablespace tablespace;
  tablespace.id = r.Id();
  tablespace.name = r.String();
  std::optional<PlaceAccess> access = DecodePlace(r.String());
  std::optional<kv::PlacementGoal> goal = kv::PlacementGoal::Decode(r.String());
  for (uint32_t n = r.Id(); n > 0 && r.ok(); --n) {
    const std::string name = r.String();
    tablespace.costs[name] = r.String();
  }
  tablespace.placed = r.Bool();
  if (!r.AtEnd() || !access.has_value() || !goal.has_value()) return std::nullopt;
  tablespace.owner = access->owner;
  tablespace.acl = std::move(access->acl);
  tablespace.goal = *std::move(goal);
  return tablespace;
}

Tablespaces TablespacesOf(const CatalogSnapshot& snapshot) {
  Tablespaces all = {{kv::kDefaultTablespace, Tablespace()}};
  for (const auto& [id, tablespace] : snapshot.tablespaces) all[id] = *tablespace;
  return all;
}

const Tablespace* TablespaceIn(const CatalogSnapshot& snapshot, kv::TablespaceId id) {
  static const auto* const unchanged_default = new Tablespace();
  const auto found = snapshot.tablespaces.find(id);
  if (found != snapshot.tablespaces.end()) return found->second.get();
  return id == kv::kDefaultTablespace ? unchanged_default : nullptr;
}

std::string TablespaceName(const CatalogSnapshot& snapshot, kv::TablespaceId id) {
  const Tablespace* const tablespace = TablespaceIn(snapshot, id);
  return tablespace == nullptr ? "" : tablespace->name;
}

kv::TablespaceId TablespaceOfDatabase(const CatalogSnapshot& snapshot, DescriptorId database) {
  const auto& all = snapshot.databases;
  const auto found = std::ranges::lower_bound(all, database, {}, &DatabaseDescriptor::id);
  return found != all.end() && found->id == database ? found->tablespace : kv::kDefaultTablespace;
}

DescriptorId ShownTablespaceOid(const CatalogSnapshot& snapshot, DescriptorId database,
                                TableKeyId of) {
  if (!kPermanentIds.Contains(of.id) || of.tablespace == TablespaceOfDatabase(snapshot, database))
    return 0;
  return TablespaceOid(of.tablespace);
}

std::vector<Relation> RelationsInTablespace(const CatalogSnapshot& snapshot, kv::TablespaceId id) {
  std::vector<Relation> relations;
  const auto add = [&](const auto& all) {
    for (const auto& one : all) {
      if (one->tablespace == id && !IsTemporary(one->id)) relations.emplace_back(one);
    }
  };
  add(snapshot.tables);
  add(snapshot.sequences);
  return relations;
}

SqlResult<std::optional<bool>> HasOnTablespace(const CatalogSnapshot& snapshot, DescriptorId role,
                                               std::string_view name, DescriptorId oid,
                                               const std::vector<AskedPrivilege>& asked) {
  // Nothing is in pg_global, but clients ask about it.
  if (name == "pg_global" || oid == 1664) return std::optional(snapshot.roles->IsSuperuser(role));
  const Tablespace* found = nullptr;
  if (name.empty() && oid != 0) found = TablespaceIn(snapshot, TablespaceWithOid(oid));
  if (name == kDefaultTablespaceName) found = TablespaceIn(snapshot, kv::kDefaultTablespace);
  for (const auto& [id, tablespace] : snapshot.tablespaces) {
    if (tablespace->name == name) found = tablespace.get();
  }
  if (found == nullptr && name.empty()) return std::optional<bool>();
  if (found == nullptr) return errors::UndefinedObject("tablespace", name);
  const Roles::Held held = snapshot.roles->HeldBy(role, found->owner, found->privileges());
  return std::optional(std::ranges::any_of(asked, [&held](const AskedPrivilege& one) {
    return ((one.grantable ? held.grantable : held.granted) & one.privilege) != 0;
  }));
}

Task<SqlResult<Tablespaces>> ReadTablespaces(kv::Txn* txn) {
  Tablespaces all;
  all.try_emplace(kv::kDefaultTablespace);
  bool is_corrupt = false;
  std::function<void(kv::KeyView, std::string_view)> add = [&](kv::KeyView,
                                                               std::string_view bytes) {
    const std::optional<Tablespace> tablespace = DecodeTablespace(bytes);
    is_corrupt = is_corrupt || !tablespace.has_value();
    if (tablespace.has_value()) all[tablespace->id] = *tablespace;
  };
  kv::Span span = TablespaceKeys();
  const auto scanned = co_await kv::ScanAll(txn, std::move(span), std::move(add));
  if (!scanned.has_value()) co_return FromKvError(scanned.error());
  if (is_corrupt) co_return errors::DataCorrupted("a tablespace of the catalog cannot be read");
  co_return all;
}

Task<SqlResult<Tablespace>> ReadTablespace(kv::Txn* txn, kv::TablespaceId id, bool lock) {
  kv::GetOptions options;
  if (lock) options.lock = kv::LockStrength::kExclusive;
  // A revocation also applies to transactions whose snapshot is older.
  options.newest = !lock;
  const auto got = co_await txn->Get(TablespaceKey(id), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  if (!got->value.has_value() && id == kv::kDefaultTablespace) co_return Tablespace();
  if (!got->value.has_value()) {
    co_return errors::Make(sqlstate::kUndefinedObject,
                           "tablespace with OID " + std::to_string(id) + " does not exist");
  }
  std::optional<Tablespace> tablespace = DecodeTablespace(*got->value);
  if (!tablespace.has_value()) co_return catalog_records::Damaged("tablespace", id);
  co_return *std::move(tablespace);
}

Task<SqlResult<kv::PlacementGoal>> ReadEffectiveGoal(kv::Txn* txn, kv::TablespaceId id) {
  CO_ASSIGN_OR_RETURN(const Tablespace defaults,
                      co_await ReadTablespace(txn, kv::kDefaultTablespace));
  if (id == kv::kDefaultTablespace) co_return defaults.goal;
  CO_ASSIGN_OR_RETURN(const Tablespace own, co_await ReadTablespace(txn, id));
  co_return own.goal.Or(defaults.goal);
}

Task<SqlResult<std::optional<kv::TablespaceId>>> FindTablespaceId(kv::Txn* txn, std::string name,
                                                                  kv::LockStrength lock) {
  if (name == kDefaultTablespaceName) co_return std::optional(kv::kDefaultTablespace);
  kv::GetOptions options;
  options.lock = lock;
  const auto got = co_await txn->Get(TablespaceNameKey(name), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  if (!got->value.has_value()) co_return std::optional<kv::TablespaceId>();
  RecordReader r(*got->value);
  const kv::TablespaceId id = r.Id();
  if (!r.AtEnd()) co_return errors::DataCorrupted("the name of a tablespace cannot be read");
  co_return std::optional(id);
}

void PutTablespace(kv::Txn* txn, const Tablespace& tablespace) {
  txn->Put(TablespaceKey(tablespace.id), EncodeTablespace(tablespace));
  kv::PutTablespaceRecord(txn, tablespace.id, {.goal = tablespace.goal, .dropped = false});
}

void PutTablespaceName(kv::Txn* txn, std::string_view name, std::optional<kv::TablespaceId> id) {
  if (!id.has_value()) return txn->Delete(TablespaceNameKey(name));
  RecordWriter w;
  w.Varint(*id);
  txn->Put(TablespaceNameKey(name), w.Take());
}

void DeleteTablespace(kv::Txn* txn, const Tablespace& tablespace) {
  txn->Delete(TablespaceKey(tablespace.id));
  PutTablespaceName(txn, tablespace.name, std::nullopt);
  PutComment(txn, {tablespace.oid()}, std::nullopt);
  kv::PutTablespaceRecord(txn, tablespace.id, {.goal = tablespace.goal, .dropped = true});
}

}  // namespace steno::sql
