#include "sql/services/sequence_messages.h"

#include <memory>
#include <utility>
#include <variant>

#include "base/bytes.h"

namespace steno::sql {

std::string SequenceQuestion::Encode() const {
  ByteWriter out;
  out.U8(static_cast<uint8_t>(kSequenceQuestion));
  out.U64(version.raw());
  out.SignedVarint(count);
  out.String(EncodeDescriptor(*sequence));
  return out.Take();
}

std::optional<SequenceQuestion> SequenceQuestion::Decode(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t kind = 0;
  uint64_t version = 0;
  int64_t count = 0;
  std::string_view encoded;
  if (!in.U8(&kind) || !in.U64(&version) || !in.SignedVarint(&count) || !in.String(&encoded)) {
    return std::nullopt;
  }
  std::optional<Descriptor> descriptor = DecodeDescriptor(encoded);
  auto* const sequence =
      descriptor.has_value() ? std::get_if<SequenceDescriptor>(&*descriptor) : nullptr;
  if (sequence == nullptr || count < 0) return std::nullopt;
  return SequenceQuestion{std::make_shared<const SequenceDescriptor>(std::move(*sequence)),
                          kv::Timestamp(version), count};
}

std::string SequenceAnswer::Encode() const {
  ByteWriter out;
  out.String(EncodeSequenceValue(value));
  out.U64(reserved_by.raw());
  for (const SequenceRun& run : runs) {
    for (const int64_t field : {run.next, run.increment, run.count}) out.SignedVarint(field);
  }
  return out.Take();
}

std::optional<SequenceAnswer> SequenceAnswer::Decode(std::string_view bytes) {
  ByteReader in(bytes);
  std::string_view encoded;
  const std::optional<SequenceValue> value =
      in.String(&encoded) ? DecodeSequenceValue(encoded) : std::nullopt;
  uint64_t reserved_by = 0;
  if (!value.has_value() || !in.U64(&reserved_by)) return std::nullopt;
  SequenceAnswer answer{.value = *value, .reserved_by = kv::Timestamp(reserved_by)};
  while (!in.empty()) {
    SequenceRun& run = answer.runs.emplace_back();
    for (int64_t* const field : {&run.next, &run.increment, &run.count}) {
      if (!in.SignedVarint(field)) return std::nullopt;
    }
  }
  return answer;
}

}  // namespace steno::sql
