// The regions of steno demo --regions, and how far apart they are.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <string_view>

namespace steno::playground {

inline constexpr std::array<std::string_view, 3> kRegions = {"us-east", "us-central", "eu-west"};

// Nodes are numbered from 1, and go to the regions in turn. Returns an index into kRegions.
constexpr size_t RegionOfNode(int number) {
  return static_cast<size_t>(number - 1) % kRegions.size();
}

constexpr std::chrono::milliseconds RoundTripBetween(size_t region, size_t other) {
  constexpr int kMilliseconds[3][3] = {{0, 30, 70}, {30, 0, 100}, {70, 100, 0}};
  return std::chrono::milliseconds(kMilliseconds[region][other]);
}

}  // namespace steno::playground
