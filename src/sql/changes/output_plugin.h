// Output plugins: how a change stream looks to its consumer.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/changes/message_queue.h"
#include "sql/changes/row_changes.h"
#include "sql/changes/stream_catalog.h"

namespace steno::sql {

// 2000-01-01, from which the replication protocol counts microseconds.
inline constexpr int64_t kProtocolEpochUs = 946'684'800'000'000;

// Steno has no transaction ids; this one is the same whenever a commit is streamed.
uint32_t XidOf(kv::Timestamp commit);

// An option without a value has nullopt.
using PluginOptions = std::vector<std::pair<std::string, std::optional<std::string>>>;

struct Truncation {
  std::vector<TablePtr> tables = {};  // as they are published
  bool cascade = false;
  bool restart_identity = false;
};

// From pg_logical_emit_message().
struct LogicalMessage {
  kv::Timestamp commit;
  bool transactional = false;
  std::string_view prefix;
  std::string_view content;
};

// Calls for one transaction: Begin, at least one Change, Truncate or Message, Commit. A message
// that is not transactional may come at any time.
class OutputPlugin {
 public:
  virtual ~OutputPlugin() = default;
  virtual bool is_binary() const = 0;
  virtual bool sends_generated_columns() const { return false; }
  // Whether the changes that subscriptions have made are left out.
  virtual bool skips_replicated() const { return false; }
  // The publications that have to exist.
  virtual std::vector<std::string> required_publications() const { return {}; }
  // Returns what the stream carries while the catalog is `snapshot`.
  virtual Publications Select(const CatalogSnapshot& snapshot, DescriptorId database) const = 0;
  // By default, if the stream carries changes under the table's name, TRUNCATE among them.
  virtual bool SendsTruncate(const StreamCatalog& catalog, const TableDescriptor& table) const;
  virtual bool SendsMessage(std::string_view prefix) const = 0;

  virtual void Begin(kv::Timestamp commit, MessageQueue* out) = 0;
  virtual SqlStatus Change(const StreamCatalog& catalog, const RowChange& change,
                           MessageQueue* out) = 0;
  virtual void Truncate(const StreamCatalog& catalog, const Truncation& truncation,
                        MessageQueue* out) = 0;
  virtual void Message(const LogicalMessage& message, MessageQueue* out) = 0;
  virtual void Commit(MessageQueue* out) = 0;
  // The catalog has changed, and pointers into the previous one are no longer valid.
  virtual void ForgetTables() {}
};

// 58P01 for an unknown plugin.
SqlStatus CheckPluginName(const std::string& name);
// The same, and 22023 or 0A000 for its options. Names of types are qualified unless their schema is
// in `search_path`.
SqlResult<std::unique_ptr<OutputPlugin>> MakeOutputPlugin(
    const std::string& name, const PluginOptions& options,
    std::vector<std::string> search_path = {});

// --- For plugins ---
SqlResult<std::unique_ptr<OutputPlugin>> MakePgoutput(const PluginOptions& options);
SqlResult<std::unique_ptr<OutputPlugin>> MakeWal2json(const PluginOptions& options,
                                                      std::vector<std::string> search_path);
SqlResult<std::unique_ptr<OutputPlugin>> MakeTestDecoding(const PluginOptions& options,
                                                          std::vector<std::string> search_path);
std::string CommitTimeText(kv::Timestamp commit);
// Whether the text plugins print values of the type without quotes.
bool IsPlainNumber(TypeId type);
// No value means true. 22023.
SqlResult<bool> PluginSwitch(const std::string& name, const std::optional<std::string>& value);

// Parses the option origin, in lower case. 22023.
SqlResult<bool> IsOriginNone(const std::string& origin);

}  // namespace steno::sql
