#include "sql/changes/upgrade/unlogged_history.h"

#include <algorithm>
#include <map>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/snapshot/snapshot_of.h"
#include "sql/changes/stream_catalog.h"

namespace steno::sql {
namespace {

// The part of a database's catalog that decides which tables need a mark. It steps back in time.
class PastMarks {
 public:
  PastMarks(const CatalogSnapshot& present, DescriptorId database, Capture capture)
      : database_(database), capture_(capture), publications_(PublicationsOf(present, database)) {
    for (const TablePtr& table : present.tables) Add(table);
  }

  SqlStatus Undo(const kv::Change& change) {
    const bool is_publications = change.key == kv::keys::Access(kPublicationsKind, database_);
    if (!is_publications && !kv::keys::Descriptors().Contains(change.key)) return {};
    std::vector<std::pair<kv::Key, std::string>> entry;
    if (change.old_value.has_value()) entry.emplace_back(change.key, *change.old_value);
    ASSIGN_OR_RETURN(const auto earlier, SnapshotOf(entry));
    if (is_publications) {
      publications_ = PublicationsOf(*earlier, database_);
      suspects_all_ = true;
    }
    if (const auto id = ids_.find(change.key); id != ids_.end()) tables_.erase(id->second);
    for (const TablePtr& table : earlier->tables) Add(table);
    return {};
  }

  // Looks only at what has changed since the last call, because most commits change one table.
  bool FindsUnloggedTable() {
    if (std::exchange(suspects_all_, false)) {
      for (const auto& entry : tables_) suspects_.push_back(entry.first);
    }
    return std::ranges::any_of(std::exchange(suspects_, {}), [this](DescriptorId id) {
      const TableDescriptor& table = *tables_.at(id);
      return !table.streamed && IsCapturedIn(tables_, table, publications_, capture_);
    });
  }

 private:
  void Add(const TablePtr& table) {
    if (table->database_id != database_ || !IsPublishable(*table)) return;
    tables_[table->id] = table;
    ids_[kv::keys::Descriptor(table->id)] = table->id;
    suspects_.push_back(table->id);
    // Its schema and its parent also decide for its partitions.
    suspects_all_ = suspects_all_ || table->is_partitioned();
  }

  const DescriptorId database_;
  const Capture capture_;
  Publications publications_;
  std::map<DescriptorId, TablePtr> tables_;
  std::map<kv::Key, DescriptorId> ids_;  // by the key of the descriptor
  std::vector<DescriptorId> suspects_;
  bool suspects_all_ = false;
};

}  // namespace

SqlResult<kv::Timestamp> LastUnloggedTime(const CatalogHistory& history, DescriptorId database,
                                          Capture capture) {
  PastMarks marks(history.present, database, capture);
  kv::Timestamp until = history.now;
  for (auto next = history.changes.begin(); !marks.FindsUnloggedTable();) {
    if (next == history.changes.end()) return kv::Timestamp();
    for (until = next->ts; next != history.changes.end() && next->ts == until; ++next)
      RETURN_IF_ERROR(marks.Undo(*next));
  }
  return until;
}

}  // namespace steno::sql
