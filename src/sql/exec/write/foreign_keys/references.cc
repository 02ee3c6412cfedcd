#include "sql/exec/write/foreign_keys/references.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/catalog/table_codec.h"
#include "sql/catalog/temporary.h"
#include "sql/exec/operators.h"
#include "sql/exec/row_source.h"
#include "sql/exec/row_writer.h"
#include "sql/exec/write/foreign_keys/early_moves.h"
#include "sql/exec/write/key_locks.h"
#include "sql/exec/write/key_presence.h"
#include "sql/exec/write/pending_rows.h"
#include "sql/exec/write/row_triggers.h"
#include "sql/plan/told_columns.h"
#include "sql/types/cast.h"
#include "sql/types/compare.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/row_codec.h"

namespace steno::sql {
namespace {

Row ValuesOf(const Row& row, const std::vector<int>& ordinals) {
  Row values;
  for (const int ordinal : ordinals) values.push_back(row[static_cast<size_t>(ordinal)]);
  return values;
}

// A row of the table that has the values, and NULLs.
Row RowWith(const TableDescriptor& table, const std::vector<int>& ordinals, const Row& values) {
  Row row(table.columns.size());
  for (size_t i = 0; i < values.size(); ++i) row[static_cast<size_t>(ordinals[i])] = values[i];
  return row;
}

// Whether two rows of one table have the same values in these columns.
bool Agree(const TableDescriptor& table, const std::vector<int>& ordinals, const Row& a,
           const Row& b) {
  return std::ranges::all_of(ordinals, [&](int ordinal) {
    const auto at = static_cast<size_t>(ordinal);
    if (a[at].is_null() || b[at].is_null()) return a[at].is_null() == b[at].is_null();
    return Compare(table.columns[at].type.id, a[at], b[at]) == 0;
  });
}

// Whether they are the same value, and not only equal: 'a' and 'A' are that by some collations,
// and 1.0 and 1.00 by their type. ON UPDATE hands on what only looks different, too.
bool Same(const TableDescriptor& table, const std::vector<int>& ordinals, const Row& a,
          const Row& b) {
  if (!Agree(table, ordinals, a, b)) return false;
  ValueEncoder first;
  ValueEncoder second;
  uint32_t id = 0;
  for (const int ordinal : ordinals) {
    const auto at = static_cast<size_t>(ordinal);
    const TypeId type = table.columns[at].type.id;
    if (type == TypeId::kInt4 || type == TypeId::kInt8 || type == TypeId::kUuid) continue;
    first.Add(++id, a[at]);
    second.Add(id, b[at]);
  }
  return id == 0 || first.Take() == second.Take();
}

bool HasNull(const Row& values) {
  return std::ranges::any_of(values, [](const Datum& value) { return value.is_null(); });
}

TypeId TypeAt(const TableDescriptor& table, int ordinal) {
  return table.columns[static_cast<size_t>(ordinal)].type.id;
}

// Whether a cascade may round or cut the new key, to the type or precision of the child's column.
bool MayRound(const ForeignKey& key) {
  return !std::ranges::equal(key.child_ordinals, key.parent_ordinals, [&](int child, int parent) {
    const Type to = key.child->columns[static_cast<size_t>(child)].type;
    const Type from = key.parent->columns[static_cast<size_t>(parent)].type;
    return to == from || (IsInteger(to.id) && IsInteger(from.id));
  });
}

bool HasGeneratedColumn(const ForeignKey& key) {
  return std::ranges::any_of(key.child_ordinals, [&](int ordinal) {
    return key.child->columns[static_cast<size_t>(ordinal)].computed;
  });
}

// Converts numeric values for the child's integer columns. Returns false if no integer equals one.
bool ToChildTypes(const ForeignKey& key, Row* values) {
  for (size_t i = 0; i < values->size(); ++i) {
    Datum& value = (*values)[i];
    if (value.is_null() || value.kind() == Datum::Kind::kInt) continue;
    if (!IsInteger(TypeAt(*key.child, key.child_ordinals[i]))) continue;
    const Numeric number = value.as_numeric();
    const std::optional<int64_t> whole = number.is_finite() ? number.ToInt64() : std::nullopt;
    if (!whole.has_value()) return false;
    if (Compare(TypeId::kNumeric, value, Datum::FromNumeric(Numeric(*whole))) != 0) return false;
    value = Datum::Int(*whole);
  }
  return true;
}

// The index entries of the rows that refer to the values. A key may name one column several times,
// as in FOREIGN KEY (a, a). If the values for that column differ, no row can refer to them.
std::optional<kv::Span> ChildSpan(const ForeignKey& key, Row values) {
  if (!ToChildTypes(key, &values)) return std::nullopt;
  const Row row = RowWith(*key.child, key.child_ordinals, values);
  size_t columns = 0;
  for (size_t i = 0; i < values.size(); ++i) {
    const auto later = std::span(key.child_ordinals).subspan(i + 1);
    const auto at = static_cast<size_t>(key.child_ordinals[i]);
    if (std::ranges::find(later, key.child_ordinals[i]) == later.end()) {
      ++columns;
    } else if (!values[i].is_null() &&
               Compare(key.child->columns[at].type.id, values[i], row[at]) != 0) {
      return std::nullopt;
    }
  }
  return EntriesWith(*key.child, *key.child->FindIndex(key.child_index), row, columns);
}

// Returns the table that REFERENCES names. `key.parent` may be one of its partitions.
DescriptorId DeclaredParent(const ForeignKey& key) {
  return std::ranges::find(key.child->constraints, key.constraint.oid, &ConstraintDescriptor::oid)
      ->referenced_table;
}

SqlError MixedNulls(const ForeignKey& key) {
  SqlError mixed = errors::ForeignKeyMissing(key.child->name, key.constraint.name, "", "", "");
  mixed.detail = "MATCH FULL does not allow mixing of null and nonnull key values.";
  return AtTable(std::move(mixed), *key.child);
}

SqlError Violation(const ReferenceCheck& check) {
  const ForeignKey& key = check.foreign_key();
  if (HasNull(check.values)) return MixedNulls(key);
  const TableDescriptor& shown = check.parent_left ? *key.parent : *key.child;
  const std::vector<int>& ordinals = check.parent_left ? key.parent_ordinals : key.child_ordinals;
  std::string columns;
  std::string values;
  for (size_t i = 0; i < ordinals.size(); ++i) {
    const ColumnDescriptor& column = shown.columns[static_cast<size_t>(ordinals[i])];
    columns += (i == 0 ? "" : ", ") + column.name;
    values += (i == 0 ? "" : ", ") + TextForMessage(column.type, check.values[i]);
  }
  const std::string& name = key.constraint.name;
  SqlError error =
      check.parent_left
          ? errors::ForeignKeyReferenced(key.parent->name, name, key.child->name, columns, values)
          : errors::ForeignKeyMissing(key.child->name, name, columns, values, key.parent->name);
  const auto changed = check.keys->tables.find(shown.id);
  if (changed != check.keys->tables.end() && !MayTellKey(changed->second.rules, ordinals)) {
    error.detail = check.parent_left
                       ? "Key is still referenced from table \"" + key.child->name + "\"."
                       : "Key is not present in table \"" + key.parent->name + "\".";
  }
  return AtTable(std::move(error), *key.child);
}

// Whether some row of the child has the values.
Task<SqlResult<bool>> HasChild(const ForeignKey* key, Row values, ExecContext* context) {
  if (key->child->tree != nullptr) {
    for (const ForeignKey& leaf : key->leaves) {
      CO_ASSIGN_OR_RETURN(const bool found, co_await HasChild(&leaf, values, context));
      if (found) co_return true;
    }
    co_return false;
  }
  std::optional<kv::Span> span = ChildSpan(*key, values);
  while (span.has_value()) {
    kv::Span page_span = *std::move(span);
    span.reset();
    auto page = co_await context->txn->Scan(page_span, {.max_rows = 1, .newest = true});
    if (!page.has_value()) co_return FromKvError(page.error());
    if (!page->rows.rows.empty()) co_return true;
    if (!page->resume.has_value()) break;
    page_span.start = *page->resume;
    span = std::move(page_span);
  }
  co_return false;
}

// Removes the values after the first `width` from the row, and returns them.
Row CutAfter(size_t width, Row* row) {
  Row rest(row->begin() + static_cast<ptrdiff_t>(width), row->end());
  row->resize(width);
  return rest;
}

// Returns a row of the partition `leaf` as one of the partitioned table.
Row AsRowOf(const TableDescriptor& root, DescriptorId leaf, const Row& row) {
  Row out(root.columns.size());
  root.tree->FindLeaf(leaf)->ToRoot(row, &out);
  out[root.tree->tableoid()] = Datum::Int(leaf);
  return out;
}

// Locks the rows of the child that have the values, and adds each, followed by `suffix`.
// They are added as rows of `table`, which is the child or has it as a partition.
Task<SqlStatus> ReadChildren(const ForeignKey* key, const TableDescriptor* table, Row values,
                             Row suffix, ExecContext* context, RowBuffer* rows) {
  if (key->child->tree != nullptr) {
    for (const ForeignKey& leaf : key->leaves) {
      CO_RETURN_IF_ERROR(co_await ReadChildren(&leaf, table, values, suffix, context, rows));
    }
    co_return SqlStatus();
  }
  std::vector<int> ordinals;
  for (size_t i = 0; i < key->child->columns.size(); ++i) ordinals.push_back(static_cast<int>(i));
  RowSource source(key->child, key->child_index, ordinals, context);
  source.ReadNewest();
  std::optional<kv::Span> span = ChildSpan(*key, values);
  while (span.has_value()) {
    CO_RETURN_IF_ERROR(CheckCancel(*context));
    SqlResult<RowSource::Page> page =
        co_await LockNewestPage(key->child.get(), &source, *std::move(span), context);
    CO_RETURN_IF_ERROR(page);
    span = std::move(page->rest);
    for (Row& row : page->rows.rows) {
      if (table->tree != nullptr) row = AsRowOf(*table, key->child->id, row);
      row.insert(row.end(), suffix.begin(), suffix.end());
      CO_RETURN_IF_ERROR(rows->Add(std::move(row)));
    }
  }
  co_return SqlStatus();
}

// An action reads and writes the table by the plan's definition, which a function of the statement
// may have replaced since.
Task<SqlStatus> CheckNotAltered(const TableDescriptor* planned, ExecContext* context) {
  if (planned->tree != nullptr) {
    for (const PartitionTree::Leaf& leaf : planned->tree->leaves()) {
      CO_RETURN_IF_ERROR(co_await CheckNotAltered(leaf.table.get(), context));
    }
    co_return SqlStatus();
  }
  const kv::Key key = kv::keys::Descriptor(planned->id);
  if (!IsTemporary(planned->id) && !context->txn->HasBufferedWriteIn({key, key + '\0'})) {
    co_return SqlStatus();
  }
  CO_ASSIGN_OR_RETURN(const auto stored,
                      co_await Catalog::ReadDescriptor(context->txn, planned->id, /*lock=*/false));
  const auto* const now = stored.has_value() ? std::get_if<TableDescriptor>(&*stored) : nullptr;
  if (now == nullptr || now->version == planned->version ||
      (now->columns == planned->columns && now->indexes == planned->indexes &&
       now->constraints == planned->constraints)) {
    co_return SqlStatus();
  }
  co_return errors::Make("55006", "cannot apply a foreign key of \"" + planned->name +
                                      "\" because the same statement has altered that table");
}

// Which of the keys the parent has.
Task<SqlResult<std::vector<bool>>> Present(const ForeignKey* key, const std::vector<Row>* values,
                                           ExecContext* context) {
  std::vector<kv::Key> keys;
  for (const Row& one : *values) keys.push_back(ParentKey(*key, one));
  auto got =
      co_await GetReferencedKeys(key->parent.get(), key->parent_index, std::move(keys), context);
  if (!got.has_value()) co_return FromKvError(got.error());
  std::vector<bool> present;
  for (const kv::GetResult& result : *got) present.push_back(result.value.has_value());
  co_return present;
}

}  // namespace

kv::Key ParentKey(const ForeignKey& key, const Row& values) {
  Row row = RowWith(*key.parent, key.parent_ordinals, values);
  for (const int ordinal : key.parent_ordinals) {
    Datum& value = row[static_cast<size_t>(ordinal)];
    if (value.kind() == Datum::Kind::kInt && TypeAt(*key.parent, ordinal) == TypeId::kNumeric) {
      value = Datum::FromNumeric(Numeric(value.as_int()));
    }
  }
  const TableDescriptor* table = key.parent.get();
  uint32_t index_id = key.parent_index;
  if (table->tree != nullptr) {
    // A unique key has all columns of the partition keys, and none of these is an expression.
    // Without a partition the key is the parent's own, where no row is.
    EvalContext eval;
    const SqlResult<const PartitionTree::Leaf*> leaf = table->tree->Route(row, eval);
    if (leaf.has_value()) {
      table = (*leaf)->table.get();
      index_id = (*leaf)->indexes.at(index_id);
      row = (*leaf)->FromRoot(row);
    }
  }
  const IndexDescriptor& index = *table->FindIndex(index_id);
  if (index.primary) return PrimaryKeyOf(*table, row);
  return IndexEntryOf(*table, index, row).key;
}

Task<SqlStatus> CheckReferences(std::vector<ReferenceCheck> checks, ExecContext* context) {
  for (auto next = checks.begin(); next != checks.end();) {
    CO_RETURN_IF_ERROR(CheckCancel(*context));
    const ReferenceCheck& check = *next;
    if (check.table != nullptr) {
      const auto first = next;
      while (next != checks.end() && next->table == check.table) ++next;
      Exclusions exclusions(check.table, nullptr, context);
      SqlStatus apart = co_await exclusions.Recheck(std::span(first, next));
      CO_RETURN_IF_ERROR(apart);
      continue;
    }
    ++next;
    const ForeignKey* const key = &check.foreign_key();
    if (!HasNull(check.values)) {
      const std::vector<Row> values = {check.values};
      CO_ASSIGN_OR_RETURN(const std::vector<bool> present, co_await Present(key, &values, context));
      if (present[0]) continue;
    }
    CO_ASSIGN_OR_RETURN(const bool referenced, co_await HasChild(key, check.values, context));
    if (referenced) co_return Violation(check);
  }
  co_return SqlStatus();
}

SqlStatus ReferenceKeeper::AddCheck(size_t key, Row values, bool parent_left) {
  values.push_back(Datum::Int(static_cast<int64_t>(key)));
  values.push_back(Datum::Bool(parent_left));
  return checks_.Add(std::move(values));
}

SqlStatus ReferenceKeeper::AddLeft(size_t key, bool removed, Row values) {
  for (Left& left : std::span(left_).subspan(write_begin_)) {
    if (left.key == key && left.removed == removed) return left.values.Add(std::move(values));
  }
  // A buffer of few rows charges nothing itself, and there may be one for each row.
  RETURN_IF_ERROR(context_.memory.Charge(static_cast<int64_t>(sizeof(Left)) + BytesOf(values)));
  left_.push_back({key, removed, RowBuffer(RowStorageOf(context_)), write_begin_});
  return left_.back().values.Add(std::move(values));
}

// Values that the parent lacks are looked at again when the statement ends.
Task<SqlStatus> ReferenceKeeper::LookUp(size_t place, std::vector<Row> values) {
  const ForeignKey* const key = &keys_->keys[place];
  std::vector<Row> wanted;
  std::set<kv::Key> seen;
  for (Row& one : values) {
    if (HasNull(one)) {
      const bool some = std::ranges::any_of(one, [](const Datum& v) { return !v.is_null(); });
      if (!key->constraint.match_full || !some) continue;
      if (!context_.IsDeferred(key->constraint)) co_return MixedNulls(*key);
      CO_RETURN_IF_ERROR(AddCheck(place, std::move(one), /*parent_left=*/false));
      continue;
    }
    if (seen.insert(ParentKey(*key, one)).second) wanted.push_back(std::move(one));
  }
  if (wanted.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const std::vector<bool> present, co_await Present(key, &wanted, &context_));
  for (size_t i = 0; i < wanted.size(); ++i) {
    if (present[i]) continue;
    CO_RETURN_IF_ERROR(AddCheck(place, std::move(wanted[i]), /*parent_left=*/false));
  }
  co_return SqlStatus();
}

Task<SqlStatus> ReferenceKeeper::Added(const TableDescriptor* table, std::span<const Row> rows) {
  const auto changed = keys_->tables.find(table->id);
  if (changed == keys_->tables.end()) co_return SqlStatus();
  for (const size_t place : changed->second.references) {
    std::vector<Row> values;
    for (const Row& row : rows) values.push_back(ValuesOf(row, keys_->keys[place].child_ordinals));
    SqlStatus found = co_await LookUp(place, std::move(values));
    CO_RETURN_IF_ERROR(found);
  }
  co_return SqlStatus();
}

Task<SqlStatus> ReferenceKeeper::Replaced(const TableDescriptor* table,
                                          std::span<const Row> old_rows,
                                          std::span<const Row> new_rows,
                                          std::span<const DescriptorId> exited) {
  const auto changed = keys_->tables.find(table->id);
  if (changed == keys_->tables.end()) co_return SqlStatus();
  for (const size_t place : changed->second.references) {
    const std::vector<int>& ordinals = keys_->keys[place].child_ordinals;
    std::vector<Row> values;
    for (size_t i = 0; i < new_rows.size(); ++i) {
      if (Agree(*table, ordinals, old_rows[i], new_rows[i])) continue;
      values.push_back(ValuesOf(new_rows[i], ordinals));
    }
    SqlStatus found = co_await LookUp(place, std::move(values));
    CO_RETURN_IF_ERROR(found);
  }
  for (const size_t place : changed->second.referenced_by) {
    if (!exited.empty() && std::ranges::count(exited, DeclaredParent(keys_->keys[place])) > 0) {
      CO_RETURN_IF_ERROR(AddRemoved(place, old_rows));
      continue;
    }
    const std::vector<int>& ordinals = keys_->keys[place].parent_ordinals;
    for (size_t i = 0; i < new_rows.size(); ++i) {
      if (Same(*table, ordinals, old_rows[i], new_rows[i])) continue;
      const Row then = ValuesOf(old_rows[i], ordinals);
      if (HasNull(then)) continue;
      CO_RETURN_IF_ERROR(
          AddLeft(place, /*removed=*/false, Concat(then, ValuesOf(new_rows[i], ordinals))));
    }
  }
  co_return SqlStatus();
}

SqlStatus ReferenceKeeper::Removed(const TableDescriptor* table, std::span<const Row> rows) {
  const auto changed = keys_->tables.find(table->id);
  if (changed == keys_->tables.end()) return {};
  for (const size_t place : changed->second.referenced_by) RETURN_IF_ERROR(AddRemoved(place, rows));
  return {};
}

SqlStatus ReferenceKeeper::AddRemoved(size_t key, std::span<const Row> rows) {
  for (const Row& row : rows) {
    Row values = ValuesOf(row, keys_->keys[key].parent_ordinals);
    if (!HasNull(values)) RETURN_IF_ERROR(AddLeft(key, /*removed=*/true, std::move(values)));
  }
  return {};
}

RowTriggers* ReferenceKeeper::TriggersOf(const ForeignKey& key, char event) {
  std::vector<int> assigned;
  if (event == 'u') {
    assigned = WithGenerated(key.child_ordinals, keys_->tables.at(key.child->id).rules);
  }
  triggers_.push_back(
      std::make_shared<RowTriggers>(key.child, event, std::move(assigned), &context_));
  return triggers_.back().get();
}

Task<SqlStatus> ReferenceKeeper::RemoveChildren(const ForeignKey* key, RowBuffer children) {
  const ChangedTable& changed = keys_->tables.at(key->child->id);
  RowWriter writer(key->child, &changed.rules, nullptr, &context_, /*reads_first=*/true, this);
  RowTriggers* const triggers = TriggersOf(*key, 'd');
  SqlStatus fired = co_await triggers->Begin();
  CO_RETURN_IF_ERROR(fired);
  PendingRows pending(&writer, &context_);
  BeginWrite();
  for (size_t i = 0; i < children.size(); ++i) {
    CO_ASSIGN_OR_RETURN(Row child, children.Take(i));
    CO_ASSIGN_OR_RETURN(const bool wanted, co_await triggers->Before(&child, nullptr));
    if (!wanted) continue;
    CO_RETURN_IF_ERROR(triggers->Note(&child, nullptr));
    CO_RETURN_IF_ERROR(pending.Delete(std::move(child)));
    if (triggers->has_conditions()) CO_RETURN_IF_ERROR(co_await triggers->Test());
  }
  CO_RETURN_IF_ERROR(co_await pending.Write());
  co_return co_await writer.Finish();
}

// The child's columns get the parent's new values, NULL or their defaults.
Task<SqlResult<Row>> ReferenceKeeper::ChildAfter(const ForeignKey* key, char action, Row child,
                                                 const Row* now) {
  const std::vector<uint32_t>& only = key->constraint.on_delete_columns;
  for (size_t i = 0; i < key->child_ordinals.size(); ++i) {
    const auto ordinal = static_cast<size_t>(key->child_ordinals[i]);
    const ColumnDescriptor& column = key->child->columns[ordinal];
    const bool left_alone =
        now == nullptr && !only.empty() && std::ranges::find(only, column.id) == only.end();
    if (left_alone) continue;
    Datum& value = child[ordinal];
    if (action == 'c') {
      CHECK(now != nullptr) << "a cascaded deletion removes the child";
      const auto parent = static_cast<size_t>(key->parent_ordinals[i]);
      CO_ASSIGN_OR_RETURN(value, CastDatum((*now)[i], key->parent->columns[parent].type,
                                           column.type, CastContext::kAssignment));
    } else if (action == 'n') {
      value = Datum::Null();
    } else {
      const ExprPtr& expr = keys_->tables.at(key->child->id).defaults[ordinal];
      std::function<SqlStatus()> compute = [&]() -> SqlStatus {
        ASSIGN_OR_RETURN(value, EvaluateConstant(*expr, *context_.eval));
        return {};
      };
      SqlStatus computed =
          co_await ComputeAwaited(&context_, Awaited::By({expr}), 1, std::move(compute));
      CO_RETURN_IF_ERROR(computed);
    }
  }
  co_return child;
}

Task<SqlStatus> ReferenceKeeper::ChangeChildren(const ForeignKey* key, char action,
                                                RowBuffer children, EarlyMoves* early) {
  RowWriter writer(key->child, &keys_->tables.at(key->child->id).rules, nullptr, &context_,
                   /*reads_first=*/true, this);
  RowTriggers* const triggers = TriggersOf(*key, 'u');
  SqlStatus status = co_await triggers->Begin();
  CO_RETURN_IF_ERROR(status);
  PendingRows pending(&writer, &context_);
  BeginWrite();
  for (size_t i = 0; i < children.size(); ++i) {
    CO_ASSIGN_OR_RETURN(Row child, children.Take(i));
    const Row now = CutAfter(key->child->columns.size(), &child);
    CO_ASSIGN_OR_RETURN(const bool has_moved, early->HasMoved(*key, child));
    if (has_moved) continue;
    const Row* const parent_key = now.empty() ? nullptr : &now;
    std::vector<Row> changed(1);
    CO_ASSIGN_OR_RETURN(changed[0], co_await ChildAfter(key, action, child, parent_key));
    CO_ASSIGN_OR_RETURN(const bool wanted,
                        co_await triggers->Before(&child, changed.data(), &pending));
    if (!wanted) continue;
    const std::vector<int>* const assigned =
        triggers->fires_before() ? nullptr : &key->child_ordinals;
    status = co_await writer.ComputeWithCalls(&changed, assigned);
    CO_RETURN_IF_ERROR(status);
    CO_RETURN_IF_ERROR(triggers->Note(&child, changed.data()));
    CO_RETURN_IF_ERROR(early->AddChild(*key, child, changed[0]));
    CO_RETURN_IF_ERROR(pending.Update(std::move(child), std::move(changed[0])));
    if (triggers->has_conditions()) CO_RETURN_IF_ERROR(co_await triggers->Test());
  }
  CO_RETURN_IF_ERROR(co_await pending.Write());
  co_return co_await writer.Finish();
}

Task<SqlStatus> ReferenceKeeper::RunAsOwnerOf(const TableDescriptor* table,
                                              std::function<Task<SqlStatus>()> work) {
  if (context_.routines == nullptr) co_return co_await work();
  co_return co_await context_.routines->RunAs(table->owner, RoutineHost::Purpose::kCascade,
                                              std::move(work));
}

Task<SqlStatus> ReferenceKeeper::FindChildren(Left left, EarlyMoves* early, RowBuffer* children) {
  const ForeignKey* const key = &keys_->keys[left.key];
  const char action = left.removed ? key->constraint.on_delete : key->constraint.on_update;
  for (size_t i = 0; i < left.values.size(); ++i) {
    CO_RETURN_IF_ERROR(CheckCancel(context_));
    CO_ASSIGN_OR_RETURN(Row values, left.values.Take(i));
    Row now = CutAfter(key->parent_ordinals.size(), &values);
    if (action == 'r') {
      CO_ASSIGN_OR_RETURN(const bool referenced, co_await HasChild(key, values, &context_));
      if (!referenced) continue;
      co_return Violation({keys_, left.key, std::move(values), /*parent_left=*/true});
    }
    const size_t before = children->size();
    if (action != 'a') {
      if (!left.removed) CO_RETURN_IF_ERROR(early->AddParent(*key, values, now));
      CO_RETURN_IF_ERROR(co_await ReadChildren(key, key->child.get(), values, std::move(now),
                                               &context_, children));
    }
    // The default, a rounded new key or a generated value may be the very key that has left.
    // So may the key of a row that has moved early.
    const bool cascades = action == 'c' && !left.removed;
    const bool may_stay = action == 'd' || !early->empty() || (cascades && MayRound(*key)) ||
                          ((cascades || action == 'n') && HasGeneratedColumn(*key));
    if (action == 'a' || (may_stay && children->size() > before)) {
      CO_RETURN_IF_ERROR(AddCheck(left.key, std::move(values), /*parent_left=*/true));
    }
  }
  co_return SqlStatus();
}

Task<SqlStatus> ReferenceKeeper::Follow(std::vector<Left> left, EarlyMoves* early) {
  const ForeignKey* const key = &keys_->keys[left[0].key];
  const bool removed = left[0].removed;
  const char action = removed ? key->constraint.on_delete : key->constraint.on_update;
  CO_RETURN_IF_ERROR(co_await CheckNotAltered(key->child.get(), &context_));
  RowBuffer children(RowStorageOf(context_));
  early->BeginAction();
  for (Left& one : left) {
    CO_RETURN_IF_ERROR(co_await FindChildren(std::move(one), early, &children));
  }
  // An action fires statement triggers even if it finds no row.
  const bool fires = action != 'a' && action != 'r' &&
                     !std::ranges::all_of(key->child->triggers, &TriggerDescriptor::each_row);
  if (children.empty() && !fires) co_return SqlStatus();
  std::function<Task<SqlStatus>()> act = [&] {
    return action == 'c' && removed ? RemoveChildren(key, std::move(children))
                                    : ChangeChildren(key, action, std::move(children), early);
  };
  co_return co_await RunAsOwnerOf(key->child.get(), std::move(act));
}

// Waits for the open transactions that have made rows refer to the keys, and keeps new ones off.
Task<SqlStatus> ReferenceKeeper::LockLeft(const std::vector<Left>* left) {
  std::vector<kv::Key> locked;
  for (const Left& one : *left) {
    const ForeignKey& key = keys_->keys[one.key];
    for (size_t next = 0; next < one.values.size();) {
      CO_ASSIGN_OR_RETURN(std::vector<Row> rows, one.values.GetChunk(&next));
      std::vector<kv::Key> keys;
      for (Row& values : rows) {
        values.resize(key.parent_ordinals.size());
        keys.push_back(ParentKey(key, values));
      }
      // Several foreign keys mostly refer to the same keys, which are locked once.
      if (keys == locked) continue;
      locked = keys;
      const kv::GetOptions options = {.lock = kv::LockStrength::kKeyExclusive, .newest = true};
      const auto got = co_await GetPresence(context_.txn, std::move(keys), options);
      if (!got.has_value()) co_return FromKvError(got.error());
    }
  }
  co_return SqlStatus();
}

Task<SqlStatus> ReferenceKeeper::RunChecks() {
  RowBuffer checks = checks_.Release();
  for (size_t next = 0; next < checks.size();) {
    CO_ASSIGN_OR_RETURN(std::vector<Row> rows, checks.TakeChunk(&next));
    std::vector<ReferenceCheck> now;
    for (Row& values : rows) {
      const Row rest = CutAfter(values.size() - 2, &values);
      ReferenceCheck check{keys_, static_cast<size_t>(rest[0].as_int()), std::move(values),
                           rest[1].as_bool()};
      if (context_.IsDeferred(check.constraint())) {
        CO_RETURN_IF_ERROR(context_.host->Defer(std::move(check)));
      } else {
        now.push_back(std::move(check));
      }
    }
    CO_RETURN_IF_ERROR(co_await CheckReferences(std::move(now), &context_));
  }
  co_return SqlStatus();
}

Task<SqlStatus> ReferenceKeeper::Cascade() {
  EarlyMoves early(*keys_, &context_);
  while (!left_.empty()) {
    std::vector<Left> left = std::exchange(left_, {});
    BeginWrite();
    CO_RETURN_IF_ERROR(co_await LockLeft(&left));
    std::vector<std::vector<Left>> actions;
    std::map<std::tuple<size_t, DescriptorId, bool>, size_t> places;
    for (Left& one : left) {
      const std::tuple action(one.write, keys_->keys[one.key].constraint.oid, one.removed);
      const auto [place, is_new] = places.emplace(action, actions.size());
      if (is_new) actions.emplace_back();
      actions[place->second].push_back(std::move(one));
    }
    for (std::vector<Left>& one : actions) {
      CO_RETURN_IF_ERROR(co_await Follow(std::move(one), &early));
    }
  }
  co_return SqlStatus();
}

Task<SqlStatus> ReferenceKeeper::Finish() {
  if (!left_.empty()) CO_RETURN_IF_ERROR(co_await Cascade());
  if (!checks_.empty()) CO_RETURN_IF_ERROR(co_await RunChecks());
  for (const std::shared_ptr<RowTriggers>& triggers : std::exchange(triggers_, {})) {
    if (triggers->idle()) continue;
    std::function<Task<SqlStatus>()> test = [&] { return triggers->TestStatements(); };
    CO_RETURN_IF_ERROR(co_await RunAsOwnerOf(&triggers->table(), std::move(test)));
    std::function<Task<SqlStatus>()> fire = [&] { return triggers->Finish(); };
    CO_RETURN_IF_ERROR(co_await context_.routines->RunAs(
        triggers->table().owner, RoutineHost::Purpose::kAfterCascade, std::move(fire)));
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
