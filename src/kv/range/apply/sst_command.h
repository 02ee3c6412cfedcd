// SstCommand: a bulk write whose versions travel as one SST, a file of the engine.
//
//   rows ─► leaseholder: one SST ─► log ─► each replica takes it in as a file (Engine::Ingest)
//
// So rows are sorted, compressed and indexed once in the cluster. They bypass the memtable, unless
// the replica's compactions are behind.
//
// The SST may be durable at once, the applied state behind it with the engine's next flush. After a
// crash the log is replayed over versions that it has yet to write. That is harmless, as commands
// are blind writes: in the end each key has what the last of them gave it. An SST is applied alone,
// so that nothing that came before it in the log is written after it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "kv/api/types.h"
#include "kv/raft/types.h"

namespace steno::range {

struct SstCommand {
  // The ends of what it writes, all of it in one index.
  kv::Key first;
  kv::Key last;
  uint64_t keys = 0;
  kv::Timestamp ts;
  std::string_view sst;

  // The payload of a log entry, which nodes that do not know of SSTs refuse.
  std::string Encode() const;
  // The SST stays in `payload`. Nothing where it is damaged.
  static std::optional<SstCommand> Decode(std::string_view payload);

  kv::Span span() const { return {first, last + '\0'}; }
};

bool IsSst(const raft::Entry& entry);

}  // namespace steno::range
