#include "sql/session/statement_table.h"

#include <type_traits>

#include "sql/schema/ddl_table.h"

namespace steno::sql {
namespace {

using namespace statement_rule;  // NOLINT(google-build-using-namespace): the table's columns

template <typename Result, typename Node, typename... Parts>
Result CallWithParts(Result (*handler)(const Node*, const StatementCall*, Parts*...),
                     const StatementCall* call, const SessionParts& parts) {
  if constexpr (std::is_same_v<Node, ast::Statement>) {
    return handler(call->tree(), call, std::get<Parts*>(parts)...);
  } else {
    return handler(&ast::As<Node>(*call->tree()), call, std::get<Parts*>(parts)...);
  }
}

Task<Outcome> WithTag(Task<Outcome> run, ResultBuffer* /*out*/, std::string_view /*tag*/) {
  return run;
}

Task<Outcome> WithTag(SqlStatus status, ResultBuffer* out, std::string_view tag) {
  CO_RETURN_IF_ERROR(status);
  out->OnComplete(tag);
  co_return ExecuteOutcome::kComplete;
}

Task<Outcome> WithTag(Task<SqlStatus> run, ResultBuffer* out, std::string_view tag) {
  CO_RETURN_IF_ERROR(co_await run);
  out->OnComplete(tag);
  co_return ExecuteOutcome::kComplete;
}

template <auto kHandler>
Task<Outcome> Call(const StatementCall* call, const SessionParts* parts, std::string_view tag) {
  return WithTag(CallWithParts(kHandler, call, *parts), call->out, tag);
}

Task<Outcome> RunPlanned(const ast::Statement* /*tree*/, const StatementCall* call,
                         QueryRunner* queries) {
  return queries->Run(call);
}

StatementRow TransactionRow(const ast::TransactionStatement& statement) {
  using Op = ast::TransactionStatement::Op;
  switch (statement.op) {
    case Op::kBegin:
      return {Call<RunBegin>, "BEGIN", kMayBeginBlock};
    case Op::kStart:
      return {Call<RunBegin>, "START TRANSACTION", kMayBeginBlock};
    case Op::kCommit:
      return {Call<RunCommit>, "COMMIT", kEndsFailedBlock | kMayBeginBlock | kCommits};
    case Op::kRollback:
      return {Call<RunRollback>, "ROLLBACK", kEndsFailedBlock | kMayBeginBlock};
    case Op::kSavepoint:
      return {Call<RunSavepoint>, "SAVEPOINT"};
    case Op::kRelease:
      return {Call<RunRelease>, "RELEASE"};
    case Op::kRollbackTo:
      return {Call<RunRollbackTo>, "ROLLBACK", kEndsFailedBlock};
    case Op::kPrepare:
    case Op::kCommitPrepared:
    case Op::kRollbackPrepared:
      break;
  }
  return {Call<RefuseTwoPhaseCommit>, ""};
}

StatementRow DiscardRow(const ast::DiscardStatement& discard) {
  using Target = ast::DiscardStatement::Target;
  constexpr uint16_t kRules = kFlushes | kUnrestrictedOnly;
  if (discard.target == Target::kAll)
    return {Call<RunDiscard>, "DISCARD ALL", kRules | kOutsideBlock};
  const std::string_view tag = discard.target == Target::kPlans       ? "DISCARD PLANS"
                               : discard.target == Target::kSequences ? "DISCARD SEQUENCES"
                                                                      : "DISCARD TEMP";
  return {Call<RunDiscard>, tag, kRules, "DISCARD"};
}

// A split would stay if its transaction were rolled back.
StatementRow SplitRow(const ast::SplitAtStatement& split) {
  constexpr uint16_t kRules = kWrites | kOutsideBlock;
  if (split.object == ast::ObjectType::kIndex) {
    return {Call<RunSplitAt>, "ALTER INDEX", kRules,
            split.unsplit ? "ALTER INDEX UNSPLIT" : "ALTER INDEX SPLIT AT"};
  }
  return {Call<RunSplitAt>, "ALTER TABLE", kRules,
          split.unsplit ? "ALTER TABLE UNSPLIT" : "ALTER TABLE SPLIT AT"};
}

StatementRow AlterSettingRow(const ast::AlterSettingStatement& alter) {
  const bool of_database = alter.role.empty() && !alter.database.empty();
  return {Call<RunAlterSetting>, of_database ? "ALTER DATABASE" : "ALTER ROLE", kWrites};
}

StatementRow CopyRow(const ast::CopyStatement& copy) {
  if (copy.from) return {Call<RunCopyFrom>, "COPY", kWrites, "COPY FROM"};
  return {Call<RunCopyTo>, "COPY"};
}

StatementRow VacuumRow(const ast::VacuumStatement& vacuum) {
  if (vacuum.vacuum) return {Call<RunVacuum>, "VACUUM", kOutsideBlock};
  return {Call<RunVacuum>, "ANALYZE"};
}

StatementRow DeallocateRow(const ast::DeallocateStatement& deallocate) {
  return {Call<RunDeallocate>, deallocate.name.empty() ? "DEALLOCATE ALL" : "DEALLOCATE",
          kFlushes | kUnrestrictedOnly, "DEALLOCATE"};
}

StatementRow CloseRow(const ast::CloseCursorStatement& close) {
  return {Call<RunCloseCursor>, close.name.empty() ? "CLOSE CURSOR ALL" : "CLOSE CURSOR",
          kFlushes | kUnrestrictedOnly, "CLOSE"};
}

StatementRow DefinitionRow(const ast::Statement& statement) {
  constexpr uint16_t kRules = kWrites | kNotForTools;
  if (!DdlRowOf(statement).CreatesTemporary()) return {Call<RunDdl>, "", kRules};
  return {Call<RunDdl>, "", kRules | kCreatesTemporary};
}

}  // namespace

StatementRow RowOf(const ast::Statement& statement) {
  using Kind = ast::StatementKind;
  switch (statement.kind) {
    case Kind::kSelect:
      return {Call<RunPlanned>, "SELECT", kReplayable | kMayBeQuery};
    case Kind::kInsert:
    case Kind::kUpdate:
    case Kind::kDelete:
    case Kind::kMerge:
      return {Call<RunPlanned>, "", kReplayable};
    case Kind::kCall:
      return {Call<RunCall>, "CALL", kReplayable};
    case Kind::kDo:
      return {Call<RunDo>, "DO"};
    case Kind::kExplain:
      return {Call<RunExplain>, "EXPLAIN"};
    case Kind::kCopy:
      return CopyRow(ast::As<ast::CopyStatement>(statement));

    case Kind::kTransaction:
      return TransactionRow(ast::As<ast::TransactionStatement>(statement));
    case Kind::kSetConstraints:
      return {Call<RunSetConstraints>, "SET CONSTRAINTS", kFlushes};
    case Kind::kLockTable:
      return {Call<RunLockTable>, "LOCK TABLE", kInsideBlock};

    case Kind::kSet:
      return {Call<RunSet>, "SET", kFlushes | kUsesSettings};
    case Kind::kReset:
      return {Call<RunReset>, "RESET", kFlushes | kUsesSettings};
    case Kind::kShow:
      return {Call<RunShow>, "SHOW", kReplayable | kWithoutEffect | kUsesSettings};
    case Kind::kDiscard:
      return DiscardRow(ast::As<ast::DiscardStatement>(statement));
    case Kind::kAlterSetting:
      return AlterSettingRow(ast::As<ast::AlterSettingStatement>(statement));
    case Kind::kAlterSystem:
      return {Call<RunAlterSystem>, "ALTER SYSTEM", kOutsideBlock};

    case Kind::kPrepare:
      return {Call<RunPrepare>, "PREPARE", kFlushes | kUnrestrictedOnly};
    case Kind::kExecute:
      return {Call<RunExecute>, "", kMayBeQuery};
    case Kind::kDeallocate:
      return DeallocateRow(ast::As<ast::DeallocateStatement>(statement));
    case Kind::kDeclareCursor:
      return {Call<RunDeclare>, "DECLARE CURSOR", kFlushes | kUnrestrictedOnly};
    case Kind::kFetch:
      return {Call<RunFetch>, "FETCH"};
    case Kind::kCloseCursor:
      return CloseRow(ast::As<ast::CloseCursorStatement>(statement));

    case Kind::kListen:
      return {Call<RunListen>, "LISTEN", kUnrestrictedOnly};
    case Kind::kUnlisten:
      return {Call<RunUnlisten>, "UNLISTEN", kUnrestrictedOnly};
    case Kind::kNotify:
      return {Call<RunNotify>, "NOTIFY"};

    case Kind::kVacuum:
      return VacuumRow(ast::As<ast::VacuumStatement>(statement));
    case Kind::kCheckpoint:
      return {Call<RunCheckpoint>, "CHECKPOINT"};
    case Kind::kSplitAt:
      return SplitRow(ast::As<ast::SplitAtStatement>(statement));
    case Kind::kShowRanges:
      return {Call<RunShowRanges>, "SHOW"};
    case Kind::kCheck:
      return {Call<RunDdl>, "", kNotForTools};
    case Kind::kTruncate:
    case Kind::kCreateTable:
    case Kind::kCreateTableAs:
    case Kind::kCreateIndex:
    case Kind::kCreateView:
    case Kind::kCreateSequence:
    case Kind::kCreateSchema:
    case Kind::kCreateExtension:
    case Kind::kCreateCollation:
    case Kind::kCreateDatabase:
    case Kind::kCreateEnum:
    case Kind::kCreateRange:
    case Kind::kCreateComposite:
    case Kind::kCreateDomain:
    case Kind::kCreateRole:
    case Kind::kAlterTable:
    case Kind::kAlterSequence:
    case Kind::kAlterEnum:
    case Kind::kAlterRole:
    case Kind::kRename:
    case Kind::kAlterOwner:
    case Kind::kSetSchema:
    case Kind::kDrop:
    case Kind::kDropDatabase:
    case Kind::kDropRole:
    case Kind::kGrant:
    case Kind::kDefaultPrivileges:
    case Kind::kOwned:
    case Kind::kPolicy:
    case Kind::kDefinition:
    case Kind::kCreateRoutine:
    case Kind::kRoutine:
    case Kind::kTrigger:
    case Kind::kEventTrigger:
    case Kind::kPublication:
    case Kind::kSubscription:
    case Kind::kTablespace:
    case Kind::kAllInTablespace:
    case Kind::kComment:
    case Kind::kReindex:
    case Kind::kRefresh:
      return DefinitionRow(statement);

    case Kind::kUnsupported:
      break;
  }
  return {Call<RunUnsupported>, ""};
}

StatementRow RowOf(const StatementCall& call) {
  if (call.is_cursor()) return {Call<RunCursor>, "SELECT", kMayBeQuery};
  return RowOf(*call.tree());
}

}  // namespace steno::sql
