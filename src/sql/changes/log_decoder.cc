#include "sql/changes/log_decoder.h"

#include <algorithm>
#include <utility>

#include "sql/catalog/replication/streamed_tables.h"

namespace steno::sql {

void CommitWriter::BeginOnce(kv::Timestamp commit) {
  if (!std::exchange(in_transaction_, true)) plugin_.Begin(commit, out_);
}

SqlStatus CommitWriter::Change(kv::Timestamp commit, const StreamCatalog& catalog,
                               const RowChange& change) {
  BeginOnce(commit);
  return plugin_.Change(catalog, change, out_);
}

void CommitWriter::Truncate(kv::Timestamp commit, const StreamCatalog& catalog,
                            const Truncation& truncation) {
  if (truncation.tables.empty()) return;
  BeginOnce(commit);
  plugin_.Truncate(catalog, truncation, out_);
}

void CommitWriter::Message(const LogicalMessage& message) {
  if (!plugin_.SendsMessage(message.prefix)) return;
  if (message.transactional) BeginOnce(message.commit);
  has_messages_ = true;
  plugin_.Message(message, out_);
}

void CommitWriter::End() {
  if (in_transaction_) {
    plugin_.Commit(out_);
  } else if (has_messages_) {
    out_->EndTransaction();
  }
  in_transaction_ = has_messages_ = false;
}

SqlStatus LogDecoder::Add(std::string_view chunk) {
  parser_.Add(chunk);
  for (;;) {
    ASSIGN_OR_RETURN(const std::optional<LogEntry> entry, parser_.Next());
    if (!entry.has_value()) return {};
    RETURN_IF_ERROR(Decode(*entry));
  }
}

SqlStatus LogDecoder::Finish() {
  if (own_.has_value()) writer_.plugin().ForgetTables();
  return parser_.Finish();
}

SqlResult<const StreamCatalog*> LogDecoder::CurrentCatalog() {
  if (!own_.has_value()) return before_.tables.get();
  if (own_->tables == nullptr) {
    ASSIGN_OR_RETURN(own_->tables, make_catalog_(own_->entries));
    writer_.plugin().ForgetTables();
  }
  return own_->tables.get();
}

bool LogDecoder::ComesFromVersions(const TableDescriptor& table) const {
  return !ComesFromLog(table, *before_.tables, after_);
}

SqlStatus LogDecoder::Decode(const LogEntry& entry) {
  if (entry.kind == LogEntry::Kind::kCatalog) {
    if (!own_.has_value()) own_ = before_;
    own_->tables = nullptr;
    SetCatalogEntry(entry.key, entry.value, &own_->entries);
    return {};
  }
  if (entry.is_replicated && writer_.plugin().skips_replicated()) return {};
  if (entry.kind == LogEntry::Kind::kMessage) {
    writer_.Message({commit_, entry.flags == LogEntry::kTransactional, entry.key, entry.value});
    return {};
  }
  ASSIGN_OR_RETURN(const StreamCatalog* const catalog, CurrentCatalog());
  if (entry.kind == LogEntry::Kind::kTruncate) {
    Truncation truncation{.cascade = (entry.flags & LogEntry::kCascade) != 0,
                          .restart_identity = (entry.flags & LogEntry::kRestartIdentity) != 0};
    const std::vector<TablePtr>& all = catalog->snapshot().tables;
    for (const DescriptorId id : entry.tables) {
      const auto table = std::ranges::find(all, id, &TableDescriptor::id);
      if (table == all.end() || ComesFromVersions(**table)) continue;
      if (writer_.plugin().SendsTruncate(*catalog, **table)) truncation.tables.push_back(*table);
    }
    writer_.Truncate(commit_, *catalog, truncation);
    return {};
  }
  const StreamTable* const table = catalog->FindStored(entry.tables[0]);
  if (table == nullptr || ComesFromVersions(*table->stored)) return {};
  ASSIGN_OR_RETURN(const std::optional<RowChange> row, DecodeLoggedRow(*table, entry));
  return row.has_value() ? writer_.Change(commit_, *catalog, *row) : SqlStatus();
}

}  // namespace steno::sql
