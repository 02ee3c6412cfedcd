#include "sql/exec/row_set.h"

#include <algorithm>
#include <utility>

#include "base/status_macros.h"
#include "sql/exec/buffers/key_values.h"
#include "sql/expr/wide_values.h"

namespace steno::sql {
namespace {

constexpr size_t kRowSetPageRows = 64;
constexpr int64_t kRowSetPageBytes = 8 << 10;

bool PageHasRow(const Batch& page, const GroupTable::Columns& columns, size_t row) {
  for (size_t stored = 0; stored < page.rows(); ++stored) {
    bool same = true;
    for (size_t c = 0; same && c < columns.size(); ++c) {
      same = CompareKeyValues(page.column(c).type().id, page.Get(c, stored),
                              columns[c]->Get(row)) == 0;
    }
    if (same) return true;
  }
  return false;
}

}  // namespace

RowSet::RowSet(const std::vector<TypeId>& types, const PhysicalNode& node, ExecContext* context,
               int64_t bytes_max)
    : spill_(context->spill),
      bytes_max_(bytes_max),
      recent_(types),
      charges_(context, &node),
      pages_(node, context) {
  for (const TypeId type : types) types_.push_back(Type{type});
}

SqlResult<std::vector<uint32_t>> RowSet::Insert(const GroupTable::Columns& columns, size_t rows) {
  std::vector<uint32_t> added;
  const int64_t bytes_before = recent_.bytes();
  for (size_t row = 0; row < rows; ++row) {
    const size_t hash = recent_.Hash(columns, row);
    ASSIGN_OR_RETURN(const bool is_there, Find(columns, row, hash));
    if (is_there) continue;
    recent_.Add(columns, row, hash);
    added.push_back(static_cast<uint32_t>(row));
  }
  if (added.empty()) return added;
  ASSIGN_OR_RETURN(const bool full, charges_.AddOrSpill(recent_.bytes() - bytes_before));
  // Each run slows every search, so small ones wait even if other operators hold all memory.
  const int64_t run_bytes_min = full ? spill_->buffer_bytes() : bytes_max_;
  if (recent_.bytes() >= run_bytes_min) RETURN_IF_ERROR(Spill());
  return added;
}

SqlResult<bool> RowSet::Find(const GroupTable::Columns& columns, size_t row, size_t hash) const {
  if (recent_.Find(columns, row, hash) != GroupTable::kNone) return true;
  for (const Run& run : runs_) {
    if (!run.filter.MayHave(absl::HashOf(hash)) || hash < run.first_hashes.front()) continue;
    const auto after = std::ranges::upper_bound(run.first_hashes, hash);
    const auto place = static_cast<size_t>(after - run.first_hashes.begin()) - 1;
    ASSIGN_OR_RETURN(const Batch page, pages_.Read(run.first_page + place));
    if (PageHasRow(page, columns, row)) return true;
  }
  return false;
}

SqlStatus RowSet::Spill() {
  std::vector<std::pair<size_t, size_t>> by_hash(recent_.size());
  for (size_t i = 0; i < by_hash.size(); ++i) by_hash[i] = {recent_.hash(i), i};
  std::ranges::sort(by_hash);
  Run run{.filter = KeyFilter(by_hash.size()), .first_page = pages_.size()};
  Batch page(types_);
  int64_t bytes = 0;
  for (size_t i = 0; i < by_hash.size(); ++i) {
    const auto [hash, group] = by_hash[i];
    if (page.empty()) run.first_hashes.push_back(hash);
    run.filter.Add(absl::HashOf(hash));
    const std::span<const Datum> values = recent_.key(group);
    page.AppendRow(Row(values.begin(), values.end()));
    bytes += HeapBytesOf(values);
    // Rows with the same hash share a page.
    const bool is_full = page.rows() >= kRowSetPageRows || bytes >= kRowSetPageBytes;
    if (i + 1 < by_hash.size() && (!is_full || by_hash[i + 1].first == hash)) continue;
    RETURN_IF_ERROR(pages_.Add(page));
    page.Clear();
    bytes = 0;
  }
  runs_.push_back(std::move(run));
  recent_.Clear();
  charges_.GiveBackAll();
  return {};
}

}  // namespace steno::sql
