// The streaming replication protocol: the commands of a replication connection, and the messages in
// the COPY stream of START_REPLICATION, in both directions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sql/changes/output_plugin.h"

namespace steno::sql {

struct ReplicationCommand {
  enum class Kind { kIdentifySystem, kCreateSlot, kAlterSlot, kDropSlot, kStart };
  enum class Snapshot { kExport, kUse, kNothing };
  Kind kind = Kind::kIdentifySystem;
  std::string slot;
  std::string plugin;
  bool temporary = false;
  std::optional<bool> failover;
  Snapshot snapshot = Snapshot::kExport;
  bool wait = false;
  uint64_t start = 0;
  PluginOptions options;
};

// Returns false for SQL, which a replication connection accepts too.
bool IsReplicationCommand(std::string_view text);
// 42601, and 0A000 for physical replication.
SqlResult<ReplicationCommand> ParseReplicationCommand(std::string_view text);

// What the sender sends: data of the plugin, or a keepalive.
struct SenderMessage {
  bool keepalive = false;
  uint64_t lsn = 0;
  bool wants_reply = false;
  std::string_view data = {};
};
// `now_us` counts from 1970.
void AppendSenderMessage(const SenderMessage& message, int64_t now_us, std::string* out);
// The result points into `bytes`. Returns nullopt if they are malformed.
std::optional<SenderMessage> ParseSenderMessage(std::string_view bytes);

// What the consumer reports.
struct StatusUpdate {
  uint64_t written = 0;
  uint64_t flushed = 0;
  uint64_t applied = 0;
  bool wants_reply = false;
};
std::string EncodeStatusUpdate(const StatusUpdate& update, int64_t now_us);
std::optional<StatusUpdate> ParseStatusUpdate(std::string_view bytes);

}  // namespace steno::sql
