#include "sql/catalog/snapshot_cache.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/initial_settings.h"
#include "sql/catalog/snapshot_memo.h"
#include "sql/catalog/snapshot_of.h"

namespace steno::sql {
namespace {

// The committed catalog, and those of an older transaction and of one with DDL of its own.
constexpr size_t kSnapshotsKept = 3;

struct CatalogRecord {
  kv::KeyView key;
  std::string_view value;
  std::optional<Relation> relation = std::nullopt;  // once a relation's descriptor is decoded

  bool operator==(const CatalogRecord& other) const {
    return key == other.key && value == other.value;
  }
};

SqlStatus AddDescriptor(size_t number, CatalogRecord* record, CatalogSnapshot* snapshot) {
  if (!record->relation.has_value()) {
    std::optional<Descriptor> descriptor = DecodeDescriptor(record->value);
    if (!descriptor.has_value()) return catalog_records::Damaged("entry", number);
    if (auto* schema = std::get_if<SchemaDescriptor>(&*descriptor)) {
      snapshot->schemas.push_back(std::move(*schema));
      return {};
    }
    if (auto* database = std::get_if<DatabaseDescriptor>(&*descriptor)) {
      snapshot->databases.push_back(std::move(*database));
      return {};
    }
    record->relation = RelationOf(*std::move(descriptor));
  }
  const Relation& relation = *record->relation;
  if (TablePtr table = AsTable(relation)) snapshot->tables.push_back(std::move(table));
  if (SequencePtr s = AsSequence(relation)) snapshot->sequences.push_back(std::move(s));
  if (ViewPtr view = AsView(relation)) snapshot->views.push_back(std::move(view));
  if (TypePtr type = AsType(relation)) snapshot->types.push_back(std::move(type));
  if (RoutinePtr r = AsRoutine(relation)) snapshot->routines.push_back(std::move(r));
  return {};
}

SqlResult<std::shared_ptr<CatalogSnapshot>> DecodeRecords(std::vector<CatalogRecord>* records) {
  const kv::Span access = kv::keys::AllAccess();
  const kv::Span comments = kv::keys::Comments();
  auto snapshot = std::make_shared<CatalogSnapshot>();
  StoredRoles roles;
  for (size_t i = 0; i < records->size(); ++i) {
    CatalogRecord& record = (*records)[i];
    if (access.Contains(record.key)) {
      RETURN_IF_ERROR(catalog_records::AddAccess(record.key, record.value, &roles, snapshot.get()));
    } else if (comments.Contains(record.key)) {
      RETURN_IF_ERROR(catalog_records::AddComment(record.key, record.value, snapshot.get()));
    } else {
      RETURN_IF_ERROR(AddDescriptor(i, &record, snapshot.get()));
    }
  }
  snapshot->roles = std::make_shared<const Roles>(std::move(roles));
  return snapshot;
}

// Both are in key order.
void TakeUnchanged(const std::vector<CatalogRecord>& before, std::vector<CatalogRecord>* records) {
  auto old = before.begin();
  for (CatalogRecord& record : *records) {
    while (old != before.end() && old->key < record.key) ++old;
    if (old != before.end() && *old == record) record.relation = old->relation;
  }
}

}  // namespace

struct SnapshotCache::Entry {
  std::vector<kv::ScanReply> pages;
  std::vector<CatalogRecord> records;  // point into `pages`
  std::shared_ptr<const CatalogSnapshot> snapshot;
};

SqlResult<std::shared_ptr<const CatalogSnapshot>> SnapshotCache::Get(
    std::vector<kv::ScanReply> pages, InitialSettings settings) {
  auto read = std::make_shared<Entry>();
  read->pages = std::move(pages);
  for (const kv::ScanReply& page : read->pages) {
    for (size_t i = 0; i < page.rows.size(); ++i)
      read->records.push_back({page.key(i), page.value(i)});
  }
  std::vector<std::shared_ptr<const Entry>> recent;
  {
    absl::MutexLock lock(&mu_);
    recent = recent_;
  }
  const auto same = std::ranges::find_if(recent, [&](const std::shared_ptr<const Entry>& entry) {
    return entry->records == read->records &&
           entry->snapshot->initial_settings->Encode() == settings.Encode();
  });
  if (same == recent.end()) {
    if (!recent.empty()) TakeUnchanged(recent[0]->records, &read->records);
    ASSIGN_OR_RETURN(std::shared_ptr<CatalogSnapshot> snapshot, DecodeRecords(&read->records));
    snapshot->initial_settings = std::make_shared<const InitialSettings>(std::move(settings));
    snapshot->memo = std::make_shared<SnapshotMemo>();
    read->snapshot = std::move(snapshot);
  }
  const std::shared_ptr<const Entry> found = same == recent.end() ? std::move(read) : *same;
  // `recent` keeps an evicted entry until the lock is released.
  absl::MutexLock lock(&mu_);
  std::erase(recent_, found);
  recent_.insert(recent_.begin(), found);
  if (recent_.size() > kSnapshotsKept) recent_.pop_back();
  return found->snapshot;
}

SqlResult<std::shared_ptr<const CatalogSnapshot>> SnapshotOf(
    const std::vector<std::pair<kv::Key, std::string>>& entries) {
  std::vector<CatalogRecord> records;
  records.reserve(entries.size());
  for (const auto& [key, value] : entries) records.push_back({key, value});
  ASSIGN_OR_RETURN(std::shared_ptr<const CatalogSnapshot> snapshot, DecodeRecords(&records));
  return snapshot;
}

}  // namespace steno::sql
