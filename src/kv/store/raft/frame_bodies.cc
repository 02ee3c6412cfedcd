#include "kv/store/raft/frame_bodies.h"

#include <utility>

#include "base/bytes.h"
#include "kv/raft/codec.h"

namespace steno::store {

bool DecodeRaftMessages(std::string_view body, std::vector<RaftMessage>* messages) {
  ByteReader in(body);
  do {
    uint64_t range;
    raft::Message message;
    if (!in.Varint(&range) || !raft::DecodeMessage(&in, &message)) return false;
    messages->push_back({kv::RangeId(range), std::move(message)});
  } while (!in.empty());
  return true;
}

std::optional<SnapshotChunk> DecodeSnapshotChunk(std::string_view body) {
  ByteReader in(body);
  uint64_t range;
  uint8_t last;
  std::string_view message;
  std::string_view descriptor;
  std::string_view data;
  SnapshotChunk chunk;
  if (!in.Varint(&range) || !in.Varint(&chunk.stream) || !in.Varint(&chunk.sequence) ||
      !in.U8(&last) || !in.String(&message) || !in.String(&descriptor) || !in.String(&data) ||
      !in.empty()) {
    return std::nullopt;
  }
  chunk.range = kv::RangeId(range);
  chunk.last = last == 1;
  chunk.message.assign(message);
  chunk.descriptor.assign(descriptor);
  chunk.data.assign(data);
  return chunk;
}

}  // namespace steno::store
