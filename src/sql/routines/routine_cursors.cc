#include "sql/routines/routine_cursors.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "sql/routines/table_use.h"
#include "sql/types/errors.h"

namespace steno::sql {

bool RoutineCursors::IsTaken(const std::string& name) const {
  const Portal* const portal = portals_.Find(name);
  if (portal == nullptr) return false;
  // A statement that is retried finds the cursors of its earlier attempt.
  const bool is_left_over = portal->is_cursor && portal->execution == nullptr &&
                            !portal->active() &&
                            portal->statement->made_micros == state_.statement_micros();
  return !is_left_over || name.starts_with("<unnamed");
}

bool RoutineCursors::IsHeld(const std::string& name) const {
  const Portal* const portal = portals_.Find(name);
  return portal != nullptr && portal->held;
}

bool RoutineCursors::IsOfThisStatement(const std::string& name) const {
  const Portal* const portal = portals_.Find(name);
  // PortalAt makes the only cursors without a text.
  return portal != nullptr && portal->is_cursor && !portal->active() &&
         portal->statement->source != nullptr && portal->statement->source->empty() &&
         portal->statement->made_micros == state_.statement_micros();
}

SqlResult<Portal> RoutineCursors::PortalAt(const std::string& name,
                                           const plpgsql::OpenCursor& cursor) const {
  const plpgsql::RowShape& shape = *cursor.rows.shape;
  Portal portal;
  portal.name = name;
  portal.is_cursor = true;
  portal.ended = true;
  portal.plan = cursor.rows.plan;
  portal.watch = cursor.rows.watch;
  portal.statement = std::make_shared<PreparedStatement>();
  portal.statement->source = std::make_shared<const std::string>();
  portal.statement->made_micros = state_.statement_micros();
  if (cursor.rows.types != nullptr) portal.statement->types = *cursor.rows.types;
  portal.statement->described = true;
  portal.statement->returns_rows = true;
  for (size_t i = 0; i < shape.names.size(); ++i) {
    portal.statement->columns.push_back({.name = shape.names[i], .type = shape.types[i]});
  }
  if (cursor.at >= 1 && std::cmp_less_equal(cursor.at, cursor.rows.rows.size())) {
    portal.current = Batch(shape.types);
    ASSIGN_OR_RETURN(Row row, cursor.rows.rows.Get(static_cast<size_t>(cursor.at - 1)));
    portal.current.AppendRow(std::move(row));
  }
  return portal;
}

SqlStatus RoutineCursors::HandOver(bool succeeded) {
  auto open = std::exchange(running_.open, {});
  if (!succeeded) return {};
  for (auto& [name, cursor] : open) {
    ASSIGN_OR_RETURN(Portal portal, PortalAt(name, cursor));
    portal.scroll =
        Portal::Scroll{.rows = std::move(cursor.rows.rows), .at = cursor.at, .complete = true};
    portals_.Add(std::move(portal));
  }
  return {};
}

void RoutineCursors::AfterRelease() {
  for (auto& [name, cursor] : running_.open) {
    cursor.rows.savepoints = std::min(cursor.rows.savepoints, state_.txn().savepoints().depth());
  }
}

void RoutineCursors::AfterRollbackTo(size_t level) {
  std::erase_if(running_.open,
                [&](const auto& entry) { return entry.second.rows.savepoints >= level; });
}

void RoutineCursors::WatchRollback(const ast::Statement& statement, plpgsql::Rows* rows) {
  Transaction& txn = state_.txn();
  if (!rows->returns_rows || !txn.has_kv() || txn.kv()->written_bytes() == 0) return;
  if (!MayChangeRows(statement)) return;
  if (transaction_rolled_back_ == nullptr) transaction_rolled_back_ = std::make_shared<bool>();
  rows->rolled_back = transaction_rolled_back_;
}

void RoutineCursors::AfterEndInProcedure(bool committed) {
  std::erase_if(running_.open, [](const auto& entry) { return !entry.second.of_loop; });
  if (transaction_rolled_back_ != nullptr)
    *std::exchange(transaction_rolled_back_, nullptr) = !committed;
}

CursorPositions RoutineCursors::Save() const {
  CursorPositions saved;
  for (const auto& [name, cursor] : running_.open) saved[name] = {cursor.owner, cursor.at};
  return saved;
}

bool RoutineCursors::Restore(const CursorPositions& saved) {
  for (const auto& [name, position] : saved) {
    const auto cursor = running_.open.find(name);
    if (cursor == running_.open.end() || cursor->second.owner != position.owner) return false;
  }
  std::erase_if(running_.open, [&](const auto& entry) { return !saved.contains(entry.first); });
  for (auto& [name, cursor] : running_.open) cursor.at = saved.at(name).at;
  return true;
}

void RoutineCursors::Hide() {
  hidden_.push_back(std::exchange(running_.open, {}));
}

void RoutineCursors::Show() {
  hidden_.back().merge(running_.open);
  running_.open = std::move(hidden_.back());
  hidden_.pop_back();
}

SqlStatus RoutineCursors::Lend(const std::string& variable, const plpgsql::Slot& slot) {
  const bool has_name = !slot.is_row && slot.value.kind() == Datum::Kind::kString;
  const std::string name = has_name ? std::string(slot.value.as_string()) : variable;
  const auto cursor = running_.open.find(name);
  if (!IsInSession(name) && cursor == running_.open.end()) return errors::UndefinedCursor(name);
  if (IsInSession(variable) || cursor == running_.open.end()) {
    return errors::FeatureNotSupported(
        "WHERE CURRENT OF with a variable is supported only for cursors of running functions");
  }
  ASSIGN_OR_RETURN(Portal portal, PortalAt(variable, cursor->second));
  portal.spent = true;  // no code that the statement runs may fetch its row
  portals_.Add(std::move(portal));
  return {};
}

}  // namespace steno::sql
