// KeySet: the keys that a statement has met, however many. Beyond a few megabytes they move to a
// temporary file in sorted runs. Only the first key of each page and a Bloom filter of each run
// stay in memory, which is about two bytes a key. Internal to this directory. Thread-compatible.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/container/btree_map.h"
#include "sql/types/spill/row_buffer.h"

namespace steno::sql {

class KeySet {
 public:
  explicit KeySet(RowStorage storage);
  ~KeySet();

  // Returns false if the key is there already. Fails as RowBuffer::Add does.
  SqlResult<bool> Insert(std::string key);
  SqlResult<bool> Contains(const std::string& key) const;
  // Each key has a tag, which Insert sets to 1. A key whose tag is 0 is absent.
  SqlStatus SetTag(std::string key, uint8_t tag);
  SqlResult<uint8_t> TagOf(const std::string& key) const;

 private:
  struct Large;

  SqlStatus MakeRoom();
  SqlStatus Spill();
  SqlResult<uint8_t> SpilledTagOf(std::string_view key) const;

  const RowStorage storage_;
  absl::btree_map<std::string, uint8_t> recent_;
  int64_t recent_bytes_ = 0;
  std::unique_ptr<Large> large_;  // null while the keys are too few to be charged
};

}  // namespace steno::sql
