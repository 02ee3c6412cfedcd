#include "sql/exec/write/row_moves.h"

#include <vector>

#include "sql/catalog/table_codec.h"
#include "sql/types/spill/row_memory.h"

namespace steno::sql {

std::shared_ptr<const RowWatch> RowMoves::Watch() {
  std::shared_ptr<const bool> token = token_.lock();
  if (token == nullptr) token_ = token = std::make_shared<const bool>();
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
    for (; bytes_ > kBytesMax; in_order_.pop_front()) Forget(in_order_.front());
  }
}

std::optional<Row> RowMoves::Follow(const TableDescriptor& table, Row key,
                                    const RowWatch& since) const {
  const std::vector<int> ordinals = RowKeyOrdinals(table);
  Row row(table.columns.size());
  std::optional<uint64_t> writer;
  for (uint64_t position = since.position;;) {
    for (size_t i = 0; i < ordinals.size(); ++i) row[static_cast<size_t>(ordinals[i])] = key[i];
    const kv::Key encoded = PrimaryKeyOf(table, row);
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
}

void RowMoves::Forget(Moves::iterator move) {
  bytes_ -= move->second.bytes;
  moves_.erase(move);
}

}  // namespace steno::sql
