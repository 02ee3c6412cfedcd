// RoutineRunner: runs functions, triggers and DO blocks in a session.
//
//   exec ──► RoutineHost ──► Find (compiled once) ──► Invoke ──► plpgsql::Interpreter
//                                                                     │ plpgsql::Host
//                            the session's own statements ◄── RoutineCall
//
// Statements in functions are planned and run as the client's are, within the same transaction;
// their plans are kept with the function, for as long as the session uses it. Thread-compatible.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "sql/binder/routine/routine_result.h"
#include "sql/exec/calls/routines.h"
#include "sql/plpgsql/interpreter.h"
#include "sql/routines/function_variables.h"
#include "sql/routines/held_types.h"
#include "sql/routines/helper_calls.h"
#include "sql/routines/removal_limits.h"
#include "sql/routines/routine_cursors.h"
#include "sql/routines/schema_checks.h"
#include "sql/session/plans/session_planner.h"
#include "sql/session/plans/subtransactions.h"
#include "sql/session/run/auditor.h"
#include "sql/session/run/committer.h"
#include "sql/session/run/statement_call.h"

namespace steno::sql {

// A function as a session runs it.
struct CompiledRoutine {
  // A piece of SQL in it, once it has run.
  struct Piece {
    PreparedPtr statement;
    std::unique_ptr<FunctionVariables> variables;
  };

  RoutinePtr all;  // null: a DO block
  Routine routine;
  std::string name;  // "f(integer)"
  plpgsql::Function function;
  std::vector<plpgsql::Sql> statements;  // of a function in SQL, whose `function` has no body
  std::optional<bool> may_commit;        // none: nobody has asked yet
  std::optional<bool> changes_rows;      // see ChangesRowsItself; none: nobody has asked yet
  bool uses_tables = true;               // see MayUseTables
  plpgsql::ResultSpec result;
  RoutineResult gives;
  std::vector<plpgsql::Slot> parameters;  // empty
  SchemaUses uses;                        // of its types, declarations and expressions
  HeldTypes declared_types;               // of its parameters, its result and `declared`
  std::map<int, Piece> pieces;
  std::map<int, ast::StatementPtr> opened;  // of a standard body, until they are in `pieces`
  std::map<int, plpgsql::Slot> declared;    // by variable
  std::map<std::pair<TypeId, TypeId>, ExprPtr> casts;  // see BindUserAssignment
  // Of a function with polymorphic results: one with their real types, by those of the arguments.
  std::map<std::vector<TypeId>, std::shared_ptr<CompiledRoutine>> instances;
};
using CompiledPtr = std::shared_ptr<CompiledRoutine>;

class RoutineRunner final : public SessionRoutines {
 public:
  // All outlive it.
  RoutineRunner(SessionState* state, SessionCatalog* catalog, SessionPlanner* planner,
                Committer* committer, NestedRunner* statements, Auditor* auditor, Portals* portals)
      : state_(*state),
        catalog_(*catalog),
        planner_(*planner),
        committer_(*committer),
        statements_(*statements),
        auditor_(*auditor),
        portals_(*portals),
        subtransactions_(state, catalog, portals),
        cursors_(state, portals),
        checks_(&state->txn(), catalog, planner) {}

  Task<SqlResult<Datum>> Call(const Expr* call, std::vector<Datum> args) override;
  Task<SqlResult<RowBuffer>> CallRows(const Expr* call, std::vector<Datum> args,
                                      bool as_columns) override;
  int64_t calls_with_effects() const override { return calls_with_effects_; }
  Task<SqlStatus> RunAs(DescriptorId owner, Purpose purpose,
                        std::function<Task<SqlStatus>()> work) override;
  Task<SqlStatus> FireStatement(ChangedRows change, char timing, const RowBuffer* old_rows,
                                const RowBuffer* new_rows) override;
  const TransitionRows* FindTransitionRows(int64_t number) const override {
    const auto found = transition_rows_.find(number);
    return found == transition_rows_.end() ? nullptr : &found->second;
  }
  Task<SqlResult<SessionUse>> FindSessionUse(const TriggerDescriptor* trigger) override;
  Task<SqlResult<bool>> FireBefore(ChangedRows change, const Row* old_row, Row* new_row) override;
  Task<SqlResult<std::string>> TestConditions(ChangedRows change, const Row* old_row,
                                              const Row* new_row) override;
  Task<SqlStatus> FireAfter(ChangedRows change, const Row* old_row, const Row* new_row) override;

  Task<SqlStatus> FireDeferred(bool at_commit) override;
  void BeginStatement() override {
    guarded_.clear();
    validated_plans_.clear();
    helpers_.BeginStatement();
    checks_.BeginStatement();
  }
  void NoteGuarded(const PlanPtr& plan) override { checks_.NoteGuarded(plan); }
  bool NeedsValidation(const PlanPtr& plan, bool cannot_replay) override {
    return (cannot_replay || committing_ > 0) && validated_plans_.insert(plan).second;
  }
  SqlStatus CheckWithinLimits(const PlannedStatement& plan) const override {
    return limits_.Check(plan);
  }
  void AfterRelease() override { cursors_.AfterRelease(); }
  void AfterRollbackTo(size_t level) override { cursors_.AfterRollbackTo(level); }
  CursorPositions SaveCursors() const override { return cursors_.Save(); }
  bool RestoreCursors(const CursorPositions& saved) override { return cursors_.Restore(saved); }
  void HideCursors() override { cursors_.Hide(); }
  void ShowCursors() override { cursors_.Show(); }
  bool is_running() const override { return depth_ > 0; }
  int trigger_depth() const override { return trigger_depth_; }
  const DdlEvent* ddl_event() const override { return ddl_event_; }
  Task<SqlStatus> FireEvent(const EventTrigger* trigger, const DdlEvent* event);

  // `may_commit`: no transaction block and no other statement is around it.
  Task<SqlStatus> RunBlock(const ast::DoStatement* block, bool may_commit);
  // Whether the procedure, or one that it calls, may come to end the transaction.
  Task<SqlResult<bool>> MayCommit(const Expr* call);
  // Runs such a procedure outside of any plan; returns its output parameters, if it has any.
  Task<SqlResult<std::vector<Row>>> RunProcedure(const Expr* call, std::vector<Datum> args);
  // Where the function that runs was called from, as lines of CONTEXT.
  std::string OuterContext() const;
  RowStorage row_storage() const {
    return {.memory = state_.services().memory, .spill = state_.services().spill};
  }

 private:
  friend class RoutineCall;
  // What one call has come to.
  struct Output {
    bool has_null_rows = false;  // unlike rows of NULLs, they differ in their number of fields
    RowBuffer rows;              // of the result's fields, or of its one value
    plpgsql::Value value;        // of a trigger: what it returns
    bool may_commit = false;     // set by the caller
  };

  // Returns the functions of one name. Fails unless `oid` is among them.
  Task<SqlResult<CatalogView::Loaded>> Load(DescriptorId all, DescriptorId oid);
  // Whether the function must not run at the time of a historical transaction.
  Task<SqlResult<bool>> NeedsPresent(DescriptorId all, DescriptorId oid);
  Task<SqlResult<CompiledPtr>> Find(DescriptorId all, DescriptorId oid, TablePtr of_trigger,
                                    DescriptorId trigger = 0);
  Task<SqlResult<CompiledPtr>> Compile(RoutinePtr all, DescriptorId oid, TablePtr of_trigger);
  CompiledPtr Guarded(CompiledPtr compiled);
  Task<SqlResult<bool>> IsCurrent(const CompiledRoutine* compiled);
  Task<SqlStatus> FinishCursorsBefore(CompiledRoutine* definer);
  // Runs it over the parameters in the frame.
  Task<SqlStatus> Invoke(CompiledPtr compiled, plpgsql::Frame* frame,
                         const TransitionTables* tables, Output* out);
  // Runs the body and checks its result.
  Task<SqlStatus> InvokeChecked(CompiledRoutine* compiled, plpgsql::Frame* frame,
                                const TransitionTables* tables, Output* out);
  Task<SqlStatus> InvokeBody(CompiledRoutine* compiled, plpgsql::Frame* frame,
                             const TransitionTables* tables, Output* out);
  Task<SqlResult<Output>> CallWith(const Expr* call, std::vector<Datum> args, CompiledPtr* compiled,
                                   bool may_commit = false);

  // fire_triggers.cc
  // With kCondition, Fire returns whether the WHEN clause holds.
  enum class TriggerParts { kCondition, kFunction, kBoth };
  Task<SqlResult<plpgsql::Value>> Fire(ChangedRows change, const TriggerDescriptor* trigger,
                                       const Row* old_row, const Row* new_row,
                                       const TransitionTables* tables,
                                       TriggerParts parts = TriggerParts::kBoth);
  Task<SqlResult<bool>> Wants(ChangedRows change, const TriggerDescriptor* trigger,
                              CompiledPtr compiled, plpgsql::Frame* frame);
  // A subscription applies rows, and no statements.
  bool SkipsStatementTriggers(char event) const;
  struct TableShape {
    TablePtr table;
    plpgsql::ShapePtr shape;
    std::vector<size_t> ordinals;
    std::string schema;  // empty: not known yet
  };
  TableShape& ShapeOf(const TablePtr& table);
  Task<SqlResult<std::string>> SchemaNameOf(TablePtr table);

  SessionState& state_;
  SessionCatalog& catalog_;
  SessionPlanner& planner_;
  Committer& committer_;
  NestedRunner& statements_;
  Auditor& auditor_;
  Portals& portals_;
  Subtransactions subtransactions_;
  RoutineCursors cursors_;
  SchemaChecks checks_;
  // By the function's OID, that of its trigger, whose privileges count, and the search_path of
  // the function that calls it, if that has its own.
  using Key = std::tuple<DescriptorId, DescriptorId, DescriptorId, std::optional<FunctionPath>>;
  std::map<Key, CompiledPtr> compiled_;
  std::map<DescriptorId, TableShape> shapes_;
  std::set<std::pair<DescriptorId, kv::Timestamp>> guarded_;  // in this transaction's statement
  std::vector<const plpgsql::Interpreter*> running_;
  HeldTypes* innermost_types_ = nullptr;  // of the innermost RoutineCall
  // The tables of the running triggers. No number is reused: a cursor can outlive its trigger.
  std::map<int64_t, TransitionRows> transition_rows_;
  int64_t next_transition_table_ = 0;
  std::set<std::weak_ptr<const PlannedStatement>, std::owner_less<>> validated_plans_;
  HelperCalls helpers_;
  RemovalLimits limits_;
  int depth_ = 0;
  int calls_ = 0;       // of CallWith, also before their functions begin
  int committing_ = 0;  // running procedures and blocks that may commit
  int trigger_depth_ = 0;
  int64_t calls_with_effects_ = 0;
  const DdlEvent* ddl_event_ = nullptr;
};

// The call that is all of a CALL's plan; null: there is none.
const Expr* ProcedureCall(const PhysicalNode& node);
// Returns `generic` itself unless its result or an output parameter is polymorphic.
CompiledPtr InstanceFor(const CompiledPtr& generic, const ExprList& args,
                        const FormatSettings& settings);
// Returns none unless the type is composite.
std::vector<RoutineField> CompositeFields(Type type, const FormatSettings& settings);
// The rows of a result, from a function's point of view.
plpgsql::ShapePtr ShapeOfFields(const std::vector<RoutineField>& fields);
plpgsql::Slot SlotFor(Type type, const std::vector<RoutineField>& fields);
// An empty slot for a type as declarations have it. `of_column`: t.a%TYPE; `of_row`: t%ROWTYPE.
SqlResult<plpgsql::Slot> SlotOfType(const ast::TypeName& name, bool of_column, bool of_row,
                                    CatalogView* view);

}  // namespace steno::sql
