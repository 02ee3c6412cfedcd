#include "migrate/table_diff.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "absl/strings/numbers.h"
#include "base/checksum.h"

namespace steno::migrate {
namespace {

using LayoutColumn = TableLayout::Column;

constexpr size_t kDigestBuckets = 16384;

// Removes the first field from `line`. COPY escapes tabs and newlines in values.
std::string_view TakeField(std::string_view* line) {
  const size_t tab = line->find('\t');
  std::string_view field = line->substr(0, tab);
  line->remove_prefix(tab == std::string_view::npos ? line->size() : tab + 1);
  if (field.ends_with('\n')) field.remove_suffix(1);
  return field;
}

// Hashes the fields whose `flag` has the value `wanted`.
uint64_t HashFields(const TableLayout& layout, std::string_view line, bool LayoutColumn::* flag,
                    bool wanted) {
  size_t end = layout.columns.size();
  while (end > 0 && layout.columns[end - 1].*flag != wanted) --end;
  uint64_t hash = 0;
  for (size_t i = 0; i < end; ++i) {
    const std::string_view field = TakeField(&line);
    if (layout.columns[i].*flag == wanted) hash = Checksum(field, hash);
  }
  return hash;
}

uint64_t HashKey(const TableLayout& layout, std::string_view line) {
  return HashFields(layout, line, &LayoutColumn::is_key, true);
}

std::string ShownValue(std::string_view field) {
  constexpr size_t kBytesMax = 100;
  if (field == "\\N") return "null";
  if (field.size() <= kBytesMax) return std::string(field);
  size_t end = kBytesMax;
  while (end > 0 && (static_cast<uint8_t>(field[end]) & 0xC0) == 0x80) --end;
  return std::string(field.substr(0, end)) + "...";
}

bool IsValueBefore(const std::string& a, const std::string& b) {
  int64_t first = 0;
  int64_t second = 0;
  return absl::SimpleAtoi(a, &first) && absl::SimpleAtoi(b, &second) ? first < second : a < b;
}

// The rows that differ in one way.
struct Tally {
  int64_t rows = 0;
  std::vector<std::string> first_key;

  void Add(const std::vector<std::string>& key, int64_t count) {
    if (count <= 0) return;
    if (rows == 0 || std::ranges::lexicographical_compare(key, first_key, IsValueBefore)) {
      first_key = key;
    }
    rows += count;
  }

  std::string Text(const TableLayout& layout, bool is_complete) const {
    std::vector<std::string> names;
    for (const LayoutColumn& column : layout.columns) {
      if (column.is_key) names.push_back(column.name);
    }
    return fmt::format("{}{} {}, {} ({})=({})", is_complete ? "" : "at least ", rows,
                       rows == 1 ? "row" : "rows", is_complete ? "first at" : "for example at",
                       fmt::join(names, ", "), fmt::join(first_key, ", "));
  }
};

}  // namespace

TableDigest::TableDigest(const TableLayout* layout)
    : layout_(*layout),
      has_recomputed_(std::ranges::any_of(layout->columns, &LayoutColumn::recomputed)),
      buckets_(kDigestBuckets) {}

void TableDigest::Add(std::string_view line) {
  const uint64_t whole = Checksum(line);
  ++rows_;
  checksum_ += whole;
  Bucket& bucket = buckets_[HashKey(layout_, line) % kDigestBuckets];
  ++bucket.rows;
  bucket.whole += whole;
  bucket.copied +=
      has_recomputed_ ? HashFields(layout_, line, &LayoutColumn::recomputed, false) : whole;
}

TableDigest::Difference TableDigest::Compare(const TableDigest& other, int64_t rows_max) const {
  const auto same_copied = [](const Bucket& a, const Bucket& b) {
    return a.rows == b.rows && a.copied == b.copied;
  };
  Difference difference;
  difference.in_copied_columns = !std::ranges::equal(buckets_, other.buckets_, same_copied);
  difference.buckets.resize(kDigestBuckets);
  int64_t rows = 0;
  for (size_t i = 0; i < kDigestBuckets && difference.is_complete; ++i) {
    const Bucket& a = buckets_[i];
    const Bucket& b = other.buckets_[i];
    if (difference.in_copied_columns ? same_copied(a, b) : a.whole == b.whole) continue;
    difference.is_complete = rows < rows_max;
    difference.buckets[i] = difference.is_complete;
    rows += std::max(a.rows, b.rows);
  }
  return difference;
}

void RowSample::Add(std::string_view line) {
  Key key({}, HashKey(layout_, line));
  if (!difference_.buckets[key.second % kDigestBuckets]) return;
  std::vector<uint64_t> hashes;
  hashes.reserve(layout_.columns.size());
  for (const LayoutColumn& column : layout_.columns) {
    const std::string_view field = TakeField(&line);
    hashes.push_back(Checksum(field));
    if (column.is_key) key.first.push_back(ShownValue(field));
  }
  Entry& entry = entries_[std::move(key)];
  ++entry.rows;
  entry.sums.resize(hashes.size());
  for (size_t i = 0; i < hashes.size(); ++i) entry.sums[i] += hashes[i];
}

bool RowSample::IsJudged(size_t column) const {
  return layout_.columns[column].recomputed != difference_.in_copied_columns;
}

uint64_t RowSample::SumOf(size_t column) const {
  uint64_t sum = 0;
  for (const auto& [key, entry] : entries_) sum += entry.sums[column];
  return sum;
}

int64_t RowSample::CountRows() const {
  int64_t rows = 0;
  for (const auto& [key, entry] : entries_) rows += entry.rows;
  return rows;
}

std::vector<std::string> RowSample::Describe(const RowSample& target) const {
  Tally missing;
  Tally extra;
  std::vector<Tally> changed(layout_.columns.size());
  for (const auto& [key, there] : entries_) {
    const auto here = target.entries_.find(key);
    const int64_t rows_here = here == target.entries_.end() ? 0 : here->second.rows;
    missing.Add(key.first, there.rows - rows_here);
    for (size_t i = 0; i < changed.size() && rows_here == there.rows; ++i) {
      if (IsJudged(i) && there.sums[i] != here->second.sums[i])
        changed[i].Add(key.first, rows_here);
    }
  }
  for (const auto& [key, here] : target.entries_) {
    const auto there = entries_.find(key);
    extra.Add(key.first, here.rows - (there == entries_.end() ? 0 : there->second.rows));
  }
  const bool is_complete = difference_.is_complete;
  // Without a key, a changed row is a missing and an extra one, and only the sums show the column.
  const bool by_sums = !layout_.has_key && is_complete && CountRows() == target.CountRows();
  std::vector<std::string> lines;
  for (size_t i = 0; i < changed.size(); ++i) {
    const std::string differs = "column " + layout_.columns[i].name + " differs";
    if (changed[i].rows > 0) {
      lines.push_back(differs + " in " + changed[i].Text(layout_, is_complete));
    } else if (by_sums && IsJudged(i) && SumOf(i) != target.SumOf(i)) {
      lines.push_back(differs);
    }
  }
  if (missing.rows > 0)
    lines.push_back("only the source has " + missing.Text(layout_, is_complete));
  if (extra.rows > 0) lines.push_back("only Steno has " + extra.Text(layout_, is_complete));
  return lines;
}

}  // namespace steno::migrate
