// Decodes the bodies of the messenger's frames that carry log entries and snapshots.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "kv/store/messenger.h"

namespace steno::store {

// Returns false if the body is malformed, and keeps the messages before that place.
bool DecodeRaftMessages(std::string_view body, std::vector<RaftMessage>* messages);
std::optional<SnapshotChunk> DecodeSnapshotChunk(std::string_view body);

}  // namespace steno::store
