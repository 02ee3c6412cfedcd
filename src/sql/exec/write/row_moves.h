// RowMoves: the rows that a transaction has deleted or given another primary key while a cursor was
// open. WHERE CURRENT OF follows them, because the key that a cursor has read may name another row
// by then. Only the latest kBytesMax are kept. Thread-compatible.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/batch.h"

namespace steno::sql {

// When a cursor has read its rows. Moves are recorded as long as one of these exists.
struct RowWatch {
  uint64_t position = 0;
  std::shared_ptr<const bool> token;
};

class RowMoves {
 public:
  static constexpr int64_t kBytesMax = 16 << 20;

  std::shared_ptr<const RowWatch> Watch();
  bool is_watched() const { return !token_.expired(); }
  // `new_rows` is empty if the rows are deleted. One `writer` changes a row only once.
  void Note(const TableDescriptor& table, std::span<const Row> old_rows,
            std::span<const Row> new_rows, uint64_t writer);
  // Returns the present values of the RowKeyOrdinals that a row had at `since`; nullopt if it is
  // deleted.
  std::optional<Row> Follow(const TableDescriptor& table, Row key, const RowWatch& since) const;

  uint64_t Mark() const { return next_; }
  void CutBack(uint64_t mark);

 private:
  struct Move {
    std::optional<Row> new_key;
    uint64_t writer = 0;
    int64_t bytes = 0;
  };
  using Moves = std::map<std::pair<kv::Key, uint64_t>, Move>;  // by old key and position

  void Forget(Moves::iterator move);

  Moves moves_;
  std::deque<Moves::iterator> in_order_;
  int64_t bytes_ = 0;
  uint64_t next_ = 0;
  std::weak_ptr<const bool> token_;
};

}  // namespace steno::sql
