#include "sql/exec/buffers/join_table.h"

#include <algorithm>
#include <bit>
#include <numeric>
#include <utility>

#include "sql/exec/batch_size.h"

namespace steno::sql {

// --- Keys ---

SqlStatus BatchKeys::EvaluateColumns(const Batch& batch) {
  for (size_t i = 0; i < exprs_.size(); ++i) {
    if (exprs_[i]->kind == ExprKind::kColumn) {
      columns_.push_back(&batch.column(static_cast<size_t>(exprs_[i]->index)));
      continue;
    }
    RETURN_IF_ERROR(sql::Evaluate(*exprs_[i], batch, context_, &computed_[i]));
    columns_.push_back(&computed_[i]);
  }
  return {};
}

// Up to the row that fails.
void BatchKeys::EvaluateRows(const Batch& batch) {
  for (size_t row = 0; row < batch.rows(); ++row) {
    for (size_t i = 0; i < exprs_.size(); ++i) {
      SqlResult<Datum> value = EvaluateRow(*exprs_[i], batch, row, context_);
      if (!value.has_value()) {
        error_ = std::move(value).error();
        return;
      }
      computed_[i].Append(*std::move(value));
    }
    hashes_.push_back(0);
  }
}

void BatchKeys::Evaluate(const Batch& batch) {
  computed_.assign(exprs_.size(), Column());
  columns_.clear();
  hashes_.clear();
  error_.reset();
  if (EvaluateColumns(batch).has_value()) {
    hashes_.assign(batch.rows(), 0);
  } else {
    computed_.assign(exprs_.size(), Column());
    EvaluateRows(batch);
    columns_.clear();
    for (const Column& column : computed_) columns_.push_back(&column);
  }
  usable_.assign(hashes_.size(), true);
  for (size_t i = 0; i < exprs_.size(); ++i) {
    const TypeId type = exprs_[i]->type.id;
    for (size_t row = 0; row < hashes_.size(); ++row) {
      const Datum& value = columns_[i]->Get(row);
      if (value.is_null()) {
        usable_[row] = false;
      } else {
        hashes_[row] = HashNextKey(hashes_[row], type, value);
      }
    }
  }
}

int64_t BatchKeys::ComputedBytes() const {
  int64_t bytes = 0;
  for (const Column& column : computed_) bytes += WideBytesOf(column);
  return bytes;
}

// --- The table ---

JoinTable::JoinTable(const ExprList& keys, size_t width, ExecContext* context,
                     const PhysicalNode* node)
    : keys_(keys, context->eval), rows_(width), charges_(context, node) {
  for (size_t i = 0; i < keys.size(); ++i) {
    key_types_.push_back(keys[i]->type.id);
    if (keys[i]->kind == ExprKind::kColumn) {
      key_slots_.push_back(static_cast<size_t>(keys[i]->index));
      continue;
    }
    key_slots_.push_back(width + computed_.size());
    computed_.push_back(i);
  }
  rows_ = PackedRows(width + computed_.size());
}

SqlResult<bool> JoinTable::Add(const Batch& batch, bool may_spill) {
  // Beside the row itself.
  constexpr auto kEntryBytes = static_cast<int64_t>(sizeof(size_t) + 2 * sizeof(uint32_t) + 1);
  keys_.Evaluate(batch);
  for (size_t row = 0; row < keys_.rows(); ++row) {
    rows_.AddRow(batch, row);
    for (size_t key : computed_) rows_.Append(keys_.Get(key, row));
    hashes_.push_back(keys_.hash(row));
    usable_.push_back(keys_.usable(row));
  }
  if (keys_.rows() < batch.rows()) return keys_.error();
  const int64_t bytes = rows_.bytes() + static_cast<int64_t>(rows_.size()) * kEntryBytes;
  const int64_t added = bytes - std::exchange(charged_bytes_, bytes);
  if (may_spill) return charges_.AddOrSpill(added);
  RETURN_IF_ERROR(charges_.Add(added));
  return false;
}

void JoinTable::Seal(bool scattered) {
  constexpr size_t kHeadsMin = 16;
  heads_.assign(std::bit_ceil(std::max(kHeadsMin, rows_.size())), kNone);
  next_.assign(rows_.size(), kNone);
  matched_.assign(rows_.size(), false);
  // Steps of this many entries come to each of them once.
  constexpr double kGoldenRatio = 0.618;
  size_t step = 1;
  if (scattered) {
    step = static_cast<size_t>(static_cast<double>(rows_.size()) * kGoldenRatio) + 1;
    while (std::gcd(step, rows_.size()) > 1) ++step;
  }
  size_t i = 0;
  for (size_t left = rows_.size(); left > 0; --left) {
    i = (i + rows_.size() - step % rows_.size()) % rows_.size();
    if (!usable_[i]) continue;
    uint32_t& head = heads_[hashes_[i] & (heads_.size() - 1)];
    next_[i] = std::exchange(head, static_cast<uint32_t>(i));
  }
}

void JoinTable::Clear() {
  rows_.Clear();
  hashes_.clear();
  usable_.clear();
  matched_.clear();
  next_.clear();
  heads_.clear();
  charges_.GiveBackAll();
  charged_bytes_ = 0;
}

bool JoinTable::HasValues(uint32_t entry, const BatchKeys& keys, size_t row) const {
  const std::span<const Datum> own = rows_[entry];
  for (size_t i = 0; i < key_slots_.size(); ++i) {
    if (CompareKeyValues(key_types_[i], own[key_slots_[i]], keys.Get(i, row)) != 0) return false;
  }
  return true;
}

bool JoinTable::HasHash(size_t hash) const {
  uint32_t entry = First(hash);
  while (entry != kNone && hashes_[entry] != hash) entry = Next(entry);
  return entry != kNone;
}

uint32_t JoinTable::Find(const BatchKeys& keys, size_t row) const {
  if (!keys.usable(row)) return kNone;
  uint32_t entry = First(keys.hash(row));
  while (entry != kNone && !HasKeys(entry, keys, row)) entry = Next(entry);
  return entry;
}

// --- The other side ---

bool JoinSieve::Use(const ExprList& keys) {
  slots_.clear();
  types_.clear();
  for (const ExprPtr& key : keys) {
    if (key->kind != ExprKind::kColumn) return false;
    slots_.push_back(static_cast<size_t>(key->index));
    types_.push_back(key->type.id);
  }
  return true;
}

void JoinSieve::Sift(const Batch& batch, std::vector<uint32_t>* rows) const {
  // To look keys up twice is worth it where a good part of the rows needs no second look.
  constexpr size_t kTrial = 4096;
  constexpr size_t kPartMin = 4;
  if (seen_ >= kTrial && refused_ < seen_ / kPartMin) return;
  seen_ += rows->size();
  refused_ += std::erase_if(*rows, [&](uint32_t row) {
    size_t hash = 0;
    for (size_t i = 0; i < slots_.size(); ++i) {
      const Datum& value = batch.Get(slots_[i], row);
      if (value.is_null()) return true;
      hash = HashNextKey(hash, types_[i], value);
    }
    return !table_.HasHash(hash);
  });
}

std::optional<std::vector<Datum>> JoinSieve::Values(size_t most) const {
  if (slots_.empty() || table_.size() > most) return std::nullopt;
  std::vector<Datum> values;
  values.reserve(table_.size());
  for (size_t entry = 0; entry < table_.size(); ++entry) values.push_back(table_.first_key(entry));
  return values;
}

JoinProbe::JoinProbe(JoinType type, const ExprList& left_keys, const Expr* residual,
                     const PhysicalNode& node, size_t right_width, JoinTable* table,
                     ExecContext* context)
    : type_(type),
      keys_(left_keys, context->eval),
      residual_(residual),
      node_(node),
      right_width_(right_width),
      table_(*table),
      context_(*context) {}

void JoinProbe::Start(const Batch* left, size_t begin) {
  left_ = begin < left->rows() ? left : nullptr;
  row_ = begin;
  in_row_ = matched_ = false;
  if (left_ == nullptr) return;
  keys_.Evaluate(*left);
  const int64_t left_bytes = WideBytesOf(*left) / static_cast<int64_t>(left->rows());
  const int64_t right_bytes = table_.bytes() / std::max<int64_t>(1, std::ssize(table_));
  pairs_max_ = RowsPerBatch(1, left_bytes + right_bytes);
}

SqlStatus JoinProbe::Continue(Batch* out) {
  *out = Batch();
  given_.clear();
  pairs_.clear();
  if (type_ == JoinType::kInner && residual_ == nullptr) FindMatches();
  // The other one ends the row that cannot be computed.
  if (given_.empty()) RETURN_IF_ERROR(FindPairs());
  if (residual_ != nullptr) RETURN_IF_ERROR(FilterPairs());
  if (!given_.empty()) *out = Gather(given_, /*for_residual=*/false);
  if (row_ == left_->rows()) left_ = nullptr;
  return {};
}

void JoinProbe::FindMatches() {
  const size_t end = std::min(left_->rows(), keys_.rows());
  for (; row_ < end && given_.size() < pairs_max_; ++row_) {
    if (!in_row_) next_ = keys_.usable(row_) ? table_.First(keys_.hash(row_)) : JoinTable::kNone;
    in_row_ = false;
    for (; next_ != JoinTable::kNone; next_ = table_.Next(next_)) {
      if (!table_.HasKeys(next_, keys_, row_)) continue;
      if (given_.size() == pairs_max_) {
        in_row_ = true;
        return;
      }
      given_.push_back({static_cast<uint32_t>(row_), next_});
    }
  }
}

// Without a residual each pair of equal keys is a match; else it is one that may be.
SqlStatus JoinProbe::FindPairs() {
  constexpr int64_t kPairsPerStep = 8192;
  constexpr int kFirstPairs = 32;
  int64_t left_pairs = kPairsPerStep;
  const auto full = [&] { return given_.size() + pairs_.size() >= pairs_max_ || left_pairs <= 0; };
  // One match is enough: the row's other pairs are not asked.
  if (one_sided() && matched_) next_ = JoinTable::kNone;
  for (; row_ < left_->rows() && !full(); ++row_) {
    if (row_ == keys_.rows()) {
      // The rows before it may be all that is wanted.
      if (given_.empty() && pairs_.empty()) return keys_.error();
      return {};
    }
    const auto row = static_cast<uint32_t>(row_);
    // So a few are asked before the many that a row may have.
    int tries = one_sided() && !in_row_ ? kFirstPairs : kBatchRows;
    if (!in_row_) {
      next_ = keys_.usable(row_) ? table_.First(keys_.hash(row_)) : JoinTable::kNone;
      in_row_ = true;
      // With a residual it is still that of the row whose pairs have not been asked yet.
      if (residual_ == nullptr) matched_ = false;
      --left_pairs;
    }
    for (; next_ != JoinTable::kNone && tries > 0 && !full(); next_ = table_.Next(next_)) {
      --left_pairs;
      if (!table_.HasKeys(next_, keys_, row_)) continue;
      if (residual_ != nullptr) {
        pairs_.push_back({row, next_});
        --tries;
        continue;
      }
      Match({row, next_});
      if (!one_sided()) continue;
      next_ = JoinTable::kNone;
      break;
    }
    if (next_ != JoinTable::kNone) return {};
    in_row_ = false;
    if (residual_ != nullptr) {
      pairs_.push_back({row, kEnd});
    } else {
      EndRow(row);
    }
  }
  return {};
}

void JoinProbe::Match(const Pair& pair) {
  matched_ = true;
  table_.SetMatched(pair.entry);
  if (!one_sided()) given_.push_back(pair);
}

void JoinProbe::EndRow(uint32_t row) {
  bool matched = matched_;
  if (passes_ != nullptr) {
    const size_t place = passes_->batch_begin + row;
    matched = matched || passes_->matched[place];
    passes_->matched[place] = matched;
    if (!passes_->is_last) return;
  }
  const bool alone =
      type_ == JoinType::kLeft || type_ == JoinType::kFull || type_ == JoinType::kAnti;
  if (matched ? type_ == JoinType::kSemi : alone) given_.push_back({row, kNulls});
}

SqlStatus JoinProbe::FilterPairs() {
  // The row at hand may have had pairs in the step before.
  ASSIGN_OR_RETURN(const std::vector<bool> passes, AskResidual());
  for (size_t i = 0; i < pairs_.size(); ++i) {
    if (pairs_[i].entry == kEnd) {
      EndRow(pairs_[i].left);
      matched_ = false;
    } else if (passes[i]) {
      Match(pairs_[i]);
    }
  }
  return {};
}

SqlResult<std::vector<bool>> JoinProbe::AskResidual() {
  std::vector<bool> passes(pairs_.size(), false);
  std::vector<Pair> asked;
  std::vector<size_t> places;
  for (size_t i = 0; i < pairs_.size(); ++i) {
    if (pairs_[i].entry == kEnd) continue;
    asked.push_back(pairs_[i]);
    places.push_back(i);
  }
  if (asked.empty()) return passes;
  const Batch joined = Gather(asked, /*for_residual=*/true);
  const SqlResult<std::vector<uint32_t>> selection =
      EvaluateFilter(*residual_, joined, *context_.eval, &lookups_);
  if (selection.has_value()) {
    for (uint32_t row : *selection) passes[places[row]] = true;
    return passes;
  }
  if (!one_sided()) return selection.error();
  // The first match of a row decides; pairs behind it are not asked.
  bool decided = matched_ && pairs_[0].entry != kEnd;
  for (size_t i = 0; i < asked.size(); ++i) {
    if (i > 0 && asked[i].left != asked[i - 1].left) decided = false;
    if (decided) continue;
    ASSIGN_OR_RETURN(const Datum value, EvaluateRow(*residual_, joined, i, *context_.eval));
    decided = !value.is_null() && value.as_bool();
    passes[places[i]] = decided;
  }
  return passes;
}

Batch JoinProbe::Gather(const std::vector<Pair>& pairs, bool for_residual) const {
  Batch out;
  const size_t left_width = left_->columns();
  const size_t width = left_width + (for_residual || !one_sided() ? right_width_ : 0);
  for (size_t c = 0; c < width; ++c) {
    Column column(c < left_width           ? left_->column(c).type()
                  : c < node_.types.size() ? node_.types[c]
                                           : Type());
    if (!for_residual && c < node_.unread.size() && node_.unread[c]) {
      column.Resize(pairs.size());
    } else {
      GatherColumn(pairs, c, &column);
    }
    out.AddColumn(std::move(column));
  }
  out.SetRows(pairs.size());
  return out;
}

void JoinProbe::GatherColumn(const std::vector<Pair>& pairs, size_t slot, Column* out) const {
  out->Reserve(pairs.size());
  if (slot < left_->columns()) {
    const std::span<const Datum> values = left_->column(slot).values();
    for (const Pair& pair : pairs) out->Append(values[pair.left]);
    return;
  }
  const size_t right = slot - left_->columns();
  for (const Pair& pair : pairs) {
    out->Append(pair.entry == kNulls ? Datum() : table_.row(pair.entry)[right]);
  }
}

void PushUnmatched(JoinType type, Row left, size_t right_width, RowQueue* out) {
  if (type == JoinType::kAnti) {
    out->Push(std::move(left));
  } else if (type == JoinType::kLeft || type == JoinType::kFull) {
    out->Push(Concat(left, NullRow(right_width)));
  }
}

}  // namespace steno::sql
