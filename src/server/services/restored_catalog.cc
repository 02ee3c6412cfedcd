#include "server/services/restored_catalog.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "base/bytes.h"
#include "base/encoding.h"
#include "base/status_macros.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"
#include "kv/api/load_keys.h"
#include "kv/api/placement_records.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/access/initial_settings.h"
#include "sql/catalog/bootstrap.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/objects/large_objects.h"
#include "sql/catalog/objects/templates.h"
#include "sql/types/errors.h"

namespace steno::server {
namespace {

bool IsFromBackup(const kv::Txn& txn, kv::KeyView key) {
  return txn.HasBufferedWriteIn(kv::Span::Point(kv::Key(key)));
}

// Returns what remains of one of the cluster's own records, if anything. Versions are written
// again, which invalidates the roles and plans that nodes have cached.
std::optional<std::string> RemainderOf(kv::KeyView key, std::string_view value) {
  char kind = 0;
  uint64_t id = 0;
  if (!kv::keys::AllAccess().Contains(key) || !kv::keys::DecodeAccess(key, &kind, &id)) {
    return std::nullopt;
  }
  if (kind == sql::catalog_records::kRolesVersion) {
    const auto subject = sql::catalog_records::SubjectOfVersion(kind, id);
    if (subject.value_or(0) < sql::kFirstUserId) return std::string(value);
  }
  if (kind != sql::catalog_records::kRole || id != sql::kRootRoleId) return std::nullopt;
  std::optional<sql::RoleDescriptor> root = sql::DecodeRole(value);
  if (!root.has_value()) return std::string(value);  // deleting it would remove the password
  root->member_of.clear();
  return sql::EncodeRole(*root);
}

Task<sql::SqlStatus> DeleteOwnInitialSettings(kv::Txn* txn) {
  if (IsFromBackup(*txn, sql::InitialSettingsKey())) co_return sql::SqlStatus();
  CO_ASSIGN_OR_RETURN(sql::InitialSettings settings,
                      co_await sql::LoadInitialSettings(txn, /*to_change=*/true));
  const size_t deleted = std::erase_if(settings.all, [](const auto& entry) {
    return entry.first.role != sql::kRootRoleId || entry.first.database >= sql::kFirstUserId;
  });
  if (deleted > 0) sql::PutInitialSettings(txn, settings);
  co_return sql::SqlStatus();
}

kv::Span LargeObjectRecords(sql::DescriptorId database) {
  return kv::keys::IndexSpan(kv::keys::InDefaultTablespace(database), sql::kLargeObjectsIndex);
}

Task<sql::SqlStatus> CheckTemplateHasNoLargeObjects(kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const std::optional<sql::DatabaseDescriptor> database,
                      co_await sql::Catalog::FindDatabase(txn, sql::kTemplateDatabase));
  if (!database.has_value()) co_return sql::SqlStatus();
  const kv::Span records = LargeObjectRecords(database->id);
  const auto page = co_await txn->Scan(records, {.max_rows = 1});
  if (!page.has_value()) co_return sql::FromKvError(page.error());
  // An interrupted restore may have left the rows of a table with the same id.
  if (page->rows.rows.empty() ||
      !sql::DecodeLargeObject(page->rows.key(0), page->rows.value(0)).has_value()) {
    co_return sql::SqlStatus();
  }
  co_return sql::errors::Make(
      "55000", "template1 has large objects: a backup is restored into a new cluster (steno init)");
}

kv::Span LargeObjectNotes() {
  const kv::Key prefix = kv::LoadKeyPrefix() + 'b';
  return {prefix, PrefixEnd(prefix)};
}

sql::DescriptorId DatabaseOfLargeObject(kv::KeyView key) {
  const bool is_default = LargeObjectRecords(sql::kDefaultDatabaseId).Contains(key);
  return is_default ? sql::kDefaultDatabaseId : sql::kPostgresDatabaseId;
}

// Removes objects of the first note, as many as suit one transaction. False: none is left.
Task<sql::SqlResult<bool>> RemoveSomeNoted(kv::Txn* txn) {
  constexpr int64_t kBytesMax = 1 << 20;
  const auto page = co_await txn->Scan(LargeObjectNotes(), {.max_rows = 1});
  if (!page.has_value()) co_return sql::FromKvError(page.error());
  if (page->rows.rows.empty()) co_return false;
  ByteReader in(page->rows.value(0));
  ByteWriter left;
  while (!in.empty()) {
    std::string_view key;
    if (!in.String(&key)) co_return sql::errors::DataCorrupted("a note of a restore is corrupt");
    if (txn->buffered_bytes() > kBytesMax) {
      left.String(key);
      continue;
    }
    CO_ASSIGN_OR_RETURN(const sql::LargeObjectKey decoded, sql::DecodeLargeObjectKey(key));
    const sql::LargeObjects objects(txn, DatabaseOfLargeObject(key));
    const sql::LargeObject object{.oid = decoded.oid};
    CO_RETURN_IF_ERROR(co_await objects.Remove(object));
  }
  if (std::string rest = left.Take(); rest.empty()) {
    txn->Delete(kv::Key(page->rows.key(0)));
  } else {
    txn->Put(kv::Key(page->rows.key(0)), std::move(rest));
  }
  co_return true;
}

}  // namespace

bool IsVisibleLargeObject(kv::KeyView key) {
  static const kv::Span kOfDefault = LargeObjectRecords(sql::kDefaultDatabaseId);
  static const kv::Span kOfPostgres = LargeObjectRecords(sql::kPostgresDatabaseId);
  return kOfDefault.Contains(key) || kOfPostgres.Contains(key);
}

void NoteRestoredLargeObjects(kv::Txn* txn, const std::vector<kv::Key>& keys) {
  ByteWriter note;
  for (const kv::Key& key : keys) note.String(key);
  txn->Put(LargeObjectNotes().start + keys.front(), note.Take());
}

Task<sql::SqlStatus> RemoveNotedLargeObjects(kv::Db* db) {
  for (bool more = true; more;) {
    const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "restore"});
    CO_ASSIGN_OR_RETURN(more, co_await RemoveSomeNoted(txn.get()));
    const auto committed = co_await txn->Commit();
    if (!committed.has_value()) co_return sql::FromKvError(committed.error());
  }
  co_return sql::SqlStatus();
}

Task<sql::SqlStatus> KeepNotedLargeObjects(kv::Db* db, kv::Txn* txn) {
  // `txn` may read at a time before the notes.
  const std::unique_ptr<kv::Txn> reader = db->Begin({.label = "restore", .read_only = true});
  std::function<void(kv::KeyView, std::string_view)> forget =
      [txn](kv::KeyView key, std::string_view) { txn->Delete(kv::Key(key)); };
  const auto scanned = co_await kv::ScanAll(reader.get(), LargeObjectNotes(), std::move(forget));
  co_await reader->Rollback();
  if (!scanned.has_value()) co_return sql::FromKvError(scanned.error());
  co_return sql::SqlStatus();
}

Task<sql::SqlStatus> DeleteOwnCatalog(kv::Txn* txn) {
  std::vector<kv::Write> writes;
  std::function<void(kv::KeyView, std::string_view)> visit = [&](kv::KeyView key,
                                                                 std::string_view value) {
    if (!IsFromBackup(*txn, key)) writes.push_back({kv::Key(key), RemainderOf(key, value)});
  };
  const auto scanned = co_await kv::ScanAll(txn, sql::CatalogSpan(), std::move(visit));
  if (!scanned.has_value()) co_return sql::FromKvError(scanned.error());
  for (kv::Write& write : writes) {
    if (write.value.has_value()) {
      txn->Put(std::move(write.key), *std::move(write.value));
    } else {
      txn->Delete(std::move(write.key));
    }
  }
  co_return co_await DeleteOwnInitialSettings(txn);
}

Task<sql::SqlResult<std::vector<std::string>>> ResetOwnSettings(kv::Txn* txn) {
  std::vector<std::string> names;
  for (const kv::ClusterSetting* setting : kv::kClusterSettings) {
    const kv::Key key = kv::keys::Setting(setting->name);
    if (setting == &kv::kFormat || IsFromBackup(*txn, key)) continue;
    const auto own = co_await txn->Get(key, {});
    if (!own.has_value()) co_return sql::FromKvError(own.error());
    const std::string initial = setting->is_text() ? std::string(setting->default_text)
                                                   : std::to_string(setting->default_value);
    if (own->value.value_or(initial) == initial) continue;
    txn->Delete(key);
    names.emplace_back(setting->name);
  }
  co_return names;
}

bool WritesSettings(const kv::Txn& txn) {
  return std::ranges::any_of(kv::kClusterSettings, [&txn](const kv::ClusterSetting* setting) {
    return setting != &kv::kFormat && IsFromBackup(txn, kv::keys::Setting(setting->name));
  });
}

Task<sql::SqlResult<std::vector<std::string>>> ReadCreatedRoles(kv::Txn* txn) {
  sql::Catalog catalog;
  CO_ASSIGN_OR_RETURN(const sql::RolesPtr roles, co_await catalog.LoadRoles(txn));
  std::vector<std::string> names;
  for (const auto& [id, role] : roles->all()) {
    if (id >= sql::kFirstUserId) names.push_back(role.name);
  }
  std::ranges::sort(names);
  co_return names;
}

Task<sql::SqlResult<std::set<kv::Key>>> FindOwnLargeObjects(kv::Txn* txn) {
  CO_RETURN_IF_ERROR(co_await CheckTemplateHasNoLargeObjects(txn));
  std::set<kv::Key> keys;
  const std::function<void(kv::KeyView, std::string_view)> add =
      [&keys](kv::KeyView key, std::string_view) { keys.emplace(key); };
  const std::vector<sql::DescriptorId> databases = {sql::kDefaultDatabaseId,
                                                    sql::kPostgresDatabaseId};
  for (const sql::DescriptorId database : databases) {
    const auto scanned = co_await kv::ScanAll(txn, LargeObjectRecords(database), add);
    if (!scanned.has_value()) co_return sql::FromKvError(scanned.error());
  }
  co_return keys;
}

Task<sql::SqlStatus> GiveLargeObjectsToRoot(kv::Txn* txn, const std::set<kv::Key>* keys) {
  for (const kv::Key& key : *keys) {
    const auto read = co_await txn->Get(key, {.lock = kv::LockStrength::kExclusive});
    if (!read.has_value()) co_return sql::FromKvError(read.error());
    if (!read->value.has_value()) continue;
    CO_ASSIGN_OR_RETURN(sql::LargeObject object, sql::DecodeLargeObject(key, *read->value));
    object.owner = sql::kRootRoleId;
    object.acl.reset();
    sql::LargeObjects(txn, DatabaseOfLargeObject(key)).Put(object);
  }
  co_return sql::SqlStatus();
}

}  // namespace steno::server
