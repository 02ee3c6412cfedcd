#include "sql/exec/buffers/sorter.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "sql/exec/operators.h"
#include "sql/expr/wide_values.h"
#include "sql/types/compare.h"
#include "sql/types/string_types.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

constexpr size_t kBatch = kBatchRows;

// Returns kDefault unless the type is a text that sorts by a language.
Collation LanguageOfSortKey(TypeId type) {
  if (IsCollated(type))
    return ComparesBytes(CollationOf(type)) ? Collation::kDefault : CollationOf(type);
  const bool is_text = type == TypeId::kText || type == TypeId::kVarchar || type == TypeId::kBpchar;
  return is_text ? CurrentTextRules().order : Collation::kDefault;
}

// As RowOrder::PrefixOf, ascending, for what is not NULL.
uint64_t PrefixOfValue(TypeId type, const Datum& value) {
  // Only some values of tid are integers.
  if (value.kind() == Datum::Kind::kInt && type != TypeId::kTid) {
    return static_cast<uint64_t>(value.as_int()) ^ (uint64_t{1} << 63);
  }
  const Collation order = LanguageOfSortKey(type);
  if (IsCollated(type)) type = Uncollated(type);
  if (type != TypeId::kText && type != TypeId::kVarchar && type != TypeId::kBpchar) return 0;
  std::string_view text = value.as_string();
  if (order != Collation::kDefault)
    return SortKeyPrefix(order, type == TypeId::kBpchar ? StripTrailingBlanks(text) : text);
  uint64_t prefix = 0;
  // Blanks at the end do not count; they are not there where another character comes before the
  // end.
  const bool may_end = text.size() < sizeof prefix || text[sizeof prefix - 1] == ' ';
  if (type == TypeId::kBpchar && may_end) text = StripTrailingBlanks(text);
  if (text.size() >= sizeof prefix) {
    std::memcpy(&prefix, text.data(), sizeof prefix);
    return __builtin_bswap64(prefix);
  }
  for (char c : text) prefix = prefix << 8 | static_cast<uint8_t>(c);
  return text.empty() ? 0 : prefix << 8 * (sizeof prefix - text.size());
}

// The same in half the bits.
uint64_t ShortPrefixOfValue(TypeId type, const Datum& value) {
  if (value.kind() != Datum::Kind::kInt || type == TypeId::kTid)
    return PrefixOfValue(type, value) >> 32;
  const int64_t number = std::clamp<int64_t>(value.as_int(), INT32_MIN, INT32_MAX);
  return static_cast<uint64_t>(number - INT32_MIN);
}

}  // namespace

RowOrder::RowOrder(std::vector<SortKey> keys, const std::vector<Type>& types)
    : keys_(std::move(keys)) {
  for (const SortKey& key : keys_) {
    slots_.push_back(static_cast<size_t>(key.slot));
    types_.push_back(types[slots_.back()].id);
  }
  has_two_ = keys_.size() > 1 && (types_[0] == TypeId::kInt4 || types_[0] == TypeId::kInt2);
}

int RowOrder::CompareKey(size_t key, const Datum& a, const Datum& b) const {
  if (a.is_null() || b.is_null()) {
    if (a.is_null() == b.is_null()) return 0;
    return a.is_null() == keys_[key].nulls_first ? -1 : 1;
  }
  const int order = sql::Compare(types_[key], a, b);
  return keys_[key].descending ? -order : order;
}

uint64_t RowOrder::PrefixOfFirst(const Datum& value) const {
  if (value.is_null()) return keys_[0].nulls_first ? 0 : UINT64_MAX;
  const uint64_t prefix = PrefixOfValue(types_[0], value);
  return keys_[0].descending ? ~prefix : prefix;
}

uint64_t RowOrder::PrefixOfTwo(const Datum& first, const Datum& second) const {
  const auto half = [this](size_t key, const Datum& value) {
    const uint64_t ascending = value.is_null() ? 0 : ShortPrefixOfValue(types_[key], value);
    const bool from_end = value.is_null() ? !keys_[key].nulls_first : keys_[key].descending;
    return from_end ? UINT32_MAX - ascending : ascending;
  };
  const uint64_t high = half(0, first);
  // NULL shares its half with an extreme integer, so the second key must not decide between them.
  if (high == 0 || high == UINT32_MAX) return high << 32 | high;
  return high << 32 | half(1, second);
}

Sorter::Sorter(std::vector<SortKey> keys, const std::vector<Type>& types, const PhysicalNode& node,
               ExecContext* context)
    : types_(types),
      node_(node),
      context_(context),
      order_(std::move(keys), types),
      rows_(types.size()),
      charges_(context, &node) {}

bool Sorter::ComesTooLate(const Batch& batch, size_t row) const {
  const auto new_value = [&](size_t slot) -> const Datum& { return batch.Get(slot, row); };
  const Item& last = items_.back();
  // For a single comparison, a sort key costs more than it saves.
  const std::span<const size_t> keys = order_.slots();
  if (!keys.empty() && LanguageOfSortKey(types_[keys[0]].id) == Collation::kDefault) {
    const uint64_t prefix = order_.PrefixOf(new_value);
    if (prefix != last.prefix) return prefix > last.prefix;
  }
  const std::span<const Datum> values = rows_[last.row];
  return order_.Compare(new_value, [&](size_t slot) -> const Datum& { return values[slot]; }) >= 0;
}

void Sorter::Sift(const Batch& batch, std::vector<uint32_t>* rows) const {
  if (trimmed_) std::erase_if(*rows, [&](uint32_t row) { return ComesTooLate(batch, row); });
}

SqlStatus Sorter::Add(Batch* batch, size_t begin, size_t end) {
  for (size_t row = begin; row < end; ++row) {
    if (trimmed_ && ComesTooLate(*batch, row)) continue;
    rows_.TakeRow(batch, row);
    if (IsMany()) Trim();
  }
  return Added();
}

SqlStatus Sorter::AddRow(std::span<const Datum> row) {
  rows_.BeginRow();
  for (const Datum& value : row) rows_.Append(value);
  if (IsMany()) Trim();
  return Added();
}

int64_t Sorter::bytes() const {
  return rows_.bytes() + static_cast<int64_t>(rows_.size()) * static_cast<int64_t>(sizeof(Item));
}

SqlStatus Sorter::Added() {
  constexpr int64_t kStepBytes = 16 << 10;
  return std::abs(bytes() - charged_bytes_) < kStepBytes ? SqlStatus() : Charge();
}

SqlStatus Sorter::Charge() {
  const int64_t now = bytes();
  const int64_t added = now - std::exchange(charged_bytes_, now);
  if (added <= 0) {
    charges_.GiveBack(-added);
    return {};
  }
  ASSIGN_OR_RETURN(const bool full, charges_.AddOrSpill(added));
  return full ? SpillRun() : SqlStatus();
}

void Sorter::ListItems() {
  items_.resize(rows_.size());
  for (size_t i = 0; i < items_.size(); ++i) {
    const std::span<const Datum> row = rows_[i];
    const auto value = [&](size_t slot) -> const Datum& { return row[slot]; };
    items_[i] = {order_.PrefixOf(value), static_cast<uint32_t>(i)};
  }
}

inline bool Sorter::IsBefore(const Item& a, const Item& b) const {
  if (a.prefix != b.prefix) return a.prefix < b.prefix;
  const std::span<const Datum> x = rows_[a.row];
  const std::span<const Datum> y = rows_[b.row];
  const int order = order_.Compare([&](size_t slot) -> const Datum& { return x[slot]; },
                                   [&](size_t slot) -> const Datum& { return y[slot]; });
  return order != 0 ? order < 0 : a.row < b.row;
}

void Sorter::SortRows() {
  const auto before = [this](const Item& a, const Item& b) { return IsBefore(a, b); };
  if (!unsorted_.has_value()) {
    ListItems();
    return std::sort(items_.begin(), items_.end(), before);
  }
  for (const std::span<Item> part : *unsorted_) std::sort(part.begin(), part.end(), before);
  unsorted_.reset();
}

// One step of a quicksort.
bool Sorter::SortSome() {
  constexpr size_t kItemsAtOnce = 2048;
  if (!unsorted_.has_value()) {
    if (rows_.size() <= kItemsAtOnce) return false;
    ListItems();
    unsorted_.emplace().emplace_back(items_);
    return true;
  }
  const auto before = [this](const Item& a, const Item& b) { return IsBefore(a, b); };
  const std::span<Item> part = unsorted_->back();
  unsorted_->pop_back();
  if (part.size() <= kItemsAtOnce) {
    std::sort(part.begin(), part.end(), before);
    return !unsorted_->empty();
  }
  const size_t half = part.size() / 2;
  std::nth_element(part.begin(), part.begin() + static_cast<std::ptrdiff_t>(half), part.end(),
                   before);
  unsorted_->push_back(part.first(half));
  unsorted_->push_back(part.subspan(half));
  return true;
}

// So many more than are wanted that it is worth to sort them.
bool Sorter::IsMany() const {
  constexpr int64_t kRowsMin = 256;
  const auto rows = static_cast<int64_t>(rows_.size());
  return rows / 2 >= keep_ && rows >= kRowsMin;
}

// Drops what can no longer be wanted.
void Sorter::Trim() {
  SortRows();
  PackedRows kept(types_.size());
  for (size_t i = 0; i < static_cast<size_t>(keep_); ++i) {
    kept.BeginRow();
    for (Datum& value : rows_.At(items_[i].row)) kept.Append(std::move(value));
    items_[i].row = static_cast<uint32_t>(i);
  }
  items_.resize(static_cast<size_t>(keep_));
  rows_ = std::move(kept);
  trimmed_ = keep_ > 0;
}

size_t Sorter::EndOfRows(size_t begin, size_t end, int64_t bytes) const {
  end = std::min(end, begin + kBatch);
  if (rows_.bytes() <= bytes) return end;
  for (; begin < end && bytes > 0; ++begin) {
    const std::span<const Datum> row = rows_[items_[begin].row];
    bytes -= static_cast<int64_t>(row.size_bytes()) + HeapBytesOf(row);
  }
  return begin;
}

Batch Sorter::TakeRows(size_t begin, size_t end) {
  Batch out;
  for (size_t c = 0; c < types_.size(); ++c) {
    Column column(types_[c]);
    column.Reserve(end - begin);
    for (size_t i = begin; i < end; ++i) column.Append(std::move(rows_.At(items_[i].row)[c]));
    out.AddColumn(std::move(column));
  }
  out.SetRows(end - begin);
  return out;
}

SqlStatus Sorter::SpillRun() {
  if (rows_.empty()) return {};
  SortRows();
  const auto end = static_cast<size_t>(std::min(static_cast<int64_t>(items_.size()), keep_));
  constexpr int64_t kBlockBytes = 128 << 10;
  row_bytes_ = std::max<int64_t>(row_bytes_, rows_.bytes() / std::ssize(rows_));
  // With little memory there are many runs: one file for all of them.
  auto run = std::make_unique<SpilledBatches>(node_, context_,
                                              runs_.empty() ? nullptr : runs_.back().get());
  for (size_t i = 0; i < end;) {
    RETURN_IF_ERROR(CheckCancel(*context_));
    const size_t begin = std::exchange(i, EndOfRows(i, end, kBlockBytes));
    RETURN_IF_ERROR(run->Add(TakeRows(begin, i)));
  }
  runs_.push_back(std::move(run));
  rows_.Clear();
  items_.clear();
  trimmed_ = false;
  charges_.GiveBackAll();
  charged_bytes_ = 0;
  return {};
}

SqlStatus Sorter::Sort() {
  next_ = 0;
  RETURN_IF_ERROR(Charge());
  if (runs_.empty()) {
    SortRows();
    if (static_cast<int64_t>(items_.size()) > keep_) items_.resize(static_cast<size_t>(keep_));
    return {};
  }
  RETURN_IF_ERROR(SpillRun());
  RETURN_IF_ERROR(MergeRuns());
  return OpenRuns(0, runs_.size());
}

// Each run that is read keeps a block in memory, which has at least one row.
SqlStatus Sorter::MergeRuns() {
  constexpr int64_t kBlocksBytesMax = 16 << 20;
  const auto runs_max =
      static_cast<size_t>(std::clamp<int64_t>(kBlocksBytesMax / row_bytes_, 4, 64));
  while (runs_.size() > runs_max) {
    std::vector<std::unique_ptr<SpilledBatches>> merged;
    for (size_t begin = 0; begin < runs_.size(); begin += runs_max) {
      const size_t end = std::min(begin + runs_max, runs_.size());
      RETURN_IF_ERROR(OpenRuns(begin, end));
      auto run = std::make_unique<SpilledBatches>(node_, context_,
                                                  merged.empty() ? nullptr : merged.back().get());
      Batch batch;
      for (;;) {
        RETURN_IF_ERROR(CheckCancel(*context_));
        ASSIGN_OR_RETURN(const bool more, Merge(&batch));
        if (!more) break;
        RETURN_IF_ERROR(run->Add(batch));
      }
      merged.push_back(std::move(run));
    }
    runs_ = std::move(merged);
  }
  return {};
}

SqlStatus Sorter::OpenRuns(size_t begin, size_t end) {
  readers_.clear();
  heap_.clear();
  readers_.resize(end - begin);
  for (size_t i = 0; i < readers_.size(); ++i) {
    readers_[i].run = runs_[begin + i].get();
    ASSIGN_OR_RETURN(const bool more, Advance(&readers_[i]));
    if (more) heap_.push_back(i);
  }
  const auto later = [this](size_t a, size_t b) { return ComesLater(a, b); };
  std::make_heap(heap_.begin(), heap_.end(), later);
  return {};
}

SqlResult<bool> Sorter::Advance(Reader* reader) const {
  if (++reader->row < reader->batch.rows()) return true;
  if (reader->next_batch == reader->run->size()) return false;
  ASSIGN_OR_RETURN(reader->batch, reader->run->Read(reader->next_batch++));
  reader->row = 0;
  return true;
}

bool Sorter::ComesLater(size_t a, size_t b) const {
  const Reader& x = readers_[a];
  const Reader& y = readers_[b];
  const int order =
      order_.Compare([&](size_t slot) -> const Datum& { return x.batch.Get(slot, x.row); },
                     [&](size_t slot) -> const Datum& { return y.batch.Get(slot, y.row); });
  // Earlier runs have earlier rows.
  return order != 0 ? order > 0 : a > b;
}

SqlResult<bool> Sorter::Merge(Batch* out) {
  constexpr int64_t kBytesMax = 256 << 10;
  *out = Batch(types_);
  const auto later = [this](size_t a, size_t b) { return ComesLater(a, b); };
  size_t rows = 0;
  int64_t bytes = 0;
  while (!heap_.empty() && rows < kBatch && bytes < kBytesMax) {
    std::pop_heap(heap_.begin(), heap_.end(), later);
    Reader& reader = readers_[heap_.back()];
    for (size_t c = 0; c < types_.size(); ++c) {
      Datum value = reader.batch.mutable_column(c).Take(reader.row);
      bytes += static_cast<int64_t>(value.HeapBytes());
      out->mutable_column(c).Append(std::move(value));
    }
    ++rows;
    ASSIGN_OR_RETURN(const bool more, Advance(&reader));
    if (more) {
      std::push_heap(heap_.begin(), heap_.end(), later);
    } else {
      heap_.pop_back();
    }
  }
  out->SetRows(rows);
  return rows > 0;
}

SqlResult<bool> Sorter::Next(Batch* out) {
  if (!runs_.empty()) return Merge(out);
  if (next_ == items_.size()) return false;
  const size_t end = EndOfRows(next_, items_.size(), kComputedBytesPerBatch);
  *out = TakeRows(next_, end);
  next_ = end;
  return true;
}

void Sorter::Clear() {
  rows_.Clear();
  items_.clear();
  unsorted_.reset();
  next_ = 0;
  trimmed_ = false;
  charges_.GiveBackAll();
  charged_bytes_ = 0;
  heap_.clear();
  readers_.clear();
  runs_.clear();
}

}  // namespace steno::sql
