#include "sql/changes/replication_protocol.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "sql/types/errors.h"
#include "sql/types/lsn.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql {
namespace {

using CommandKind = ReplicationCommand::Kind;
using SnapshotUse = ReplicationCommand::Snapshot;

// SQL's lexer does not fit: an LSN is not a token of SQL.
class CommandScanner {
 public:
  explicit CommandScanner(std::string_view text) : rest_(text) {}

  bool TakeSymbol(char symbol) {
    SkipBlanks();
    if (!rest_.starts_with(symbol)) return false;
    rest_.remove_prefix(1);
    return true;
  }
  // Returns a word or an LSN in lower case; empty if there is none.
  std::string Word() {
    SkipBlanks();
    std::string word;
    for (; !rest_.empty() && (absl::ascii_isalnum(rest_[0]) || rest_[0] == '_' || rest_[0] == '/');
         rest_.remove_prefix(1)) {
      word += absl::ascii_tolower(rest_[0]);
    }
    return word;
  }
  bool Take(std::string_view word) {
    const std::string_view before = rest_;
    if (Word() == word) return true;
    rest_ = before;
    return false;
  }
  // Returns a word, or text in `quote`.
  SqlResult<std::string> WordOrQuoted(char quote) {
    if (TakeSymbol(quote)) return Quoted(quote);
    std::string text = Word();
    if (text.empty()) return Unexpected();
    return text;
  }
  SqlResult<PluginOptions> Options() {
    PluginOptions options;
    if (!TakeSymbol('(')) return options;
    for (bool more = true; more;) {
      auto& [name, value] = options.emplace_back();
      ASSIGN_OR_RETURN(name, WordOrQuoted('"'));
      if (TakeSymbol(',')) continue;
      if (TakeSymbol(')')) return options;
      ASSIGN_OR_RETURN(value, WordOrQuoted('\''));
      more = TakeSymbol(',');
    }
    if (!TakeSymbol(')')) return Unexpected();
    return options;
  }
  bool AtEnd() {
    TakeSymbol(';');
    SkipBlanks();
    return rest_.empty();
  }
  SqlError Unexpected() const {
    return errors::SyntaxErrorNear(rest_.substr(0, rest_.find(' ')), 0);
  }

 private:
  void SkipBlanks() {
    while (!rest_.empty() && absl::ascii_isspace(rest_[0])) rest_.remove_prefix(1);
  }
  SqlResult<std::string> Quoted(char quote) {
    for (std::string text;; text += quote, rest_.remove_prefix(1)) {
      const size_t end = rest_.find(quote);
      if (end == std::string_view::npos)
        return errors::SyntaxError("unterminated quoted string", 0);
      text += rest_.substr(0, end);
      rest_.remove_prefix(end + 1);
      if (!rest_.starts_with(quote)) return text;
    }
  }

  std::string_view rest_;
};

SqlError NoPhysicalReplication() {
  return errors::FeatureNotSupported("physical replication is not supported");
}

// Reads the option failover or two_phase.
SqlStatus ReadSlotSwitch(const std::string& name, const std::optional<std::string>& value,
                         ReplicationCommand* command) {
  ASSIGN_OR_RETURN(const bool wanted, PluginSwitch(name, value));
  if (name == "failover") command->failover = wanted;
  if (name == "failover" || !wanted) return {};
  return errors::FeatureNotSupported("two-phase decoding is not supported");
}

SqlStatus ParseCreateSlot(CommandScanner& in, ReplicationCommand* command) {
  ASSIGN_OR_RETURN(command->slot, in.WordOrQuoted('"'));
  command->temporary = in.Take("temporary");
  if (in.Take("physical")) return NoPhysicalReplication();
  if (!in.Take("logical")) return in.Unexpected();
  ASSIGN_OR_RETURN(command->plugin, in.WordOrQuoted('"'));
  ASSIGN_OR_RETURN(PluginOptions options, in.Options());
  if (in.Take("use_snapshot")) options.emplace_back("snapshot", "use");
  if (in.Take("export_snapshot")) options.emplace_back("snapshot", "export");
  if (in.Take("noexport_snapshot")) options.emplace_back("snapshot", "nothing");
  if (in.Take("two_phase")) options.emplace_back("two_phase", std::nullopt);
  for (const auto& [name, value] : options) {
    if (name == "two_phase" || name == "failover") {
      RETURN_IF_ERROR(ReadSlotSwitch(name, value, command));
    } else if (name == "snapshot" && (value == "export" || value == "use" || value == "nothing")) {
      command->snapshot = value == "export" ? SnapshotUse::kExport
                          : value == "use"  ? SnapshotUse::kUse
                                            : SnapshotUse::kNothing;
    } else {
      return errors::InvalidParameterValue("invalid CREATE_REPLICATION_SLOT option \"" + name +
                                           "\"");
    }
  }
  return {};
}

SqlStatus ParseAlterSlot(CommandScanner& in, ReplicationCommand* command) {
  ASSIGN_OR_RETURN(command->slot, in.WordOrQuoted('"'));
  ASSIGN_OR_RETURN(const PluginOptions options, in.Options());
  if (options.empty()) return in.Unexpected();
  for (const auto& [name, value] : options) {
    if (name != "two_phase" && name != "failover") {
      return errors::InvalidParameterValue("invalid ALTER_REPLICATION_SLOT option \"" + name +
                                           "\"");
    }
    RETURN_IF_ERROR(ReadSlotSwitch(name, value, command));
  }
  return {};
}

SqlStatus ParseStart(CommandScanner& in, ReplicationCommand* command) {
  if (!in.Take("slot")) return NoPhysicalReplication();
  ASSIGN_OR_RETURN(command->slot, in.WordOrQuoted('"'));
  if (!in.Take("logical")) return NoPhysicalReplication();
  ASSIGN_OR_RETURN(const Datum start, ParseLsn(in.Word()));
  command->start = ToLsn(start);
  ASSIGN_OR_RETURN(command->options, in.Options());
  return {};
}

}  // namespace

bool IsReplicationCommand(std::string_view text) {
  constexpr std::string_view kCommands[] = {"identify_system",       "create_replication_slot",
                                            "drop_replication_slot", "start_replication",
                                            "base_backup",           "read_replication_slot",
                                            "timeline_history",      "alter_replication_slot"};
  return std::ranges::count(kCommands, CommandScanner(text).Word()) > 0;
}

SqlResult<ReplicationCommand> ParseReplicationCommand(std::string_view text) {
  CommandScanner in(text);
  ReplicationCommand command;
  if (in.Take("create_replication_slot")) {
    command.kind = CommandKind::kCreateSlot;
    RETURN_IF_ERROR(ParseCreateSlot(in, &command));
  } else if (in.Take("alter_replication_slot")) {
    command.kind = CommandKind::kAlterSlot;
    RETURN_IF_ERROR(ParseAlterSlot(in, &command));
  } else if (in.Take("drop_replication_slot")) {
    command.kind = CommandKind::kDropSlot;
    ASSIGN_OR_RETURN(command.slot, in.WordOrQuoted('"'));
    command.wait = in.Take("wait");
  } else if (in.Take("start_replication")) {
    command.kind = CommandKind::kStart;
    RETURN_IF_ERROR(ParseStart(in, &command));
  } else if (!in.Take("identify_system")) {
    return NoPhysicalReplication();
  }
  if (!in.AtEnd()) return in.Unexpected();
  return command;
}

void AppendSenderMessage(const SenderMessage& message, int64_t now_us, std::string* out) {
  out->push_back(message.keepalive ? 'k' : 'w');
  if (!message.keepalive) AppendBigEndian(message.lsn, out);
  AppendBigEndian(message.lsn, out);
  AppendInt64(now_us - kProtocolEpochUs, out);
  if (message.keepalive) out->push_back(message.wants_reply ? 1 : 0);
  out->append(message.data);
}

std::optional<SenderMessage> ParseSenderMessage(std::string_view bytes) {
  WireReader in(bytes);
  const int8_t type = in.Int8();
  SenderMessage message{.keepalive = type == 'k', .lsn = static_cast<uint64_t>(in.Int64())};
  in.Int64();
  if (message.keepalive) {
    message.wants_reply = in.Int8() != 0;
  } else {
    in.Int64();
    if (type != 'w' || !in.Bytes(in.remaining(), &message.data)) return std::nullopt;
  }
  return in.Done() ? std::optional(message) : std::nullopt;
}

std::string EncodeStatusUpdate(const StatusUpdate& update, int64_t now_us) {
  std::string out = "r";
  for (const uint64_t lsn : {update.written, update.flushed, update.applied}) {
    AppendBigEndian(lsn, &out);
  }
  AppendInt64(now_us - kProtocolEpochUs, &out);
  out.push_back(update.wants_reply ? 1 : 0);
  return out;
}

std::optional<StatusUpdate> ParseStatusUpdate(std::string_view bytes) {
  WireReader in(bytes);
  if (in.Int8() != 'r') return std::nullopt;
  StatusUpdate update;
  for (uint64_t* lsn : {&update.written, &update.flushed, &update.applied}) {
    *lsn = static_cast<uint64_t>(in.Int64());
  }
  in.Int64();
  update.wants_reply = in.Int8() != 0;
  return in.failed() ? std::nullopt : std::optional(update);
}

}  // namespace steno::sql
