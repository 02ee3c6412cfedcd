#include "sql/catalog/snapshot/snapshot_cache.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/access/initial_settings.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/replication/leading_entries.h"
#include "sql/catalog/snapshot/snapshot_memo.h"
#include "sql/catalog/snapshot/snapshot_of.h"

namespace steno::sql {
namespace {

// The committed catalog, and those of an older transaction and of one with DDL of its own.
constexpr size_t kSnapshotsKept = 3;
// The memory of a record and its decoded form, for each stored byte.
constexpr int64_t kDecodedSizeFactor = 8;

struct CatalogRecord {
  kv::KeyView key;
  std::string_view value;
  std::optional<Relation> relation = std::nullopt;  // once a relation's descriptor is decoded
  bool unchanged = false;                           // since the snapshot that this one follows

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
  ForEachRelationList(*snapshot, [&]<typename Ptr>(std::vector<Ptr>& list) {
    if (const Ptr* const one = std::get_if<Ptr>(&relation)) list.push_back(*one);
  });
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

// Both are in key order. Returns the records of `before` that have been changed or deleted.
std::vector<const CatalogRecord*> TakeUnchanged(const std::vector<CatalogRecord>& before,
                                                std::vector<CatalogRecord>* records) {
  std::vector<const CatalogRecord*> gone;
  auto record = records->begin();
  for (const CatalogRecord& old : before) {
    while (record != records->end() && record->key < old.key) ++record;
    if (record != records->end() && *record == old) {
      record->relation = old.relation;
      record->unchanged = true;
    } else {
      gone.push_back(&old);
    }
  }
  return gone;
}

bool HaveSameRecords(const kv::ScanReply& a, const kv::ScanReply& b) {
  using Record = kv::ScanReply::Row;
  return a.arena == b.arena &&
         std::ranges::equal(a.rows, b.rows, [](const Record& x, const Record& y) {
           return x.key_offset == y.key_offset && x.key_size == y.key_size &&
                  x.value_offset == y.value_offset && x.value_size == y.value_size;
         });
}

// Which databases some changed records concern.
class ChangedDatabases {
 public:
  // `record` is one of `all`. `is_old`: it has been changed or deleted since.
  void Add(const CatalogRecord& record, const std::vector<CatalogRecord>& all, bool is_old) {
    char kind = 0;
    uint64_t id = 0;
    uint64_t part = 0;
    if (AllLeadingEntries().Contains(record.key)) return;
    if (kv::keys::DecodeAccess(record.key, &kind, &id)) {
      // What is shared prints the names of roles, and nothing else of them.
      const bool is_new_role = kind == catalog_records::kRole && !is_old;
      if (is_new_role || kind == catalog_records::kRolesVersion) return;
      AddOwnerOf(kv::keys::Descriptor(id), all);
    } else if (kv::keys::DecodeComment(record.key, &id, &part)) {
      // The comment on a database or a role is visible in all databases.
      AddOwnerOf(kv::keys::Descriptor(id), all, /*database_is_shared=*/true);
    } else {
      AddOwnerOf(record.key, all);
    }
  }

  bool Has(DescriptorId database) const { return all_ || some_.contains(database); }

 private:
  void AddOwnerOf(kv::KeyView descriptor_key, const std::vector<CatalogRecord>& all,
                  bool database_is_shared = false) {
    const auto found = std::ranges::lower_bound(all, descriptor_key, {}, &CatalogRecord::key);
    std::optional<Descriptor> descriptor;
    if (found != all.end() && found->key == descriptor_key) {
      if (found->relation.has_value()) {
        some_.insert(
            std::visit([](const auto& one) { return one->database_id; }, *found->relation));
        return;
      }
      descriptor = DecodeDescriptor(found->value);
    }
    if (descriptor.has_value() && std::holds_alternative<SchemaDescriptor>(*descriptor)) {
      some_.insert(std::get<SchemaDescriptor>(*descriptor).database_id);
    } else if (descriptor.has_value() && !database_is_shared) {
      some_.insert(IdOf(*descriptor));
    } else {
      all_ = true;
    }
  }

  std::set<DescriptorId> some_;
  bool all_ = false;
};

}  // namespace

struct SnapshotCache::Entry {
  std::vector<kv::ScanReply> pages;
  std::vector<CatalogRecord> records;  // point into `pages`
  std::shared_ptr<const CatalogSnapshot> snapshot;
  std::unique_ptr<CacheBudget::Charge> charge;

  // Makes the snapshot from the pages. `before` may be null.
  SqlStatus Decode(const Entry* before, InitialSettings settings, const CacheBudget& budget);
  int64_t bytes() const;
};

SqlStatus SnapshotCache::Entry::Decode(const Entry* before, InitialSettings settings,
                                       const CacheBudget& budget) {
  for (const kv::ScanReply& page : pages) {
    for (size_t i = 0; i < page.rows.size(); ++i) records.push_back({page.key(i), page.value(i)});
  }
  ChangedDatabases changed;
  if (before != nullptr) {
    for (const CatalogRecord* const old : TakeUnchanged(before->records, &records)) {
      changed.Add(*old, before->records, /*is_old=*/true);
    }
  }
  ASSIGN_OR_RETURN(std::shared_ptr<CatalogSnapshot> decoded, DecodeRecords(&records));
  decoded->initial_settings = std::make_shared<const InitialSettings>(std::move(settings));
  if (before != nullptr) {
    for (const CatalogRecord& record : records) {
      if (!record.unchanged) changed.Add(record, records, /*is_old=*/false);
    }
  }
  for (const DatabaseDescriptor& database : decoded->databases) {
    const bool shares = before != nullptr && !changed.Has(database.id) &&
                        before->snapshot->memos.contains(database.id);
    decoded->memos[database.id] =
        shares ? before->snapshot->memos.at(database.id) : std::make_shared<SnapshotMemo>(budget);
  }
  snapshot = std::move(decoded);
  return {};
}

int64_t SnapshotCache::Entry::bytes() const {
  size_t stored = 0;
  for (const CatalogRecord& record : records) stored += record.key.size() + record.value.size();
  return static_cast<int64_t>(stored) * kDecodedSizeFactor;
}

SqlResult<std::shared_ptr<const CatalogSnapshot>> SnapshotCache::Get(
    std::vector<kv::ScanReply> pages, InitialSettings settings) {
  auto read = std::make_shared<Entry>();
  read->pages = std::move(pages);
  std::vector<std::shared_ptr<const Entry>> recent;
  {
    absl::MutexLock lock(&mu_);
    recent = recent_;
  }
  const auto same = std::ranges::find_if(recent, [&](const std::shared_ptr<const Entry>& entry) {
    return std::ranges::equal(entry->pages, read->pages, HaveSameRecords) &&
           entry->snapshot->initial_settings->Encode() == settings.Encode();
  });
  const bool is_new = same == recent.end();
  const std::shared_ptr<const Entry> found = is_new ? read : *same;
  if (is_new) {
    const Entry* const latest = recent.empty() ? nullptr : recent[0].get();
    RETURN_IF_ERROR(read->Decode(latest, std::move(settings), budget_));
    if (budget_.is_half_used()) {
      // Older catalogs make room. `recent` frees them after the lock is released.
      absl::MutexLock lock(&mu_);
      recent_.clear();
    }
    recent.clear();
    read->charge = budget_.TryCharge(read->bytes());
    if (read->charge == nullptr) return read->snapshot;
  }
  std::shared_ptr<const Entry> evicted;  // freed after the lock is released
  absl::MutexLock lock(&mu_);
  std::erase(recent_, found);
  recent_.insert(recent_.begin(), found);
  if (recent_.size() > kSnapshotsKept) {
    evicted = std::move(recent_.back());
    recent_.pop_back();
  }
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
