#include "kv/range/apply/sst_command.h"

#include "base/bytes.h"

namespace steno::range {
namespace {

// Behind those of state.cc and split.cc.
constexpr char kSstVersion = 3;

}  // namespace

std::string SstCommand::Encode() const {
  std::string buffer;
  buffer.reserve(sst.size() + first.size() + last.size() + 32);
  ByteWriter w(std::move(buffer));
  w.U8(static_cast<uint8_t>(kSstVersion));
  w.String(first);
  w.String(last);
  w.Varint(keys);
  w.U64(ts.raw());
  w.Bytes(sst);
  return w.Take();
}

std::optional<SstCommand> SstCommand::Decode(std::string_view payload) {
  ByteReader in(payload);
  uint8_t version;
  std::string_view first;
  std::string_view last;
  SstCommand out;
  uint64_t ts;
  if (!in.U8(&version) || version != static_cast<uint8_t>(kSstVersion) || !in.String(&first) ||
      !in.String(&last) || !in.Varint(&out.keys) || !in.U64(&ts) || in.empty() || last < first) {
    return std::nullopt;
  }
  out.first = first;
  out.last = last;
  out.ts = kv::Timestamp(ts);
  out.sst = in.rest();
  return out;
}

bool IsSst(const raft::Entry& entry) {
  return entry.type == raft::EntryType::kNormal && raft::PayloadBytes(entry.data) > 0 &&
         entry.data->front() == kSstVersion;
}

}  // namespace steno::range
