// The identifier of an exported snapshot. It encodes a timestamp, so any node can import it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"

namespace steno::sql {

inline std::string FormatSnapshotId(uint64_t raw_timestamp) {
  return absl::StrFormat("%08X-%08X-1", raw_timestamp >> 32, raw_timestamp & UINT32_MAX);
}

// Returns the raw timestamp, or nullopt if `id` is malformed.
inline std::optional<uint64_t> ParseSnapshotId(std::string_view id) {
  constexpr size_t kDigits = 8;
  uint64_t raw = 0;
  if (id.size() <= 2 * kDigits) return std::nullopt;
  const std::string hex = std::string(id.substr(0, kDigits)).append(id, kDigits + 1, kDigits);
  if (!absl::SimpleHexAtoi(hex, &raw) || FormatSnapshotId(raw) != id) return std::nullopt;
  return raw;
}

}  // namespace steno::sql
