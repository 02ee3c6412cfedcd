// The table option num_replicas: how many replicas the table's ranges have.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/strings/numbers.h"
#include "sql/types/errors.h"

namespace steno::sql {

inline constexpr std::string_view kNumReplicas = "num_replicas";
inline constexpr uint32_t kNumReplicasMax = 9;

// Returns nothing for a value that is not valid. Earlier releases have stored any.
inline std::optional<uint32_t> ParseNumReplicas(std::string_view text) {
  uint32_t value = 0;
  const bool valid =
      absl::SimpleAtoi(std::string(text), &value) && value >= 1 && value <= kNumReplicasMax;
  return valid ? std::optional(value) : std::nullopt;
}

// Accepts any other option.
inline SqlStatus CheckTableOption(std::string_view name, const std::string& text) {
  if (name != kNumReplicas || ParseNumReplicas(text).has_value()) return {};
  return errors::InvalidParameterValue("value " + text +
                                       " out of bounds for option \"num_replicas\"")
      .WithDetail("Valid values are between \"1\" and \"" + std::to_string(kNumReplicasMax) +
                  "\".");
}

}  // namespace steno::sql
