#include "sql/catalog/rows/stats_builder.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "kv/api/keys.h"
#include "sql/types/compare.h"
#include "sql/types/row_codec.h"

namespace steno::sql {
namespace {

// Spreads hashes evenly, whatever they are made by.
uint64_t Mix(uint64_t h) {
  h ^= h >> 33;
  h *= 0xff51afd7ed558ccdULL;
  h ^= h >> 33;
  h *= 0xc4ceb9fe1a85ec53ULL;
  return h ^ (h >> 33);
}

}  // namespace

void DistinctCounter::Add(uint64_t hash) {
  hash = Mix(hash);
  const bool full = smallest_.size() == kKept;
  if (full && hash >= smallest_.back()) return;
  const auto place = std::ranges::lower_bound(smallest_, hash);
  if (place != smallest_.end() && *place == hash) return;
  if (!full) {
    smallest_.insert(place, hash);
    return;
  }
  // The largest one gives way.
  smallest_.back() = hash;
  std::rotate(place, std::prev(smallest_.end()), smallest_.end());
}

double DistinctCounter::Estimate() const {
  if (smallest_.size() < kKept) return static_cast<double>(smallest_.size());
  constexpr double kHashes = 18446744073709551616.0;  // 2^64
  return static_cast<double>(kKept - 1) * kHashes / static_cast<double>(smallest_.back());
}

StatsBuilder::StatsBuilder(TablePtr table)
    : table_(std::move(table)), columns_(table_->columns.size()), indexes_(table_->indexes.size()) {
  const auto described = static_cast<size_t>(std::ranges::count_if(
      table_->columns, [](const ColumnDescriptor& column) { return IsKeyType(column.type.id); }));
  sample_rows_ =
      std::clamp(kSampleValues / std::max<size_t>(described, 1), kSampleRowsMin, kSampleRowsMax);
  bytes_ = static_cast<int64_t>(described * DistinctCounter::kKept * sizeof(uint64_t));
}

// Each row has the same chance to be there in the end.
size_t StatsBuilder::PlaceInSample() const {
  const auto rows = static_cast<uint64_t>(rows_);
  if (rows <= sample_rows_) return rows - 1;
  return std::min<size_t>(Mix(rows) % rows, sample_rows_);
}

void StatsBuilder::AddRow(const Row& row) {
  ++rows_;
  const size_t place = PlaceInSample();
  for (size_t i = 0; i < columns_.size(); ++i) {
    const Type type = table_->columns[i].type;
    if (row[i].is_null()) ++columns_[i].nulls;
    if (!IsKeyType(type.id)) continue;
    if (!row[i].is_null()) columns_[i].distinct.Add(Hash(type.id, row[i]));
    if (place == sample_rows_) continue;
    std::vector<std::string>& sample = columns_[i].sample;
    if (place == sample.size()) {
      sample.emplace_back();
      bytes_ += sizeof(std::string);
    }
    const std::string key =
        row[i].is_null() ? "" : StatsKeyOf(table_->KeyTypeOf(table_->columns[i]), row[i]);
    bytes_ += static_cast<int64_t>(key.size()) - static_cast<int64_t>(sample[place].size());
    // A copy, which has no room to spare.
    sample[place] = std::string(key);
  }
}

void StatsBuilder::Describe(std::vector<std::string> sample, TableStats::Column* column) {
  constexpr size_t kPartsMax = 64;
  constexpr size_t kFrequentMax = 32;
  constexpr double kTimesAverage = 2;
  const auto rows = static_cast<double>(sample.size());
  std::erase_if(sample, [](const std::string& key) { return key.empty(); });
  if (sample.empty()) return;
  std::ranges::sort(sample);
  const size_t parts = std::min(kPartsMax, sample.size() - 1);
  for (size_t i = 0; i <= parts && parts > 0; ++i) {
    column->bounds.push_back(sample[i * (sample.size() - 1) / parts].substr(0, kStatsKeyBytes));
  }
  // Where there are few values all are worth to be known.
  const double average = static_cast<double>(sample.size()) / std::max(column->distinct, 1.0);
  const bool few = column->distinct <= kFrequentMax;
  std::vector<TableStats::Column::Frequent>& frequent = column->frequent;
  for (auto at = sample.begin(); at != sample.end();) {
    const auto end = std::upper_bound(at, sample.end(), *at);
    const auto count = static_cast<double>(end - at);
    const bool stands_out = few || (count > 2 && count > average * kTimesAverage);
    if (stands_out && at->size() <= kStatsKeyBytes) frequent.push_back({*at, count / rows});
    at = end;
  }
  using Frequent = TableStats::Column::Frequent;
  std::ranges::stable_sort(frequent, std::greater(), &Frequent::part);
  if (frequent.size() > kFrequentMax) frequent.resize(kFrequentMax);
  std::ranges::sort(frequent, {}, &Frequent::key);
}

StatsBuilder::Ends StatsBuilder::EndsOf(const IndexDescriptor& index, std::string_view key) const {
  Ends ends;
  std::string_view rest = key.substr(kv::keys::IndexPrefixOf(key).size());
  for (const IndexColumn& column : index.columns) {
    const KeyType type = table_->KeyTypeAt(table_->OrdinalOf(column.column_id));
    if (!SkipKeyColumn(type, column.descending, &rest)) break;
    ends.push_back(key.size() - rest.size());
  }
  return ends;
}

void StatsBuilder::AddEntry(uint32_t index_id, std::string_view key) {
  const auto at = std::ranges::find(table_->indexes, index_id, &IndexDescriptor::id);
  IndexCount& count = indexes_[static_cast<size_t>(at - table_->indexes.begin())];
  count.distinct.resize(at->columns.size());
  const auto differs = std::ranges::mismatch(key, count.last_key).in1;
  const auto common = static_cast<size_t>(differs - key.begin());
  const Ends ends = EndsOf(*at, key);
  for (size_t i = 0; i < ends.size(); ++i) {
    if (count.last_key.empty() || ends[i] > common) ++count.distinct[i];
  }
  count.last_key = key;
}

TableStats StatsBuilder::Finish() const {
  TableStats stats;
  stats.rows = static_cast<double>(rows_);
  for (size_t i = 0; i < columns_.size(); ++i) {
    const ColumnDescriptor& column = table_->columns[i];
    if (!IsKeyType(column.type.id) || column.only_in_indexes()) continue;
    const double nulls = static_cast<double>(columns_[i].nulls);
    TableStats::Column& known = stats.columns.emplace_back();
    known.id = column.id;
    known.null_part = rows_ == 0 ? 0 : nulls / stats.rows;
    known.distinct = std::min(columns_[i].distinct.Estimate(), stats.rows);
    Describe(columns_[i].sample, &known);
  }
  for (size_t i = 0; i < indexes_.size(); ++i) {
    if (table_->indexes[i].state != ElementState::kPublic) continue;
    TableStats::Index& index = stats.indexes.emplace_back();
    index.id = table_->indexes[i].id;
    index.distinct.assign(indexes_[i].distinct.begin(), indexes_[i].distinct.end());
    index.distinct.resize(table_->indexes[i].columns.size());
  }
  return stats;
}

}  // namespace steno::sql
