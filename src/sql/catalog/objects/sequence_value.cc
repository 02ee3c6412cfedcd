#include "sql/catalog/objects/sequence_value.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/bytes.h"
#include "kv/api/keys.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr uint8_t kFormatVersion = 1;

// How many values there are from `from` on, itself included, up to the limit; never above `most`.
int64_t ValuesLeft(const SequenceDescriptor& sequence, int64_t from, int64_t most) {
  // Unsigned, as the way may be longer than what is signed.
  const bool up = sequence.increment > 0;
  const uint64_t step = up ? static_cast<uint64_t>(sequence.increment)
                           : uint64_t{0} - static_cast<uint64_t>(sequence.increment);
  const uint64_t way = up ? static_cast<uint64_t>(sequence.max) - static_cast<uint64_t>(from)
                          : static_cast<uint64_t>(from) - static_cast<uint64_t>(sequence.min);
  const uint64_t steps = way / step;
  return steps >= static_cast<uint64_t>(most) ? most : static_cast<int64_t>(steps) + 1;
}

}  // namespace

kv::Key SequenceKey(const SequenceDescriptor& sequence) {
  return kv::keys::IndexPrefix(sequence.key_id(), sequence.value_id);
}

kv::Key SequenceMoveKey(const SequenceDescriptor& sequence) {
  return SequenceKey(sequence) + 'm';
}

std::string EncodeSequenceValue(const SequenceValue& value) {
  ByteWriter w;
  w.U8(kFormatVersion);
  w.SignedVarint(value.last);
  w.U8(value.is_called ? 1 : 0);
  return w.Take();
}

std::optional<SequenceValue> DecodeSequenceValue(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  uint8_t called = 0;
  SequenceValue value;
  const bool read = in.U8(&version) && version == kFormatVersion && in.SignedVarint(&value.last) &&
                    in.U8(&called) && in.empty();
  if (!read) return std::nullopt;
  value.is_called = called != 0;
  return value;
}

std::vector<SequenceRun> Advance(const SequenceDescriptor& sequence, int64_t count,
                                 SequenceValue* value) {
  std::vector<SequenceRun> runs;
  const bool up = sequence.increment > 0;
  while (count > 0) {
    int64_t next = value->last;
    if (value->is_called) {
      const bool more = (up ? value->last <= sequence.max : value->last >= sequence.min) &&
                        ValuesLeft(sequence, value->last, 2) == 2;
      if (more) {
        next = value->last + sequence.increment;
      } else if (sequence.cycle) {
        next = up ? sequence.min : sequence.max;
      } else {
        break;
      }
    }
    // The bounds may have been narrowed while a node had reserved numbers beyond them.
    next = std::clamp(next, sequence.min, sequence.max);
    const int64_t taken = ValuesLeft(sequence, next, count);
    runs.push_back({next, sequence.increment, taken});
    *value = {runs.back().At(taken - 1), true};
    count -= taken;
  }
  return runs;
}

SqlError SequenceEnds(const SequenceDescriptor& sequence) {
  const bool up = sequence.increment > 0;
  return errors::Make("2200H", fmt::format("nextval: reached {} value of sequence \"{}\" ({})",
                                           up ? "maximum" : "minimum", sequence.name,
                                           up ? sequence.max : sequence.min));
}

SqlStatus CheckValue(const SequenceDescriptor& sequence, int64_t value) {
  if (value >= sequence.min && value <= sequence.max) return {};
  return errors::NumericOutOfRange(
      fmt::format("setval: value {} is out of bounds for sequence \"{}\" ({}..{})", value,
                  sequence.name, sequence.min, sequence.max));
}

}  // namespace steno::sql
