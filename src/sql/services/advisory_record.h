// What is stored of advisory locks: who holds one, and which nodes' processes are alive.
//
//   \x04 a <database><class><object><part>   the holders
//   \x04 m <member>                          until when the member is alive
//
// A member is a node's process, from its first lock on. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/types.h"

namespace steno::sql {

// Which lock, as pg_locks names it.
struct AdvisoryLock {
  uint32_t database = 0;
  uint32_t class_id = 0;
  uint32_t object_id = 0;
  int16_t object_part = 0;
  friend auto operator<=>(const AdvisoryLock&, const AdvisoryLock&) = default;
};

struct AdvisoryHolder {
  uint64_t member = 0;
  int32_t process = 0;
  bool shared = false;
  friend bool operator==(const AdvisoryHolder&, const AdvisoryHolder&) = default;
};
using AdvisoryHolders = std::vector<AdvisoryHolder>;

// Whether `wanted` cannot have the lock beside `holder`. A session is never in its own way.
bool IsInTheWay(const AdvisoryHolder& holder, const AdvisoryHolder& wanted);

kv::Key AdvisoryLockKey(const AdvisoryLock& lock);
std::string EncodeHolders(const AdvisoryHolders& holders);
std::optional<AdvisoryHolders> DecodeHolders(std::string_view bytes);

kv::Key MemberKey(uint64_t member);
kv::Span Members();
// Microseconds of hybrid time.
std::string EncodeAliveUntil(int64_t micros);
std::optional<int64_t> DecodeAliveUntil(std::string_view bytes);

}  // namespace steno::sql
