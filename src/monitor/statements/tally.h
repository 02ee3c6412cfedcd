// Tallies of the calls of one statement: how many there were, how long they took, and how they
// failed. Latencies are kept as histograms, because these can be merged and percentiles cannot.
// Pure; thread-compatible.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.h"

namespace steno::monitor {

// Each power of two of microseconds has four bins. The last bin starts at about an hour.
inline constexpr size_t kLatencyBins = 124;

inline size_t LatencyBinOf(uint64_t micros) {
  if (micros < 4) return micros;
  const auto shift = static_cast<size_t>(std::bit_width(micros)) - 3;
  return std::min<size_t>(4 * shift + (micros >> shift), kLatencyBins - 1);
}

struct Tally {
  // Further classes of errors are counted as "other".
  static constexpr size_t kErrorClassesMax = 8;

  uint64_t calls = 0;  // includes those that failed
  uint64_t rows = 0;
  uint64_t restarts = 0;
  uint64_t total_us = 0;
  uint64_t min_us = 0;
  uint64_t max_us = 0;
  std::vector<std::pair<uint8_t, uint64_t>> latencies;  // calls by bin, in ascending order
  std::map<std::string, uint64_t> errors;               // by the first two characters of SQLSTATE

  bool empty() const { return calls == 0 && restarts == 0; }
  uint64_t ErrorCount() const;
  double MeanMs() const;
  // Returns the latency that `fraction` of the calls did not exceed, within a quarter.
  double QuantileMs(double fraction) const;

  void AddErrors(std::string_view error_class, uint64_t count);
  void Add(const Tally& more);

  void Encode(ByteWriter* out) const;
  // Returns false if the bytes are corrupt.
  bool Decode(ByteReader* in);

  bool operator==(const Tally&) const = default;
};

// The tally that sessions add to. A successful call allocates nothing.
class LiveTally {
 public:
  // `sqlstate` is empty if the call succeeded.
  void AddCall(uint64_t micros, uint64_t rows, std::string_view sqlstate) {
    tally_.min_us = tally_.calls == 0 ? micros : std::min(tally_.min_us, micros);
    tally_.max_us = std::max(tally_.max_us, micros);
    tally_.total_us += micros;
    tally_.rows += rows;
    ++tally_.calls;
    ++bins_[LatencyBinOf(micros)];
    if (!sqlstate.empty()) tally_.AddErrors(sqlstate.substr(0, 2), 1);
  }
  void AddRestart() { ++tally_.restarts; }
  // Returns what was added since the last call.
  Tally Take();

 private:
  Tally tally_;  // without latencies
  std::array<uint32_t, kLatencyBins> bins_{};
};

}  // namespace steno::monitor
