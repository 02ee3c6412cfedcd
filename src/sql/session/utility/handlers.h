// The handlers of statements that have no plan of their own. statement_table.cc calls them, after
// StatementRunner has checked the rules of the statement's row.
//
// A handler takes its syntax tree, the call, and only the parts of the session that it uses; the
// table passes these by type. If it returns an Outcome, it has sent its own command tag. Otherwise
// the table's tag follows its success.
#pragma once

#include "sql/parser/ast.h"
#include "sql/session/run/committer.h"
#include "sql/session/run/query_runner.h"
#include "sql/session/utility/describe.h"
#include "sql/session/utility/shared.h"

namespace steno::sql {

class RoutineRunner;
class SourceQueries;

// --- Queries ---
Task<SqlStatus> RunExplain(const ast::ExplainStatement* explain, const StatementCall* call,
                           SessionState* state, PreparedStatements* statements,
                           SessionPlanner* planner, Portals* portals, QueryRunner* queries,
                           Auditor* auditor);
Task<Outcome> RunCopyTo(const ast::CopyStatement* copy, const StatementCall* call,
                        SessionState* state, SessionCatalog* catalog, Portals* portals,
                        QueryRunner* queries, Auditor* auditor);
Task<Outcome> RunCopyFrom(const ast::CopyStatement* copy, const StatementCall* call,
                          SessionState* state, SessionCatalog* catalog, Portals* portals,
                          Auditor* auditor);

// --- Routines ---
Task<SqlStatus> RunDo(const ast::DoStatement* block, const StatementCall* call, SessionState* state,
                      RoutineRunner* routines);
Task<Outcome> RunCall(const ast::Statement* tree, const StatementCall* call, SessionState* state,
                      SessionCatalog* catalog, SessionPlanner* planner, QueryRunner* queries,
                      RoutineRunner* routines);

// --- Transactions ---
Task<SqlStatus> RunBegin(const ast::TransactionStatement* begin, const StatementCall* call,
                         SessionState* state);
Task<Outcome> RunCommit(const ast::TransactionStatement* end, const StatementCall* call,
                        SessionState* state, Committer* committer);
Task<SqlStatus> RunRollback(const ast::TransactionStatement* end, const StatementCall* call,
                            SessionState* state);
Task<SqlStatus> RefuseTwoPhaseCommit(const ast::TransactionStatement* statement,
                                     const StatementCall* call, SessionState* state);
SqlStatus RunSavepoint(const ast::TransactionStatement* savepoint, const StatementCall* call,
                       Transaction* txn);
SqlStatus RunRelease(const ast::TransactionStatement* savepoint, const StatementCall* call,
                     SessionState* state, SessionCatalog* catalog, Portals* portals);
Task<SqlStatus> RunRollbackTo(const ast::TransactionStatement* savepoint, const StatementCall* call,
                              SessionState* state, SessionCatalog* catalog, Portals* portals);
Task<SqlStatus> RunSetConstraints(const ast::SetConstraintsStatement* set,
                                  const StatementCall* call, SessionState* state,
                                  SessionCatalog* catalog, Committer* committer);
Task<SqlStatus> RunLockTable(const ast::LockTableStatement* lock, const StatementCall* call,
                             SessionCatalog* catalog, SessionTables* tables);

// --- Settings ---
Task<SqlStatus> RunSet(const ast::SetStatement* set, const StatementCall* call,
                       SessionState* state);
SqlStatus RunReset(const ast::ResetStatement* reset, const StatementCall* call,
                   SessionState* state);
Task<SqlStatus> RunShow(const ast::ShowStatement* show, const StatementCall* call,
                        SessionState* state);
Task<SqlStatus> RunDiscard(const ast::DiscardStatement* discard, const StatementCall* call,
                           SessionState* state, PreparedStatements* statements, Portals* portals);
Task<SqlStatus> RunAlterSetting(const ast::AlterSettingStatement* alter, const StatementCall* call,
                                SessionState* state);
Task<SqlStatus> RunAlterSystem(const ast::AlterSystemStatement* alter, const StatementCall* call,
                               const SessionServices* services, Identity* identity,
                               Notices* notices, SessionCoordination* coordination);

// --- Prepared statements and cursors ---
Task<SqlStatus> RunPrepare(const ast::PrepareStatement* prepare, const StatementCall* call,
                           SessionState* state, SessionCatalog* catalog, SessionPlanner* planner,
                           PreparedStatements* statements);
Task<Outcome> RunExecute(const ast::ExecuteStatement* execute, const StatementCall* call,
                         PreparedStatements* statements, SessionPlanner* planner,
                         QueryRunner* queries);
SqlStatus RunDeallocate(const ast::DeallocateStatement* deallocate, const StatementCall* call,
                        PreparedStatements* statements);
Task<SqlStatus> RunDeclare(const ast::DeclareCursorStatement* declare, const StatementCall* call,
                           SessionState* state, SessionCatalog* catalog, SessionPlanner* planner,
                           Portals* portals, QueryRunner* queries);
Task<Outcome> RunFetch(const ast::FetchStatement* fetch, const StatementCall* call,
                       SessionState* state, SessionCatalog* catalog, Portals* portals);
// The protocol's Execute message for a cursor, which has no `tree`.
Task<Outcome> RunCursor(const ast::Statement* tree, const StatementCall* call, SessionState* state,
                        SessionCatalog* catalog);
SqlStatus RunCloseCursor(const ast::CloseCursorStatement* close, const StatementCall* call,
                         Portals* portals);

// --- Notifications ---
Task<SqlStatus> RunNotify(const ast::NotifyStatement* notify, const StatementCall* call,
                          SessionCoordination* coordination);
Task<SqlStatus> RunListen(const ast::ListenStatement* listen, const StatementCall* call,
                          SessionCoordination* coordination);
SqlStatus RunUnlisten(const ast::UnlistenStatement* unlisten, const StatementCall* call,
                      SessionCoordination* coordination);

// --- DDL and maintenance ---
Task<Outcome> RunDdl(const ast::Statement* statement, const StatementCall* call,
                     SessionState* state, SourceQueries* sources, PreparedStatements* statements,
                     SessionCatalog* catalog, RoutineRunner* routines, Committer* committer);
Task<SqlStatus> RunVacuum(const ast::VacuumStatement* vacuum, const StatementCall* call,
                          SessionState* state, SessionCatalog* catalog);
Task<SqlStatus> RunCheckpoint(const ast::Statement* statement, const StatementCall* call,
                              Identity* identity);
Task<SqlStatus> RunSplitAt(const ast::SplitAtStatement* split, const StatementCall* call,
                           SessionState* state, SessionCatalog* catalog);
Task<SqlStatus> RunShowRanges(const ast::ShowRangesStatement* show, const StatementCall* call,
                              SessionState* state, SessionCatalog* catalog);

// --- Others ---
Task<Outcome> RunUnsupported(const ast::UnsupportedStatement* statement, const StatementCall* call,
                             Notices* notices, Settings* settings);

}  // namespace steno::sql
