#include "sql/exec/write/row_triggers.h"

#include <algorithm>
#include <set>
#include <utility>

#include "sql/catalog/rows/partition_tree.h"
#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/operators.h"
#include "sql/exec/write/open_writers.h"
#include "sql/exec/write/pending_rows.h"
#include "sql/types/errors.h"

namespace steno::sql {

namespace {

// Returns whether a partition has a row trigger that the event may fire. `before`: only such.
bool PartitionsFire(const TableDescriptor& table, char event, bool before, bool replica) {
  if (table.tree == nullptr || !table.tree->leaves_have_triggers()) return false;
  const auto fires = [&](const TriggerDescriptor& trigger) {
    const auto on = [&](char one) { return FiresOn(trigger, one, replica); };
    return trigger.each_row && (!before || trigger.timing == 'b') &&
           (on(event) || (event == 'u' && (on('i') || on('d'))));
  };
  return std::ranges::any_of(table.tree->leaves(), [&](const PartitionTree::Leaf& leaf) {
    return std::ranges::any_of(leaf.table->triggers, fires);
  });
}

// A BEFORE UPDATE row trigger may change any column, so all generated columns count as updated.
std::vector<int> UpdatedColumns(const TableDescriptor& table, std::vector<int> assigned) {
  const auto may_change_row = [](const TriggerDescriptor& trigger) {
    return trigger.updates && trigger.each_row && trigger.timing == 'b';
  };
  if (std::ranges::none_of(table.triggers, may_change_row)) return assigned;
  for (size_t i = 0; i < table.columns.size(); ++i) {
    const ColumnDescriptor& column = table.columns[i];
    if (column.computed && !column.hidden) assigned.push_back(static_cast<int>(i));
  }
  return assigned;
}

SqlStatus MoveRows(RowBuffer from, RowBuffer* to) {
  if (to->empty()) {
    *to = std::move(from);
    return {};
  }
  for (size_t i = 0; i < from.size(); ++i) {
    ASSIGN_OR_RETURN(Row row, from.Take(i));
    RETURN_IF_ERROR(to->Add(std::move(row)));
  }
  return {};
}

}  // namespace

std::vector<int> OrdinalsOf(const std::vector<Assignment>& assignments) {
  std::vector<int> ordinals;
  for (const Assignment& assignment : assignments) ordinals.push_back(assignment.ordinal);
  return ordinals;
}

std::vector<int> WithGenerated(std::vector<int> assigned, const RowRules& rules) {
  for (const Assignment& generated : rules.computed) {
    std::set<int> sources;
    CollectColumns(*generated.value, &sources);
    const bool follows =
        std::ranges::any_of(assigned, [&](int ordinal) { return sources.contains(ordinal); });
    if (follows) assigned.push_back(generated.ordinal);
  }
  return assigned;
}

RowTriggers::RowTriggers(TablePtr table, char event, std::vector<int> assigned,
                         ExecContext* context, DueRows* due)
    : table_(std::move(table)),
      event_(event),
      assigned_(event == 'u' ? UpdatedColumns(*table_, std::move(assigned)) : std::move(assigned)),
      context_(*context),
      idle_(context->routines == nullptr ||
            (!PartitionsFire(*table_, event, /*before=*/false, context->replica) &&
             std::ranges::none_of(table_->triggers,
                                  [&](const TriggerDescriptor& trigger) {
                                    return FiresOn(trigger, event, context->replica);
                                  }))),
      fires_before_(!idle_ && (Has('b', true) || Has('i', true) ||
                               PartitionsFire(*table_, event, /*before=*/true, context->replica))),
      conditions_(idle_ ? Conditions::kNone : ConditionsOf(*table_, event)),
      due_(due != nullptr ? *due : own_due_),
      old_rows_(RowStorageOf(*context)),
      new_rows_(RowStorageOf(*context)) {}

// Disabled triggers count, because the statement may change session_replication_role.
RowTriggers::Conditions RowTriggers::ConditionsOf(const TableDescriptor& table, char event) {
  Conditions found = Conditions::kNone;
  const auto add = [&found](const TableDescriptor& stored, char one) {
    for (const TriggerDescriptor& trigger : stored.triggers) {
      if (trigger.timing != 'a' || !trigger.each_row || trigger.condition.empty()) continue;
      if (!IsForEvent(trigger, one)) continue;
      const bool calls = trigger.condition.Find(Reference::Kind::kRoutine).has_value();
      found = std::max(found, calls ? Conditions::kWithCalls : Conditions::kBuiltIn);
    }
  };
  if (table.tree == nullptr) {
    add(table, event);
    return found;
  }
  for (const PartitionTree::Leaf& leaf : table.tree->leaves()) {
    add(*leaf.table, event);
    if (event != 'u') continue;
    add(*leaf.table, 'd');
    add(*leaf.table, 'i');
  }
  return found;
}

RowTriggers& RowTriggers::OfLeaf(size_t leaf_number, char event) {
  std::unique_ptr<RowTriggers>& triggers = leaves_[{leaf_number, event}];
  if (triggers != nullptr) return *triggers;
  const PartitionTree::Leaf& leaf = table_->tree->leaves()[leaf_number];
  std::vector<int> assigned;
  assigned.reserve(assigned_.size());
  for (const int ordinal : assigned_) assigned.push_back(leaf.OrdinalOf(ordinal));
  triggers =
      std::make_unique<RowTriggers>(leaf.table, event, std::move(assigned), &context_, &due_);
  return *triggers;
}

Task<SqlResult<bool>> RowTriggers::BeforeInLeaf(size_t leaf_number, char event, const Row* old_row,
                                                Row* new_row) {
  const PartitionTree::Leaf& leaf = table_->tree->leaves()[leaf_number];
  RowTriggers& triggers = OfLeaf(leaf_number, event);
  if (!triggers.fires_before()) co_return true;
  const Row before = old_row == nullptr ? Row() : leaf.FromRoot(*old_row);
  Row after = new_row == nullptr ? Row() : leaf.FromRoot(*new_row);
  CO_ASSIGN_OR_RETURN(const bool wanted,
                      co_await triggers.Before(old_row == nullptr ? nullptr : &before,
                                               new_row == nullptr ? nullptr : &after));
  if (new_row != nullptr) leaf.ToRoot(after, new_row);
  co_return wanted;
}

// A row that no partition takes fires nothing more: writing it fails.
Task<SqlResult<bool>> RowTriggers::BeforeInPartitions(const Row* old_row, Row* new_row,
                                                      PendingRows* pending) {
  const PartitionTree& tree = *table_->tree;
  const PartitionTree::Leaf* const from = old_row == nullptr ? nullptr : tree.LeafNamedBy(*old_row);
  SqlResult<bool> wanted = true;
  if (from != nullptr) wanted = co_await BeforeInLeaf(from->number, event_, old_row, new_row);
  if (!wanted.has_value() || !*wanted || new_row == nullptr) co_return wanted;
  const auto to = tree.Route(*new_row, *context_.eval);
  if (!to.has_value() || *to == from) co_return true;
  if (from != nullptr) wanted = co_await BeforeInLeaf(from->number, 'd', old_row, nullptr);
  if (!wanted.has_value() || !*wanted) co_return wanted;
  wanted = co_await BeforeInLeaf((*to)->number, 'i', nullptr, new_row);
  if (wanted.has_value() && !*wanted && from != nullptr && pending != nullptr) {
    Row removed(old_row->begin(), old_row->begin() + std::ssize(table_->columns));
    CO_RETURN_IF_ERROR(Note(&removed, nullptr));
    CO_RETURN_IF_ERROR(pending->Delete(std::move(removed)));
  }
  if (!wanted.has_value() || !*wanted) co_return wanted;
  const auto now = tree.Route(*new_row, *context_.eval);
  if (now.has_value() && *now == *to) co_return true;
  co_return errors::FeatureNotSupported(
      "moving row to another partition during a BEFORE FOR EACH ROW trigger is not supported");
}

SqlStatus RowTriggers::NoteInPartitions(const Row* old_row, const Row* new_row) {
  const auto leaf_of = [&](const Row* row) {
    return row == nullptr ? nullptr : table_->tree->LeafNamedBy(*row);
  };
  const PartitionTree::Leaf* const from = leaf_of(old_row);
  const PartitionTree::Leaf* const to = leaf_of(new_row);
  const Row before = from == nullptr ? Row() : from->FromRoot(*old_row);
  const Row after = to == nullptr ? Row() : to->FromRoot(*new_row);
  if (from != nullptr && from == to) return OfLeaf(to->number, 'u').Note(&before, &after);
  if (from != nullptr) RETURN_IF_ERROR(OfLeaf(from->number, 'd').Note(&before, nullptr));
  return to == nullptr ? SqlStatus() : OfLeaf(to->number, 'i').Note(nullptr, &after);
}

bool RowTriggers::Has(char timing, bool each_row) const {
  return std::ranges::any_of(table_->triggers, [&](const TriggerDescriptor& trigger) {
    return FiresOn(trigger, event_, context_.replica) && trigger.timing == timing &&
           trigger.each_row == each_row;
  });
}

bool RowTriggers::HasTransitionTables() const {
  return std::ranges::any_of(table_->triggers, [&](const TriggerDescriptor& trigger) {
    const bool sees = !trigger.old_table.empty() || !trigger.new_table.empty();
    return sees && trigger.timing == 'a' && FiresOn(trigger, event_, context_.replica);
  });
}

Task<SqlStatus> RowTriggers::Begin() {
  if (idle_ || shared_ != nullptr) co_return SqlStatus();
  std::shared_ptr<TriggeredChange>& shared = context_.shared.triggered[{table_->id, event_}];
  if (shared == nullptr) shared = std::make_shared<TriggeredChange>();
  shared_ = shared;
  due_.begun.push_back(this);
  shared_->assigned.insert(shared_->assigned.end(), assigned_.begin(), assigned_.end());
  if (shared_->open++ > 0 || !Has('b', false)) co_return SqlStatus();
  co_return co_await context_.routines->FireStatement(Change(), 'b', nullptr, nullptr);
}

Task<SqlResult<SessionUse>> RowTriggers::FindSessionUse() const {
  SessionUse most = SessionUse::kNone;
  if (!fires_before()) co_return most;
  std::vector<const TableDescriptor*> tables(1, table_.get());
  if (table_->tree != nullptr) {
    for (const PartitionTree::Leaf& leaf : table_->tree->leaves())
      tables.push_back(leaf.table.get());
  }
  std::set<DescriptorId> functions;  // partitions mostly share them
  for (const TableDescriptor* const table : tables) {
    for (const TriggerDescriptor& trigger : table->triggers) {
      if (!trigger.each_row || trigger.timing == 'a') continue;
      if (!FiresOn(trigger, event_, context_.replica)) continue;
      if (!functions.insert(trigger.function_oid).second && trigger.condition.empty()) continue;
      CO_ASSIGN_OR_RETURN(const SessionUse use,
                          co_await context_.routines->FindSessionUse(&trigger));
      most = std::max(most, use);
    }
  }
  co_return most;
}

Task<SqlResult<bool>> RowTriggers::Before(const Row* old_row, Row* new_row, PendingRows* pending) {
  if (!fires_before()) co_return true;
  CO_RETURN_IF_ERROR(CheckCancel(context_));
  if (table_->tree != nullptr) co_return co_await BeforeInPartitions(old_row, new_row, pending);
  co_return co_await context_.routines->FireBefore(Change(), old_row, new_row);
}

SqlStatus RowTriggers::NoteDue(const Row* old_row, const Row* new_row) {
  if (due_.sources.empty()) {
    due_.rows = RowBuffer(RowStorageOf(context_));
    due_.tested = RowBuffer(RowStorageOf(context_));
  }
  if (source_ >= due_.sources.size() || due_.sources[source_] != this) {
    source_ = due_.sources.size();
    due_.sources.push_back(this);
  }
  // The rows may be followed by other columns of the statement's input.
  const auto width = static_cast<ptrdiff_t>(table_->columns.size());
  Row due;
  due.reserve((2 * table_->columns.size()) + 1);
  for (const Row* const row : {old_row, new_row}) {
    if (row != nullptr) due.insert(due.end(), row->begin(), row->begin() + width);
  }
  due.push_back(Datum::Int(static_cast<int64_t>(source_)));
  return due_.rows.Add(std::move(due));
}

SqlStatus RowTriggers::Note(const Row* old_row, const Row* new_row) {
  if (!idle_ && table_->tree != nullptr) RETURN_IF_ERROR(NoteInPartitions(old_row, new_row));
  if (idle_) return {};
  if (table_->tree == nullptr && Has('a', true)) RETURN_IF_ERROR(NoteDue(old_row, new_row));
  if (!HasTransitionTables()) return {};
  for (const auto& [row, rows] : {std::pair(old_row, &old_rows_), std::pair(new_row, &new_rows_)}) {
    if (row == nullptr) continue;
    RETURN_IF_ERROR(rows->Add(Row(row->begin(), row->begin() + std::ssize(table_->columns))));
  }
  return {};
}

SqlStatus RowTriggers::NoteInserted(const std::vector<Row>& rows) {
  if (idle_) return {};
  for (const Row& row : rows) RETURN_IF_ERROR(Note(nullptr, &row));
  return {};
}

RowTriggers::DueRow RowTriggers::Unpack(Row packed, const std::vector<RowTriggers*>& sources) {
  const RowTriggers* const of = sources[static_cast<size_t>(packed.back().as_int())];
  packed.pop_back();
  const size_t width = of->table_->columns.size();
  Row second(packed.begin() + static_cast<ptrdiff_t>(width), packed.end());
  packed.resize(width);
  return {.of = of, .first = std::move(packed), .second = std::move(second)};
}

Task<SqlStatus> RowTriggers::TestRows() {
  while (due_.tested.size() < due_.rows.size()) {
    CO_RETURN_IF_ERROR(CheckCancel(context_));
    CO_ASSIGN_OR_RETURN(Row packed, due_.rows.Get(due_.tested.size()));
    const DueRow row = Unpack(std::move(packed), due_.sources);
    ChangedRows change = row.of->Change();
    CO_ASSIGN_OR_RETURN(const std::string tested,
                        co_await context_.routines->TestConditions(std::move(change), row.old_row(),
                                                                   row.new_row()));
    CO_RETURN_IF_ERROR(due_.tested.Add(Row(1, Datum::String(tested))));
  }
  co_return SqlStatus();
}

Task<SqlStatus> RowTriggers::Test() {
  // A function in a condition has the waiting rows written, which may come back here.
  if (std::ranges::none_of(due_.sources, &RowTriggers::has_conditions) || due_.is_testing) {
    co_return SqlStatus();
  }
  due_.is_testing = true;
  SqlStatus tested = co_await TestRows();
  due_.is_testing = false;
  if (tested.has_value() || context_.writers == nullptr) co_return tested;
  // If the row also violates a constraint, that error comes first.
  const std::string_view state = tested.error().sqlstate;
  if (state.starts_with("22") || state.starts_with("P0")) {
    CO_RETURN_IF_ERROR(co_await context_.writers->Flush());
  }
  co_return tested;
}

// The conditions must not see what the AFTER ROW triggers do.
Task<SqlStatus> RowTriggers::TestStatements() {
  const std::vector<RowTriggers*> begun = std::exchange(due_.begun, {});
  for (RowTriggers* const of : begun) {
    if (of->shared_->open > 1 || !of->Has('a', false)) continue;
    ChangedRows all = {of->table_, of->event_, &of->shared_->assigned};
    CO_ASSIGN_OR_RETURN(of->statement_tested_, co_await context_.routines->TestConditions(
                                                   std::move(all), nullptr, nullptr));
  }
  co_return SqlStatus();
}

Task<SqlStatus> RowTriggers::FireAfterRows() {
  const std::vector<RowTriggers*> sources = std::exchange(due_.sources, {});
  RowBuffer due = due_.rows.Release();
  RowBuffer tested = due_.tested.Release();
  for (size_t i = 0; i < due.size(); ++i) {
    CO_RETURN_IF_ERROR(CheckCancel(context_));
    CO_ASSIGN_OR_RETURN(Row packed, due.Take(i));
    const DueRow row = Unpack(std::move(packed), sources);
    ChangedRows change = row.of->Change();
    Row outcome;
    if (i < tested.size()) {
      CO_ASSIGN_OR_RETURN(outcome, tested.Take(i));
      change.tested = outcome[0].as_string();
    }
    CO_RETURN_IF_ERROR(
        co_await context_.routines->FireAfter(std::move(change), row.old_row(), row.new_row()));
  }
  leaves_.clear();
  co_return SqlStatus();
}

Task<SqlStatus> RowTriggers::Finish() {
  if (shared_ == nullptr) co_return SqlStatus();
  CO_RETURN_IF_ERROR(co_await Test());
  CO_RETURN_IF_ERROR(co_await TestStatements());
  const std::shared_ptr<TriggeredChange> shared = std::exchange(shared_, nullptr);
  SqlStatus fired = co_await FireAfterRows();
  CO_RETURN_IF_ERROR(fired);
  const bool last = --shared->open == 0;
  if (last) context_.shared.triggered.erase({table_->id, event_});
  if (!Has('a', false)) co_return SqlStatus();
  CO_RETURN_IF_ERROR(MoveRows(old_rows_.Release(), &shared->old_rows));
  CO_RETURN_IF_ERROR(MoveRows(new_rows_.Release(), &shared->new_rows));
  if (!last) co_return SqlStatus();
  ChangedRows all = {table_, event_, &shared->assigned, statement_tested_};
  co_return co_await context_.routines->FireStatement(std::move(all), 'a', &shared->old_rows,
                                                      &shared->new_rows);
}

}  // namespace steno::sql
