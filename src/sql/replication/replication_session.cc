#include "sql/replication/replication_session.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "sql/exec/memory_account.h"
#include "sql/expr/system/snapshot_id.h"
#include "sql/replication/closing.h"
#include "sql/replication/log_maintenance.h"
#include "sql/replication/subscriptions.h"
#include "sql/schema/database/publications.h"
#include "sql/types/errors.h"
#include "sql/types/lsn.h"

namespace steno::sql {
namespace {

using CallKind = ReplicationCall::Kind;

// The result of pg_logical_slot_get_changes() and its kin.
class ChangeCollector final : public FeedConsumer {
 public:
  ChangeCollector(MemoryPool* memory, FunctionHost* session, std::vector<Row>* rows)
      : session_(*session), rows_(*rows) {
    memory_.DrawOn(memory);
  }

  Task<SqlStatus> Send(std::vector<StreamMessage> messages) override {
    for (const StreamMessage& message : messages) {
      Row& row = rows_.emplace_back();
      row.push_back(FromLsn(message.lsn));
      row.push_back(Datum::Int(XidOf(message.commit)));
      row.push_back(Datum::String(message.data));
      SqlStatus charged = memory_.Charge(BytesOf(row));
      if (charged.has_value()) continue;
      co_return std::move(charged).error().WithHint(
          "Pass upto_nchanges, or stream the changes over a replication connection.");
    }
    co_return SqlStatus();
  }
  Task<SqlStatus> Idle() override { co_return session_.CheckCancel(); }

 private:
  FunctionHost& session_;
  std::vector<Row>& rows_;
  MemoryAccount memory_;
};

SqlResult<PluginOptions> PairOptions(const std::vector<std::string>& words) {
  if (words.size() % 2 != 0) {
    return errors::InvalidParameterValue("options must be pairs of a name and a value");
  }
  PluginOptions options;
  for (size_t i = 0; i < words.size(); i += 2) options.emplace_back(words[i], words[i + 1]);
  return options;
}

bool MayHoldLocks(const kv::Txn& txn) {
  return txn.buffered_bytes() > 0 || txn.costs().locking_ns > 0;
}

// Every commit is durable, so the present is a checkpoint. Fields that have no meaning are NULL.
Row ControlRow(CallKind kind, const ReplicationEnv& env, kv::Timestamp now) {
  constexpr size_t kCheckpointColumns = 18;
  Row row;
  if (kind == CallKind::kControlSystem) {
    row = {Datum::Null(), Datum::Null(), Datum::Int(static_cast<int64_t>(env.system_id))};
  } else {
    const Datum timeline = Datum::Int(1);  // as in IDENTIFY_SYSTEM
    row = {FromLsn(now.raw()), FromLsn(now.raw()), Datum::Null(), timeline, timeline};
    row.resize(kCheckpointColumns - 1, Datum::Null());
  }
  row.push_back(Datum::Int(now.wall_us() - kProtocolEpochUs));
  return row;
}

int64_t SenderTimeoutUs(const FunctionHost& session) {
  for (const FunctionHost::Setting& setting : session.AllSettings()) {
    if (setting.name == "wal_sender_timeout") return std::stoll(setting.value) * 1000;
  }
  return 0;
}

}  // namespace

Task<SqlStatus> ReplicationSession::CheckRole(bool replication_is_enough) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await CurrentRoles(env_));
  const RoleDescriptor* const role = roles->Find(host_.session->user_id());
  if (role != nullptr && (role->superuser || (replication_is_enough && role->replicates))) {
    co_return SqlStatus();
  }
  co_return errors::InsufficientPrivilege(
      replication_is_enough ? "must be superuser or replication role to use replication slots"
                            : "must be superuser to use subscriptions");
}

SlotUser ReplicationSession::NewSlotUser() const {
  FunctionHost& session = *host_.session;
  return {session.database_id(), session.process_id(), session.Random64() | 1};
}

Task<SqlResult<uint64_t>> ReplicationSession::CreateSlot(std::string name, std::string plugin,
                                                         bool temporary, bool failover,
                                                         const kv::Txn* open) {
  // The slot could fail that transaction's commit (MarkStreamedTables).
  if (open != nullptr && open->HasBufferedWriteIn(CatalogSpan())) co_return SlotAfterWrites();
  const bool may_wait = open == nullptr || !MayHoldLocks(*open);
  Slot slot;
  slot.name = name;
  slot.plugin = std::move(plugin);
  slot.temporary = temporary;
  PauseFunction pause = may_wait ? host_.pause : nullptr;
  CO_ASSIGN_OR_RETURN(const SlotPtr use, co_await SlotUse::Create(env_, std::move(slot),
                                                                  NewSlotUser(), std::move(pause)));
  if (temporary) {
    temporary_slots_[name] = use;
  } else {
    use->SetFailover(failover);
    const SqlStatus released = co_await use->Release();
    CO_RETURN_IF_ERROR(released);
  }
  co_return use->slot().confirmed;
}

Task<SqlStatus> ReplicationSession::CopySlot(const ReplicationCall* call, std::vector<Row>* rows) {
  SlotCopy copy{.source = call->source, .name = call->slot, .plugin = call->plugin};
  if (!call->keeps_persistence) copy.temporary = call->temporary;
  CO_ASSIGN_OR_RETURN(const SlotPtr use,
                      co_await SlotUse::Copy(env_, std::move(copy), NewSlotUser()));
  rows->emplace_back().push_back(Datum::String(call->slot));
  rows->back().push_back(FromLsn(use->slot().confirmed));
  if (!use->slot().temporary) co_return co_await use->Release();
  temporary_slots_[call->slot] = use;
  co_return SqlStatus();
}

Task<SqlResult<ReplicationSession::SlotPtr>> ReplicationSession::Acquire(std::string name,
                                                                         bool wait) {
  // A client that reconnects may be faster than its previous session is in noticing.
  constexpr int kAttemptsMax = 10;
  constexpr int64_t kRetryUs = 100'000;
  if (const auto own = temporary_slots_.find(name); own != temporary_slots_.end()) {
    co_return own->second;
  }
  for (int attempt = 1;; ++attempt) {
    auto use = co_await SlotUse::Acquire(env_, name, NewSlotUser());
    if (use.has_value()) co_return SlotPtr(*std::move(use));
    if (use.error().sqlstate != sqlstate::kObjectInUse || (!wait && attempt == kAttemptsMax)) {
      co_return use.error();
    }
    const SqlStatus paused = co_await host_.pause(kRetryUs);
    CO_RETURN_IF_ERROR(paused);
  }
}

Task<SqlStatus> ReplicationSession::Release(SlotPtr slot, SqlStatus outcome) {
  if (!outcome.has_value() && outcome.error().sqlstate == kHistoryGoneState) {
    slot->MarkLost();
    outcome = slot->Check();
  }
  Task<SqlStatus> store = slot->slot().temporary ? slot->Save() : slot->Release();
  const SqlStatus stored = co_await store;
  co_return outcome.has_value() ? stored : outcome;
}

Task<SqlStatus> ReplicationSession::DropSlot(std::string name, bool wait) {
  CO_ASSIGN_OR_RETURN(const SlotPtr slot, co_await Acquire(name, wait));
  temporary_slots_.erase(name);
  co_return co_await slot->Drop();
}

SqlStatus ReplicationSession::CheckReadable(const SlotUse& slot) const {
  if (slot.slot().database == host_.session->database_id()) return slot.Check();
  return errors::Make(
      sqlstate::kObjectNotInPrerequisiteState,
      fmt::format("replication slot \"{}\" was not created in this database", slot.slot().name));
}

Task<void> ReplicationSession::EndExportedSnapshot() {
  if (const std::unique_ptr<kv::Txn> txn = std::move(exported_)) co_await txn->Rollback();
}

Task<void> ReplicationSession::Close() {
  co_await EndExportedSnapshot();
  for (const auto& [name, slot] : temporary_slots_) {
    // Otherwise it goes when its lease has expired.
    const SqlStatus dropped = co_await slot->Drop();
    if (!dropped.has_value()) LOG_INFO("replication: a temporary slot remains slot={}", name);
  }
  temporary_slots_.clear();
}

// --- Commands ---

Task<SqlStatus> ReplicationSession::RunCommand(std::string text, ReplicationClient* client) {
  using Kind = ReplicationCommand::Kind;
  CO_ASSIGN_OR_RETURN(const ReplicationCommand command, ParseReplicationCommand(text));
  SqlStatus status = co_await CheckRole(/*replication_is_enough=*/true);
  CO_RETURN_IF_ERROR(status);
  std::string_view tag;
  if (command.kind == Kind::kIdentifySystem) {
    tag = "IDENTIFY_SYSTEM";
    CO_ASSIGN_OR_RETURN(const uint64_t position,
                        co_await SafeStartPosition(env_, host_.session->database_id()));
    std::vector<std::string> names = {"systemid", "timeline", "xlogpos", "dbname"};
    std::vector<std::optional<std::string>> values = {
        std::to_string(env_.system_id), "1", LsnToText(position), host_.session->database()};
    status = co_await client->SendRow(std::move(names), std::move(values));
  } else if (command.kind == Kind::kCreateSlot) {
    tag = "CREATE_REPLICATION_SLOT";
    status = co_await RunCreate(command, client);
  } else if (command.kind == Kind::kAlterSlot) {
    tag = "ALTER_REPLICATION_SLOT";
    CO_ASSIGN_OR_RETURN(const SlotPtr slot, co_await Acquire(command.slot, /*wait=*/false));
    if (command.failover.has_value()) slot->SetFailover(*command.failover);
    status = co_await Release(slot, std::move(status));
  } else if (command.kind == Kind::kDropSlot) {
    tag = "DROP_REPLICATION_SLOT";
    status = co_await DropSlot(command.slot, command.wait);
  } else {
    tag = "START_REPLICATION";
    CO_ASSIGN_OR_RETURN(const SlotPtr slot, co_await Acquire(command.slot, /*wait=*/false));
    status = co_await RunStart(&command, slot.get(), client);
    status = co_await Release(slot, std::move(status));
    if (status.has_value()) client->Complete("COPY 0");
  }
  if (status.has_value()) client->Complete(tag);
  co_return status;
}

Task<SqlStatus> ReplicationSession::RunCreate(ReplicationCommand command,
                                              ReplicationClient* client) {
  using Snapshot = ReplicationCommand::Snapshot;
  const bool uses = command.snapshot == Snapshot::kUse;
  if (command.snapshot != Snapshot::kNothing && uses != host_.in_transaction_block()) {
    co_return errors::Make(
        sqlstate::kInvalidTransactionState,
        uses ? "CREATE_REPLICATION_SLOT ... (SNAPSHOT 'use') must be called inside a transaction"
             : "CREATE_REPLICATION_SLOT ... (SNAPSHOT 'export') must not be called inside a "
               "transaction");
  }
  const kv::Txn* const open = host_.in_transaction_block() ? host_.transaction() : nullptr;
  CO_ASSIGN_OR_RETURN(const uint64_t start,
                      co_await CreateSlot(command.slot, command.plugin, command.temporary,
                                          command.failover.value_or(false), open));

  const std::string snapshot = FormatSnapshotId(start - 1);
  if (uses) {
    const SqlStatus set = co_await host_.run_sql("SET TRANSACTION SNAPSHOT '" + snapshot + "'");
    if (!set.has_value()) {
      const SqlStatus dropped = co_await DropSlot(command.slot, /*wait=*/false);
      co_return dropped.has_value() ? set : dropped;
    }
  }
  std::vector<std::string> names = {"slot_name", "consistent_point", "snapshot_name",
                                    "output_plugin"};
  std::vector<std::optional<std::string>> values = {command.slot, LsnToText(start), std::nullopt,
                                                    command.plugin};
  if (command.snapshot == Snapshot::kExport) {
    values[2] = snapshot;
    exported_ = env_.db->Begin(
        {.label = "exported snapshot", .read_only = true, .as_of = kv::Timestamp(start).Prev()});
  }
  co_return co_await client->SendRow(std::move(names), std::move(values));
}

Task<SqlStatus> ReplicationSession::RunStart(const ReplicationCommand* command, SlotUse* slot,
                                             ReplicationClient* client) {
  CO_RETURN_IF_ERROR(CheckReadable(*slot));
  CO_RETURN_IF_ERROR(slot->CheckResumesAt(command->start));
  CO_ASSIGN_OR_RETURN(auto plugin, MakeOutputPlugin(slot->slot().plugin, command->options,
                                                    host_.session->search_path()));
  // Such a position comes from another system; the stream would skip everything up to it.
  constexpr int64_t kClockSlackUs = 60'000'000;
  if (kv::Timestamp(command->start) > env_.db->Now().Plus(kClockSlackUs)) {
    co_return errors::InvalidParameterValue(
        fmt::format("requested starting point {} is in the future", LsnToText(command->start)));
  }
  FeedOptions options;
  options.database = host_.session->database_id();
  options.after = kv::Timestamp(std::max(command->start, slot->slot().confirmed)).Prev();
  options.settings = host_.format();
  StreamSender sender(env_, slot, client, host_.pause, SenderTimeoutUs(*host_.session));
  co_return co_await sender.Run(std::move(options), std::move(plugin));
}

// --- Functions ---

Task<SqlResult<std::vector<Row>>> ReplicationSession::RunFunction(ReplicationCall call) {
  if (call.kind == CallKind::kEmitMessage || call.kind == CallKind::kEmitTransactionalMessage) {
    co_return co_await EmitMessage(&call);
  }
  if (call.kind == CallKind::kControlSystem || call.kind == CallKind::kControlCheckpoint) {
    const kv::Timestamp now = env_.db->Now();
    if (call.kind == CallKind::kControlCheckpoint) {
      CO_RETURN_IF_ERROR(co_await ClosePastOfSlots(env_, host_.session->database_id()));
    }
    co_return std::vector<Row>(1, ControlRow(call.kind, env_, now));
  }
  const bool of_subscription =
      call.kind == CallKind::kAdvanceSubscription || call.kind == CallKind::kSubscriptionStatus;
  SqlStatus status = co_await CheckRole(/*replication_is_enough=*/!of_subscription);
  CO_RETURN_IF_ERROR(status);
  std::vector<Row> rows;
  if (call.kind == CallKind::kSubscriptionStatus) {
    CO_ASSIGN_OR_RETURN(const auto records, co_await ReadReplicationRecords(env_.db));
    rows = SubscriptionStatusRows(records, host_.session->database_id());
  } else if (call.kind == CallKind::kAdvanceSubscription) {
    status = co_await AdvanceSubscription(host_.transaction(), call);
  } else if (call.kind == CallKind::kCreateSlot) {
    CO_ASSIGN_OR_RETURN(const uint64_t start,
                        co_await CreateSlot(call.slot, call.plugin, call.temporary, call.failover,
                                            host_.transaction()));
    rows.emplace_back().push_back(Datum::String(call.slot));
    rows.back().push_back(FromLsn(start));
  } else if (call.kind == CallKind::kCopySlot) {
    status = co_await CopySlot(&call, &rows);
  } else if (call.kind == CallKind::kDropSlot) {
    status = co_await DropSlot(call.slot, /*wait=*/false);
  } else {
    CO_ASSIGN_OR_RETURN(const SlotPtr slot, co_await Acquire(call.slot, /*wait=*/false));
    if (call.kind == CallKind::kAdvanceSlot) {
      status = co_await AdvanceSlot(&call, slot.get(), &rows);
    } else {
      status = co_await ReadChanges(&call, slot.get(), &rows);
    }
    status = co_await Release(slot, std::move(status));
  }
  CO_RETURN_IF_ERROR(status);
  co_return rows;
}

Task<SqlResult<std::vector<Row>>> ReplicationSession::EmitMessage(const ReplicationCall* call) {
  const DescriptorId database = host_.session->database_id();
  const bool transactional = call->kind == CallKind::kEmitTransactionalMessage;
  std::string entry;
  AppendLogEntry({.kind = LogEntry::Kind::kMessage,
                  .flags = transactional ? LogEntry::kTransactional : uint8_t{0},
                  .key = call->options[0],
                  .value = call->options[1],
                  .is_replicated = host_.log->is_replicated()},
                 &entry);
  CO_ASSIGN_OR_RETURN(const Capture capture, co_await ReadCapture(env_.db, database));
  kv::Timestamp position = env_.db->Now();
  if (capture != Capture::kNone && transactional) {
    kv::Txn* const txn = host_.transaction();
    host_.log->Append(txn, {database}, entry);
    // A transaction that reads the past keeps no writes.
    if (host_.in_transaction_block() && !txn->HasBufferedWriteIn(LogChunks({database}))) {
      co_return errors::ReadOnlyTransaction("pg_logical_emit_message()");
    }
  } else if (capture != Capture::kNone) {
    const std::unique_ptr<kv::Txn> txn = env_.db->Begin({.label = "replication"});
    OperationLog log;
    log.Begin(*txn);
    log.Append(txn.get(), {database}, entry);
    const auto committed = co_await txn->Commit();
    if (!committed.has_value()) co_return FromKvError(committed.error());
    position = committed->Next();
    CO_RETURN_IF_ERROR(co_await ClosePastOfSlots(env_, database));
  }
  co_return std::vector<Row>(1, Row(1, FromLsn(position.raw())));
}

Task<SqlStatus> ReplicationSession::AdvanceSlot(const ReplicationCall* call, SlotUse* slot,
                                                std::vector<Row>* rows) {
  CO_RETURN_IF_ERROR(CheckReadable(*slot));
  const uint64_t confirmed = slot->slot().consumer.confirmed;
  if (call->lsn < confirmed) {
    co_return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                           fmt::format("cannot advance replication slot to {}, minimum is {}",
                                       LsnToText(call->lsn), LsnToText(confirmed)));
  }
  const uint64_t position = std::min(call->lsn, env_.db->Now().raw());
  const SqlStatus closed = co_await ClosePastOfDatabase(env_, slot->slot().database);
  CO_RETURN_IF_ERROR(closed);
  slot->Report(position, {});
  rows->push_back({Datum::String(call->slot), FromLsn(slot->slot().consumer.confirmed)});
  co_return SqlStatus();
}

Task<SqlStatus> ReplicationSession::ReadChanges(const ReplicationCall* call, SlotUse* slot,
                                                std::vector<Row>* rows) {
  CO_RETURN_IF_ERROR(CheckReadable(*slot));
  CO_RETURN_IF_ERROR(slot->CheckResumesAt(0));
  CO_ASSIGN_OR_RETURN(const PluginOptions plugin_options, PairOptions(call->options));
  CO_ASSIGN_OR_RETURN(auto plugin, MakeOutputPlugin(slot->slot().plugin, plugin_options,
                                                    host_.session->search_path()));
  if (plugin->is_binary() && !call->binary) {
    co_return errors::FeatureNotSupported(fmt::format(
        "logical decoding output plugin \"{}\" produces binary output, but the function "
        "expects textual data",
        slot->slot().plugin));
  }
  FeedOptions options;
  options.database = host_.session->database_id();
  options.after = kv::Timestamp(slot->slot().confirmed).Prev();
  options.settings = host_.format();
  options.messages_max = call->changes_max;
  kv::Timestamp target = env_.db->Now();
  if (call->lsn != 0) target = std::min(target, kv::Timestamp(call->lsn).Prev());
  ChangeCollector collector(env_.memory, host_.session, rows);
  ChangeFeed feed(env_, std::move(options), std::move(plugin), &collector);
  SqlStatus status = co_await feed.CheckOptions();
  while (status.has_value() && feed.resolved() < target && !feed.full()) {
    status = co_await feed.Advance(target);
  }
  if (status.has_value() && call->kind == CallKind::kGetChanges) {
    slot->Report(feed.resolved().Next().raw(), {});
  }
  co_return status;
}

}  // namespace steno::sql
