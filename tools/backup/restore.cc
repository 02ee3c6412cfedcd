#include "backup/restore.h"

#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "backup/counter_repair.h"
#include "base/encoding.h"
#include "base/status_macros.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/virtual/steno_tables.h"

namespace steno::backup {
namespace {

constexpr size_t kChunkBytes = 1 << 20;
// What is seen at once goes in one message, as nodes of earlier releases take it, unless it is big.
constexpr size_t kCatalogBytesMax = 16 << 20;

// What a relation's keys begin with; none: whatever is below its id.
using Prefixes = std::optional<std::set<kv::Key, std::less<>>>;

Prefixes PrefixesOf(const sql::TableDescriptor& table) {
  Prefixes prefixes = {{kv::keys::IndexPrefix(table.key_id(), 0)}};  // its statistics
  for (const sql::IndexDescriptor& index : table.indexes) {
    prefixes->insert(kv::keys::IndexPrefix(table.key_id(), index.id));
  }
  return prefixes;
}

sql::TableKeyId IdInDescriptorKey(kv::KeyView key) {
  key.remove_prefix(kv::keys::Descriptors().start.size());
  uint64_t id = 0;
  return DecodeUint64(&key, &id) ? sql::TableKeyId::Unpack(id) : sql::TableKeyId();
}

class Restorer {
 public:
  Restorer(const Target& target, const RestoreOptions& options)
      : target_(target), options_(options), database_(options.database) {}

  absl::Status Begin() { return target_(std::string(), /*last=*/false); }

  absl::Status Add(const kv::KeyVersion& version) {
    const bool is_row = version.key.starts_with(kv::keys::kTablePrefix);
    if (!is_row) counters_.Add(version);
    if (version.key == format_key_) RETURN_IF_ERROR(OfferFormat(version));
    if (tablespace_keys_.Contains(version.key)) return AddTablespace(version);
    if (!is_placed_ && version.key >= tablespace_keys_.end) RETURN_IF_ERROR(PlaceTablespaces());
    // Keys are there at once, so they come with the catalog.
    if (keys_.Contains(version.key)) return AddToCatalog(version);
    if (!is_row) {
      // Descriptors stand before the rows.
      const kv::Span descriptors = kv::keys::Descriptors();
      if (descriptors.Contains(version.key)) AddObject(version);
      return AddToCatalog(version);
    }
    const kv::KeyView prefix = kv::keys::IndexPrefixOf(version.key);
    if (prefix != prefix_) {
      prefix_ = prefix;
      lives_ = Lives(version.key, prefix);
    }
    if (!lives_) return absl::OkStatus();
    counters_.Add(version);
    AppendVersion(version, &rows_);
    return rows_.size() < kChunkBytes ? absl::OkStatus() : SendRows();
  }

  absl::Status Finish() {
    if (!database_.empty() && !database_id_.has_value()) {
      return absl::NotFoundError("the backup has no database " + database_ + " at that time");
    }
    if (!is_placed_) RETURN_IF_ERROR(PlaceTablespaces());
    RETURN_IF_ERROR(SendRows());
    RETURN_IF_ERROR(SendRaisedCounters());
    return target_(std::move(catalog_), /*last=*/true);
  }

 private:
  // Lets the node refuse the format before anything is stored. Its key sorts before tablespaces,
  // which must be the first versions of a restore, so the restore then begins again.
  absl::Status OfferFormat(const kv::KeyVersion& version) {
    std::string format;
    AppendVersion(version, &format);
    RETURN_IF_ERROR(target_(std::move(format), /*last=*/false));
    return is_placed_ ? absl::OkStatus() : Begin();
  }

  // They replace the values that were sent before.
  absl::Status SendRaisedCounters() {
    for (const CounterRepair::Raised& raised : counters_.Finish()) {
      const bool is_sequence = !raised.sequence.empty();
      kv::AppendVersion({raised.key, kv::Timestamp(1), raised.value},
                        is_sequence ? &rows_ : &catalog_);
      if (is_sequence && options_.remarks != nullptr) {
        options_.remarks->push_back(RaisedSequenceRemark(raised.sequence));
      }
    }
    return SendRows();
  }

  absl::Status AddTablespace(kv::KeyVersion version) {
    std::optional<sql::Tablespace> tablespace = sql::DecodeTablespace(version.value.value_or(""));
    if (!tablespace.has_value()) {
      return absl::DataLossError("a tablespace of the backup is corrupt, or of a later release");
    }
    if (options_.tablespaces != nullptr) (*options_.tablespaces)[tablespace->id] = *tablespace;
    if (options_.ignores_placement) tablespace->goal = {};
    const std::string encoded = sql::EncodeTablespace(*tablespace);
    version.value = encoded;
    AppendVersion(version, &tablespaces_);
    return absl::OkStatus();
  }

  // The node waits a few seconds in each call, and decides when to give up.
  absl::Status PlaceTablespaces() {
    is_placed_ = true;
    while (!tablespaces_.empty()) {
      const absl::Status placed = target_(tablespaces_, /*last=*/false);
      if (absl::IsAborted(placed)) continue;
      RETURN_IF_ERROR(placed);
      tablespaces_.clear();
    }
    for (std::string& part : std::exchange(held_back_, {})) {
      RETURN_IF_ERROR(target_(std::move(part), /*last=*/false));
    }
    return absl::OkStatus();
  }

  // A database has a lower id than its tables, so it comes first.
  void AddObject(const kv::KeyVersion& version) {
    const std::optional<sql::Descriptor> decoded = sql::DecodeDescriptor(*version.value);
    const sql::Descriptor* const descriptor = decoded.has_value() ? &*decoded : nullptr;
    const auto* const database = std::get_if<sql::DatabaseDescriptor>(descriptor);
    if (database != nullptr && database->name == database_) database_id_ = database->id;
    // The rows of a database itself are its large objects.
    if (database != nullptr && !database_.empty() && database->name != database_) return;
    const auto* const table = std::get_if<sql::TableDescriptor>(descriptor);
    if (table != nullptr && !database_.empty() && database_id_ != table->database_id) return;
    const auto* const sequence = std::get_if<sql::SequenceDescriptor>(descriptor);
    objects_.emplace(table != nullptr      ? table->key_id()
                     : sequence != nullptr ? sequence->key_id()
                                           : IdInDescriptorKey(version.key),
                     table == nullptr ? Prefixes() : PrefixesOf(*table));
  }

  // Rows that DROP, TRUNCATE or a move have left behind are there until they are cleared, and in
  // later backups of a chain as long as it lasts.
  bool Lives(kv::KeyView key, kv::KeyView prefix) const {
    if (logs_.Contains(key)) return true;
    const auto object = objects_.find(kv::keys::TableKeyIdOf(key));
    return object != objects_.end() &&
           (!object->second.has_value() || object->second->contains(prefix));
  }

  absl::Status AddToCatalog(const kv::KeyVersion& version) {
    AppendVersion(version, &catalog_);
    if (catalog_.size() < kCatalogBytesMax) return absl::OkStatus();
    if (is_placed_) return target_(std::exchange(catalog_, std::string()), /*last=*/false);
    held_back_.push_back(std::exchange(catalog_, std::string()));
    return absl::OkStatus();
  }

  absl::Status SendRows() {
    if (rows_.empty()) return absl::OkStatus();
    return target_(std::exchange(rows_, std::string()), /*last=*/false);
  }

  const Target& target_;
  const RestoreOptions& options_;
  const std::string& database_;  // empty: all
  const kv::Span tablespace_keys_ = sql::TablespaceKeys();
  const kv::Key format_key_ = kv::keys::Setting(kv::kFormat.name);
  std::string tablespaces_;
  bool is_placed_ = false;
  std::vector<std::string> held_back_;  // parts of the catalog that sort before the tablespaces
  std::optional<sql::DescriptorId> database_id_;
  // Tables that have no descriptor in KV.
  const kv::Span keys_ = kv::keys::TableSpan(sql::KeysTable()->key_id());
  const kv::Span logs_ = kv::keys::TableSpan(sql::LogTable()->key_id());
  std::map<sql::TableKeyId, Prefixes> objects_;
  kv::Key prefix_;  // of the row that came last
  bool lives_ = false;
  CounterRepair counters_;
  std::string catalog_;
  std::string rows_;
};

}  // namespace

absl::Status RestoreBackup(Place* place, const Chain& chain, const Target& target,
                           const std::function<void(int64_t)>& on_bytes,
                           const RestoreOptions& options) {
  Restorer restorer(target, options);
  RETURN_IF_ERROR(restorer.Begin());
  RETURN_IF_ERROR(ReadChain(
      place, chain, [&](const kv::KeyVersion& version) { return restorer.Add(version); },
      on_bytes));
  return restorer.Finish();
}

}  // namespace steno::backup
