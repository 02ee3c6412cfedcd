// How the Messenger measures its links: late pongs, round trips and flapping, kept in PeerStatus.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "base/bytes.h"
#include "kv/api/types.h"

namespace steno::store {

struct PeerStatus;

// Accounts for the previous ping before the next one is sent. A single silence, as for a restart,
// is not flapping.
void NotePing(int64_t now_ns, PeerStatus* peer);
void NoteRoundTrip(int64_t rtt_us, PeerStatus* peer);

// The list of peers with a slow link, as a node reports it to the others.
void WriteSlowLinks(const std::map<kv::NodeId, PeerStatus>& peers, ByteWriter* out);
// Returns false if the list is malformed.
bool ReadSlowLinks(ByteReader* in, std::vector<kv::NodeId>* nodes);

}  // namespace steno::store
