#include "sql/exec/write/old_entries.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/rows/vector_index.h"
#include "sql/catalog/table_codec.h"
#include "sql/exec/calls/host_call_tape.h"
#include "sql/exec/calls/routines.h"
#include "sql/exec/early_work.h"
#include "sql/exec/operators.h"
#include "sql/exec/write/key_presence.h"
#include "sql/exec/write/unique_lookup.h"
#include "sql/expr/routine_calls.h"
#include "sql/plan/acting_calls.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/identical.h"

namespace steno::sql {
namespace {

// Whether the expression has refused the row, rather than the statement having to end.
bool IsErrorOfExpression(const SqlError& error) {
  static constexpr std::string_view kClasses[] = {"21", "22", "23", "2F", "42", "P0"};
  const std::string_view state = error.sqlstate;
  return state != sqlstate::kInsufficientPrivilege &&
         std::ranges::count(kClasses, state.substr(0, 2)) > 0;
}

// Whether the statement cannot go on after the error, whichever expression has met it.
bool EndsStatement(const SqlError& error) {
  static constexpr std::string_view kClasses[] = {"08", "25", "40", "53", "57", "58", "72", "XX"};
  const std::string_view state = error.sqlstate;
  return state == sqlstate::kLockNotAvailable ||
         std::ranges::count(kClasses, state.substr(0, 2)) > 0;
}

// PostgreSQL calls no function for a deleted row, so no error of a function may keep the row.
bool FallsBackToSearch(const SqlError& error, bool is_deletion) {
  return is_deletion ? !EndsStatement(error) : IsErrorOfExpression(error);
}

bool KeepsInputs(const IndexRecheck& recheck, const Row& old_row, const Row& new_row) {
  return std::ranges::all_of(recheck.inputs, [&](int ordinal) {
    const auto i = static_cast<size_t>(ordinal);
    return AreIdentical(old_row[i], new_row[i]);
  });
}

void SetPredicate(const TableDescriptor& table, const IndexDescriptor& index, bool holds,
                  Row* row) {
  if (!index.partial()) return;
  (*row)[static_cast<size_t>(table.OrdinalOf(index.predicate_column))] = Datum::Bool(holds);
}

// Looks for the entries of some rows in one index, and gives the rows the values that it finds.
class EntrySearch {
 public:
  EntrySearch(const TableDescriptor* table, const IndexDescriptor* index, ExecContext* context)
      : table_(*table),
        index_(*index),
        context_(*context),
        computed_(ComputedOrdinals(*table, *index)),
        reader_(table, index, computed_) {}

  bool IsEntryOf(const Row& row, std::string_view key, std::string_view value) const {
    kv::Key primary;
    return reader_.PrimaryKey(key, value, &primary) && primary == PrimaryKeyOf(table_, row);
  }

  // `likely`: a key to try first; empty: none. `is_only_place`: the entry can be nowhere else.
  void Add(Row* row, kv::Key likely, bool is_only_place) {
    wanted_[PrimaryKeyOf(table_, *row)] = {row, is_only_place};
    if (!likely.empty()) likely_.push_back({likely, likely + '\0'});
  }

  Task<SqlStatus> Run() {
    if (wanted_.empty()) co_return SqlStatus();
    // At the weaker isolation levels, this lock renews the view of the newest state.
    std::vector<kv::Key> rows;
    rows.reserve(wanted_.size());
    for (const auto& [key, wanted] : wanted_) rows.push_back(key);
    const kv::GetOptions options{.lock = kv::LockStrength::kKeyExclusive, .newest = true};
    const auto locked = co_await GetPresence(context_.txn, std::move(rows), options);
    if (!locked.has_value()) co_return FromKvError(locked.error());
    CO_RETURN_IF_ERROR(co_await Read(std::move(likely_)));
    if (!std::ranges::all_of(wanted_, [](const auto& one) { return one.second.is_only_place; })) {
      std::vector<kv::Span> all(1, kv::keys::IndexSpan(table_.key_id(), index_.id));
      CO_RETURN_IF_ERROR(co_await Read(std::move(all)));
    }
    // These have no entry, and the computed key may be another row's.
    for (const auto& [key, wanted] : wanted_) {
      SetPredicate(table_, index_, false, wanted.row);
      for (const int ordinal : computed_) (*wanted.row)[static_cast<size_t>(ordinal)] = Datum();
    }
    co_return SqlStatus();
  }

 private:
  struct Wanted {
    Row* row = nullptr;
    bool is_only_place = false;
  };

  static std::vector<int> ComputedOrdinals(const TableDescriptor& table,
                                           const IndexDescriptor& index) {
    std::vector<int> ordinals;
    for (const IndexColumn& part : index.columns) {
      const int ordinal = table.OrdinalOf(part.column_id);
      if (table.columns[static_cast<size_t>(ordinal)].only_in_indexes())
        ordinals.push_back(ordinal);
    }
    return ordinals;
  }

  Task<SqlStatus> Read(std::vector<kv::Span> spans) {
    constexpr ptrdiff_t kSpansAtOnce = 128;
    kv::ScanOptions options;
    options.newest = true;
    while (!spans.empty() && !wanted_.empty()) {
      CO_RETURN_IF_ERROR(CheckCancel(context_));
      const auto first = spans.end() - std::min(std::ssize(spans), kSpansAtOnce);
      const std::vector<kv::Span> some(first, spans.end());
      spans.erase(first, spans.end());
      const auto pages = co_await context_.txn->MultiScan(some, options);
      if (!pages.has_value()) co_return FromKvError(pages.error());
      const kv::ReadId last = context_.txn->last_read();
      for (size_t i = 0; i < some.size(); ++i) {
        const kv::ScanPage& page = (*pages)[i];
        // An entry changes only with its row, which is locked.
        kv::UsedPart nothing;
        nothing.to_end = false;
        if (last != 0) context_.txn->Use(last - (some.size() - 1 - i), std::move(nothing));
        for (size_t k = 0; k < page.rows.rows.size(); ++k) {
          CO_RETURN_IF_ERROR(Take(page.rows.key(k), page.rows.value(k)));
        }
        if (page.resume.has_value()) spans.push_back({*page.resume, some[i].end});
      }
    }
    co_return SqlStatus();
  }

  SqlStatus Take(std::string_view key, std::string_view value) {
    kv::Key primary;
    if (!reader_.PrimaryKey(key, value, &primary)) return DamagedRow();
    const auto wanted = wanted_.find(primary);
    if (wanted == wanted_.end()) return {};
    Row values;
    if (!reader_.Decode(key, value, &values)) return DamagedRow();
    Row row = *wanted->second.row;
    SetPredicate(table_, index_, true, &row);
    for (size_t i = 0; i < computed_.size(); ++i) {
      row[static_cast<size_t>(computed_[i])] = std::move(values[i]);
    }
    // An older release may have left an entry of an earlier version of the row.
    if (IndexEntryOf(table_, index_, row).key != key) return {};
    *wanted->second.row = std::move(row);
    wanted_.erase(wanted);
    return {};
  }

  const TableDescriptor& table_;
  const IndexDescriptor& index_;
  ExecContext& context_;
  const std::vector<int> computed_;  // ordinals of the key's expressions
  const RowReader reader_;
  std::map<kv::Key, Wanted> wanted_;  // by primary key, until they are found
  std::vector<kv::Span> likely_;
};

}  // namespace

Task<SqlResult<std::vector<Row>>> OldEntries::ComputeEach(std::span<const Row> rows,
                                                          bool is_deletion) {
  std::vector<Row> out(rows.begin(), rows.end());
  failed_.assign(rows.size(), false);
  for (const Assignment& indexed : rules_.indexed) {
    // An inlined function can bring in any built-in one.
    if (is_deletion && CallsActingBuiltIn(*indexed.value)) {
      failed_.assign(rows.size(), true);
      for (Row& row : out) row[static_cast<size_t>(indexed.ordinal)] = Datum();
      continue;
    }
    const bool calls = context_.routines != nullptr && CallsRoutines(*indexed.value);
    for (size_t i = 0; i < out.size(); ++i) {
      Datum value;
      std::function<SqlStatus()> compute = [&]() -> SqlStatus {
        ASSIGN_OR_RETURN(value, EvaluateOn(*indexed.value, out[i], *context_.eval));
        return {};
      };
      const EarlyWork work(context_.routines);
      SqlStatus computed;
      if (calls) {
        computed = co_await EvaluateWithHostCalls(nullptr, context_.eval, nullptr,
                                                  std::move(compute), context_.routines);
      } else {
        computed = Contain(compute);
      }
      if (!computed.has_value() &&
          (work.has_effects() || !FallsBackToSearch(computed.error(), is_deletion))) {
        co_return std::move(computed).error();
      }
      if (!computed.has_value()) failed_[i] = true;
      out[i][static_cast<size_t>(indexed.ordinal)] = std::move(value);
    }
  }
  co_return out;
}

Task<SqlResult<std::vector<Row>>> OldEntries::ComputeForDeletion(std::span<const Row> rows) {
  const auto calls = [](const Assignment& indexed) { return CallsRoutines(*indexed.value); };
  if (context_.routines == nullptr || std::ranges::none_of(rules_.indexed, calls)) {
    co_return co_await ComputeEach(rows, /*is_deletion=*/true);
  }
  std::vector<Row> out;
  const auto store = [](OldEntries* entries, std::span<const Row> from,
                        std::vector<Row>* to) -> Task<SqlStatus> {
    CO_ASSIGN_OR_RETURN(*to, co_await entries->ComputeEach(from, /*is_deletion=*/true));
    co_return SqlStatus();
  };
  std::function<Task<SqlStatus>()> work = [&] { return store(this, rows, &out); };
  CO_RETURN_IF_ERROR(co_await context_.routines->RunAs(table_.owner, RoutineHost::Purpose::kRemoval,
                                                       std::move(work)));
  co_return out;
}

Task<SqlResult<std::vector<Row>>> OldEntries::Find(std::span<const Row> rows,
                                                   std::span<const Row> new_rows) {
  // An update calls the same functions for its new rows, as in PostgreSQL.
  Task<SqlResult<std::vector<Row>>> compute =
      new_rows.empty() ? ComputeForDeletion(rows) : Compute(rows);
  CO_ASSIGN_OR_RETURN(std::vector<Row> found, co_await compute);
  for (const IndexRecheck& recheck : rules_.rechecks) {
    CO_RETURN_IF_ERROR(co_await Recheck(&recheck, &found, new_rows));
  }
  co_return found;
}

Task<SqlStatus> OldEntries::Recheck(const IndexRecheck* recheck, std::vector<Row>* rows,
                                    std::span<const Row> new_rows) {
  using Excluded = IndexRecheck::Excluded;
  const IndexDescriptor& index = *table_.FindIndex(recheck->index_id);
  // A token that stays behind does no harm: searches test the rows that they find.
  if (index.inverted) co_return SqlStatus();
  EntrySearch search(&table_, &index, &context_);
  const bool knows_key = recheck->excluded == Excluded::kLookUp;
  std::vector<Row*> asked;
  std::vector<kv::Key> keys;
  for (size_t i = 0; i < rows->size(); ++i) {
    Row& row = (*rows)[i];
    if (!new_rows.empty() && KeepsInputs(*recheck, row, new_rows[i])) continue;
    const bool has_entry = HasEntry(table_, index, row);
    if (has_entry || knows_key) {
      SetPredicate(table_, index, true, &row);
      keys.push_back(IndexEntryOf(table_, index, row).key);
      SetPredicate(table_, index, has_entry, &row);
      asked.push_back(&row);
    } else if (failed_[i] || recheck->excluded == Excluded::kSearch) {
      search.Add(&row, kv::Key(), /*is_only_place=*/false);
    }
  }
  if (!keys.empty()) {
    // Without locks: ON CONFLICT locks an entry before its row.
    const kv::ReadId before = context_.txn->last_read();
    const auto entries = co_await context_.txn->MultiGet(keys, kv::GetOptions());
    if (!entries.has_value()) co_return FromKvError(entries.error());
    for (size_t i = 0; i < keys.size(); ++i) {
      const std::optional<std::string>& value = (*entries)[i].value;
      const bool is_there = value.has_value() && search.IsEntryOf(*asked[i], keys[i], *value);
      if (is_there != HasEntry(table_, index, *asked[i])) search.Add(asked[i], keys[i], knows_key);
    }
    if (const kv::ReadId read = context_.txn->last_read(); read != 0 && read != before) {
      kv::UsedPart none;
      none.unused = std::move(keys);
      context_.txn->Use(read, std::move(none));
    }
  }
  co_return co_await search.Run();
}

void OldEntries::PutTokens(std::span<const Row> old_rows, std::span<const Row> new_rows) {
  for (const IndexRecheck& recheck : rules_.rechecks) {
    const IndexDescriptor& index = *table_.FindIndex(recheck.index_id);
    if (!index.inverted || VectorIndex::Of(table_, index).has_value()) continue;
    for (size_t i = 0; i < new_rows.size(); ++i) {
      if (KeepsInputs(recheck, old_rows[i], new_rows[i])) continue;
      for (IndexEntry& entry : IndexEntriesOf(table_, index, new_rows[i])) {
        context_.txn->Put(std::move(entry.key), std::move(entry.value));
      }
    }
  }
}

}  // namespace steno::sql
