#include "sql/exec/write/exclusions.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/exec/operators.h"
#include "sql/plan/told_columns.h"
#include "sql/types/compare.h"
#include "sql/types/errors.h"
#include "sql/types/range/multirange.h"
#include "sql/types/range/range.h"

namespace steno::sql {
namespace {

// As many as the first page has: the row itself, and one on each side.
constexpr int64_t kFirstNeighbors = 3;

// The index's columns in the order in which the constraint names them.
KeyDescription Describe(const TableDescriptor& table, const ConstraintDescriptor& constraint,
                        const IndexDescriptor& index, const Row& row) {
  IndexDescriptor named = index;
  named.columns.clear();
  for (const uint32_t id : constraint.column_ids) named.columns.push_back({id});
  return DescribeKey(table, named, row);
}

bool AreRelated(std::string_view op, TypeId type, const Datum& a, const Datum& b) {
  if (op == "<>") return Compare(type, a, b) != 0;
  if (IsRange(type)) {
    const RangeValue left = ToRange(type, a);
    const RangeValue right = ToRange(type, b);
    return op == "&&" ? Overlap(type, left, right) : AreAdjacent(type, left, right);
  }
  const RangeList left = ToRanges(type, a);
  const RangeList right = ToRanges(type, b);
  if (op == "&&") return Overlap(type, left, right);
  return AreAdjacent(RangeIn(type), SpanOf(left), SpanOf(right));
}

}  // namespace

Exclusions::Exclusions(TablePtr table, const RowRules* rules, ExecContext* context)
    : table_(std::move(table)), rules_(rules), context_(context) {
  for (const ConstraintDescriptor& constraint : table_->constraints) {
    const bool key = constraint.is_deferrable_key();
    if (!key && constraint.kind != ConstraintDescriptor::Kind::kExclusion) continue;
    const IndexDescriptor& index = *table_->FindIndex(constraint.index_id);
    std::vector<int> ordinals;
    ordinals.reserve(index.columns.size());
    for (const IndexColumn& part : index.columns) {
      ordinals.push_back(table_->OrdinalOf(part.column_id));
    }
    Exclusion exclusion{.constraint = &constraint,
                        .index = &index,
                        .ordinals = ordinals,
                        .operators = {},
                        .reader = RowReader(table_.get(), &index, ordinals)};
    for (const IndexColumn& part : index.columns) {
      const auto place = std::ranges::find(constraint.column_ids, part.column_id);
      exclusion.operators.push_back(
          key ? "="
              : constraint.operators[static_cast<size_t>(place - constraint.column_ids.begin())]);
      exclusion.equal += exclusion.operators.back() == "=" ? 1 : 0;
    }
    const auto last = static_cast<size_t>(ordinals.back());
    // Until a deferred check, the ranges in the index may overlap.
    exclusion.in_line = !constraint.deferrable && exclusion.equal + 1 == ordinals.size() &&
                        exclusion.operators.back() == "&&" &&
                        IsRange(table_->columns[last].type.id);
    constraints_.push_back(std::move(exclusion));
  }
}

const Datum& Exclusions::RangeIn(const Exclusion& exclusion, const Row& row) const {
  return row[static_cast<size_t>(exclusion.ordinals[exclusion.equal])];
}

bool Exclusions::IsFree(const Exclusion& exclusion, const Row& row) const {
  if (!HasEntry(*table_, *exclusion.index, row)) return true;
  for (size_t i = 0; i < exclusion.ordinals.size(); ++i) {
    const auto ordinal = static_cast<size_t>(exclusion.ordinals[i]);
    if (row[ordinal].is_null() && !exclusion.index->nulls_not_distinct) return true;
    // An empty range overlaps nothing, and is next to nothing.
    const bool of_ranges = exclusion.operators[i] == "&&" || exclusion.operators[i] == "-|-";
    if (of_ranges && ToRanges(table_->columns[ordinal].type.id, row[ordinal]).empty()) return true;
  }
  return false;
}

bool Exclusions::Conflict(const Exclusion& exclusion, const Row& a, const Row& b) const {
  for (size_t i = exclusion.equal; i < exclusion.ordinals.size(); ++i) {
    const auto ordinal = static_cast<size_t>(exclusion.ordinals[i]);
    const TypeId type = table_->columns[ordinal].type.id;
    if (b[ordinal].is_null()) return false;
    if (!AreRelated(exclusion.operators[i], type, a[ordinal], b[ordinal])) return false;
  }
  return true;
}

SqlResult<kv::Span> Exclusions::SpanFor(const Exclusion& exclusion, const Row& row) const {
  kv::Span span = EntriesWith(*table_, *exclusion.index, row, exclusion.equal);
  if (!exclusion.in_line) return span;
  const auto ordinal = static_cast<size_t>(exclusion.ordinals[exclusion.equal]);
  const TypeId type = table_->columns[ordinal].type.id;
  const RangeValue range = ToRange(type, row[ordinal]);
  if (range.empty || range.upper.value.is_null()) return span;
  Row bound = row;
  if (HasTextBounds(type)) {
    // Their keys are made from whole values. This is the last range that begins within the row's,
    // or else the first one that does not.
    const RangeValue::Bound end{range.upper.value, /*inclusive=*/true};
    RangeValue border;
    border.lower = end;
    if (!range.upper.inclusive) border.upper = end;
    ASSIGN_OR_RETURN(bound[ordinal], MakeRange(type, border));
    const kv::Span entries = EntriesWith(*table_, *exclusion.index, bound, exclusion.equal + 1);
    span.end = range.upper.inclusive ? entries.end : entries.start;
    return span;
  }
  // Whatever begins there or later begins behind the row's end.
  RangeValue behind;
  behind.lower = {range.upper.value, !range.upper.inclusive};
  ASSIGN_OR_RETURN(const Datum first, MakeRange(type, behind));
  // Without its upper bound it sorts before all that begin there.
  std::string key(KeyOfRange(type, first.as_string()));
  key.pop_back();
  // The index leaves out the tail of a value, so there has to be one.
  key.append(RangeTailBytes(type), '\0');
  bound[ordinal] = Datum::String(key);
  span.end = EntriesWith(*table_, *exclusion.index, bound, exclusion.equal + 1).start;
  return span;
}

SqlResult<Exclusions::Entry> Exclusions::Decode(const Exclusion& exclusion,
                                                const kv::ScanReply& page, size_t i) const {
  Entry entry;
  Row values;
  if (!exclusion.reader.Decode(page.key(i), page.value(i), &values) ||
      !exclusion.reader.PrimaryKey(page.key(i), page.value(i), &entry.primary)) {
    return errors::DataCorrupted("a damaged row or index entry");
  }
  entry.row.resize(table_->columns.size());
  for (size_t k = 0; k < values.size(); ++k) {
    entry.row[static_cast<size_t>(exclusion.ordinals[k])] = std::move(values[k]);
  }
  return entry;
}

// From the end on, as who comes before the row may have begun long ago.
Task<SqlResult<std::optional<Row>>> Exclusions::Find(const Exclusion* exclusion, const Row* row,
                                                     kv::Key primary) {
  CO_ASSIGN_OR_RETURN(kv::Span span, SpanFor(*exclusion, *row));
  kv::Txn* const txn = context_->txn;
  for (int64_t max_rows = exclusion->in_line ? kFirstNeighbors : 0; span.start < span.end;
       max_rows = 0) {
    CO_RETURN_IF_ERROR(CheckCancel(*context_));
    const auto page =
        co_await txn->Scan(span, {.reverse = true, .max_rows = max_rows, .newest = true});
    if (!page.has_value()) co_return FromKvError(page.error());
    const kv::ReadId read = txn->last_read();
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      CO_ASSIGN_OR_RETURN(Entry entry, Decode(*exclusion, page->rows, i));
      if (entry.primary == primary) continue;
      if (Conflict(*exclusion, *row, entry.row)) co_return std::optional<Row>(std::move(entry.row));
      if (!exclusion->in_line) continue;
      if (RangeIn(*exclusion, entry.row).is_null()) continue;
      const TypeId type =
          table_->columns[static_cast<size_t>(exclusion->ordinals[exclusion->equal])].type.id;
      const RangeValue other = ToRange(type, RangeIn(*exclusion, entry.row));
      if (!other.empty && !IsBefore(type, other, ToRange(type, RangeIn(*exclusion, *row))))
        continue;
      // All others end before that one begins.
      txn->Use(read, {.to_end = false, .last = kv::Key(page->rows.key(i)), .unused = {}});
      co_return std::optional<Row>();
    }
    if (!page->resume.has_value()) break;
    span.end = *page->resume;
  }
  co_return std::optional<Row>();
}

bool Exclusions::TellsKey(const Exclusion& exclusion) const {
  return rules_ == nullptr || MayTellKey(*rules_, exclusion.ordinals);
}

SqlError Exclusions::Violation(const Exclusion& exclusion, const Row& row, const Row& other) const {
  if (exclusion.constraint->is_deferrable_key()) {
    return DuplicateKeyError(*table_, *exclusion.index, row);
  }
  const std::string& name = exclusion.constraint->name;
  SqlError error =
      errors::Make("23P01", "conflicting key value violates exclusion constraint \"" + name + "\"");
  if (TellsKey(exclusion)) {
    const KeyDescription key = Describe(*table_, *exclusion.constraint, *exclusion.index, row);
    const KeyDescription met = Describe(*table_, *exclusion.constraint, *exclusion.index, other);
    error.detail = "Key (" + key.columns + ")=(" + key.values + ") conflicts with existing key (" +
                   met.columns + ")=(" + met.values + ").";
  } else {
    error.detail = "Key conflicts with existing key.";
  }
  error.constraint = name;
  return AtTable(std::move(error), *table_);
}

Task<SqlStatus> Exclusions::Check(std::span<const Row> rows, std::span<const Row> old_rows,
                                  bool may_pass) {
  for (size_t i = 0; i < rows.size(); ++i) {
    const kv::Key primary = PrimaryKeyOf(*table_, rows[i]);
    for (const Exclusion& exclusion : constraints_) {
      if (IsFree(exclusion, rows[i])) continue;
      const bool stays = !old_rows.empty() && HasEntry(*table_, *exclusion.index, old_rows[i]) &&
                         IndexEntryOf(*table_, *exclusion.index, old_rows[i]).key ==
                             IndexEntryOf(*table_, *exclusion.index, rows[i]).key;
      if (stays) continue;
      if (exclusion.constraint->deferrable) {
        CO_RETURN_IF_ERROR(AddPending(exclusion, rows[i]));
        continue;
      }
      CO_ASSIGN_OR_RETURN(const auto other, co_await Find(&exclusion, &rows[i], primary));
      if (!other.has_value()) continue;
      if (!may_pass) co_return Violation(exclusion, rows[i], *other);
      CO_RETURN_IF_ERROR(AddPending(exclusion, rows[i]));
    }
  }
  co_return SqlStatus();
}

void Exclusions::AddVacated(std::span<const Row> old_rows, std::span<const Row> new_rows,
                            size_t first, Vacated* vacated) const {
  for (const Exclusion& exclusion : constraints_) {
    if (exclusion.constraint->deferrable) continue;
    const IndexDescriptor& index = *exclusion.index;
    for (size_t i = 0; i < old_rows.size(); ++i) {
      if (IsFree(exclusion, old_rows[i])) continue;
      kv::Key key = IndexEntryOf(*table_, index, old_rows[i]).key;
      if (HasEntry(*table_, index, new_rows[i]) &&
          IndexEntryOf(*table_, index, new_rows[i]).key == key) {
        continue;
      }
      Row columns(old_rows[i].size());
      for (const int ordinal : exclusion.ordinals) {
        columns[static_cast<size_t>(ordinal)] = old_rows[i][static_cast<size_t>(ordinal)];
      }
      vacated->emplace(std::move(key), VacatedEntry{first + i, std::move(columns)});
    }
  }
}

bool Exclusions::Vacates(std::span<const Row> old_rows, std::span<const Row> new_rows) const {
  Vacated vacated;
  AddVacated(old_rows, new_rows, 0, &vacated);
  return !vacated.empty();
}

// It searches as Find does.
SqlResult<std::vector<size_t>> Exclusions::UpdatesBefore(const Row& new_row,
                                                         const Vacated& vacated) const {
  std::vector<size_t> updates;
  if (vacated.empty()) return updates;
  RETURN_IF_ERROR(CheckCancel(*context_));
  for (const Exclusion& exclusion : constraints_) {
    if (exclusion.constraint->deferrable || IsFree(exclusion, new_row)) continue;
    ASSIGN_OR_RETURN(const kv::Span span, SpanFor(exclusion, new_row));
    for (auto entry = std::make_reverse_iterator(vacated.lower_bound(span.end));
         entry != vacated.rend() && entry->first >= span.start; ++entry) {
      if (Conflict(exclusion, new_row, entry->second.row)) {
        updates.push_back(entry->second.update);
      } else if (exclusion.in_line) {
        break;
      }
    }
  }
  return updates;
}

SqlStatus Exclusions::AddPending(const Exclusion& exclusion, const Row& row) {
  const auto place = static_cast<size_t>(exclusion.constraint - table_->constraints.data());
  pending_.push_back({nullptr, place, row, false, table_, TellsKey(exclusion)});
  return context_->memory.Charge(BytesOf(row));
}

SqlStatus Exclusions::NoteDeferrable(const Row& row) {
  for (const Exclusion& exclusion : constraints_) {
    if (!exclusion.constraint->deferrable || IsFree(exclusion, row)) continue;
    RETURN_IF_ERROR(AddPending(exclusion, row));
  }
  return {};
}

Task<SqlStatus> Exclusions::Finish() {
  std::vector<ReferenceCheck> now;
  for (ReferenceCheck& check : std::exchange(pending_, {})) {
    if (context_->IsDeferred(check.constraint())) {
      CO_RETURN_IF_ERROR(context_->host->Defer(std::move(check)));
    } else {
      now.push_back(std::move(check));
    }
  }
  co_return co_await Recheck(now);
}

const Exclusions::Exclusion& Exclusions::ExclusionOf(const ReferenceCheck& check) const {
  return *std::ranges::find(constraints_, &check.constraint(), &Exclusion::constraint);
}

Task<SqlStatus> Exclusions::Recheck(std::span<const ReferenceCheck> checks) {
  std::vector<kv::Key> locks;
  for (const ReferenceCheck& check : checks) {
    const Exclusion& exclusion = ExclusionOf(check);
    if (!exclusion.constraint->is_deferrable_key()) continue;
    locks.push_back(EntriesWith(*table_, *exclusion.index, check.values, exclusion.equal).start);
  }
  if (!locks.empty()) {
    const auto locked = co_await context_->txn->MultiGet(
        std::move(locks), {.lock = kv::LockStrength::kExclusive, .newest = true});
    if (!locked.has_value()) co_return FromKvError(locked.error());
  }
  for (const ReferenceCheck& check : checks) {
    const Exclusion& exclusion = ExclusionOf(check);
    kv::Key primary = PrimaryKeyOf(*table_, check.values);
    CO_ASSIGN_OR_RETURN(const auto other,
                        co_await Find(&exclusion, &check.values, std::move(primary)));
    if (!other.has_value()) continue;
    kv::Key entry = IndexEntryOf(*table_, *exclusion.index, check.values).key;
    const auto own = co_await context_->txn->Get(std::move(entry), kv::GetOptions());
    if (!own.has_value()) co_return FromKvError(own.error());
    if (!own->value.has_value()) continue;
    SqlError error = Violation(exclusion, check.values, *other);
    if (!check.tells_key) error.detail.clear();
    co_return error;
  }
  co_return SqlStatus();
}

SqlError Exclusions::ViolationByOldRow(const Exclusion& exclusion, const Row& row,
                                       const Row& other) const {
  SqlError error = Violation(exclusion, row, other);
  const bool key = exclusion.constraint->is_deferrable_key();
  error.message = std::string("could not create ") +
                  (key ? "unique index" : "exclusion constraint") + " \"" +
                  exclusion.constraint->name + "\"";
  const std::string_view said = key ? "already exists" : "existing key ";
  const size_t at = error.detail.rfind(said);
  if (at != std::string::npos)
    error.detail.replace(at, said.size(), key ? "is duplicated" : "key ");
  return error;
}

Task<SqlResult<std::optional<Exclusions::Met>>> Exclusions::Meets(
    const Row* row, std::span<const uint32_t> arbiters) {
  std::optional<Met> met;
  for (const Exclusion& exclusion : constraints_) {
    const bool arbitrates =
        arbiters.empty() || std::ranges::find(arbiters, exclusion.index->id) != arbiters.end();
    if (exclusion.constraint->deferrable || IsFree(exclusion, *row)) continue;
    if (met.has_value() && !arbitrates) continue;
    kv::Key nobody;
    CO_ASSIGN_OR_RETURN(const auto other, co_await Find(&exclusion, row, std::move(nobody)));
    if (!other.has_value()) continue;
    met = Met{arbitrates, Violation(exclusion, *row, *other)};
    if (arbitrates) break;
  }
  co_return met;
}

Task<SqlStatus> Exclusions::CheckAll(uint32_t index_id) {
  const auto found = std::ranges::find_if(
      constraints_, [&](const Exclusion& one) { return one.index->id == index_id; });
  const Exclusion& exclusion = *found;
  kv::Span span = kv::keys::IndexSpan(table_->key_id(), index_id);
  std::optional<Entry> last;
  for (;;) {
    CO_RETURN_IF_ERROR(CheckCancel(*context_));
    const auto page = co_await context_->txn->Scan(span, kv::ScanOptions());
    if (!page.has_value()) co_return FromKvError(page.error());
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      CO_ASSIGN_OR_RETURN(Entry entry, Decode(exclusion, page->rows, i));
      const auto is_null = [&](int at) { return entry.row[static_cast<size_t>(at)].is_null(); };
      if (!exclusion.index->nulls_not_distinct &&
          std::ranges::any_of(exclusion.ordinals, is_null)) {
        continue;
      }
      std::optional<Row> other;
      if (!exclusion.in_line && exclusion.equal < exclusion.ordinals.size()) {
        CO_ASSIGN_OR_RETURN(other, co_await Find(&exclusion, &entry.row, entry.primary));
      } else if (last.has_value() &&
                 EntriesWith(*table_, *exclusion.index, last->row, exclusion.equal) ==
                     EntriesWith(*table_, *exclusion.index, entry.row, exclusion.equal) &&
                 Conflict(exclusion, last->row, entry.row)) {
        other = last->row;
      }
      if (other.has_value()) co_return ViolationByOldRow(exclusion, entry.row, *other);
      last = std::move(entry);
    }
    if (!page->resume.has_value()) co_return SqlStatus();
    span.start = *page->resume;
  }
}

}  // namespace steno::sql
