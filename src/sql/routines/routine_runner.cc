#include "sql/routines/routine_runner.h"

#include <algorithm>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "sql/binder/expr/object_names.h"
#include "sql/catalog/access/role_rules.h"
#include "sql/expr/collate.h"
#include "sql/expr/routine_calls.h"
#include "sql/plpgsql/domain_checks.h"
#include "sql/routines/routine_call.h"
#include "sql/routines/table_use.h"
#include "sql/schema/routine/routine_body.h"
#include "sql/session/plans/call_effects.h"
#include "sql/session/state/statement_snapshot.h"
#include "sql/session/state/transaction_modes.h"
#include "sql/settings/acting_role.h"
#include "sql/settings/audit_settings.h"
#include "sql/settings/set_clauses.h"
#include "sql/settings/settings_table.h"
#include "sql/settings/tool_settings.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using plpgsql::Frame;
using plpgsql::Interpreter;
using plpgsql::ShapePtr;
using plpgsql::Slot;
using plpgsql::Value;

// Functions that call functions. Each has some kilobytes of its own.
constexpr int kDepthMax = 500;

SqlError TooDeep() {
  return errors::StatementTooComplex().WithHint(
      "Functions call each other more than 500 levels deep: perhaps one calls itself without an "
      "end.");
}

// Among a function's results, a NULL row has no values, or one if its type has no fields.
Row NullRowOf(const ShapePtr& shape) {
  return Row(shape->types.empty() ? 1 : 0);
}

Value RecordOf(const ShapePtr& shape, Row row) {
  Slot slot;
  slot.is_row = true;
  slot.shape = shape;
  if (row.empty() == shape->types.empty()) slot.SetFields(std::move(row));
  return slot.Whole();
}

// RETURN of a variable converts it without an evaluation, which would load the names of objects.
bool MayReturnByName(const plpgsql::ResultSpec& result, const Frame& frame, const OwnTypes* own) {
  const auto holds = [own](const Type& type) { return HoldsObjectIds(type.id, own); };
  if (result.row != nullptr) return std::ranges::any_of(result.row->types, holds);
  return holds(result.type) ||
         (IsStringType(result.type.id) && std::ranges::any_of(frame.slots, holds, &Slot::type));
}

bool SetsAuditing(const Routine& routine) {
  return std::ranges::any_of(routine.settings, [](const auto& setting) {
    return IsAuditSetting(CanonicalSettingName(setting.first));
  });
}

bool NamesUser(const std::optional<FunctionPath>& path) {
  return path.has_value() && path->text.find("$user") != std::string::npos;
}

// See kRunAsOwner.
bool IsConfined(const Routine& routine, const Settings& settings) {
  return routine.owner != kRootRoleId && settings.user().superuser &&
         settings.Show(kRunAsOwner.name) == kRunAsOwner.value;
}

// Returns the role that the function runs as, or nullopt if it simply continues as its caller.
// `owner` is from FindRoutineOwner, if the function has needed that.
std::optional<Settings::Actor> ActorFor(const Routine& routine, const Settings::Actor& owner,
                                        const SessionState& state) {
  const Settings& settings = state.settings();
  // What a subscription calls for a table's owner must leave the session as it is.
  const bool restricts = state.options().subscription != SubscriptionWork::kNone &&
                         !settings.user().superuser && !settings.restricted();
  if (routine.security_definer || owner.restricted) {
    return Settings::Actor{owner.role, owner.name, owner.restricted || restricts};
  }
  if (!restricts) return std::nullopt;
  return Settings::Actor{settings.user(), settings.user_name(), /*restricted=*/true};
}

// These built-in functions run the SQL that they are given. They have no owner to run as, and the
// call may come from another role's expression or inlined function.
SqlStatus CheckMayRunGivenSql(const RoutineDescriptor& all, const Settings& settings) {
  if (all.id >= kFirstUserId || !settings.user().superuser) return {};
  const std::string name(RoutineName(all));
  if (name != "ts_rewrite" && name != "ts_stat") return {};
  if (settings.Show(kRunAsOwner.name) != kRunAsOwner.value) return {};
  return errors::InsufficientPrivilege("a superuser cannot pass a query to " + name +
                                       " while steno.run_as_owner is on");
}

Task<SqlResult<Settings::Actor>> FindRoutineOwner(const Routine* routine, SessionState* state) {
  CO_ASSIGN_OR_RETURN(Settings::Actor owner, co_await state->identity().FindActor(routine->owner));
  // The cached roles may have yet to show that another node has demoted it.
  if (owner.role.superuser && routine->owner != kRootRoleId && SetsAuditing(*routine)) {
    CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await state->identity().LoadRoles());
    owner.role.superuser = roles->IsSuperuser(routine->owner);
  }
  owner.restricted = !owner.role.superuser && IsConfined(*routine, state->settings());
  co_return owner;
}

// Any role can write an audit setting into a SET clause, so the function's owner must be allowed to
// change it. The caller need not be.
SqlStatus SetForRoutine(const std::string& name, const std::string& value,
                        const Settings::Actor& owner, SessionState* state, SetClauses* clauses) {
  RETURN_IF_ERROR(CheckModeChangeInQuery(name, value, *state));
  std::optional<ActingRole> acting;
  if (!IsAuditSetting(CanonicalSettingName(name))) {
    state->identity().ClaimIfPrivileged(name);
  } else if (owner.role.superuser) {
    acting.emplace(&state->settings(), owner);
  } else {
    return {};
  }
  return clauses->Apply(name, value);
}

// Returns to the caller's path, unless a plain SET has replaced that too.
SqlStatus LeaveFunctionPath(const std::optional<FunctionPath>& outer, bool may_last,
                            SessionState* state) {
  const std::optional<FunctionPath> own = std::exchange(state->function_path(), outer);
  if (!may_last || !own.has_value() || !own->is_lasting) return {};
  if (state->ShowSetting("search_path") != own->text) {
    RETURN_IF_ERROR(state->SetSetting("search_path", own->text, /*local=*/true));
  }
  if (outer.has_value()) state->function_path()->is_lasting = true;
  return {};
}

}  // namespace

std::string RoutineRunner::OuterContext() const {
  std::string context;
  for (size_t i = running_.size(); i-- > 1;) {
    context += (context.empty() ? "" : "\n") + running_[i - 1]->Where();
  }
  return context;
}

// Whether the only column of a SQL function's query is its result row, and not that row's field.
static bool IsWholeResult(const plpgsql::RowShape& query, const plpgsql::ResultSpec& result) {
  if (query.types.size() != 1 || !IsRowType(query.types[0].id)) return false;
  return result.row == nullptr || result.row->types != query.types;
}

static SqlError InSqlFunction(SqlError error, const std::string& name, size_t statement) {
  // Its own line says more than that of the statement.
  const size_t line = error.context.rfind("SQL statement \"");
  if (line != std::string::npos) error.context.resize(line == 0 ? 0 : line - 1);
  error.context +=
      (error.context.empty() ? "" : "\n") + ("SQL function \"" + name.substr(0, name.find('(')) +
                                             "\" statement " + std::to_string(statement));
  return error;
}

// A function in SQL: its last statement gives what it gives.
static Task<SqlStatus> RunStatements(CompiledRoutine* compiled, Frame* frame, RoutineCall* host,
                                     RowBuffer* out, bool* has_null_rows) {
  const plpgsql::ResultSpec* const result = &compiled->result;
  plpgsql::Rows rows;
  for (const plpgsql::Sql& statement : compiled->statements) {
    const bool last = &statement == &compiled->statements.back();
    const int64_t most = last && !result->returns_set && !result->is_void ? 1 : 0;
    SqlResult<plpgsql::Rows> given = co_await host->Run(&statement, frame, most);
    if (!given.has_value()) {
      const size_t number = static_cast<size_t>(&statement - compiled->statements.data()) + 1;
      co_return InSqlFunction(std::move(given).error(), compiled->name, number);
    }
    rows = *std::move(given);
  }
  if (result->is_void || rows.rows.empty()) co_return SqlStatus();
  const bool whole = IsWholeResult(*rows.shape, *result);
  // The body is not always checked when it is created, and its tables may have lost columns since.
  const size_t needed = compiled->gives.is_row ? result->out.size() : 1;
  if (!whole && rows.shape->types.size() < needed) {
    co_return errors::Make("42P13", "return type mismatch in function declared to return " +
                                        FormatType(result->type.id))
        .WithDetail("Final statement returns too few columns.");
  }
  *out = RowBuffer(host->row_storage());
  for (size_t i = 0; i < rows.rows.size(); ++i) {
    CO_ASSIGN_OR_RETURN(Row row, rows.rows.Take(i));
    Slot slot;
    slot.is_row = slot.declared = true;
    slot.shape = result->row;
    if (compiled->gives.is_open) {
      Value record = whole ? Value{rows.shape->types[0], row[0]} : RecordOf(rows.shape, row);
      CO_RETURN_IF_ERROR(out->Add(Row{std::move(record.value)}));
      continue;
    }
    if (!compiled->gives.is_row) {
      const bool are_fields = row.size() > 1 && IsComposite(result->type.id);
      const Value given =
          are_fields ? RecordOf(rows.shape, row) : Value{rows.shape->types[0], row[0]};
      CO_ASSIGN_OR_RETURN(Datum value, plpgsql::Convert(given, result->type, host->settings()));
      if (plpgsql::HasDomain(DeclaredType{result->type}, host->settings())) {
        CO_RETURN_IF_ERROR(
            co_await plpgsql::CheckConverted({given.type}, {result->type}, value, host));
      }
      CO_RETURN_IF_ERROR(out->Add(Row{std::move(value)}));
      continue;
    }
    if (whole) {
      Value value{rows.shape->types[0], std::move(row[0])};
      CO_RETURN_IF_ERROR(co_await plpgsql::AssignChecked(&slot, std::move(value), host));
    } else {
      CO_RETURN_IF_ERROR(plpgsql::AssignRow(&slot, rows.shape, std::move(row), host->settings()));
      if (plpgsql::HasDomain(slot, host->settings())) {
        CO_RETURN_IF_ERROR(co_await plpgsql::CheckConvertedRow(rows.shape->declared, slot.shape,
                                                               &slot.values, host));
      }
    }
    if (slot.is_null() && !result->returns_set) continue;
    if (slot.is_null()) *has_null_rows = true;
    CO_RETURN_IF_ERROR(out->Add(slot.is_null() ? NullRowOf(slot.shape) : std::move(slot.values)));
  }
  co_return SqlStatus();
}

Task<SqlStatus> RoutineRunner::InvokeBody(CompiledRoutine* compiled, Frame* frame,
                                          const TransitionTables* tables, Output* out) {
  RoutineCall host(this, compiled, tables);
  host.HoldArguments(*frame);
  if (out->may_commit) host.AllowTransactionEnd();
  if (compiled->all != nullptr && !compiled->routine.plpgsql) {
    co_return co_await RunStatements(compiled, frame, &host, &out->rows, &out->has_null_rows);
  }
  const plpgsql::ResultSpec* const result = &compiled->result;
  if (!result->is_trigger && MayReturnByName(*result, *frame, &state_.types())) {
    CO_RETURN_IF_ERROR(co_await catalog_.LoadNames());
  }
  Interpreter interpreter(&compiled->function, compiled->name, result, frame, &host);
  {
    running_.push_back(&interpreter);
    const absl::Cleanup leave = [this] { running_.pop_back(); };
    CO_RETURN_IF_ERROR(co_await interpreter.Run());
  }
  out->value = std::move(interpreter.value());
  if (result->is_trigger || result->is_void) {
    // The value of type void is an empty text, not NULL.
    const bool has_value = result->is_void && !result->returns_set && !compiled->routine.procedure;
    if (has_value) CO_RETURN_IF_ERROR(out->rows.Add(Row{Datum::String("")}));
    if (result->out.empty()) co_return SqlStatus();
  }
  if (result->returns_set) {
    out->rows = std::move(interpreter.rows());
    co_return SqlStatus();
  }
  if (!result->out.empty()) {
    Row row;
    for (const int variable : result->out) {
      row.push_back(frame->slots[static_cast<size_t>(variable)].Whole().value);
    }
    CO_RETURN_IF_ERROR(out->rows.Add(std::move(row)));
    co_return SqlStatus();
  }
  if (result->row == nullptr) {
    CO_RETURN_IF_ERROR(out->rows.Add(Row{out->value.value}));
    co_return SqlStatus();
  }
  if (out->value.value.is_null()) co_return SqlStatus();
  Slot slot;
  slot.is_row = slot.declared = true;
  slot.shape = result->row;
  CO_RETURN_IF_ERROR(co_await plpgsql::AssignChecked(&slot, std::move(out->value), &host));
  CO_RETURN_IF_ERROR(out->rows.Add(std::move(slot.values)));
  co_return SqlStatus();
}

// Callers read an output parameter of a table's row type by that table's columns. But it has the
// type record, so a query may have returned any row for it.
static SqlStatus ConvertRowOutputs(const CompiledRoutine& compiled, const FormatSettings& settings,
                                   RowStorage storage, RowBuffer* rows) {
  const std::vector<int>& outputs = compiled.result.out;
  const auto is_row = [&](int place) {
    return compiled.parameters[static_cast<size_t>(place)].row_of != 0;
  };
  if (std::ranges::none_of(outputs, is_row)) return {};
  RowBuffer converted(storage);
  for (size_t i = 0; i < rows->size(); ++i) {
    ASSIGN_OR_RETURN(Row row, rows->Take(i));
    for (size_t column = 0; column < row.size(); ++column) {
      if (!is_row(outputs[column])) continue;
      Slot slot = compiled.parameters[static_cast<size_t>(outputs[column])];
      RETURN_IF_ERROR(plpgsql::Assign(&slot, {slot.type, std::move(row[column])}, settings));
      row[column] = slot.Whole().value;
    }
    RETURN_IF_ERROR(converted.Add(std::move(row)));
  }
  *rows = std::move(converted);
  return {};
}

static bool ReturnsDomain(const CompiledRoutine& compiled) {
  return compiled.result.domain != 0 || std::ranges::any_of(compiled.result.out, [&](int place) {
           return compiled.parameters[static_cast<size_t>(place)].domain != 0;
         });
}

static Task<SqlStatus> CheckResultDomains(const CompiledRoutine* compiled, const RowBuffer* rows,
                                          RoutineCall* host) {
  const plpgsql::ResultSpec& result = compiled->result;
  const DeclaredType type{result.type, result.domain};
  for (size_t next = 0; next < rows->size();) {
    CO_ASSIGN_OR_RETURN(const std::vector<Row> chunk, rows->GetChunk(&next));
    for (const Row& row : chunk) {
      if (result.out.empty()) {
        Datum value = result.row == nullptr ? row[0] : RecordOf(result.row, row).value;
        CO_RETURN_IF_ERROR(co_await host->CheckDomain(type, std::move(value)));
      }
      for (size_t i = 0; i < std::min(result.out.size(), row.size()); ++i) {
        const Slot& output = compiled->parameters[static_cast<size_t>(result.out[i])];
        if (output.domain == 0) continue;
        CO_RETURN_IF_ERROR(co_await host->CheckDomain(output.declared_type(), row[i]));
      }
    }
  }
  // A row that is NULL is not in the buffer.
  if (!rows->empty() || result.returns_set || !compiled->routine.plpgsql) co_return SqlStatus();
  co_return co_await host->CheckDomain(type, Datum::Null());
}

// The function's first change would read the open cursors ahead, and their code would then be
// restricted (ContextScope). Before the function begins, that code has nothing to interfere with.
Task<SqlStatus> RoutineRunner::FinishCursorsBefore(CompiledRoutine* definer) {
  if (!definer->changes_rows.has_value()) {
    definer->changes_rows = ChangesRowsItself(definer->routine);
  }
  if (!*definer->changes_rows) co_return SqlStatus();
  // It counts as a statement of the function, so that a retry of the caller knows of its effects.
  kv::ViewPtr outer = state_.txn().BeginInner();
  ++depth_;
  SqlStatus finished = co_await portals_.FinishCalls(definer->routine.owner);
  --depth_;
  state_.txn().EndInner(std::move(outer));
  if (depth_ > 0) co_return finished;
  SqlStatus handed_over = cursors_.HandOver(finished.has_value());
  co_return finished.has_value() ? handed_over : finished;
}

namespace {

// Even a STABLE function may begin a view, as for pg_current_snapshot(). Its caller has to lock
// rows in the view in which it has read them, or it would overwrite the changes in between.
class CallersView {
 public:
  CallersView(Transaction* txn, bool is_volatile)
      : txn_(*txn), view_(is_volatile || txn->snapshots().keeps_view ? nullptr : txn->view()) {}
  ~CallersView() { txn_.EndInner(std::move(view_)); }
  CallersView(const CallersView&) = delete;

 private:
  Transaction& txn_;
  kv::ViewPtr view_;  // null: its statements restore it, or an outer STABLE function does
};

}  // namespace

Task<SqlStatus> RoutineRunner::InvokeChecked(CompiledRoutine* compiled, Frame* frame,
                                             const TransitionTables* tables, Output* out) {
  SqlStatus run = co_await InvokeBody(compiled, frame, tables, out);
  if (!run.has_value() || !ReturnsDomain(*compiled)) co_return run;
  // The checks may call functions, so they run with the function's role and settings.
  RoutineCall host(this, compiled, nullptr);
  co_return co_await CheckResultDomains(compiled, &out->rows, &host);
}

Task<SqlStatus> RoutineRunner::Invoke(CompiledPtr compiled, Frame* frame,
                                      const TransitionTables* tables, Output* out) {
  if (depth_ >= kDepthMax) co_return TooDeep();
  if (!state_.identity().is_verified()) CO_RETURN_IF_ERROR(co_await state_.identity().Verify());
  const Routine& routine = compiled->routine;
  const bool is_audited = auditor_.enabled() && compiled->all != nullptr;
  if (is_audited) auditor_.NoteCode(routine);
  if (is_audited) CO_RETURN_IF_ERROR(co_await auditor_.RecordCall(compiled->all, routine.oid));
  // A volatile function sees the rows that its caller has changed so far.
  OpenWriters& writers = state_.txn().writers();
  const bool is_volatile = routine.volatility == 'v' && !limits_.apply();
  if (is_volatile && compiled->uses_tables) CO_RETURN_IF_ERROR(co_await writers.Flush());
  std::optional<OpenWriters::Seal> seal;
  if (!is_volatile || compiled->uses_tables) seal.emplace(&writers);
  std::optional<WithoutSnapshot> sees_all_writes;
  if (is_volatile) sees_all_writes.emplace(&state_.txn());
  // The caller's plan does not tell whether this function calls a volatile one.
  const StatementSnapshot snapshot(&state_.txn(), !is_volatile);
  const CallersView callers_view(&state_.txn(), is_volatile);
  const KeepView view(&state_.txn(), !is_volatile);
  if (routine.security_definer && is_volatile && portals_.HasCallsLeft(routine.owner))
    CO_RETURN_IF_ERROR(co_await FinishCursorsBefore(compiled.get()));
  const CallEffects effects(&state_, &portals_);
  const int64_t calls_before = calls_with_effects_;
  Settings::Actor owner;
  if (routine.security_definer || SetsAuditing(routine) || IsConfined(routine, state_.settings())) {
    CO_ASSIGN_OR_RETURN(owner, co_await FindRoutineOwner(&routine, &state_));
  }
  const std::optional<Settings::Actor> actor = ActorFor(routine, owner, state_);
  const bool restricts = actor.has_value() && actor->restricted;
  std::optional<ActingRole> definer;
  if (actor.has_value()) definer.emplace(&state_.settings(), *actor);
  const auto acting_path = state_.function_path();
  const LoadedCatalogPtr catalog = state_.names();
  SetClauses clauses(&state_.settings());
  bool has_path = definer.has_value() && NamesUser(acting_path);
  if (has_path) state_.SetFunctionPath(acting_path->text);
  SqlStatus run;
  for (const auto& [name, value] : routine.settings) {
    if (name == "search_path") {
      state_.SetFunctionPath(value);
      has_path = true;
    } else if (run = SetForRoutine(name, value, owner, &state_, &clauses); !run.has_value()) {
      break;
    }
  }
  if (run.has_value() && !state_.identity().is_verified())
    run = co_await state_.identity().Verify();
  if (!clauses.empty()) state_.RefreshFormat();
  ++depth_;
  committing_ += out->may_commit ? 1 : 0;
  if (run.has_value()) run = co_await InvokeChecked(compiled.get(), frame, tables, out);
  committing_ -= out->may_commit ? 1 : 0;
  if (--depth_ == 0) {
    SqlStatus handed_over = cursors_.HandOver(run.has_value());
    if (run.has_value()) run = std::move(handed_over);
  }
  clauses.Undo();
  // Names print as the caller's path has them.
  const bool other_path = has_path && state_.function_path() != acting_path;
  if (other_path) state_.set_names(catalog);
  definer.reset();  // undoes the settings of a restricted function
  if (!clauses.empty() || other_path || restricts) state_.RefreshFormat();
  SqlStatus left;
  if (has_path || restricts)
    left = LeaveFunctionPath(acting_path, run.has_value() && !restricts, &state_);
  // A trigger belongs to its change, which completes even if the subquery that reads it fails.
  calls_with_effects_ = calls_before + (!compiled->result.is_trigger && effects.Exist() ? 1 : 0);
  co_return left.has_value() ? run : left;
}

Task<SqlResult<RoutineRunner::Output>> RoutineRunner::CallWith(const Expr* call,
                                                               std::vector<Datum> args,
                                                               CompiledPtr* compiled,
                                                               bool may_commit) {
  // The check of a parameter's domain may call the function again before it has begun.
  if (calls_ >= kDepthMax) co_return TooDeep();
  ++calls_;
  const absl::Cleanup end = [this] { --calls_; };
  const DescriptorId id = call->routine.descriptor;
  std::optional<Transaction::InPresent> present;
  if (state_.txn().is_historical()) {
    CO_ASSIGN_OR_RETURN(const bool needs_present, co_await NeedsPresent(id, call->routine.oid));
    if (needs_present) present.emplace(&state_.txn());
  }
  CO_ASSIGN_OR_RETURN(*compiled, co_await Find(id, call->routine.oid, nullptr));
  CO_RETURN_IF_ERROR(CheckMayRunGivenSql(*(*compiled)->all, state_.settings()));
  *compiled = InstanceFor(*compiled, call->args, state_.format());
  const Routine& routine = (*compiled)->routine;
  Frame frame;
  frame.function = &(*compiled)->function;
  frame.slots = (*compiled)->parameters;
  CO_ASSIGN_OR_RETURN(frame.collation, DeriveCollation(call->args));
  size_t next = 0;
  for (size_t i = 0; i < routine.parameters.size(); ++i) {
    Slot& slot = frame.slots[i];
    const bool output = !IsInput(routine, routine.parameters[i]);
    if (IsPolymorphic(slot.type.id)) {
      const Type type{output ? call->type.id : call->args[next]->type.id};
      slot = SlotFor(type, CompositeFields(type, state_.format()));
    }
    slot.Collate(frame.collation);
    if (output || next >= args.size()) continue;
    Value value{call->args[next]->type, std::move(args[next])};
    const bool is_checked = call->args[next]->domain == slot.domain;
    ++next;
    if (routine.parameters[i].mode == 'o') continue;
    CO_RETURN_IF_ERROR(plpgsql::Assign(&slot, std::move(value), state_.format()));
    if (slot.domain == 0 || is_checked) continue;
    RoutineCall host(this, compiled->get(), nullptr);
    SqlStatus checked = co_await host.CheckDomain(slot.declared_type(), slot.Whole().value);
    CO_RETURN_IF_ERROR(checked);
  }
  frame.slots.resize((*compiled)->function.variables.size());
  Slot& found = frame.slots[static_cast<size_t>((*compiled)->function.found)];
  found.type = Type{TypeId::kBool};
  Output out;
  out.may_commit = may_commit;
  SqlStatus run = co_await Invoke(*compiled, &frame, nullptr, &out);
  CO_RETURN_IF_ERROR(run);
  CO_RETURN_IF_ERROR(ConvertRowOutputs(**compiled, state_.format(), row_storage(), &out.rows));
  co_return out;
}

Task<SqlResult<Datum>> RoutineRunner::Call(const Expr* call, std::vector<Datum> args) {
  const uint32_t oid = call->routine.oid;
  if (oid == kPolicyCall || oid == kPresentPolicyCall || oid == kFoldCall) {
    if (depth_ >= kDepthMax) co_return TooDeep();
    std::optional<Transaction::InPresent> present;
    if (oid == kPresentPolicyCall) present.emplace(&state_.txn());
    CompiledRoutine stable;
    stable.routine.volatility = 's';
    RoutineCall host(this, &stable, nullptr);
    ++depth_;
    SqlResult<Datum> value = co_await helpers_.Run(&host, call, std::move(args));
    --depth_;
    co_return value;
  }
  CompiledPtr compiled;
  CO_ASSIGN_OR_RETURN(Output out, co_await CallWith(call, std::move(args), &compiled));
  if (out.rows.empty()) co_return Datum::Null();
  CO_ASSIGN_OR_RETURN(Row row, out.rows.Take(0));
  if (compiled->result.row == nullptr) co_return std::move(row[0]);
  co_return RecordOf(compiled->result.row, std::move(row)).value;
}

// Returns the fields of a record, converted to the types that the caller has named.
static SqlResult<Row> FieldsAs(const std::vector<Type>& types, const Datum& value,
                               const FormatSettings& settings) {
  Row fields(types.size());
  if (value.is_null()) return fields;
  const RecordValue& record = value.as_record();
  if (record.types.size() != types.size()) {
    return errors::DatatypeMismatch(
        "function return row and query-specified return row do not match");
  }
  for (size_t i = 0; i < types.size(); ++i) {
    ASSIGN_OR_RETURN(fields[i],
                     plpgsql::Convert({record.types[i], record.values[i]}, types[i], settings));
  }
  return fields;
}

Task<SqlResult<RowBuffer>> RoutineRunner::CallRows(const Expr* call, std::vector<Datum> args,
                                                   bool as_columns) {
  // Who names the columns of a record gives their types behind the arguments.
  const Datum columns = args.empty() ? Datum() : args.back();
  CompiledPtr compiled;
  CO_ASSIGN_OR_RETURN(Output out, co_await CallWith(call, std::move(args), &compiled));
  const ShapePtr& shape = compiled->result.row;
  const bool is_open = compiled->gives.is_open;
  if (out.rows.empty() && !compiled->result.returns_set) {
    if (compiled->result.is_void) {
      CO_RETURN_IF_ERROR(out.rows.Add(Row(1)));
    } else if (as_columns) {
      CO_RETURN_IF_ERROR(out.rows.Add(Row(shape == nullptr ? 1 : shape->types.size())));
    }
  }
  const bool converts = is_open ? as_columns : !as_columns && shape != nullptr;
  if (!converts && !out.has_null_rows) co_return std::move(out.rows);
  RowBuffer converted(row_storage());
  for (size_t i = 0; i < out.rows.size(); ++i) {
    CO_ASSIGN_OR_RETURN(Row row, out.rows.Take(i));
    if (is_open) {
      CO_ASSIGN_OR_RETURN(row, FieldsAs(columns.as_record().types, row[0], state_.format()));
    } else if (as_columns) {
      row.resize(shape->types.size());
    } else {
      row = Row{RecordOf(shape, std::move(row)).value};
    }
    CO_RETURN_IF_ERROR(converted.Add(std::move(row)));
  }
  co_return converted;
}

Task<SqlStatus> RoutineRunner::RunAs(DescriptorId owner, Purpose purpose,
                                     std::function<Task<SqlStatus>()> work) {
  const Settings& settings = state_.settings();
  if (purpose == Purpose::kRemoval && !settings.user().superuser) {
    const RemovalLimits outer = limits_;
    const absl::Cleanup restore = [&] { limits_ = outer; };
    if (owner != settings.user().id || owner != settings.login_id()) limits_.owner = owner;
    co_return co_await work();
  }
  const absl::Cleanup restore_depth = [this, outer = trigger_depth_] { trigger_depth_ = outer; };
  if (purpose == Purpose::kCascade) ++trigger_depth_;
  const bool is_maintenance = purpose != Purpose::kCascade && purpose != Purpose::kAfterCascade;
  // After SET ROLE to the owner, the owner's code could still return to the role that logged in.
  if (owner == settings.user().id && (!is_maintenance || owner == settings.login_id())) {
    co_return co_await work();
  }
  CO_ASSIGN_OR_RETURN(Settings::Actor actor, co_await state_.identity().FindActor(owner));
  actor.restricted = is_maintenance;
  bool keeps_path = !is_maintenance || settings.user().superuser || owner == settings.user().id;
  if (!keeps_path) {
    CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await state_.identity().LoadRoles());
    keeps_path = HasPowerOfOwner(*roles, settings.user().id, owner, state_.database().id);
  }
  std::optional<ActingRole> acting(std::in_place, &state_.settings(), std::move(actor));
  const std::optional<FunctionPath> path = state_.function_path();
  if (!keeps_path) state_.SetFunctionPath("pg_catalog, pg_temp");
  SqlStatus done = co_await work();
  if (!is_maintenance) co_return done;
  state_.function_path() = path;
  acting.reset();  // undoes the other settings
  state_.RefreshFormat();
  co_return done;
}

const Expr* ProcedureCall(const PhysicalNode& node) {
  if (node.kind == PhysicalKind::kFunctionScan)
    return As<FunctionScanNode>(node).calls[0].call.get();
  return node.inputs.empty() ? nullptr : ProcedureCall(*node.inputs[0]);
}

Task<SqlResult<bool>> RoutineRunner::MayCommit(const Expr* call) {
  CO_ASSIGN_OR_RETURN(const CompiledPtr compiled,
                      co_await Find(call->routine.descriptor, call->routine.oid, nullptr));
  if (!compiled->may_commit.has_value())
    compiled->may_commit = MayEndTransaction(compiled->routine);
  co_return *compiled->may_commit;
}

Task<SqlResult<std::vector<Row>>> RoutineRunner::RunProcedure(const Expr* call,
                                                              std::vector<Datum> args) {
  CompiledPtr compiled;
  CO_ASSIGN_OR_RETURN(Output out,
                      co_await CallWith(call, std::move(args), &compiled, /*may_commit=*/true));
  co_return out.rows.Take(0, out.rows.size());
}

Task<SqlStatus> RoutineRunner::RunBlock(const ast::DoStatement* block, bool may_commit) {
  if (block->language != "plpgsql") {
    co_return errors::FeatureNotSupported("language \"" + block->language +
                                          "\" does not support inline code execution");
  }
  auto compiled = std::make_shared<CompiledRoutine>();
  compiled->name = "inline_code_block";
  SqlResult<plpgsql::Function> parsed =
      plpgsql::Parse(block->source, {.name = "", .returns_value = false});
  SqlStatus checked = parsed.has_value() ? plpgsql::CheckSql(*parsed) : parsed.error();
  if (!checked.has_value()) {
    SqlError error = std::move(checked).error();
    const bool placed = error.position > 0 && block->source_position > 0;
    error.position = placed ? error.position + block->source_position - 1 : 0;
    co_return error;
  }
  compiled->function = *std::move(parsed);
  compiled->result.returns_value = false;
  compiled->result.is_void = true;
  Frame frame;
  frame.function = &compiled->function;
  frame.slots.resize(compiled->function.variables.size());
  frame.slots[static_cast<size_t>(compiled->function.found)].type = Type{TypeId::kBool};
  Output out;
  out.may_commit = may_commit;
  co_return co_await Invoke(std::move(compiled), &frame, nullptr, &out);
}

}  // namespace steno::sql
