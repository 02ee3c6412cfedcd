// The value of a sequence, and how it goes on. Pure.
//
// The value has a key of its own, in the key space of tables: it changes with every nextval(), in
// small transactions that do not belong to the statement that asked. While nothing is written
// there, the descriptor says how the sequence begins.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/types.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct SequenceValue {
  int64_t last = 1;
  bool is_called = false;  // else the next value is `last` itself
  friend bool operator==(const SequenceValue&, const SequenceValue&) = default;
};

// `count` values, each `increment` after the one before.
struct SequenceRun {
  int64_t next = 0;
  int64_t increment = 1;
  int64_t count = 0;

  // The value after `i` steps; unsigned, as steps may be longer than half the way.
  int64_t At(int64_t i) const {
    return static_cast<int64_t>(static_cast<uint64_t>(next) +
                                static_cast<uint64_t>(i) * static_cast<uint64_t>(increment));
  }
};

kv::Key SequenceKey(const SequenceDescriptor& sequence);
// Never has a value. A transaction that moves the sequence locks it before SequenceKey, so others
// can tell that long wait from the short ones for each other.
kv::Key SequenceMoveKey(const SequenceDescriptor& sequence);
std::string EncodeSequenceValue(const SequenceValue& value);
std::optional<SequenceValue> DecodeSequenceValue(std::string_view bytes);
inline SequenceValue FirstValueOf(const SequenceDescriptor& sequence) {
  return {sequence.first, false};
}

// The next `count` values, in order; fewer where the sequence ends before. Moves *value on.
std::vector<SequenceRun> Advance(const SequenceDescriptor& sequence, int64_t count,
                                 SequenceValue* value);

// 2200H `nextval: reached maximum value of sequence "s" (3)`
SqlError SequenceEnds(const SequenceDescriptor& sequence);
// 22003 `setval: value 0 is out of bounds for sequence "s" (1..3)`
SqlStatus CheckValue(const SequenceDescriptor& sequence, int64_t value);

}  // namespace steno::sql
