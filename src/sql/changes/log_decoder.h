// LogDecoder: turns the operation log of one commit into calls of an output plugin.
//
// An entry is decoded with the catalog that its transaction saw: the one before the commit, with
// the transaction's own changes up to that entry.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "sql/changes/log_format.h"
#include "sql/changes/output_plugin.h"

namespace steno::sql {

// Frames the changes of one commit, which may come from several sources.
class CommitWriter {
 public:
  // Both outlive it.
  CommitWriter(OutputPlugin* plugin, MessageQueue* out) : plugin_(*plugin), out_(out) {}

  SqlStatus Change(kv::Timestamp commit, const StreamCatalog& catalog, const RowChange& change);
  void Truncate(kv::Timestamp commit, const StreamCatalog& catalog, const Truncation& truncation);
  void Message(const LogicalMessage& message);
  // Sends nothing if the commit had nothing to send.
  void End();
  OutputPlugin& plugin() const { return plugin_; }

 private:
  void BeginOnce(kv::Timestamp commit);

  OutputPlugin& plugin_;
  MessageQueue* const out_;
  bool in_transaction_ = false;
  bool has_messages_ = false;
};

// A StreamCatalog, and the stored entries that it was made of.
struct DecodingCatalog {
  CatalogEntries entries;
  std::shared_ptr<const StreamCatalog> tables;
};

class LogDecoder {
 public:
  using MakeCatalog =
      std::function<SqlResult<std::shared_ptr<const StreamCatalog>>(const CatalogEntries&)>;

  // `before`, `after` and `writer` outlive it. `after` is as for ComesFromLog.
  LogDecoder(kv::Timestamp commit, const DecodingCatalog* before, const StreamCatalog* after,
             MakeCatalog make_catalog, CommitWriter* writer)
      : commit_(commit),
        before_(*before),
        after_(after),
        make_catalog_(std::move(make_catalog)),
        writer_(*writer) {}

  // Takes the commit's next chunk. XX001, and the errors of row filters and of the plugin.
  SqlStatus Add(std::string_view chunk);
  SqlStatus Finish();

 private:
  SqlStatus Decode(const LogEntry& entry);
  SqlResult<const StreamCatalog*> CurrentCatalog();
  bool ComesFromVersions(const TableDescriptor& table) const;

  const kv::Timestamp commit_;
  const DecodingCatalog& before_;
  const StreamCatalog* const after_;
  const MakeCatalog make_catalog_;
  CommitWriter& writer_;
  LogParser parser_;
  std::optional<DecodingCatalog> own_;  // its tables are null while they are outdated
};

}  // namespace steno::sql
