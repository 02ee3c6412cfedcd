// ReplicationSession: a session's part in logical replication: the commands of a replication
// connection, the SQL functions on slots and subscriptions, and its temporary slots.
// Thread-compatible.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sql/changes/replication_protocol.h"
#include "sql/exec/write/operation_log.h"
#include "sql/expr/function_host.h"
#include "sql/expr/host_calls.h"
#include "sql/replication/slots.h"
#include "sql/replication/stream_sender.h"

namespace steno::sql {

class ReplicationSession {
 public:
  struct Host {
    FunctionHost* session = nullptr;  // outlives it
    PauseFunction pause;
    std::function<FormatSettings()> format;
    std::function<bool()> in_transaction_block;
    std::function<kv::Txn*()> transaction;  // of the statement that runs
    OperationLog* log = nullptr;
    std::function<Task<SqlStatus>(std::string)> run_sql;
  };
  ReplicationSession(const ReplicationEnv& env, Host host) : env_(env), host_(std::move(host)) {}

  // REQUIRES: IsReplicationCommand(text).
  Task<SqlStatus> RunCommand(std::string text, ReplicationClient* client);
  Task<SqlResult<std::vector<Row>>> RunFunction(ReplicationCall call);
  // REQUIRED before each command or statement of a replication connection.
  Task<void> EndExportedSnapshot();
  // Drops the temporary slots.
  Task<void> Close();

 private:
  using SlotPtr = std::shared_ptr<SlotUse>;

  // 42501 unless the current role is a superuser or, if that is enough, has REPLICATION.
  Task<SqlStatus> CheckRole(bool replication_is_enough);
  SlotUser NewSlotUser() const;
  // Returns the slot's first position. It waits for the writers of tables that it is the first
  // to stream, unless `open`, the session's transaction if any, may be one of them: 25001.
  Task<SqlResult<uint64_t>> CreateSlot(std::string name, std::string plugin, bool temporary,
                                       bool failover, const kv::Txn* open);
  Task<SqlStatus> CopySlot(const ReplicationCall* call, std::vector<Row>* rows);
  Task<SqlStatus> DropSlot(std::string name, bool wait);
  Task<SqlResult<SlotPtr>> Acquire(std::string name, bool wait);
  // Stores the slot's position and releases it. Returns `outcome` if that is an error. If the
  // error is that the slot's changes are gone, the slot is lost.
  Task<SqlStatus> Release(SlotPtr slot, SqlStatus outcome);
  // 55000 unless the slot can be read here.
  SqlStatus CheckReadable(const SlotUse& slot) const;

  Task<SqlStatus> RunCreate(ReplicationCommand command, ReplicationClient* client);
  Task<SqlStatus> RunStart(const ReplicationCommand* command, SlotUse* slot,
                           ReplicationClient* client);
  Task<SqlStatus> ReadChanges(const ReplicationCall* call, SlotUse* slot, std::vector<Row>* rows);
  Task<SqlStatus> AdvanceSlot(const ReplicationCall* call, SlotUse* slot, std::vector<Row>* rows);

  Task<SqlResult<std::vector<Row>>> EmitMessage(const ReplicationCall* call);

  const ReplicationEnv env_;
  const Host host_;
  std::map<std::string, SlotPtr> temporary_slots_;
  std::unique_ptr<kv::Txn> exported_;  // keeps the versions of a new slot's snapshot
};

}  // namespace steno::sql
