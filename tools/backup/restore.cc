#include "backup/restore.h"

#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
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
  Restorer(const Target& target, const std::string& database, int64_t format_max)
      : target_(target), database_(database), format_max_(format_max) {}

  absl::Status Begin() { return target_(std::string(), /*last=*/false); }

  absl::Status Add(const kv::KeyVersion& version) {
    // Keys are there at once, so they come with the catalog.
    if (keys_.Contains(version.key)) return AddToCatalog(version);
    if (!version.key.starts_with(kv::keys::kTablePrefix)) {
      if (version.key == kv::keys::Setting(kv::kFormat.name))
        RETURN_IF_ERROR(CheckFormat(*version.value));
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
    AppendVersion(version, &rows_);
    return rows_.size() < kChunkBytes ? absl::OkStatus() : SendRows();
  }

  absl::Status Finish() {
    if (!database_.empty() && !database_id_.has_value()) {
      return absl::NotFoundError("the backup has no database " + database_ + " at that time");
    }
    RETURN_IF_ERROR(SendRows());
    return target_(std::move(catalog_), /*last=*/true);
  }

 private:
  absl::Status CheckFormat(std::string_view text) const {
    int64_t format = 0;
    if (!absl::SimpleAtoi(std::string(text), &format)) {
      return absl::DataLossError("the backup's steno.format is not a number");
    }
    if (format <= format_max_) return absl::OkStatus();
    return absl::FailedPreconditionError(absl::StrCat(
        "the backup has cluster format ", format, ", but a node of this cluster reads only format ",
        format_max_, ": upgrade the cluster first"));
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
    return target_(std::exchange(catalog_, std::string()), /*last=*/false);
  }

  absl::Status SendRows() {
    if (rows_.empty()) return absl::OkStatus();
    return target_(std::exchange(rows_, std::string()), /*last=*/false);
  }

  const Target& target_;
  const std::string& database_;  // empty: all
  const int64_t format_max_;
  std::optional<sql::DescriptorId> database_id_;
  // Tables that have no descriptor in KV.
  const kv::Span keys_ = kv::keys::TableSpan(sql::KeysTable()->key_id());
  const kv::Span logs_ = kv::keys::TableSpan(sql::LogTable()->key_id());
  std::map<sql::TableKeyId, Prefixes> objects_;
  kv::Key prefix_;  // of the row that came last
  bool lives_ = false;
  std::string catalog_;
  std::string rows_;
};

}  // namespace

absl::Status RestoreBackup(Place* place, const Chain& chain, const Target& target,
                           const std::function<void(int64_t)>& on_bytes,
                           const std::string& database, int64_t format_max) {
  Restorer restorer(target, database, format_max);
  RETURN_IF_ERROR(restorer.Begin());
  RETURN_IF_ERROR(ReadChain(
      place, chain, [&](const kv::KeyVersion& version) { return restorer.Add(version); },
      on_bytes));
  return restorer.Finish();
}

}  // namespace steno::backup
