#include "console/headlines.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

#include "console/format.h"

namespace steno::console {
namespace {

constexpr char kNoFigure[] = "–";

Tile LiveNodesTile(const std::vector<NodeReport>& nodes) {
  const auto live = static_cast<size_t>(std::ranges::count_if(nodes, &NodeReport::answers));
  const auto serving = static_cast<size_t>(std::ranges::count_if(nodes, &NodeReport::serves));
  Tile tile{.label = "Live nodes",
            .value = std::to_string(live),
            .unit = fmt::format("of {}", nodes.size()),
            .note = "all serving",
            .kind = serving == nodes.size() ? "good" : "bad",
            .link = "/nodes"};
  if (serving < live) tile.note = fmt::format("{} not serving", live - serving);
  if (live < nodes.size()) tile.note = fmt::format("{} unreachable", nodes.size() - live);
  return tile;
}

Tile RangesTile(const health::ClusterHealth& health) {
  const size_t total = health.ranges.size() + health.uncovered.size();
  Tile tile{.label = "Unavailable ranges",
            .value = std::to_string(health.CountUnavailable()),
            .unit = fmt::format("of {}", total),
            .note = "all fully replicated",
            .kind = "good",
            .link = "/map"};
  const size_t weak = health.Count(health::RangeState::kUnderReplicated) +
                      health.Count(health::RangeState::kTooFewNodes);
  if (weak > 0) {
    tile.note = fmt::format("{} under-replicated", weak);
    tile.kind = "warn";
  }
  if (health.CountUnknown() > 0) {
    if (health.CountUnavailable() == 0) tile.value = "?";
    tile.note = fmt::format("{} unknown", health.CountUnknown());
    tile.kind = "warn";
  }
  if (health.CountUnavailable() > 0) {
    if (tile.kind == "good") tile.note = "statements that need them fail";
    tile.kind = "bad";
  }
  return tile;
}

Tile ThroughputTile(const Timeline& timeline) {
  const std::optional<double> rate = timeline.Current(monitor::kStatementRate);
  if (!rate.has_value())
    return {.label = "Throughput", .value = kNoFigure, .note = "no sample yet"};
  return {.label = "Throughput",
          .value = FormatQuantity(*rate),
          .unit = "statements/s",
          .note = FormatQuantity(timeline.Current(monitor::kErrorRate).value_or(0)) + " errors/s",
          .link = "/charts"};
}

Tile LatencyTile(const Timeline& timeline, const char* whose) {
  const std::optional<double> p99 = timeline.Current(monitor::kP99Ms);
  if (!p99.has_value())
    return {.label = "p99 latency", .value = kNoFigure, .note = "no recent statements"};
  const auto value = [](double ms) { return FormatQuantity(ms >= 1000 ? ms / 1000 : ms); };
  const auto unit = [](double ms) { return ms >= 1000 ? "s" : "ms"; };
  const double median = timeline.Current(monitor::kMedianMs).value_or(0);
  return {.label = "p99 latency",
          .value = value(*p99),
          .unit = unit(*p99),
          .note = fmt::format("{}median {} {}", whose, value(median), unit(median)),
          .link = "/statements"};
}

// Writes stop when one disk is full, so the fullest one counts.
Tile CapacityTile(const std::vector<Disk>& disks) {
  if (disks.empty()) return {.label = "Disk used", .value = kNoFigure, .note = "unknown"};
  Tile tile{
      .label = disks.size() > 1 ? "Fullest disk" : "Disk used", .value = "", .link = "/nodes"};
  for (const Disk& disk : disks) {
    if (disk.is_full()) tile.kind = "bad";
    if (tile.kind.empty() && (disk.is_low() || disk.is_filling())) tile.kind = "warn";
  }
  const Disk& fullest = *std::ranges::max_element(disks, {}, &Disk::used_part);
  tile.part = fullest.used_part();
  tile.value = fmt::format("{:.0f}", 100 * fullest.used_part());
  tile.unit = "%";
  tile.note = fmt::format("{} data, {} free", FormatBytes(fullest.data_bytes),
                          FormatBytes(fullest.free_bytes));
  return tile;
}

}  // namespace

std::vector<Tile> ClusterHeadlines(const ClusterReport& cluster, const Timeline& timeline) {
  return {LiveNodesTile(cluster.nodes), RangesTile(cluster.health), ThroughputTile(timeline),
          LatencyTile(timeline, cluster.nodes.size() > 1 ? "slowest node; " : ""),
          CapacityTile(DisksOf(cluster.nodes))};
}

std::vector<Tile> NodeHeadlines(const NodeReport& node, const Timeline& timeline, int64_t now_s) {
  const double up_s = static_cast<double>(now_s) - node.Get("steno_process_start_time_seconds");
  return {{.label = "State",
           .value = !node.serves()            ? "Not serving"
                    : node.is_decommissioning ? "Leaving"
                                              : "Serving",
           .note = node.serves() ? "up for " + FormatDuration(up_s) : node.not_serving,
           .kind = node.serves() ? "good" : "bad"},
          {.label = "Replicas",
           .value = fmt::format("{:.0f}", node.Get("steno_range_replicas")),
           .note = FormatCount(static_cast<size_t>(node.Get("steno_ranges_led")), "lease"),
           .link = "/map"},
          ThroughputTile(timeline),
          LatencyTile(timeline, ""),
          CapacityTile(DisksOf({node}))};
}

}  // namespace steno::console
