// DECLARE, FETCH, MOVE and CLOSE. A cursor is a portal that SQL names.
#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "sql/catalog/objects/field_layout.h"
#include "sql/exec/write/change_queue.h"
#include "sql/session/utility/handlers.h"
#include "sql/session/utility/scroll.h"
#include "sql/types/errors.h"
#include "sql/types/spill/row_memory.h"

namespace steno::sql {
namespace {

SqlError ForwardOnly() {
  return errors::Make("55000", "cursor can only scan forward")
      .WithHint("Declare it with SCROLL option to enable backward scan.");
}

SqlError CannotBeRun(const Portal& portal) {
  return errors::Make("55000", "portal \"" + portal.name + "\" cannot be run");
}

// Restricted code runs in the middle of another role's work, whose rows it must not see or skip.
SqlStatus CheckMayFetch(const Portal& cursor, const Settings& settings) {
  // A cursor that a function has left to the session has no role.
  const DescriptorId role =
      cursor.context.role == kNoRole ? settings.login_id() : cursor.context.role;
  if (!settings.restricted() || role == settings.user().id) return {};
  return errors::InsufficientPrivilege(
      "cannot fetch from another role's cursor within security-restricted operation");
}

// A cursor that streams a large result must not keep it.
SqlStatus AddToHistory(const Batch& batch, Portal* cursor) {
  constexpr int64_t kHistoryBytesMax = 1 << 20;
  for (size_t i = 0; i < batch.rows() && cursor->history.has_value(); ++i) {
    Row row;
    for (size_t c = 0; c < batch.columns(); ++c) row.push_back(batch.Get(c, i));
    cursor->history_bytes += BytesOf(row);
    if (cursor->history_bytes > kHistoryBytesMax) {
      cursor->history.reset();
    } else {
      RETURN_IF_ERROR(cursor->history->Add(std::move(row)));
    }
  }
  return {};
}

// 55000 unless the cursor has all rows that it has passed.
SqlStatus BeginScrolling(Portal* cursor) {
  if (!cursor->history.has_value() || std::cmp_not_equal(cursor->history->size(), cursor->rows))
    return ForwardOnly();
  cursor->scroll = Portal::Scroll{.rows = cursor->history->Release(),
                                  .at = cursor->rows + (cursor->ended ? 1 : 0),
                                  .complete = cursor->ended};
  cursor->history.reset();
  return {};
}

SqlStatus CheckDeclare(const ast::DeclareCursorStatement& declare, const PlannedStatement& plan,
                       bool outside_block) {
  if (declare.hold && !plan.read_only) {
    return errors::FeatureNotSupported("DECLARE CURSOR WITH HOLD ... FOR UPDATE is not supported")
        .WithDetail("Holdable cursors must be READ ONLY.");
  }
  if (HasChangesInWith(plan)) {
    return errors::FeatureNotSupported(
        "DECLARE CURSOR must not contain data-modifying statements in WITH");
  }
  if (declare.scroll.value_or(false) && !plan.read_only) {
    return errors::FeatureNotSupported("DECLARE SCROLL CURSOR ... FOR UPDATE is not supported")
        .WithDetail("Scrollable cursors must be READ ONLY.");
  }
  if (declare.binary) return errors::FeatureNotSupported("BINARY cursors are not supported");
  if (outside_block && !declare.hold) {
    return errors::Make(sqlstate::kNoActiveSqlTransaction,
                        "DECLARE CURSOR can only be used in transaction blocks");
  }
  return {};
}

// Adds the composite types in `type`, as the cursor was planned with them.
void AddCursorTypes(Type type, const Portal& cursor, std::vector<NamedType>* out) {
  const DescriptorId id = CompositeIdOf(type.id);
  const std::vector<NamedType>& planned = cursor.statement->types;
  const auto found = std::ranges::find(planned, id, &NamedType::id);
  if (found == planned.end() || std::ranges::count(*out, id, &NamedType::id) > 0) return;
  out->push_back(*found);
  for (const TypeField& field : found->type->fields) AddCursorTypes(field.type, cursor, out);
}

// 55000 if the cursor's rows have a field that was dropped or altered since.
Task<SqlStatus> CheckCursorTypes(const Portal* cursor, SessionState* state,
                                 SessionCatalog* catalog) {
  std::vector<NamedType> planned;
  for (const ResultColumn& column : cursor->columns())
    AddCursorTypes(column.type, *cursor, &planned);
  // Within its transaction, the cursor's own version counts until a later statement sees another.
  if (cursor->held && !planned.empty()) {
    std::vector<Type> types;
    types.reserve(planned.size());
    for (const NamedType& one : planned) types.push_back(Type{one.type->type_id()});
    CO_RETURN_IF_ERROR(co_await catalog->RefreshTypes(std::move(types)));
  }
  for (const NamedType& one : planned) {
    const TypePtr now = state->types().FindDescriptor(one.id);
    if (now != nullptr && now->version > one.type->version && !HasSameFields(*one.type, *now))
      co_return TypeChangedInUse(one.name);
  }
  co_return SqlStatus();
}

// Gives the rows, but for MOVE; how many they are. RELATIVE n gives the last of n, and n = 0 the
// row that the cursor is on.
Task<SqlResult<int64_t>> FetchRows(const ast::FetchStatement* fetch, Portal* cursor,
                                   ResultBuffer* out) {
  using enum ast::FetchStatement::Direction;
  const int64_t count = fetch->count - (fetch->direction == kAbsolute ? cursor->rows : 0);
  const int64_t skipped = fetch->direction == kForward ? 0 : count - 1;
  int64_t passed = 0;
  int64_t given = 0;
  if (count == 0 && !cursor->current.empty()) {
    given = 1;
    if (!fetch->move && !co_await out->OnRows(cursor->WithoutKeys(cursor->current)))
      co_return ClientGone();
  }
  while (!cursor->ended && passed < count) {
    Batch batch;
    const int64_t until = passed < skipped ? skipped : count;
    const int64_t room = std::min<int64_t>(until - passed, kBatchRows);
    CO_ASSIGN_OR_RETURN(const bool more, co_await cursor->execution->Next(room, &batch));
    if (!more) {
      cursor->ended = true;
      cursor->current = Batch();
      break;
    }
    const auto rows = static_cast<int64_t>(batch.rows());
    cursor->MoveToLastRow(batch);
    CO_RETURN_IF_ERROR(AddToHistory(batch, cursor));
    if (passed >= skipped) given += rows;
    if (passed >= skipped && !fetch->move &&
        !co_await out->OnRows(cursor->WithoutKeys(std::move(batch)))) {
      cursor->execution->Fail();
      co_return ClientGone();
    }
    passed += rows;
    cursor->rows += rows;
  }
  co_return given;
}

// Returns the number of rows. REQUIRES: the cursor is active, and can move in that direction.
Task<SqlResult<int64_t>> Fetch(const ast::FetchStatement* fetch, Portal* cursor, ResultBuffer* out,
                               SessionState* state, SessionCatalog* catalog) {
  if (!fetch->move && !cursor->statement->types.empty())
    CO_RETURN_IF_ERROR(co_await CheckCursorTypes(cursor, state, catalog));
  if (!co_await out->PassThrough()) co_return ClientGone();
  if (!fetch->move) out->OnColumns(cursor->columns());
  std::optional<PortalRun> run;
  if (cursor->execution != nullptr) {
    run.emplace(state, cursor);
    CO_RETURN_IF_ERROR(co_await run->Begin(ContextScope::Trigger::kRequest));
  }
  int64_t given = 0;
  if (cursor->scroll.has_value()) {
    CO_ASSIGN_OR_RETURN(given, co_await FetchScrolled(fetch, cursor, out));
  } else {
    CO_ASSIGN_OR_RETURN(given, co_await FetchRows(fetch, cursor, out));
  }
  if (run.has_value()) CO_RETURN_IF_ERROR(co_await cursor->execution->Suspend(run->snapshot()));
  co_return given;
}

}  // namespace

Task<SqlStatus> RunDeclare(const ast::DeclareCursorStatement* declare, const StatementCall* call,
                           SessionState* state, SessionCatalog* catalog, SessionPlanner* planner,
                           Portals* portals, QueryRunner* queries) {
  // What it was described with may be outdated by now.
  call->statement->plan = nullptr;
  SqlStatus planned = co_await planner->EnsurePlan(call->statement.get(), /*tells=*/true);
  CO_RETURN_IF_ERROR(planned);
  auto statement = std::make_shared<PreparedStatement>();
  statement->plan = call->statement->plan;
  CO_RETURN_IF_ERROR(CheckDeclare(*declare, *statement->plan, IsOutsideBlock(*call, state->txn())));
  if (portals->Find(declare->name) != nullptr) co_return errors::DuplicateCursor(declare->name);
  statement->source = call->statement->source;
  statement->made_micros = state->statement_micros();
  statement->types = call->statement->types;
  statement->columns = ColumnsOf(*statement->plan);
  std::erase_if(statement->columns, [](const ResultColumn& column) { return column.name.empty(); });
  statement->described = true;
  statement->returns_rows = true;
  // A cursor is opened at once: it shows what was there when it was declared.
  Portal portal;
  portal.name = declare->name;
  portal.statement = statement;
  portal.is_cursor = true;
  portal.hold = declare->hold;
  portal.TakeContextOf(*state);
  portal.watch = state->txn().writers().moves().Watch();
  const RowStorage storage{.memory = state->services().memory, .spill = state->services().spill};
  if (declare->scroll.value_or(false)) portal.scroll = Portal::Scroll{.rows = RowBuffer(storage)};
  if (!declare->scroll.has_value() && statement->plan->read_only) portal.history.emplace(storage);
  const StatementSnapshot snapshot(&state->txn(), TakesSnapshot(*statement->plan));
  auto execution =
      co_await queries->Open(statement->plan, call->statement->ValuesOr(call->parameters));
  CO_RETURN_IF_ERROR(execution);
  CO_RETURN_IF_ERROR(co_await (*execution)->Suspend(&snapshot));
  // What it shows is decided now, though it may be read much later.
  if (state->txn().looks_again() && co_await catalog->IsOutdated(statement->plan.get())) {
    co_return FromKvError(*state->txn().BeginKvIfNeeded()->error());
  }
  portal.execution = *std::move(execution);
  portal.plan = statement->plan;
  portals->Add(std::move(portal));
  co_return SqlStatus();
}

Task<Outcome> RunFetch(const ast::FetchStatement* fetch, const StatementCall* call,
                       SessionState* state, SessionCatalog* catalog, Portals* portals) {
  using Direction = ast::FetchStatement::Direction;
  Portal* const found = portals->Find(fetch->cursor);
  if (found == nullptr) co_return errors::UndefinedCursor(fetch->cursor);
  Portal& cursor = *found;
  CO_RETURN_IF_ERROR(CheckMayFetch(cursor, state->settings()));
  if (cursor.execution == nullptr && !cursor.ended) {
    co_return errors::FeatureNotSupported("FETCH from a portal is not supported");
  }
  const bool forward = fetch->direction == Direction::kForward ||
                       fetch->direction == Direction::kRelative ||
                       (fetch->direction == Direction::kAbsolute && fetch->count > cursor.rows);
  if (cursor.active()) co_return CannotBeRun(cursor);
  CO_RETURN_IF_ERROR(cursor.CheckRunnable());
  if (!cursor.scroll.has_value() && (!forward || fetch->count < 0))
    CO_RETURN_IF_ERROR(BeginScrolling(&cursor));
  const auto active = cursor.Activate();
  if (!fetch->move) CO_RETURN_IF_ERROR(CheckDescribed(*call, cursor.columns()));
  CO_ASSIGN_OR_RETURN(const int64_t given,
                      co_await Fetch(fetch, &cursor, call->out, state, catalog));
  call->out->OnComplete(fmt::format("{} {}", fetch->move ? "MOVE" : "FETCH", given));
  co_return ExecuteOutcome::kComplete;
}

Task<Outcome> RunCursor(const ast::Statement* tree, const StatementCall* call, SessionState* state,
                        SessionCatalog* catalog) {
  ast::FetchStatement fetch;
  fetch.count = call->max_rows == 0 ? ast::FetchStatement::kAll : call->max_rows;
  CO_ASSIGN_OR_RETURN(const int64_t given,
                      co_await Fetch(&fetch, call->portal, call->out, state, catalog));
  if (given == fetch.count) co_return ExecuteOutcome::kSuspended;
  call->out->OnComplete(fmt::format("SELECT {}", given));
  co_return ExecuteOutcome::kComplete;
}

SqlStatus RunCloseCursor(const ast::CloseCursorStatement* close, const StatementCall* call,
                         Portals* portals) {
  if (close->name.empty()) {
    portals->CloseCursors();
    return {};
  }
  const Portal* const cursor = portals->Find(close->name);
  if (cursor == nullptr) return errors::UndefinedCursor(close->name);
  if (cursor->active()) {
    return errors::Make("24000", "cannot drop active portal \"" + close->name + "\"");
  }
  portals->Erase(close->name);
  return {};
}

}  // namespace steno::sql
