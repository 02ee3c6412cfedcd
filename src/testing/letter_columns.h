// Rows for tests of the KV layer, which has no row format: each letter of a value is a column.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace steno {

// A kv::ColumnComparer. Bit 0 stands for the row's presence, so the first letter has bit 1.
inline uint64_t ChangedLetters(std::string_view before, std::string_view after) {
  uint64_t changed = 0;
  for (size_t i = 0; i < std::max(before.size(), after.size()); ++i) {
    const bool same = i < before.size() && i < after.size() && before[i] == after[i];
    if (!same) changed |= uint64_t{2} << (i % 63);
  }
  return changed;
}

// The mask of a read of the letters at which `pattern` has an x, as in "x-".
inline uint64_t MaskOfLetters(std::string_view pattern) {
  uint64_t mask = 1;
  for (size_t i = 0; i < pattern.size(); ++i) {
    if (pattern[i] == 'x') mask |= uint64_t{2} << i;
  }
  return mask;
}

}  // namespace steno
