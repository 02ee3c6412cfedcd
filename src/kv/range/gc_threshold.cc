#include "kv/range/gc_threshold.h"

#include "base/bytes.h"
#include "base/check.h"
#include "kv/api/keys.h"

namespace steno::range {
namespace {

constexpr uint8_t kGcThresholdVersion = 1;

kv::Timestamp Decode(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  uint64_t threshold = 0;
  CHECK(in.U8(&version) && version == kGcThresholdVersion && in.U64(&threshold) && in.empty())
      << "a damaged GC threshold";
  return kv::Timestamp(threshold);
}

}  // namespace

storage::WriteBatch RaiseGcThreshold(kv::RangeId range, kv::Timestamp threshold) {
  ByteWriter w;
  w.U8(kGcThresholdVersion);
  w.U64(threshold.raw());
  storage::WriteBatch command;
  command.Put(storage::Cf::kLocal, kv::keys::GcThreshold(range), w.Take());
  return command;
}

std::optional<kv::Timestamp> RaisedGcThreshold(const storage::WriteBatch& command,
                                               kv::RangeId range) {
  if (command.count() != 1) return std::nullopt;
  std::optional<kv::Timestamp> raised;
  command.ForEach([&](const storage::WriteBatch::Op& op) {
    if (op.kind == storage::WriteBatch::OpKind::kPut && op.cf == storage::Cf::kLocal &&
        op.key == kv::keys::GcThreshold(range)) {
      raised = Decode(op.value);
    }
  });
  return raised;
}

kv::Timestamp ReadGcThreshold(const storage::Reader& reader, kv::RangeId range) {
  const auto read = reader.Get(storage::Cf::kLocal, kv::keys::GcThreshold(range));
  CHECK(read.ok()) << read.status();
  return read->has_value() ? Decode(**read) : kv::Timestamp();
}

}  // namespace steno::range
