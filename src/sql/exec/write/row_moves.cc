#include "sql/exec/write/row_moves.h"

#include <algorithm>
#include <string>
#include <vector>

#include "sql/catalog/table_codec.h"
#include "sql/types/spill/row_memory.h"

namespace steno::sql {
namespace {

// The moves of an index that no longer fit leave one summary in `moves_`. Its `new_key` holds the
// lowest and the highest of their keys, and its `writer` the position after the last of them.
// Summaries sort before all moves.
constexpr char kSummaryMark = '\0';

std::pair<kv::Key, uint64_t> PlaceOfSummary(kv::KeyView key) {
  return {kSummaryMark + kv::Key(kv::keys::IndexPrefixOf(key)), 0};
}

}  // namespace

std::shared_ptr<const RowWatch> RowMoves::Watch() {
  std::shared_ptr<const bool> token = token_.lock();
  if (token == nullptr) {
    // No cursor needs the earlier moves.
    in_order_.clear();
    moves_.clear();
    bytes_ = 0;
    token_ = token = std::make_shared<const bool>();
  }
  return std::make_shared<const RowWatch>(RowWatch{next_, std::move(token)});
}

void RowMoves::Note(const TableDescriptor& table, std::span<const Row> old_rows,
                    std::span<const Row> new_rows, uint64_t writer) {
  constexpr int64_t kMoveBytes = 160;
  const std::vector<int> ordinals = RowKeyOrdinals(table);
  for (size_t i = 0; i < old_rows.size(); ++i) {
    kv::Key key = PrimaryKeyOf(table, old_rows[i]);
    Move move{.new_key = std::nullopt, .writer = writer, .bytes = kMoveBytes + std::ssize(key)};
    if (!new_rows.empty()) {
      if (PrimaryKeyOf(table, new_rows[i]) == key) continue;
      Row& new_key = move.new_key.emplace();
      for (const int ordinal : ordinals)
        new_key.push_back(new_rows[i][static_cast<size_t>(ordinal)]);
      move.bytes += BytesOf(new_key);
    }
    bytes_ += move.bytes;
    in_order_.push_back(moves_.emplace(std::pair(std::move(key), next_++), std::move(move)).first);
  }
  for (; bytes_ > kBytesMax; in_order_.pop_front()) {
    const auto& [key, position] = in_order_.front()->first;
    Move& summary = moves_[PlaceOfSummary(key)];
    if (!summary.new_key.has_value()) summary.new_key = Row(2, Datum::String(key));
    Row& bounds = *summary.new_key;
    if (key < bounds[0].as_string()) bounds[0] = Datum::String(key);
    if (key > bounds[1].as_string()) bounds[1] = Datum::String(key);
    summary.writer = position + 1;
    Forget(in_order_.front());
  }
}

// Returns an empty row if a move of that row may have been forgotten.
std::optional<Row> RowMoves::Follow(const TableDescriptor& table, Row key,
                                    const RowWatch& since) const {
  const std::vector<int> ordinals = RowKeyOrdinals(table);
  Row row(table.columns.size());
  std::optional<uint64_t> writer;
  for (uint64_t position = since.position;;) {
    for (size_t i = 0; i < ordinals.size(); ++i) row[static_cast<size_t>(ordinals[i])] = key[i];
    const kv::Key encoded = PrimaryKeyOf(table, row);
    const auto summary = moves_.find(PlaceOfSummary(encoded));
    if (summary != moves_.end() && position < summary->second.writer) {
      const Row& bounds = *summary->second.new_key;
      if (encoded >= bounds[0].as_string() && encoded <= bounds[1].as_string()) return Row();
    }
    auto move = moves_.lower_bound({encoded, position});
    const auto is_of_key = [&] { return move != moves_.end() && move->first.first == encoded; };
    // The writer that has given the row this key may also have moved the key's previous row.
    while (is_of_key() && move->second.writer == writer) ++move;
    if (!is_of_key()) return key;
    if (!move->second.new_key.has_value()) return std::nullopt;
    key = *move->second.new_key;
    writer = move->second.writer;
    position = move->first.second + 1;
  }
}

void RowMoves::CutBack(uint64_t mark) {
  for (; !in_order_.empty() && in_order_.back()->first.second >= mark; in_order_.pop_back()) {
    Forget(in_order_.back());
  }
  for (auto& [place, summary] : moves_) {
    if (!place.first.starts_with(kSummaryMark)) break;
    summary.writer = std::min(summary.writer, mark);
  }
}

void RowMoves::Forget(Moves::iterator move) {
  bytes_ -= move->second.bytes;
  moves_.erase(move);
}

}  // namespace steno::sql
