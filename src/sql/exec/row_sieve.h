// RowSieve: which rows a reader still has a use for, as far as a few of their columns tell: a scan
// asks it before it decodes the others. Internal to this directory.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "sql/types/batch.h"

namespace steno::sql {

class RowSieve {
 public:
  virtual ~RowSieve() = default;
  // The slots that it looks at.
  virtual std::span<const size_t> slots() const = 0;
  // Takes the rows out of *rows that are not wanted; other columns than `slots` may be empty. May
  // refuse more each time.
  virtual void Sift(const Batch& batch, std::vector<uint32_t>* rows) const = 0;
  // Returns the values that a wanted row can have in the first slot, if there are at most `most`.
  virtual std::optional<std::vector<Datum>> Values(size_t /*most*/) const { return std::nullopt; }
};

}  // namespace steno::sql
