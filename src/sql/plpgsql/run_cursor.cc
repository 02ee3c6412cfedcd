// The statements on cursors. A variable holds the name of its cursor (cursors.h).
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sql/plpgsql/interpreter.h"
#include "sql/types/added_types.h"
#include "sql/types/errors.h"

namespace steno::sql::plpgsql {
namespace {

SqlResult<std::string> CursorNameIn(const Slot& slot, const Variable& variable) {
  if (slot.is_null()) {
    return errors::Make(sqlstate::kNullValueNotAllowed,
                        fmt::format("cursor variable \"{}\" is null", variable.name));
  }
  if (slot.is_row || slot.value.kind() != Datum::Kind::kString) {
    return errors::DatatypeMismatch(
        fmt::format("variable \"{}\" must be of type cursor or refcursor", variable.name));
  }
  return std::string(slot.value.as_string());
}

// Returns whether the cursor is on a row afterwards.
bool MoveCursor(std::string_view direction, int64_t count, OpenCursor* cursor) {
  const int64_t size = static_cast<int64_t>(cursor->rows.rows.size());
  count = std::clamp<int64_t>(count, -size - 1, size + 1);  // further there is nothing
  int64_t to = cursor->at + count;
  if (direction == "prior") to = cursor->at - 1;
  if (direction == "backward") to = cursor->at - count;
  if (direction == "first") to = 1;
  if (direction == "last") to = size;
  if (direction == "absolute") to = count >= 0 ? count : size + 1 + count;
  cursor->at = std::clamp<int64_t>(to, 0, size + 1);
  return cursor->at >= 1 && cursor->at <= size;
}

bool ReturnsCursors(const ResultSpec& result) {
  const auto is_cursor = [](Type type) {
    return type.id == kRefcursorType || ElementOf(type.id) == kRefcursorType;
  };
  return is_cursor(result.type) ||
         (result.row != nullptr && std::ranges::any_of(result.row->types, is_cursor));
}

}  // namespace

Task<SqlResult<Rows>> Interpreter::OpenBound(const Variable* cursor,
                                             const std::vector<Sql>* arguments) {
  if (cursor->query.text.empty()) {
    co_return errors::SyntaxError(
        fmt::format("cursor variable \"{}\" is not bound to a query", cursor->name), 0);
  }
  if (cursor->parameters.size() != arguments->size()) {
    co_return errors::SyntaxError(
        fmt::format("cursor \"{}\" has {} arguments", cursor->name, cursor->parameters.size()), 0);
  }
  CO_ASSIGN_OR_RETURN(std::vector<Value> values, co_await Arguments(arguments));
  for (size_t i = 0; i < values.size(); ++i) {
    const Target target{.variable = cursor->parameters[i]};
    SqlStatus stored = co_await Store(&target, std::move(values[i]));
    CO_RETURN_IF_ERROR(stored);
  }
  co_return co_await host_.Run(&cursor->query, &frame_, 0);
}

bool Interpreter::IsCursorInUse(const std::string& name) {
  return host_.cursors().open.contains(name) || host_.SessionHasCursor(name);
}

SqlStatus Interpreter::NameCursor(int variable) {
  const Variable& declared = VariableOf(variable);
  Slot& slot = SlotOf(variable);
  std::string name = declared.query.text.empty() ? "" : declared.name;
  while (name.empty() || IsCursorInUse(name))
    name = fmt::format("<unnamed portal {}>", ++host_.cursors().unnamed);
  ASSIGN_OR_RETURN(
      slot.value, Convert({Type{TypeId::kText}, Datum::String(name)}, slot.type, host_.settings()));
  made_names_.insert(name);
  return {};
}

SqlResult<std::string> Interpreter::AddCursor(int variable, Rows rows, bool of_loop) {
  if (!rows.returns_rows) {
    return errors::Make("42P11", "cannot open a query that does not return rows as cursor");
  }
  const Slot& slot = SlotOf(variable);
  if (slot.is_null() && !slot.is_row) RETURN_IF_ERROR(NameCursor(variable));
  ASSIGN_OR_RETURN(std::string name, CursorNameIn(slot, VariableOf(variable)));
  if (IsCursorInUse(name))
    return errors::Make("42P03", fmt::format("cursor \"{}\" already in use", name));
  rows.watch = host_.WatchRows();
  host_.cursors().open[name] = {.rows = std::move(rows),
                                .owner = this,
                                .of_loop = of_loop,
                                .is_named = !made_names_.contains(name)};
  return name;
}

void Interpreter::ReleaseCursors(bool succeeded) {
  std::map<std::string, OpenCursor>& open = host_.cursors().open;
  for (auto it = open.begin(); it != open.end();) {
    OpenCursor& cursor = it->second;
    const bool is_own = cursor.owner == this;
    const bool stays = !is_own || (succeeded && (cursor.is_named || ReturnsCursors(result_)));
    if (is_own) cursor.owner = nullptr;
    it = stays ? std::next(it) : open.erase(it);
  }
}

Task<SqlStatus> Interpreter::RunOpen(const Statement* s) {
  Rows rows;
  if (s->sql.text.empty()) {
    CO_ASSIGN_OR_RETURN(rows, co_await OpenBound(&VariableOf(s->variable), &s->arguments));
  } else {
    CO_ASSIGN_OR_RETURN(rows, co_await RowsOf(s, 0));
  }
  CO_RETURN_IF_ERROR(AddCursor(s->variable, std::move(rows), /*of_loop=*/false));
  co_return SqlStatus();
}

Task<Interpreter::Outcome> Interpreter::RunForCursor(const Statement* s) {
  CO_ASSIGN_OR_RETURN(Rows rows, co_await OpenBound(&VariableOf(s->variable), &s->arguments));
  const bool found = !rows.rows.empty();
  const Datum name_before = SlotOf(s->variable).value;
  CO_ASSIGN_OR_RETURN(const std::string name,
                      AddCursor(s->variable, std::move(rows), /*of_loop=*/true));
  SlotOf(s->targets[0].variable) = Slot();
  SlotOf(s->targets[0].variable).is_row = true;
  std::map<std::string, OpenCursor>& open = host_.cursors().open;
  Outcome outcome = Flow::kNext;
  // The body may move or close the cursor.
  while (open.contains(name) && MoveCursor("next", 1, &open.at(name))) {
    at_ = s;
    const OpenCursor& cursor = open.at(name);
    SqlStatus stored = cursor.rows.CheckLoopGoesOn();
    if (stored.has_value())
      stored = co_await StoreRow(&s->targets, &cursor.rows, static_cast<size_t>(cursor.at - 1));
    if (stored.has_value()) {
      outcome = co_await RunAll(&s->body);
    } else {
      outcome = std::move(stored).error();
    }
    if (!outcome.has_value()) break;
    const std::optional<Flow> left = LeavesLoop(*s, *outcome);
    outcome = left.value_or(Flow::kNext);
    if (left.has_value()) break;
  }
  open.erase(name);
  SlotOf(s->variable).value = name_before;
  SetFound(found);
  co_return outcome;
}

Task<SqlStatus> Interpreter::RunFetch(const Statement* s) {
  int64_t count = 1;
  if (!s->sql.text.empty()) {
    CO_ASSIGN_OR_RETURN(const Value value, co_await Evaluate(&s->sql));
    CO_ASSIGN_OR_RETURN(const Datum number, Convert(value, Type{TypeId::kInt8}, host_.settings()));
    if (number.is_null()) {
      co_return errors::Make(sqlstate::kNullValueNotAllowed,
                             "relative or absolute cursor position is null");
    }
    count = number.as_int();
  }
  CO_ASSIGN_OR_RETURN(const std::string name,
                      CursorNameIn(SlotOf(s->variable), VariableOf(s->variable)));
  const bool fetches = s->kind == Statement::Kind::kFetch;
  Rows given;
  if (const auto own = host_.cursors().open.find(name); own != host_.cursors().open.end()) {
    OpenCursor& cursor = own->second;
    CO_RETURN_IF_ERROR(cursor.rows.CheckLoopGoesOn());
    if (fetches) CO_RETURN_IF_ERROR(host_.CheckTypes(cursor.rows));
    given.shape = cursor.rows.shape;
    const int64_t before = cursor.at;
    given.affected = MoveCursor(s->direction, count, &cursor) ? 1 : 0;
    if (given.affected > 0) {
      CO_ASSIGN_OR_RETURN(Row row, cursor.rows.rows.Get(static_cast<size_t>(cursor.at - 1)));
      CO_RETURN_IF_ERROR(given.rows.Add(std::move(row)));
    }
    if (!fetches && cursor.at != before &&
        (s->direction == "forward" || s->direction == "backward")) {
      given.affected += std::abs(cursor.at - before) - 1;  // the rows in between
    }
  } else {
    std::string command = (fetches ? "FETCH " : "MOVE ") + s->direction;
    if (!s->sql.text.empty()) command += fmt::format(" {}", count);
    CO_ASSIGN_OR_RETURN(given, co_await host_.RunOnCursor(command + " FROM", name));
  }
  if (fetches) {
    SqlStatus stored = co_await StoreRow(&s->targets, &given, 0);
    CO_RETURN_IF_ERROR(stored);
  }
  row_count_ = given.affected;
  SetFound(given.affected > 0);
  co_return SqlStatus();
}

Task<SqlStatus> Interpreter::RunClose(const Statement* s) {
  CO_ASSIGN_OR_RETURN(const std::string name,
                      CursorNameIn(SlotOf(s->variable), VariableOf(s->variable)));
  if (host_.cursors().open.erase(name) > 0) co_return SqlStatus();
  SqlResult<Rows> closed = co_await host_.RunOnCursor("CLOSE", name);
  CO_RETURN_IF_ERROR(closed);
  co_return SqlStatus();
}

}  // namespace steno::sql::plpgsql
