#include "sql/routines/routine_call.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/ascii.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/expr/object_names.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/objects/field_layout.h"
#include "sql/exec/operators.h"
#include "sql/parser/parser.h"
#include "sql/plpgsql/assign_part.h"
#include "sql/routines/row_collector.h"
#include "sql/routines/table_use.h"
#include "sql/session/plans/current_of.h"
#include "sql/session/state/statement_snapshot.h"
#include "sql/settings/settings_table.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {
namespace {

using plpgsql::Frame;
using plpgsql::Rows;
using plpgsql::Slot;
using plpgsql::Sql;
using plpgsql::Value;

// Returns NULL if there are no rows.
SqlResult<Datum> TakeFirstValue(RowBuffer* rows) {
  if (rows->empty()) return Datum();
  ASSIGN_OR_RETURN(Row row, rows->Take(0));
  return std::move(row[0]);
}

// The expression that is all of the plan; null: it is to be run.
ExprPtr OnlyExpression(const PlannedStatement& plan) {
  // Names of relations and types that stand in it have to be proven, which running it does.
  const bool proven = !plan.needs_system_catalog || plan.dependencies.empty();
  const bool plain = plan.init_plans.empty() && plan.ctes.empty() && plan.exec_params == 0 &&
                     proven && plan.server_topics == 0 && plan.columns.size() == 1;
  // Open cursors must not see a change, which only a statement takes care of.
  if (!plain || plan.changes_large_objects) return nullptr;
  const PhysicalNode* node = plan.root.get();
  if (node->kind == PhysicalKind::kProject) {
    const auto& project = As<ProjectNode>(*node);
    const PhysicalNode& input = *project.inputs[0];
    const bool one = input.kind == PhysicalKind::kValues && input.types.empty() &&
                     As<ValuesNode>(input).rows.size() == 1;
    return one ? project.exprs[0] : ExprPtr();
  }
  if (node->kind != PhysicalKind::kValues) return nullptr;
  const auto& values = As<ValuesNode>(*node);
  return values.rows.size() == 1 ? values.rows[0][0] : ExprPtr();
}

// A plan is made again after the transaction's own changes, so those do not outdate the routine.
void AddUses(const PlannedStatement& plan, SchemaUses* uses) {
  const auto is_own = [](const Dependency& use) { return use.version.empty(); };
  if (plan.dependencies.empty() || std::ranges::any_of(plan.dependencies, is_own)) return;
  uses->Add(plan.dependencies, plan.name_guards);
}

// An error in the text of a piece tells where in it; another one, in which statement.
SqlError Placed(SqlError error, const std::string& text, int shift, bool is_expression) {
  if (error.position > shift) {
    error.inner_position = error.position - shift;
    error.inner_query = text;
    error.position = 0;
  } else if (!is_expression) {
    error.position = 0;
    error.context += (error.context.empty() ? "" : "\n") + ("SQL statement \"" + text + "\"");
  }
  return error;
}

// Whether printing the variable takes the names of the catalog.
bool HasObjectIds(const Slot& slot, const OwnTypes* own) {
  const auto holds = [own](const Type& type) { return HoldsObjectIds(type.id, own); };
  if (!slot.is_row) return holds(slot.type);
  return slot.shape != nullptr && std::ranges::any_of(slot.shape->types, holds);
}

// Whether a value of the type may be, or contain, the name or the OID of an object.
bool MayHoldName(const Type& type) {
  const TypeId id = IsTrueArray(type.id) ? ElementOf(type.id) : type.id;
  return id == TypeId::kUnknown || id == TypeId::kOid || IsStringType(id) || IsRowType(id);
}

// The columns that clients get have only base types.
void DeclareColumns(const PlannedStatement& plan, Rows* rows) {
  const auto declares = [](const OutputColumn& one) {
    return one.domain != 0 || one.collation != 0;
  };
  if (rows->shape == nullptr || rows->shape->types.size() != plan.columns.size() ||
      std::ranges::none_of(plan.columns, declares)) {
    return;
  }
  std::vector<DeclaredType> types;
  types.reserve(plan.columns.size());
  for (const OutputColumn& column : plan.columns)
    types.push_back({rows->shape->types[types.size()], column.domain, column.collation});
  rows->shape = plpgsql::RowShape::OfDeclared(rows->shape->names, std::move(types));
}

// For how long a statement changes the part of the session that no UndoableState::Checkpoint has.
enum class SessionEffect : uint8_t { kNone, kInTransaction, kLasting };

SessionEffect EffectOnCursor(const std::string& name, const RoutineCursors& cursors) {
  if (cursors.IsHeld(name)) return SessionEffect::kLasting;
  return cursors.IsOfThisStatement(name) ? SessionEffect::kNone : SessionEffect::kInTransaction;
}

SessionEffect SessionEffectOf(const ast::Statement& statement, const RoutineCursors& cursors) {
  using Kind = ast::StatementKind;
  switch (statement.kind) {
    case Kind::kPrepare:
    case Kind::kDeallocate:
    case Kind::kDiscard:
      return SessionEffect::kLasting;
    case Kind::kDeclareCursor:
      return SessionEffect::kInTransaction;
    case Kind::kFetch:
      return EffectOnCursor(ast::As<ast::FetchStatement>(statement).cursor, cursors);
    case Kind::kCloseCursor: {
      const std::string& name = ast::As<ast::CloseCursorStatement>(statement).name;
      return name.empty() ? SessionEffect::kLasting : EffectOnCursor(name, cursors);
    }
    default:
      return SessionEffect::kNone;
  }
}

constexpr std::string_view kSelect = "SELECT ";

// The variables of a statement belong to another call again when this one is done with it.
class Using {
 public:
  Using(FunctionVariables* variables, const Frame* frame, const TransitionTables* tables)
      : variables_(*variables), frame_(variables->Use(frame)), tables_(variables->Show(tables)) {}
  ~Using() {
    variables_.Use(frame_);
    variables_.Show(tables_);
  }
  Using(const Using&) = delete;

 private:
  FunctionVariables& variables_;
  const Frame* const frame_;
  const TransitionTables* const tables_;
};

}  // namespace

RoutineCall::RoutineCall(RoutineRunner* runner, CompiledRoutine* compiled,
                         const TransitionTables* tables)
    : runner_(*runner),
      state_(runner->state_),
      catalog_(runner->catalog_),
      compiled_(*compiled),
      tables_(tables),
      held_(compiled->declared_types),
      outer_types_(std::exchange(runner->innermost_types_, &held_)) {
  memory_.DrawOn(state_.services().memory);
  // The function may have been compiled for newer types than those of the values that it gets.
  if (outer_types_ != nullptr && !held_.empty()) outer_types_->Compare(held_);
}

void RoutineCall::HoldArguments(const Frame& frame) {
  for (const Slot& slot : frame.slots) {
    if (!IsOwnType(slot.type.id)) continue;
    held_.Add(slot.type.id, [this](DescriptorId id) { return state_.types().FindDescriptor(id); });
  }
}

SqlStatus RoutineCall::CheckTypes(const Rows& rows) {
  if (rows.types == nullptr) return {};
  HeldTypes made_for;
  for (const Type& type : rows.shape->types) made_for.AddResult(type, *rows.types);
  // Within one transaction, the cursor's version counts until a later statement sees another.
  for (const NamedType& one : *rows.types) made_for.Compare(state_.types().FindDescriptor(one.id));
  RETURN_IF_ERROR(made_for.Check(*rows.shape));
  held_.Add(made_for);
  return {};
}

Task<SqlStatus> RoutineCall::CompareTypes(const PreparedStatement* statement) {
  const PlanPtr plan = statement->plan;
  if (plan == nullptr) co_return SqlStatus();
  for (const NamedType& one : statement->types) held_.Compare(one.type);
  const HeldTypes::Relations relations = held_.ListUncompared(plan->dependencies);
  for (const Dependency& used : relations) {
    CO_ASSIGN_OR_RETURN(
        const CatalogView::Loaded loaded,
        co_await state_.txn().catalog()->LoadRelation(state_.txn().BeginKvIfNeeded(), used.id));
    if (loaded.relation.has_value()) held_.Compare(*loaded.relation, loaded.version);
  }
  co_return SqlStatus();
}

SqlStatus RoutineCall::CheckInputs(const std::vector<Value>& inputs) const {
  for (const Value& input : inputs) RETURN_IF_ERROR(held_.Check(input));
  return {};
}

SqlStatus RoutineCall::CheckMayRun(const ast::Statement& statement) const {
  using Kind = ast::StatementKind;
  if (statement.kind == Kind::kTransaction) {
    return errors::FeatureNotSupported("cannot begin/end transactions in PL/pgSQL")
        .WithHint("Use a BEGIN block with an EXCEPTION clause instead.");
  }
  if (statement.kind == Kind::kCopy) {
    const auto& copy = ast::As<ast::CopyStatement>(statement);
    if (copy.endpoint == ast::CopyStatement::Endpoint::kStdio) {
      return errors::FeatureNotSupported("cannot COPY to/from client in PL/pgSQL");
    }
  }
  const bool reads = statement.kind == Kind::kSelect || statement.kind == Kind::kShow ||
                     statement.kind == Kind::kExplain || statement.kind == Kind::kFetch ||
                     statement.kind == Kind::kCloseCursor;
  if (is_volatile() || (reads && !MayChangeRows(statement))) return {};
  std::string verb = statement.kind == Kind::kInsert    ? "INSERT"
                     : statement.kind == Kind::kUpdate  ? "UPDATE"
                     : statement.kind == Kind::kDelete  ? "DELETE"
                     : statement.kind == Kind::kSelect  ? "SELECT"
                     : statement.kind == Kind::kExplain ? "EXPLAIN"
                                                        : "this statement";
  return errors::FeatureNotSupported(verb + " is not allowed in a non-volatile function");
}

SqlResult<RoutineCall::Piece*> RoutineCall::Prepare(const Sql& sql) {
  Piece& piece = compiled_.pieces[sql.id];
  if (piece.statement != nullptr) return &piece;
  auto statement = std::make_shared<PreparedStatement>();
  const std::string text = sql.is_expression ? std::string(kSelect) + sql.text : sql.text;
  statement->source = std::make_shared<const std::string>(text);
  statement->memory.DrawOn(state_.services().memory);
  if (const auto opened = compiled_.opened.find(sql.id); opened != compiled_.opened.end()) {
    RETURN_IF_ERROR(CheckMayRun(*opened->second));
    statement->parsed = {std::move(compiled_.opened.extract(opened).mapped()), 0, text.size()};
  } else {
    ASSIGN_OR_RETURN(std::vector<ParsedStatement> parsed, ParseWithin(&statement->memory, text));
    if (parsed.size() != 1) return errors::SyntaxError("syntax error at end of input", 0);
    statement->parsed = std::move(parsed[0]);
    RETURN_IF_ERROR(CheckMayRun(*statement->parsed.statement));
  }
  statement->takes_parameters = false;
  using Conflict = VariableNames::Conflict;
  std::string& conflict = compiled_.function.conflict;
  if (conflict.empty()) {
    conflict = absl::AsciiStrToLower(
        state_.settings().Show("plpgsql.variable_conflict").value_or("error"));
  }
  piece.variables =
      std::make_unique<FunctionVariables>(&compiled_.function, sql.scope,
                                          conflict == "use_column"     ? Conflict::kColumn
                                          : conflict == "use_variable" ? Conflict::kVariable
                                                                       : Conflict::kError);
  statement->variables = piece.variables.get();
  piece.statement = std::move(statement);
  return &piece;
}

Task<SqlResult<Rows>> RoutineCall::RunStatement(PreparedPtr statement,
                                                std::vector<Datum> parameters, int64_t most) {
  // A statement that is run again would undo its caller's rows along with its own.
  const OpenWriters::Seal seal(&state_.txn().writers());
  RowCollector collector(row_storage(), state_.notices().client());
  ResultBuffer out(&collector, /*simple=*/true);
  Portal portal;
  StatementCall call;
  call.statement = statement;
  call.parameters = std::move(parameters);
  call.out = &out;
  call.alone = false;
  const bool planned = IsPlanned(*statement->statement());
  using Kind = ast::StatementKind;
  const Kind kind = statement->statement()->kind;
  CO_RETURN_IF_ERROR(runner_.limits_.CheckStatement(planned && kind == Kind::kSelect));
  const bool changes = kind == Kind::kInsert || kind == Kind::kUpdate || kind == Kind::kDelete ||
                       kind == Kind::kMerge;
  // Not through EXECUTE, whose statements take parameters.
  call.may_commit =
      may_commit_ && !statement->takes_parameters && (kind == Kind::kCall || kind == Kind::kDo);
  // What changes rows changes all of them, whoever looks at how many.
  if (planned && most > 0 && !changes && !call.may_commit) {
    portal.statement = statement;
    call.portal = &portal;
    call.max_rows = most;
  }
  // What lets the caller call this holds for the whole transaction: planning the statement again
  // would not mend it.
  if (SessionTxn* const kv = state_.txn().kv()) kv->RelyOnGuards();
  // At READ COMMITTED a volatile function sees what has committed meanwhile.
  kv::ViewPtr outer = is_volatile() ? state_.txn().BeginInner() : nullptr;
  if (call.may_commit) outer = nullptr;  // its transaction may end
  const SessionEffect effect = SessionEffectOf(*statement->statement(), runner_.cursors_);
  Outcome outcome = co_await runner_.statements_.RunNested(&call);
  if (outcome.has_value() && effect != SessionEffect::kNone) {
    state_.txn().effects().NoteSessionChange(effect == SessionEffect::kLasting);
  }
  state_.txn().EndInner(std::move(outer));
  if (!planned) catalog_.Unload();
  const bool taken = co_await out.Flush();
  if (!collector.status.has_value()) co_return collector.status.error();
  CO_RETURN_IF_ERROR(outcome);
  if (!taken) co_return errors::Internal("rows of a statement in a function were lost");
  if (planned && statement->plan != nullptr && statement->plan->returns_rows) {
    // Also where there are none.
    if (!collector.rows.returns_rows) collector.OnColumns(statement->columns);
    DeclareColumns(*statement->plan, &collector.rows);
  }
  if (!held_.empty()) CO_RETURN_IF_ERROR(co_await CompareTypes(statement.get()));
  if (const plpgsql::ShapePtr& shape = collector.rows.shape; shape != nullptr) {
    for (const Type& type : shape->types) held_.AddResult(type, statement->types);
    if (held_.has_moved()) CO_RETURN_IF_ERROR(held_.Check(*shape));
  }
  // Rows of a loop or a cursor are converted after later statements, which may change the path.
  const bool may_give_names = collector.rows.shape != nullptr
                                  ? std::ranges::any_of(collector.rows.shape->types, MayHoldName)
                                  : kind == Kind::kSet || kind == Kind::kReset;
  if (may_give_names && MayReadNames()) CO_RETURN_IF_ERROR(co_await catalog_.LoadNames());
  collector.rows.plan = statement->plan;
  if (!statement->types.empty() && collector.rows.returns_rows && most == 0)
    collector.rows.types = std::make_shared<const std::vector<NamedType>>(statement->types);
  collector.rows.changes = changes;
  collector.rows.savepoints = state_.txn().savepoints().depth();
  if (runner_.committing_ > 0 && most == 0)
    runner_.cursors_.WatchRollback(*statement->statement(), &collector.rows);
  if (*outcome == ExecuteOutcome::kSuspended)
    collector.rows.affected = static_cast<int64_t>(collector.rows.rows.size());
  co_return std::move(collector.rows);
}

Task<SqlResult<Rows>> RoutineCall::Run(const Sql* sql, Frame* frame, int64_t most) {
  frame_ = frame;
  SqlResult<Piece*> piece = Prepare(*sql);
  if (!piece.has_value()) co_return Placed(piece.error(), sql->text, 0, sql->is_expression);
  FunctionVariables* const variables = (*piece)->variables.get();
  const PreparedPtr statement = (*piece)->statement;
  const Using using_frame(variables, frame, tables_);
  if (statement->plan != nullptr && !variables->Holds()) statement->plan = nullptr;
  statement->described = false;
  const std::string* const cursor = CursorOf(*statement->statement());
  const int variable = cursor == nullptr ? -1 : compiled_.function.Find(sql->scope, *cursor);
  const bool lent = variable >= 0;
  if (lent)
    CO_RETURN_IF_ERROR(runner_.cursors_.Lend(*cursor, frame->slots[static_cast<size_t>(variable)]));
  SqlResult<Rows> rows = co_await RunStatement(statement, {}, most);
  if (lent) runner_.cursors_.TakeBack(*cursor);
  if (!rows.has_value()) co_return Placed(std::move(rows).error(), sql->text, 0, false);
  if (held_.has_moved()) CO_RETURN_IF_ERROR(CheckInputs(variables->Inputs()));
  const bool calls = statement->statement()->kind == ast::StatementKind::kCall;
  if (calls && rows->returns_rows) {
    CO_ASSIGN_OR_RETURN(rows->outputs, co_await OutputsOf(statement->plan));
  }
  co_return rows;
}

Task<SqlResult<std::vector<Rows::Output>>> RoutineCall::OutputsOf(PlanPtr plan) {
  const Expr* const call = plan == nullptr ? nullptr : ProcedureCall(*plan->root);
  if (call == nullptr || !IsRoutineCall(*call)) {
    co_return errors::Internal("a CALL that calls no procedure");
  }
  CO_ASSIGN_OR_RETURN(const CompiledPtr called,
                      co_await runner_.Find(call->routine.descriptor, call->routine.oid, nullptr));
  std::vector<Rows::Output> outputs;
  const std::vector<Routine::Parameter>& parameters = called->routine.parameters;
  for (size_t i = 0; i < parameters.size(); ++i) {
    const bool given = parameters[i].mode == 'o' || parameters[i].mode == 'b';
    if (given) outputs.push_back({parameters[i].name, i});
  }
  co_return outputs;
}

Task<SqlResult<Lookups>> RoutineCall::LoadLookupsOf(ExprPtr expression) {
  LookupNeeds needs = LookupsOf(*expression);
  needs.topics = static_cast<ServerTopics>(needs.topics & ~kSettledTopic);
  if (needs.empty()) co_return Lookups();
  state_.txn().BeginKvIfNeeded();
  state_.txn().UseView();
  co_return co_await catalog_.LoadLookups(needs);
}

Task<SqlResult<Value>> RoutineCall::EvaluateAlone(ExprPtr expression, std::vector<Datum> parameters,
                                                  Lookups lookups) {
  CO_RETURN_IF_ERROR(runner_.limits_.Check(*expression));
  EvalContext eval = state_.NewEval();
  eval.parameters = std::move(parameters);
  lookups.AttachTo(&eval);
  const Awaited awaited = Awaited::By({expression});
  Value value{expression->type, Datum()};
  if (awaited.nothing()) {
    CO_ASSIGN_OR_RETURN(value.value, EvaluateConstant(*expression, eval));
  } else {
    ExecContext context;
    context.eval = &eval;
    state_.PrepareExec(&context);
    std::function<SqlStatus()> compute = [&]() -> SqlStatus {
      ASSIGN_OR_RETURN(value.value, EvaluateConstant(*expression, eval));
      return {};
    };
    SqlStatus computed = co_await ComputeAwaited(&context, awaited, 1, std::move(compute));
    CO_RETURN_IF_ERROR(computed);
  }
  if (eval.sleep_micros > 0) {
    SqlStatus paused = co_await state_.Pause(eval.sleep_micros);
    CO_RETURN_IF_ERROR(paused);
  }
  co_return value;
}

bool RoutineCall::IsUnchecked(const PlannedStatement& plan) const {
  return OnlyExpression(plan) != nullptr &&
         !runner_.checks_.AreChecked(plan.dependencies, plan.name_guards);
}

bool RoutineCall::MayReadNames() const {
  const OwnTypes* const own = &state_.types();
  const auto holds = [own](const Type& type) { return HoldsObjectIds(type.id, own); };
  const plpgsql::ResultSpec& result = compiled_.result;
  if (holds(result.type)) return true;
  if (result.row != nullptr && std::ranges::any_of(result.row->types, holds)) return true;
  return frame_ != nullptr && std::ranges::any_of(frame_->slots, [own](const Slot& slot) {
           return HasObjectIds(slot, own);
         });
}

Task<SqlResult<Value>> RoutineCall::WithNames(Task<SqlResult<Value>> evaluation) {
  CO_ASSIGN_OR_RETURN(Value value, co_await evaluation);
  if (MayHoldName(value.type)) {
    state_.txn().BeginKvIfNeeded();
    state_.txn().UseView();
    CO_RETURN_IF_ERROR(co_await catalog_.LoadNames());
  }
  co_return value;
}

Task<SqlResult<Value>> RoutineCall::Evaluate(const Sql* sql, Frame* frame) {
  frame_ = frame;
  const int variable = OnlyVariable(compiled_.function, *sql);
  Task<SqlResult<Value>> evaluation =
      variable >= 0 ? EvaluateVariable(&frame->slots[static_cast<size_t>(variable)])
                    : EvaluateExpression(sql, frame);
  if (MayReadNames()) return WithNames(std::move(evaluation));
  return evaluation;
}

Task<SqlResult<Value>> RoutineCall::EvaluateVariable(const Slot* slot) {
  if (HoldsSearchNames(slot->type.id))
    CO_RETURN_IF_ERROR(co_await catalog_.LoadNamesFor(std::vector(1, slot->type)));
  if (HasObjectIds(*slot, &state_.types())) {
    state_.txn().BeginKvIfNeeded();
    state_.txn().UseView();
    CO_RETURN_IF_ERROR(co_await catalog_.LoadNames());
  }
  if (held_.has_moved()) CO_RETURN_IF_ERROR(held_.Check(slot->Whole()));
  co_return slot->Whole();
}

static SqlResult<Value> OnlyValueOf(const std::string& query, Rows* rows) {
  if (rows->shape->types.size() != 1) {
    return errors::SyntaxError("query \"" + query + "\" returned " +
                                   std::to_string(rows->shape->types.size()) + " columns",
                               0);
  }
  if (rows->rows.size() > 1) {
    return errors::Make(sqlstate::kCardinalityViolation,
                        "query \"" + query + "\" returned more than one row");
  }
  ASSIGN_OR_RETURN(Datum value, TakeFirstValue(&rows->rows));
  return Value{.type = rows->shape->types[0],
               .value = std::move(value),
               .domain = rows->shape->declared[0].domain};
}

Task<SqlResult<Value>> RoutineCall::EvaluateExpression(const Sql* sql, Frame* frame) {
  const auto shift = static_cast<int>(kSelect.size());
  SqlResult<Piece*> piece = Prepare(*sql);
  if (!piece.has_value()) co_return Placed(piece.error(), sql->text, shift, true);
  FunctionVariables* const variables = (*piece)->variables.get();
  const PreparedPtr statement = (*piece)->statement;
  const Using using_frame(variables, frame, tables_);
  if (statement->plan != nullptr && !variables->Holds()) statement->plan = nullptr;
  statement->described = false;
  SqlStatus planned = co_await runner_.planner_.EnsurePlan(statement.get());
  if (planned.has_value() && IsUnchecked(*statement->plan)) {
    planned = co_await runner_.checks_.RenewPlan(statement.get());
  }
  if (!planned.has_value()) co_return Placed(planned.error(), sql->text, shift, true);
  const PlanPtr plan = statement->plan;
  // The caller's rows were not written for a function that only computes, but its STABLE functions
  // have to see them. The condition of a trigger, whose id is negative, is no part of the function.
  const bool sees_writes = is_volatile() && !runner_.limits_.apply();
  if (sees_writes && !compiled_.uses_tables && plan->calls_non_volatile && sql->id >= 0) {
    CO_RETURN_IF_ERROR(co_await state_.txn().writers().Flush());
    // The constraints of those rows may have called this function, with other types.
    if (statement->plan != plan) co_return co_await EvaluateExpression(sql, frame);
  }
  // Only a statement finds out whether the plan or a value is outdated.
  const bool fits =
      statement->types.empty() ||
      CheckValuesFit(variables->Values(), variables->Types(), statement->types).has_value();
  if (const ExprPtr expression = fits ? OnlyExpression(*plan) : nullptr) {
    AddUses(*plan, &compiled_.uses);
    for (const NamedType& one : statement->types) held_.Compare(one.type);
    held_.AddResult(expression->type, statement->types);
    Lookups lookups;
    if (plan->needs_system_catalog) {
      state_.txn().BeginKvIfNeeded();
      state_.txn().UseView();
      CO_ASSIGN_OR_RETURN(lookups.catalog, co_await catalog_.LoadNames());
    }
    const StatementSnapshot snapshot(&state_.txn(), plan->needs_snapshot);
    // Like a statement, it shows its STABLE functions what has committed meanwhile. The condition
    // of a trigger, whose id is negative, belongs to the statement that changes the row.
    const bool sees_more = state_.txn().looks_again() && is_volatile() && sql->id >= 0 &&
                           Awaited::By({expression}).routines;
    kv::ViewPtr outer = sees_more ? state_.txn().BeginInner() : nullptr;
    Slot* const grown = held_.has_moved()
                            ? nullptr
                            : variables->ArrayAppendedTo(*sql, *expression, frame, settings());
    SqlResult<Value> value = co_await EvaluateAlone(
        grown == nullptr ? expression : expression->args[1], variables->Values(), lookups);
    state_.txn().EndInner(std::move(outer));
    if (value.has_value() && grown != nullptr) value = plpgsql::AppendElement(grown, value->value);
    if (!value.has_value()) co_return Placed(std::move(value).error(), sql->text, shift, true);
    value->domain = plan->columns[0].domain;
    if (held_.has_moved()) CO_RETURN_IF_ERROR(held_.Check(*value));
    if (held_.has_moved()) CO_RETURN_IF_ERROR(CheckInputs(variables->Inputs()));
    co_return value;
  }
  // The functions of a statement cannot have the rows written that a trigger's condition follows.
  if (sql->id < 0 && plan->has_side_effects)
    CO_RETURN_IF_ERROR(co_await state_.txn().writers().Flush());
  constexpr int64_t kDecisive = 2;
  SqlResult<Rows> rows = co_await RunStatement(statement, {}, kDecisive);
  if (!rows.has_value()) co_return Placed(std::move(rows).error(), sql->text, shift, true);
  if (held_.has_moved()) CO_RETURN_IF_ERROR(CheckInputs(variables->Inputs()));
  co_return OnlyValueOf(sql->text, &*rows);
}

Task<SqlResult<Datum>> RoutineCall::EvaluateQuery(PreparedPtr query,
                                                  std::vector<Datum> parameters) {
  query->described = false;
  CO_RETURN_IF_ERROR(co_await runner_.planner_.EnsurePlan(query.get()));
  if (IsUnchecked(*query->plan)) {
    CO_RETURN_IF_ERROR(co_await runner_.checks_.RenewPlan(query.get()));
  }
  ExprPtr expression = query->plan->needs_system_catalog ? nullptr : OnlyExpression(*query->plan);
  if (expression != nullptr) {
    const StatementSnapshot snapshot(&state_.txn(), query->plan->needs_snapshot);
    CO_ASSIGN_OR_RETURN(Value value, co_await EvaluateAlone(std::move(expression),
                                                            std::move(parameters), Lookups()));
    co_return std::move(value.value);
  }
  CO_ASSIGN_OR_RETURN(Rows rows, co_await RunStatement(std::move(query), std::move(parameters), 1));
  co_return TakeFirstValue(&rows.rows);
}

Task<SqlStatus> RoutineCall::EndTransaction(bool commit, bool chain) {
  if (!may_commit_) co_return errors::Make("2D000", "invalid transaction termination");
  if (state_.txn().savepoints().depth() > 0) {
    co_return errors::Make("2D000", std::string("cannot ") + (commit ? "commit" : "roll back") +
                                        " while a subtransaction is active");
  }
  SqlStatus ended = co_await runner_.committer_.EndInProcedure(commit, chain);
  runner_.cursors_.AfterEndInProcedure(commit && ended.has_value());
  co_return ended;
}

Task<SqlResult<Rows>> RoutineCall::RunText(std::string text, std::vector<Value> arguments,
                                           int64_t most) {
  auto statement = std::make_shared<PreparedStatement>();
  statement->source = std::make_shared<const std::string>(text);
  statement->memory.DrawOn(state_.services().memory);
  auto parsed = ParseWithin(&statement->memory, text);
  if (!parsed.has_value()) co_return Placed(parsed.error(), text, 0, false);
  Rows last;
  DynamicVariables variables(&arguments, tables_);
  const std::vector<Datum> parameters = variables.Values();
  for (ParsedStatement& one : *parsed) {
    CO_RETURN_IF_ERROR(CheckMayRun(*one.statement));
    auto single = std::make_shared<PreparedStatement>();
    single->source = statement->source;
    single->parsed = std::move(one);
    if (variables.is_needed()) single->variables = &variables;
    for (const Value& argument : arguments) {
      single->declared.push_back(argument.type.id);
    }
    SqlResult<Rows> rows = co_await RunStatement(std::move(single), parameters, most);
    if (!rows.has_value()) co_return Placed(std::move(rows).error(), text, 0, false);
    if (held_.has_moved()) CO_RETURN_IF_ERROR(CheckInputs(arguments));
    last = *std::move(rows);
  }
  co_return last;
}

Task<SqlResult<Rows>> RoutineCall::RunOnCursor(std::string command, std::string name) {
  if (!runner_.cursors_.IsInSession(name)) co_return errors::UndefinedCursor(name);
  co_return co_await RunText(command + " " + QuoteIdentifier(name), {}, 0);
}

Task<SqlResult<Value>> RoutineCall::ApplyUserCast(Value value, TypeId type) {
  const std::pair types(value.type.id, type);
  if (!compiled_.casts.contains(types)) {
    ExprPtr bound;
    std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
      ASSIGN_OR_RETURN(bound, BindUserAssignment(types.first, type, settings(), view));
      return {};
    };
    CO_ASSIGN_OR_RETURN(const SchemaUses uses, co_await runner_.checks_.Bind(std::move(bind)));
    compiled_.uses.Add(uses.objects, uses.names);
    compiled_.casts.emplace(types, std::move(bound));
  }
  ExprPtr cast = compiled_.casts.at(types);
  if (cast == nullptr) co_return value;
  CO_ASSIGN_OR_RETURN(const Lookups lookups, co_await LoadLookupsOf(cast));
  co_return co_await EvaluateAlone(std::move(cast), std::vector(1, value.value), lookups);
}

Task<SqlStatus> RoutineCall::CheckDomain(DeclaredType type, Datum value) {
  ExprPtr checked;
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    // The function then depends on the domain's current constraints.
    if (type.domain != 0) RETURN_IF_ERROR(view->FindType(type.domain));
    ASSIGN_OR_RETURN(checked,
                     CheckedValue(MakeConstant(type.base, value), type.domain, settings(), view));
    return {};
  };
  CO_RETURN_IF_ERROR(co_await runner_.checks_.Bind(std::move(bind)));
  if (IsConstant(*checked)) co_return SqlStatus();
  CO_RETURN_IF_ERROR(runner_.limits_.Check(*checked));
  EvalContext eval = state_.NewEval();
  CO_ASSIGN_OR_RETURN(const Lookups lookups, co_await LoadLookupsOf(checked));
  lookups.AttachTo(&eval);
  std::function<SqlStatus()> check = [&]() -> SqlStatus {
    RETURN_IF_ERROR(EvaluateConstant(*checked, eval));
    return {};
  };
  co_return co_await EvaluateWithHostCalls(nullptr, &eval, nullptr, std::move(check), &runner_);
}

void RoutineCall::Notice(std::string_view severity, const SqlError& notice) {
  const bool shown = severity != "LOG" && severity != "DEBUG" &&
                     state_.settings().ShowsNotice(severity) &&
                     state_.notices().client() != nullptr;
  if (!shown) return;
  // The client gets notices only after the call has returned.
  const size_t bytes = notice.message.size() + notice.detail.size() + notice.hint.size();
  SqlStatus charged = memory_.Charge(static_cast<int64_t>(bytes));
  if (!charged.has_value()) AbortStatement(std::move(charged).error());
  state_.notices().client()->OnNotice(severity, state_.types().WithNames(notice));
}

bool RoutineCall::ChecksAsserts() const {
  return ParseBoolSetting(state_.settings().Show("plpgsql.check_asserts").value_or("on"))
      .value_or(true);
}

size_t RoutineCall::BeginBlock() {
  block_paths_.push_back(state_.function_path());
  state_.txn().Savepoint("");
  return state_.txn().savepoints().depth();
}

void RoutineCall::EndBlock(size_t block) {
  block_paths_.pop_back();
  runner_.subtransactions_.Release(block);
}

Task<bool> RoutineCall::UndoBlock(size_t block, SqlError* error, bool wanted) {
  const bool over = error->sqlstate == sqlstate::kSerializationFailure ||
                    error->sqlstate == sqlstate::kDeadlockDetected ||
                    state_.interrupt().reason() != Interrupt::Reason::kNone ||
                    state_.txn().CanRestart();
  bool undone = false;
  if (wanted && !over) {
    *error = state_.types().WithNames(state_.txn().WithNames(std::move(*error)));
    state_.function_path() = std::move(block_paths_.back());
    const SqlStatus rolled_back = co_await runner_.subtransactions_.RollbackTo(block);
    undone = rolled_back.has_value();
  }
  EndBlock(block);
  co_return undone;
}

}  // namespace steno::sql
