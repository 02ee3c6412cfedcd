#include "sql/catalog/catalog.h"

#include <algorithm>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/access/builtin_access.h"
#include "sql/catalog/access/final_access.h"
#include "sql/catalog/access/initial_settings.h"
#include "sql/catalog/access/past_access.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/key_names.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/replication/leading_entries.h"
#include "sql/catalog/temporary.h"
#include "sql/catalog/upgrade/name_formats.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using catalog_records::AddComment;
using catalog_records::AddRoleRecord;
using catalog_records::CommentKey;
using catalog_records::Damaged;
using catalog_records::kRelation;
using catalog_records::kRole;
using catalog_records::kRolesVersion;

// For what logins and the planner read again and again.
constexpr kv::GetOptions kRecurringRead = {.recurs = true};

kv::GetOptions LockingIf(bool lock) {
  return {.lock = lock ? kv::LockStrength::kExclusive : kv::LockStrength::kNone};
}

Task<SqlResult<std::optional<NamespaceEntry>>> GetNamespaceEntry(kv::Txn* txn, DescriptorId parent,
                                                                 std::string name,
                                                                 kv::GetOptions options) {
  kv::Key key = kv::keys::Namespace(parent, name);
  auto got = co_await txn->Get(std::move(key), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  if (!got->value.has_value()) co_return std::optional<NamespaceEntry>();
  std::optional<NamespaceEntry> entry = DecodeNamespaceEntry(*got->value);
  if (!entry.has_value()) co_return Damaged("namespace", parent);
  co_return entry;
}

Task<SqlResult<std::optional<Descriptor>>> GetStoredDescriptor(kv::Txn* txn, DescriptorId id,
                                                               kv::GetOptions options) {
  kv::Key key = kv::keys::Descriptor(id);
  auto got = co_await txn->Get(std::move(key), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  if (!got->value.has_value()) co_return std::optional<Descriptor>();
  std::optional<Descriptor> descriptor = DecodeDescriptor(*got->value);
  if (!descriptor.has_value()) co_return Damaged("descriptor", id);
  co_return descriptor;
}

// The keys that Catalog::LoadRoles reads.
kv::Span RolesSpan() {
  return {kv::keys::AllAccess().start, kv::keys::Access(kRelation, 0)};
}

// Roles themselves; not default privileges or the privileges on a schema or database.
bool HasWrittenRoles(const kv::Txn& txn) {
  return txn.HasBufferedWriteIn({kv::keys::Access(kRole, 0), kv::keys::Access(kRole, UINT64_MAX)});
}

// Whether the roles were read at a later time than the others, or are the same.
bool AreAtLeastAsNew(const Roles& roles, const Roles& others) {
  return roles.stored().changed_at >= others.stored().changed_at &&
         roles.stored().extended_at >= others.stored().extended_at;
}

// Returns all pages of the span, and appends their reads to *reads. If that is null, the
// transaction never validates them, not even if an uncertain page moves its read timestamp. The
// caller then has to read again, because the pages are of different times.
Task<SqlResult<std::vector<kv::ScanReply>>> ScanWhole(kv::Txn* txn, kv::Span span,
                                                      std::vector<kv::ReadId>* reads) {
  std::vector<kv::ScanReply> pages;
  for (;;) {
    kv::Span page_span = span;
    auto page = co_await txn->Scan(std::move(page_span), kv::ScanOptions());
    if (!page.has_value()) co_return FromKvError(page.error());
    if (reads != nullptr) {
      reads->push_back(txn->last_read());
    } else {
      txn->Use(txn->last_read(), {.to_end = false, .last = {}, .unused = {}});
    }
    pages.push_back(std::move(page->rows));
    if (!page->resume.has_value()) co_return pages;
    span.start = *std::move(page->resume);
  }
}

// They are no part of a snapshot, and are deleted in the background. `scans` have read `pages`.
void DisregardLeadingEntries(const std::vector<kv::ReadId>& scans,
                             const std::vector<kv::ScanReply>& pages, kv::Txn* txn) {
  const kv::Span leading = AllLeadingEntries();
  for (size_t page = 0; page < pages.size(); ++page) {
    kv::UsedPart part;
    for (size_t i = 0; i < pages[page].rows.size(); ++i) {
      if (leading.Contains(pages[page].key(i))) part.unused.emplace_back(pages[page].key(i));
    }
    if (!part.unused.empty()) txn->Use(scans[page], std::move(part));
  }
}

// Returns the last time at which a descriptor existed. Ids are never reused, so it can bisect.
Task<SqlResult<kv::Timestamp>> LastTimeOf(DescriptorId id, kv::Timestamp existed,
                                          kv::Timestamp gone, kv::Db* db) {
  while (existed.Next() < gone) {
    const kv::Timestamp at(existed.raw() + (gone.raw() - existed.raw()) / 2);
    const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "privileges", .as_of = at});
    CO_ASSIGN_OR_RETURN(const auto stored,
                        co_await Catalog::ReadDescriptor(txn.get(), id, /*lock=*/false));
    (stored.has_value() ? existed : gone) = at;
  }
  co_return existed;
}

SqlResult<CatalogView::Loaded> DecodeRelation(DescriptorId id, const kv::GetResult& stored,
                                              const kv::GetResult& privileges) {
  CatalogView::Loaded loaded;
  if (!stored.value.has_value()) return loaded;
  std::optional<Descriptor> descriptor = DecodeDescriptor(*stored.value);
  if (!descriptor.has_value()) return Damaged("descriptor", id);
  loaded.relation = RelationOf(*std::move(descriptor));
  if (!loaded.relation.has_value()) return Damaged("relation", id);
  loaded.version = stored.version;
  if (privileges.value.has_value()) {
    auto access = DecodeRelationAccess(*privileges.value);
    if (!access.has_value()) return Damaged("privileges on", id);
    loaded.access = std::make_shared<const RelationAccess>(*std::move(access));
  }
  return loaded;
}

Task<SqlResult<std::vector<CatalogView::Loaded>>> ReadRelations(kv::Txn* txn,
                                                                std::vector<DescriptorId> ids) {
  std::vector<kv::Key> keys;
  for (const DescriptorId id : ids) {
    keys.push_back(kv::keys::Descriptor(id));
    keys.push_back(kv::keys::Access(kRelation, id));
  }
  const auto read = co_await txn->MultiGet(std::move(keys), kv::GetOptions());
  if (!read.has_value()) co_return FromKvError(read.error());
  std::vector<CatalogView::Loaded> all;
  for (size_t i = 0; i < ids.size(); ++i) {
    CO_ASSIGN_OR_RETURN(all.emplace_back(),
                        DecodeRelation(ids[i], (*read)[2 * i], (*read)[(2 * i) + 1]));
  }
  co_return all;
}

}  // namespace

Task<SqlStatus> Catalog::Load(kv::Txn* txn, CatalogView* view) {
  const bool changed = txn->HasBufferedWriteIn(CatalogSpan());
  const bool fresh = changed || view->reads_anew();
  const std::set<CatalogView::RelationName> names = view->needed_names();
  for (const CatalogView::RelationName& name : names) {
    std::optional<Entry> cached;
    if (!fresh) cached = Cached(view->scope(), name);
    if (cached.has_value()) {
      view->Provide(name, FromCache(*std::move(cached)));
      continue;
    }
    CO_ASSIGN_OR_RETURN(CatalogView::Loaded loaded, co_await ReadByName(txn, &view->scope(), name));
    if (changed || name.first == kTemporarySchema) loaded.name_guards.clear();
    const bool settled = loaded.relation.has_value() && !loaded.version.empty() && !changed;
    if (settled) {
      const kv::Timestamp as_of = txn->read_timestamp();
      Remember(view->scope(), name.first, {*loaded.relation, loaded.version, loaded.access}, as_of);
    } else if (!changed && view->reads_anew()) {
      if (const auto gone = Cached(view->scope(), name)) Forget(IdOf(gone->relation));
    }
    view->Provide(name, std::move(loaded));
  }
  std::vector<DescriptorId> uncached;
  for (const DescriptorId id : view->needed_ids()) {
    std::optional<Entry> cached;
    if (!fresh) cached = Cached(id);
    if (cached.has_value()) {
      view->Provide(id, FromCache(*std::move(cached)));
    } else {
      uncached.push_back(id);
    }
  }
  CO_RETURN_IF_ERROR(co_await LoadIds(txn, std::move(uncached), view));
  for (const NamedObject& name : view->needed_name_formats()) {
    CO_ASSIGN_OR_RETURN(const ClusterFormat format, co_await ReadNameFormat(txn, name));
    view->ProvideNameFormat(name, format);
  }
  if (view->needs_format()) {
    CO_ASSIGN_OR_RETURN(CatalogView::LoadedFormat format, co_await LoadFormat(txn));
    view->ProvideFormat(std::move(format));
  }
  if (view->needs_roles()) {
    RolesPtr roles = fresh ? nullptr : CachedRolesUnlessOld();
    const bool cached = roles != nullptr;
    if (!cached) {
      CO_ASSIGN_OR_RETURN(roles, co_await LoadRoles(txn));
    }
    view->ProvideRoles(std::move(roles), cached);
  }
  if (view->needs_snapshot()) {
    // The binder depends on what it finds there by looking it up again by its id.
    CO_ASSIGN_OR_RETURN(std::shared_ptr<const CatalogSnapshot> snapshot,
                        co_await LoadSnapshot(txn, Dependence::kNone));
    view->ProvideSnapshot(std::move(snapshot));
  }
  co_return SqlStatus();
}

Task<SqlStatus> Catalog::LoadIds(kv::Txn* txn, std::vector<DescriptorId> ids, CatalogView* view) {
  std::vector<DescriptorId> stored;
  for (const DescriptorId id : ids) {
    if (present_ == nullptr && RelationOfRowType(id) == 0) {
      stored.push_back(id);
      continue;
    }
    CO_ASSIGN_OR_RETURN(CatalogView::Loaded derived, co_await ReadById(txn, id));
    KeepRead(derived, *txn);
    view->Provide(id, std::move(derived));
  }
  if (stored.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(std::vector<CatalogView::Loaded> all, co_await ReadRelations(txn, stored));
  for (size_t i = 0; i < stored.size(); ++i) {
    KeepRead(all[i], *txn);
    view->Provide(stored[i], std::move(all[i]));
  }
  co_return SqlStatus();
}

void Catalog::KeepRead(const CatalogView::Loaded& loaded, const kv::Txn& txn) {
  if (!loaded.relation.has_value() || loaded.version.empty()) return;
  if (txn.HasBufferedWriteIn(CatalogSpan())) return;
  absl::MutexLock lock(&mu_);
  Keep({*loaded.relation, loaded.version, loaded.access}, txn.read_timestamp());
}

Task<SqlResult<CatalogView::Loaded>> Catalog::ReadByName(kv::Txn* txn, const CatalogScope* scope,
                                                         CatalogView::RelationName name) {
  DescriptorId schema_id = kPublicSchemaId;
  const bool default_public = scope->database_id == kDefaultDatabaseId && name.first == "public";
  CatalogView::Loaded missing;
  if (name.first == kDatabaseScope) {
    schema_id = scope->database_id;
  } else if (!default_public) {
    kv::Key key = kv::keys::Namespace(scope->database_id, name.first);
    const auto got = co_await txn->Get(key, kRecurringRead);
    if (!got.has_value()) co_return FromKvError(got.error());
    missing.schema_missing = !got->value.has_value();
    // Another schema may take this one's name, and bring the relation with it.
    missing.name_guards.push_back(
        {std::move(key), missing.schema_missing ? kv::Timestamp() : got->version});
    if (missing.schema_missing) co_return missing;
    const std::optional<NamespaceEntry> schema = DecodeNamespaceEntry(*got->value);
    if (!schema.has_value()) co_return Damaged("namespace", scope->database_id);
    schema_id = schema->id;
  }
  CO_ASSIGN_OR_RETURN(std::optional<NamespaceEntry> entry,
                      co_await GetNamespaceEntry(txn, schema_id, name.second, kRecurringRead));
  if (!entry.has_value()) {
    missing.name_guards.push_back({kv::keys::Namespace(schema_id, name.second), kv::Timestamp()});
    co_return missing;
  }
  if (entry->kind == NamespaceEntry::Kind::kIndex) {
    CatalogView::Loaded index;
    index.is_index = true;
    co_return index;
  }
  auto loaded = co_await ReadById(txn, entry->id);
  co_return loaded;
}

Task<SqlStatus> Catalog::LoadPast(kv::Db* db, CatalogView* view) {
  for (CatalogView* past : view->past_views()) {
    const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "catalog", .as_of = past->as_of()});
    Catalog catalog(db);
    CO_RETURN_IF_ERROR(co_await catalog.Load(txn.get(), past));
  }
  co_return SqlStatus();
}

Task<bool> Catalog::KeepsAccess(kv::Db* db, kv::Key key, kv::Timestamp snapshot) {
  const std::optional<DescriptorId> id = ObjectOfCatalogKey(key);
  if (!id.has_value()) co_return false;
  const std::unique_ptr<kv::Txn> past = db->Begin({.label = "privileges", .as_of = snapshot});
  const std::unique_ptr<kv::Txn> present = db->Begin({.label = "privileges", .read_only = true});
  const SqlResult<CatalogView::Loaded> then = co_await ReadStored(past.get(), *id);
  const SqlResult<CatalogView::Loaded> now = co_await ReadStored(present.get(), *id);
  // If a read fails, so does the guard.
  co_return then.has_value() && now.has_value() && GivesSameAccess(*then, *now);
}

std::unique_ptr<kv::Txn> Catalog::BeginPresent() const {
  return present_->Begin({.label = "privileges", .read_only = true});
}

Task<SqlResult<CatalogView::Loaded>> Catalog::ReadById(kv::Txn* txn, DescriptorId id) {
  if (const DescriptorId relation = RelationOfRowType(id)) {
    CO_ASSIGN_OR_RETURN(CatalogView::Loaded loaded, co_await ReadById(txn, relation));
    const TypePtr type = loaded.relation.has_value() ? RowTypeOf(*loaded.relation) : nullptr;
    loaded.relation = type;
    loaded.access = nullptr;
    co_return type == nullptr ? CatalogView::Loaded() : loaded;
  }
  CO_ASSIGN_OR_RETURN(CatalogView::Loaded loaded, co_await ReadStored(txn, id));
  if (present_ == nullptr || !loaded.relation.has_value()) co_return loaded;
  RolesPtr last_roles;
  CO_ASSIGN_OR_RETURN(const CatalogView::Loaded last,
                      co_await ReadLastVersion(id, txn->read_timestamp(), &last_roles));
  CO_ASSIGN_OR_RETURN(RolesPtr roles, co_await past_roles_->LoadRoles(txn));
  co_return WithPresentAccess(std::move(loaded), std::move(roles), last, std::move(last_roles));
}

Task<SqlResult<CatalogView::Loaded>> Catalog::ReadLastVersion(DescriptorId id, kv::Timestamp since,
                                                              RolesPtr* last_roles) {
  const std::unique_ptr<kv::Txn> present = BeginPresent();
  CO_ASSIGN_OR_RETURN(CatalogView::Loaded loaded, co_await ReadStored(present.get(), id));
  if (loaded.relation.has_value()) co_return loaded;
  const auto begin = [this](kv::Timestamp at) {
    return present_->Begin({.label = "privileges", .as_of = at});
  };
  const kv::Timestamp now = std::max(present->read_timestamp(), present_->Now());
  CO_ASSIGN_OR_RETURN(kv::Timestamp last, co_await LastTimeOf(id, since, now, present_));
  std::unique_ptr<kv::Txn> txn = begin(last);
  CO_ASSIGN_OR_RETURN(loaded, co_await ReadStored(txn.get(), id));
  if (!loaded.relation.has_value()) co_return Damaged("history of relation", id);
  txn = begin(last.Next());
  CO_ASSIGN_OR_RETURN(loaded, co_await WithFinalAccess(loaded, txn.get()));
  // Its schema may have been dropped later, with other privileges.
  const DescriptorId schema = SchemaOf(*loaded.relation);
  CO_ASSIGN_OR_RETURN(const auto today,
                      co_await ReadDescriptor(present.get(), schema, /*lock=*/false));
  if (!today.has_value()) {
    CO_ASSIGN_OR_RETURN(last, co_await LastTimeOf(schema, last, now, present_));
  }
  txn = begin(last);
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await past_roles_->LoadRoles(txn.get()));
  txn = begin(last.Next());
  CO_ASSIGN_OR_RETURN(*last_roles, co_await WithFinalPlace(roles, schema, txn.get()));
  co_return loaded;
}

Task<SqlResult<CatalogView::Loaded>> Catalog::ReadStored(kv::Txn* txn, DescriptorId id) {
  std::vector<DescriptorId> ids = {id};
  CO_ASSIGN_OR_RETURN(std::vector<CatalogView::Loaded> all,
                      co_await ReadRelations(txn, std::move(ids)));
  co_return std::move(all[0]);
}

Task<SqlResult<RolesPtr>> Catalog::LoadRoles(kv::Txn* txn) {
  const std::unique_ptr<kv::Txn> present = present_ == nullptr ? nullptr : BeginPresent();
  if (present != nullptr) txn = present.get();
  const std::vector<kv::Key> keys = {kv::keys::Access(kRolesVersion, 0),
                                     kv::keys::Access(kRolesVersion, 1)};
  // What was there holds after an addition, so only a transaction that writes roles fails by one.
  const bool validates = HasWrittenRoles(*txn);
  // What the transaction has written itself is nobody else's yet.
  const bool own = txn->HasBufferedWriteIn(kv::keys::AllAccess());
  StoredRoles stored;
  std::vector<kv::ScanReply> pages;
  // A long scan moves the timestamp of any new transaction, so a retry has to use the same one.
  for (bool has_moved = true; has_moved;) {
    auto versions = co_await txn->MultiGet(keys, kRecurringRead);
    if (!versions.has_value()) co_return FromKvError(versions.error());
    const kv::Timestamp versions_at = txn->read_timestamp();
    if (!validates) txn->Use(txn->last_read(), {.last = {}, .unused = {keys[1]}});
    stored.changed_at = (*versions)[0].version;
    stored.extended_at = (*versions)[1].version;
    if (!own) {
      absl::MutexLock lock(&mu_);
      const bool newest = roles_ != nullptr && roles_->stored().changed_at == stored.changed_at &&
                          roles_->stored().extended_at == stored.extended_at;
      if (newest) {
        roles_old_ = txn->read_timestamp() < forgotten_at_;
        co_return roles_;
      }
    }
    // Without a version, nobody has made a role yet.
    if (!(*versions)[0].value.has_value()) break;
    std::vector<kv::ReadId> scans;
    CO_ASSIGN_OR_RETURN(pages, co_await ScanWhole(txn, RolesSpan(), validates ? &scans : nullptr));
    has_moved = !validates && txn->read_timestamp() != versions_at;
  }
  for (const kv::ScanReply& page : pages) {
    for (size_t i = 0; i < page.rows.size(); ++i) {
      char kind = 0;
      uint64_t id = 0;
      if (!kv::keys::DecodeAccess(page.key(i), &kind, &id)) co_return Damaged("entry", i);
      CO_RETURN_IF_ERROR(AddRoleRecord(kind, id, page.value(i), &stored));
      if (const auto subject = catalog_records::SubjectOfVersion(kind, id)) {
        stored.privilege_versions[*subject] = page.rows[i].version;
      }
    }
  }
  auto roles = std::make_shared<const Roles>(std::move(stored));
  if (!own) {
    absl::MutexLock lock(&mu_);
    // A slow reader must not put older ones back.
    if (roles_ == nullptr || AreAtLeastAsNew(*roles, *roles_)) {
      if (roles_ != nullptr && !HaveSameBuiltinAcls(*roles, *roles_)) ++builtins_epoch_;
      roles_ = roles;
      roles_old_ = txn->read_timestamp() < forgotten_at_;
    }
  }
  co_return roles;
}

RolesPtr Catalog::CachedRolesUnlessOld() {
  absl::MutexLock lock(&mu_);
  return roles_old_ ? nullptr : roles_;
}

RolesPtr Catalog::CachedRoles() {
  absl::MutexLock lock(&mu_);
  return roles_;
}

Task<SqlResult<CatalogView::Loaded>> Catalog::LoadRelation(kv::Txn* txn, DescriptorId id) {
  const bool changed = txn->HasBufferedWriteIn(CatalogSpan());
  std::optional<Entry> cached;
  if (!changed) cached = Cached(id);
  if (cached.has_value()) co_return FromCache(*std::move(cached));
  CO_ASSIGN_OR_RETURN(CatalogView::Loaded loaded, co_await ReadById(txn, id));
  KeepRead(loaded, *txn);
  co_return loaded;
}

Task<SqlResult<std::shared_ptr<const CatalogSnapshot>>> Catalog::LoadSnapshot(
    kv::Txn* txn, Dependence dependence) {
  // They are beside each other.
  const kv::Span access = kv::keys::AllAccess();
  const kv::Span comments = kv::keys::Comments();
  const kv::Span descriptors = kv::keys::Descriptors();
  CHECK(access.end == comments.start && comments.end == descriptors.start);
  std::vector<kv::ReadId> scans;
  const bool validates = dependence != Dependence::kNone;
  CO_ASSIGN_OR_RETURN(InitialSettings settings,
                      co_await LoadInitialSettings(txn, /*to_change=*/false));
  if (!validates) txn->Use(txn->last_read(), {.last = {}, .unused = {InitialSettingsKey()}});
  const kv::Timestamp settings_at = txn->read_timestamp();
  CO_ASSIGN_OR_RETURN(
      std::vector<kv::ScanReply> pages,
      co_await ScanWhole(txn, {access.start, descriptors.end}, validates ? &scans : nullptr));
  if (validates) {
    DisregardLeadingEntries(scans, pages, txn);
  } else if (txn->read_timestamp() != settings_at) {
    co_return co_await LoadSnapshot(txn, dependence);
  }
  CO_ASSIGN_OR_RETURN(std::shared_ptr<const CatalogSnapshot> snapshot,
                      snapshots_.Get(std::move(pages), std::move(settings)));
  if (present_ == nullptr) co_return snapshot;
  auto with_present_roles = std::make_shared<CatalogSnapshot>(*snapshot);
  with_present_roles->memos.clear();
  CO_ASSIGN_OR_RETURN(with_present_roles->roles, co_await LoadRoles(txn));
  co_return std::shared_ptr<const CatalogSnapshot>(std::move(with_present_roles));
}

Task<SqlResult<std::optional<NamespaceEntry>>> Catalog::FindEntry(kv::Txn* txn, DescriptorId parent,
                                                                  std::string name, bool lock) {
  return GetNamespaceEntry(txn, parent, std::move(name), LockingIf(lock));
}

Task<SqlResult<std::vector<NamespaceEntry>>> Catalog::ReadEntries(kv::Txn* txn,
                                                                  DescriptorId parent) {
  std::vector<NamespaceEntry> entries;
  kv::Span span = kv::keys::NamespaceOf(parent);
  for (;;) {
    kv::Span page_span = span;
    auto page = co_await txn->Scan(std::move(page_span), kv::ScanOptions());
    if (!page.has_value()) co_return FromKvError(page.error());
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      const std::optional<NamespaceEntry> entry = DecodeNamespaceEntry(page->rows.value(i));
      if (!entry.has_value()) co_return Damaged("namespace", parent);
      entries.push_back(*entry);
    }
    if (!page->resume.has_value()) co_return entries;
    span.start = *page->resume;
  }
}

Task<SqlResult<std::optional<Descriptor>>> Catalog::ReadDescriptor(kv::Txn* txn, DescriptorId id,
                                                                   bool lock) {
  return GetStoredDescriptor(txn, id, LockingIf(lock));
}

Task<SqlResult<std::optional<DatabaseDescriptor>>> Catalog::FindDatabase(kv::Txn* txn,
                                                                         std::string name) {
  CO_ASSIGN_OR_RETURN(std::optional<NamespaceEntry> entry,
                      co_await GetNamespaceEntry(txn, 0, std::move(name), kRecurringRead));
  if (!entry.has_value()) co_return std::optional<DatabaseDescriptor>();
  CO_ASSIGN_OR_RETURN(std::optional<Descriptor> descriptor,
                      co_await GetStoredDescriptor(txn, entry->id, kRecurringRead));
  if (!descriptor.has_value() || !std::holds_alternative<DatabaseDescriptor>(*descriptor)) {
    co_return Damaged("database", entry->id);
  }
  co_return std::optional(std::get<DatabaseDescriptor>(*std::move(descriptor)));
}

Task<SqlResult<std::optional<SchemaDescriptor>>> Catalog::FindSchema(kv::Txn* txn,
                                                                     DescriptorId database_id,
                                                                     std::string name) {
  CO_ASSIGN_OR_RETURN(std::optional<NamespaceEntry> entry,
                      co_await FindEntry(txn, database_id, std::move(name), false));
  if (!entry.has_value()) co_return std::optional<SchemaDescriptor>();
  CO_ASSIGN_OR_RETURN(std::optional<Descriptor> descriptor,
                      co_await ReadDescriptor(txn, entry->id, false));
  if (!descriptor.has_value() || !std::holds_alternative<SchemaDescriptor>(*descriptor)) {
    co_return Damaged("schema", entry->id);
  }
  co_return std::optional(std::get<SchemaDescriptor>(*std::move(descriptor)));
}

std::optional<Catalog::Entry> Catalog::Cached(const CatalogScope& scope,
                                              const CatalogView::RelationName& name) {
  absl::MutexLock lock(&mu_);
  const auto id = ids_.find(NameKey(scope.database_id, name.first, name.second));
  if (id == ids_.end()) return std::nullopt;
  const auto relation = relations_.find(id->second);
  if (relation == relations_.end()) return std::nullopt;
  // The relation may have been renamed since, and be known here by its new name. A guard proves
  // what is known of it, its name included; not that a name is still its own.
  if (NameOf(relation->second.relation) != name.second) return std::nullopt;
  // The same of its schema, which it may have left, or which may have another name.
  const auto schema = schema_names_.find(SchemaOf(relation->second.relation));
  if (schema == schema_names_.end() || schema->second != name.first) return std::nullopt;
  return relation->second;
}

std::optional<Catalog::Entry> Catalog::Cached(DescriptorId id) {
  absl::MutexLock lock(&mu_);
  const auto relation = relations_.find(id);
  if (relation == relations_.end()) return std::nullopt;
  return relation->second;
}

SqlError Catalog::WithNames(SqlError error, const kv::Error& failure) {
  const bool retry = error.sqlstate == sqlstate::kSerializationFailure;
  const bool locked = error.sqlstate == sqlstate::kLockNotAvailable && !failure.key.empty();
  if (!retry && !locked && error.sqlstate != sqlstate::kDeadlockDetected) return error;
  const TableById table_by_id = [this](DescriptorId id) {
    const std::optional<Entry> entry = Cached(id);
    return entry.has_value() ? AsTable(entry->relation) : nullptr;
  };
  if (locked) {
    const TablePtr table = TableOfKey(kv::keys::PrettyKey(failure.key), table_by_id);
    if (table == nullptr) return error;
    // The key of a table lock is the same in whichever tablespace the table is.
    const bool whole =
        failure.key == kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(table->id), 0);
    error.message = whole ? "could not obtain lock on relation \"" + table->name + "\""
                          : errors::LockNotAvailable(table->name).message;
    return error;
  }
  if (retry && CatalogSpan().Contains(failure.key)) {
    const auto relation_by_id = [this](DescriptorId id) {
      const std::optional<Entry> entry = Cached(id);
      return entry.has_value() ? std::optional(entry->relation) : std::nullopt;
    };
    error.detail = "another transaction changed " +
                   DescribeCatalogKey(failure.key, relation_by_id, CachedRoles().get());
  } else if (retry && failure.kind == kv::ErrorKind::kRetry && error.detail == failure.message) {
    const std::string key = kv::keys::PrettyKey(failure.key);
    const std::string name = WithTableNames(key, table_by_id);
    if (name != key) error.detail += ": " + name;
  } else {
    error.detail = WithTableNames(error.detail, table_by_id);
  }
  return error;
}

Task<void> Catalog::LoadNameOf(kv::Db* db, kv::Key key) {
  const std::optional<DescriptorId> id = ObjectOfCatalogKey(key);
  if (!id.has_value() || Cached(*id).has_value()) co_return;
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "catalog", .read_only = true});
  // If this fails, the message has the OID instead.
  (void)co_await LoadRelation(txn.get(), *id);
  co_await txn->Rollback();
}

void Catalog::Remember(const CatalogScope& scope, const std::string& schema, const Entry& entry,
                       kv::Timestamp as_of) {
  absl::MutexLock lock(&mu_);
  if (!Keep(entry, as_of)) return;
  ids_[NameKey(scope.database_id, schema, NameOf(entry.relation))] = IdOf(entry.relation);
  schema_names_[SchemaOf(entry.relation)] = schema;
}

bool Catalog::Keep(const Entry& entry, kv::Timestamp as_of) {
  // A transaction that began before the change sees what was forgotten for it.
  if (as_of < forgotten_at_) return false;
  const auto [it, inserted] = relations_.try_emplace(IdOf(entry.relation), entry);
  // A slow reader must not put an older version back.
  if (!inserted && it->second.version < entry.version) it->second = entry;
  return true;
}

void Catalog::Forget(DescriptorId id) {
  absl::MutexLock lock(&mu_);
  if (id == kRolesId || id == catalog_records::kRoleAdditionsId) roles_old_ = true;
  relations_.erase(id);
  std::erase_if(ids_, [&](const auto& item) { return item.second == id; });
}

void Catalog::ForgetKeys(const std::set<kv::Key>& keys, kv::Timestamp now) {
  const auto is_changed = [&keys](const auto& item) {
    return keys.contains(GuardedKey({.id = item.first}));
  };
  const auto first_of_roles = keys.lower_bound(RolesSpan().start);
  absl::MutexLock lock(&mu_);
  forgotten_at_ = std::max(forgotten_at_, now);
  if (first_of_roles != keys.end() && RolesSpan().Contains(*first_of_roles)) roles_old_ = true;
  std::erase_if(schema_names_, is_changed);
  if (std::erase_if(relations_, is_changed) == 0) return;
  for (auto it = ids_.begin(); it != ids_.end();) {
    it = relations_.contains(it->second) ? std::next(it) : ids_.erase(it);
  }
}

void Catalog::ForgetAll(kv::Timestamp now) {
  absl::MutexLock lock(&mu_);
  forgotten_at_ = std::max(forgotten_at_, now);
  relations_.clear();
  ids_.clear();
  roles_old_ = true;
}

CatalogView::Loaded Catalog::FromCache(Entry entry) {
  CatalogView::Loaded loaded;
  loaded.relation = std::move(entry.relation);
  loaded.version = entry.version;
  loaded.access = std::move(entry.access);
  loaded.cached = true;
  return loaded;
}

kv::Key GuardedKey(const Dependency& dependency) {
  const DescriptorId id = dependency.id;
  if (id == kRolesId) return kv::keys::Access(kRolesVersion, 0);
  if (id == catalog_records::kRoleAdditionsId) return kv::keys::Access(kRolesVersion, 1);
  if (dependency.kind == Dependency::Kind::kRoles) return catalog_records::PrivilegeVersionKey(id);
  const DescriptorId relation = RelationOfRowType(id);
  return kv::keys::Descriptor(relation != 0 ? relation : id);
}

kv::Span CatalogSpan() {
  const char prefix = kv::keys::kCatalogPrefix;
  return {std::string(1, prefix), std::string(1, static_cast<char>(prefix + 1))};
}

void PutComment(kv::Txn* txn, const CommentedObject& object,
                const std::optional<std::string>& text) {
  if (text.has_value()) {
    txn->Put(CommentKey(object), *text);
  } else {
    txn->Delete(CommentKey(object));
  }
}

Task<SqlResult<std::map<CommentedObject, std::string>>> ReadComments(kv::Txn* txn,
                                                                     DescriptorId object) {
  CatalogSnapshot read;
  kv::Span span = kv::keys::CommentsOn(object);
  for (;;) {
    kv::Span page_span = span;
    auto page = co_await txn->Scan(std::move(page_span), kv::ScanOptions());
    if (!page.has_value()) co_return FromKvError(page.error());
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      CO_RETURN_IF_ERROR(AddComment(page->rows.key(i), page->rows.value(i), &read));
    }
    if (!page->resume.has_value()) co_return std::move(read.comments);
    span.start = *page->resume;
  }
}

Task<SqlStatus> DeleteComments(kv::Txn* txn, DescriptorId object) {
  CO_ASSIGN_OR_RETURN(const auto comments, co_await ReadComments(txn, object));
  for (const auto& [about, text] : comments) txn->Delete(CommentKey(about));
  co_return SqlStatus();
}

Task<SqlResult<DescriptorId>> AllocateDescriptorIds(kv::Db* db, uint32_t count) {
  std::string counter = "descriptor";
  auto first = co_await db->AllocateIds(std::move(counter), count);
  if (!first.has_value()) co_return FromKvError(first.error());
  const int64_t id = *first + kFirstUserId;
  if (id + count > UINT32_MAX) co_return errors::ProgramLimitExceeded("out of object identifiers");
  co_return static_cast<DescriptorId>(id);
}

}  // namespace steno::sql
