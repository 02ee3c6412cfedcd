// RoutineCall: what the interpreter of one call asks for. Internal to this module.
#pragma once

#include "sql/exec/memory_account.h"
#include "sql/routines/routine_runner.h"

namespace steno::sql {

class RoutineCall final : public plpgsql::Host {
 public:
  // `tables` may be null. All outlive it.
  RoutineCall(RoutineRunner* runner, CompiledRoutine* compiled, const TransitionTables* tables);
  ~RoutineCall() override { runner_.innermost_types_ = outer_types_; }
  RoutineCall(const RoutineCall&) = delete;

  // Notes the types of polymorphic arguments.
  void HoldArguments(const plpgsql::Frame& frame);

  Task<SqlResult<plpgsql::Slot>> Declare(const plpgsql::Variable* variable) override;
  Task<SqlResult<plpgsql::Value>> Evaluate(const plpgsql::Sql* expression,
                                           plpgsql::Frame* frame) override;
  Task<SqlResult<plpgsql::Rows>> Run(const plpgsql::Sql* statement, plpgsql::Frame* frame,
                                     int64_t most) override;
  Task<SqlResult<plpgsql::Rows>> RunText(std::string text, std::vector<plpgsql::Value> arguments,
                                         int64_t most) override;
  // Returns the only value of a query with parameters.
  Task<SqlResult<Datum>> EvaluateQuery(PreparedPtr query, std::vector<Datum> parameters);
  Task<SqlStatus> EndTransaction(bool commit, bool chain) override;
  // No statement is under way around the routine, so it may end the transaction.
  void AllowTransactionEnd() { may_commit_ = true; }
  Task<SqlResult<plpgsql::Value>> ApplyUserCast(plpgsql::Value value, TypeId type) override;
  Task<SqlStatus> CheckDomain(DeclaredType type, Datum value) override;
  plpgsql::Cursors& cursors() override { return runner_.cursors_.running(); }
  SqlStatus CheckTypes(const plpgsql::Rows& rows) override;
  std::shared_ptr<const RowWatch> WatchRows() override {
    return state_.txn().writers().moves().Watch();
  }
  bool SessionHasCursor(const std::string& name) override { return runner_.cursors_.IsTaken(name); }
  Task<SqlResult<plpgsql::Rows>> RunOnCursor(std::string command, std::string name) override;
  const FormatSettings& settings() const override { return state_.format(); }
  SqlStatus CheckGoOn() override { return state_.CheckGoOn(); }
  RowStorage row_storage() const override { return runner_.row_storage(); }
  void Notice(std::string_view severity, const SqlError& notice) override;
  std::string OuterContext() const override { return runner_.OuterContext(); }
  bool ChecksAsserts() const override;
  size_t BeginBlock() override;
  void EndBlock(size_t block) override;
  Task<bool> UndoBlock(size_t block, SqlError* error, bool wanted) override;

 private:
  using Piece = CompiledRoutine::Piece;
  // The piece with its statement, parsed.
  SqlResult<Piece*> Prepare(const plpgsql::Sql& sql);
  Task<SqlResult<plpgsql::Rows>> RunStatement(PreparedPtr statement, std::vector<Datum> parameters,
                                              int64_t most);
  // What the columns of a CALL are of.
  Task<SqlResult<std::vector<plpgsql::Rows::Output>>> OutputsOf(PlanPtr plan);
  Task<SqlResult<plpgsql::Value>> EvaluateVariable(const plpgsql::Slot* slot);
  Task<SqlResult<plpgsql::Value>> EvaluateExpression(const plpgsql::Sql* sql,
                                                     plpgsql::Frame* frame);
  // Whether the interpreter may convert a text to regclass or one of its kin. The names that it
  // looks up are loaded after each statement and expression that can give it such a text, because
  // earlier ones may be of another search path, or lack a new table.
  bool MayReadNames() const;
  Task<SqlResult<plpgsql::Value>> WithNames(Task<SqlResult<plpgsql::Value>> evaluation);
  // These follow a statement or an expression, whose effects an error undoes: see HeldTypes.
  Task<SqlStatus> CompareTypes(const PreparedStatement* statement);
  SqlStatus CheckInputs(const std::vector<plpgsql::Value>& inputs) const;
  SqlStatus CheckMayRun(const ast::Statement& statement) const;
  bool is_volatile() const { return compiled_.routine.volatility == 'v'; }
  // Whether the plan is evaluated without guards, and its dependencies are still to be checked.
  bool IsUnchecked(const PlannedStatement& plan) const;
  // For an expression that has no plan. Leaves out kSettledTopic, which only a statement can ask
  // about, because that moves the transaction's view.
  Task<SqlResult<Lookups>> LoadLookupsOf(ExprPtr expression);
  Task<SqlResult<plpgsql::Value>> EvaluateAlone(ExprPtr expression, std::vector<Datum> parameters,
                                                Lookups lookups);

  RoutineRunner& runner_;
  SessionState& state_;
  SessionCatalog& catalog_;
  CompiledRoutine& compiled_;
  const TransitionTables* const tables_;
  const plpgsql::Frame* frame_ = nullptr;                 // null until it has run a piece
  MemoryAccount memory_;                                  // for notices
  std::vector<std::optional<FunctionPath>> block_paths_;  // at the start of each open block
  HeldTypes held_;
  HeldTypes* const outer_types_;  // of the calling function; null: there is none
  bool may_commit_ = false;
};

}  // namespace steno::sql
