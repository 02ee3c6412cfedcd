#include "console/pictures.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "console/format.h"

namespace steno::console {
namespace {

using monitor::NumberIn;
using monitor::TextRow;

// The plot area within a chart of 400 by 160.
constexpr double kLeft = 58;
constexpr double kRight = 394;
constexpr double kTop = 12;
constexpr double kBottom = 140;
constexpr size_t kColours = 8;

struct SeriesStyle {
  const char* title;
  bool bytes = false;
  double lowest_top = 1;  // of the axis, so that noise on an idle node stays flat
};
constexpr SeriesStyle kSeriesStyles[monitor::kSeriesCount] = {
    {"Statements per second"},
    {"Median latency, ms"},
    {"p99 latency, ms"},
    {"Errors per second"},
    {"Retries per second"},
    {"CPU, cores", false, 0.1},
    {"Memory", true},
    {"Free disk space", true},
    {"Data size", true},
    {"Replication lag, Raft entries", false, 10},
    {"Replicas missing or behind", false, 2},
    {"Connections", false, 2},
};

double XOf(double time_s, TimeWindow window) {
  return kLeft + (kRight - kLeft) * (time_s - static_cast<double>(window.from_s)) /
                     static_cast<double>(window.to_s - window.from_s);
}

// A young cluster would otherwise show a few pixels at the right edge.
TimeWindow FitTo(int64_t first_s, TimeWindow window) {
  constexpr int64_t kShortestS = 120;
  const int64_t from_s = std::min(first_s - 2 * monitor::kSampleEveryS, window.to_s - kShortestS);
  return {std::max(window.from_s, from_s), window.to_s};
}

// Returns a round number that is at least `value`, and whose half is round too.
double AxisTop(double value, bool bytes) {
  if (bytes) return std::exp2(std::ceil(std::log2(value)));
  const double decade = std::pow(10, std::floor(std::log10(value)));
  for (const double factor : {1, 2, 4, 6, 8}) {
    if (factor * decade >= value) return factor * decade;
  }
  return 10 * decade;
}

std::string DrawAxes(double top, bool bytes, TimeWindow window) {
  std::string out;
  for (const double part : {0.0, 0.5, 1.0}) {
    const double y = kBottom - part * (kBottom - kTop);
    out += fmt::format(
        R"(<path class="grid" d="M{} {}H{}"/><text x="{}" y="{}" text-anchor="end">{}</text>)",
        kLeft, y, kRight, kLeft - 5, y + 4,
        bytes ? FormatBytes(top * part) : FormatQuantity(top * part));
  }
  constexpr int64_t kDayS = 86'400;
  constexpr int64_t kSteps[] = {60, 120, 300, 900, 3600, 7200, 21'600, 2 * kDayS};
  const auto* const step = std::find_if(std::begin(kSteps), std::end(kSteps) - 1, [&](int64_t one) {
    return one * 5 >= window.to_s - window.from_s;
  });
  for (int64_t time = (window.from_s / *step + 1) * *step; time < window.to_s; time += *step) {
    const double x = XOf(static_cast<double>(time), window);
    if (x > kRight - 12) continue;
    out += fmt::format(R"(<text x="{:.0f}" y="{}" text-anchor="middle">{}</text>)", x, kBottom + 15,
                       FormatTime(*step >= kDayS ? "%b %d" : "%H:%M", static_cast<double>(time)));
  }
  return out;
}

// Events that would overlap share one mark.
std::string DrawEvents(const std::vector<TextRow>& events, TimeWindow window) {
  constexpr size_t kLinesMax = 6;
  constexpr double kMarkWidth = 4;
  struct Mark {
    std::set<std::string> lines;
    bool failure = false;
  };
  std::map<double, Mark> marks;
  for (const TextRow& event : events) {
    const double x = XOf(NumberIn(event[1]), window);
    if (!(x >= kLeft && x <= kRight)) continue;
    Mark& mark = marks[std::round(x / kMarkWidth) * kMarkWidth];
    mark.failure = mark.failure || event[2] == "node down";
    if (mark.lines.size() == kLinesMax) continue;
    mark.lines.insert(FormatTime("%H:%M:%S ", NumberIn(event[1])) + event[3]);
  }
  std::string out;
  for (const auto& [x, mark] : marks) {
    out += fmt::format(R"(<g class="event{0}"><title>{1}</title><path d="M{2} {3}V{4}"/>)"
                       R"(<circle cx="{2}" cy="5" r="4"/></g>)",
                       mark.failure ? " failure" : "",
                       Escape(fmt::format("{}", fmt::join(mark.lines, "\n"))), x, kTop, kBottom);
  }
  return out;
}

using RowsByNode = std::map<double, std::vector<const TextRow*>>;

// By id, so that a node keeps its colour when another one is missing.
size_t ColourOf(double node) {
  return static_cast<size_t>(std::fmax(node - 1, 0)) % kColours;
}

std::string DrawChart(monitor::Series series, const RowsByNode& nodes, const std::string& marks,
                      TimeWindow window) {
  const SeriesStyle& style = kSeriesStyles[series];
  const size_t cell = monitor::kFirstSeriesCell + series;
  double highest = style.lowest_top;
  for (const auto& [node, rows] : nodes) {
    for (const TextRow* row : rows) highest = std::fmax(highest, NumberIn((*row)[cell]));
  }
  const double top = AxisTop(highest, style.bytes);
  std::string out = fmt::format(R"(<figure><figcaption>{0}</figcaption>)"
                                R"(<svg viewBox="0 0 400 160" role="img" aria-label="{0}">{1}{2})",
                                style.title, DrawAxes(top, style.bytes, window), marks);
  for (const auto& [node, rows] : nodes) {
    std::string path;
    double before_s = 0;
    double before_interval_s = 0;
    double last = NAN;
    for (const TextRow* row : rows) {
      const double value = NumberIn((*row)[cell]);
      const double time_s = NumberIn((*row)[1]);
      if (std::isnan(value)) continue;
      // A node that was down leaves a gap, and a lone sample a dot.
      const bool joined = time_s - before_s <= 1.5 * before_interval_s;
      path += fmt::format("{}{:.1f} {:.1f}{}", joined ? "L" : "M", XOf(time_s, window),
                          kBottom - value / top * (kBottom - kTop), joined ? "" : "h.1");
      before_s = time_s;
      before_interval_s = NumberIn((*row)[2]);
      last = value;
    }
    const std::string shown = style.bytes ? FormatBytes(last) : FormatQuantity(last);
    if (!path.empty()) {
      out +=
          fmt::format(R"(<path class="line c{}" d="{}"><title>node {}, latest: {}</title></path>)",
                      ColourOf(node), path, node, shown);
    }
  }
  return out + "</svg></figure>\n";
}

std::string DrawNode(const NodeReport& node, const std::vector<TextRow>& replicas,
                     const std::map<std::string, std::string>& names) {
  constexpr size_t kDrawnMax = 300;
  std::string ranges;
  size_t count = 0;
  for (const TextRow& replica : replicas) {
    if (replica[1] != std::to_string(node.node)) continue;
    const bool ordinary = replica[2] != "learner" && replica[3] == "true";
    if (++count > kDrawnMax && ordinary) continue;
    const auto name = names.find(replica[0]);
    ranges +=
        fmt::format(R"(<li class="{0}" title="{1}{2}">{3}</li>)",
                    replica[3] == "true" ? Escape(replica[2]) : "stuck", Escape(replica[2]),
                    name == names.end() ? "" : " of " + Escape(name->second), Escape(replica[0]));
  }
  const bool good = node.answers && node.not_serving.empty();
  return fmt::format(R"(<div class="node{}"><h3>Node {} <span class="{}">{}</span></h3>)"
                     R"(<p>{} &middot; {} replicas{}</p>)"
                     R"(<ul class="ranges">{}</ul></div>)",
                     good ? "" : " down", node.node, good ? "good" : "bad", Escape(node.State()),
                     Escape(node.address), count,
                     count > kDrawnMax ? fmt::format(", the first {} shown", kDrawnMax) : "",
                     ranges);
}

}  // namespace

Markup DrawCharts(std::span<const monitor::Series> series, const std::vector<TextRow>& metrics,
                  const std::vector<TextRow>& events, TimeWindow window) {
  int64_t first_s = window.to_s;
  for (const TextRow& row : metrics)
    first_s = std::min<int64_t>(first_s, std::llround(NumberIn(row[1])));
  window = FitTo(first_s, window);
  RowsByNode nodes;
  for (const TextRow& row : metrics) {
    const double x = XOf(NumberIn(row[1]), window);
    if (x >= kLeft && x <= kRight) nodes[NumberIn(row[0])].push_back(&row);
  }
  std::string out = "<p class=\"legend\">";
  for (const auto& [node, rows] : nodes) {
    out += fmt::format(R"(<span><b class="c{}">&#9644;</b> node {}</span> )", ColourOf(node), node);
  }
  out += nodes.empty() ? "The first sample arrives within ten seconds."
                       : "<span>&#9679; event (point at it)</span> <span>times in UTC</span>";
  out += "</p>\n<div class=\"charts\">\n";
  const std::string marks = DrawEvents(events, window);
  for (const monitor::Series one : series) out += DrawChart(one, nodes, marks, window);
  return {out + "</div>\n"};
}

Markup DrawClusterMap(const std::vector<NodeReport>& nodes, const std::vector<TextRow>& replicas,
                      const std::map<std::string, std::string>& names) {
  std::map<std::string, std::string> zones;
  for (const NodeReport& node : nodes) zones[node.locality] += DrawNode(node, replicas, names);
  std::string out = R"(<ul class="ranges legend"><li class="leaseholder">leaseholder</li>)"
                    R"(<li class="voter">follower</li>)"
                    R"(<li class="learner">arriving</li><li class="stuck">no leader</li></ul>)"
                    R"(<div class="zones">)";
  for (const auto& [locality, drawn] : zones) {
    out += fmt::format(R"(<section class="zone"><h3>{}</h3><div class="nodes">{}</div></section>)",
                       locality.empty() ? "No locality" : Escape(locality), drawn);
  }
  return {out + "</div>\n"};
}

Markup DrawHeatMap(const std::vector<HeatRow>& rows, TimeWindow window) {
  constexpr double kStepS = monitor::kSampleEveryS;
  double highest = 1;
  int64_t first_s = window.to_s;
  for (const HeatRow& row : rows) {
    if (!row.requests.empty()) first_s = std::min(first_s, row.requests.begin()->first);
    for (const auto& [time_s, requests] : row.requests) highest = std::max(highest, requests);
  }
  window = FitTo(first_s, window);
  std::string out = "<div class=\"heat\">\n";
  for (const HeatRow& row : rows) {
    out += fmt::format(
        R"(<span{}>{}</span><svg viewBox="0 0 {} 1" preserveAspectRatio="none" role="img">)",
        row.is_key ? " class=\"bad\"" : "", Escape(row.label), window.to_s - window.from_s);
    for (const auto& [time_s, requests] : row.requests) {
      out += fmt::format(R"(<rect x="{}" width="{}" height="1" opacity="{:.2f}">)"
                         R"(<title>{} {} requests/s</title></rect>)",
                         time_s - window.from_s - monitor::kSampleEveryS, kStepS,
                         0.08 + 0.92 * std::sqrt(requests / highest),
                         FormatTime("%H:%M:%S", static_cast<double>(time_s)),
                         FormatQuantity(requests / kStepS));
    }
    out += "</svg>\n";
  }
  return {out +
          fmt::format(
              "<span></span><p class=\"legend\"><span>{}</span><span>darkest: {} requests/s</span>"
              "<span>{} UTC</span></p></div>\n",
              FormatTime("%H:%M", static_cast<double>(window.from_s)),
              FormatQuantity(highest / kStepS),
              FormatTime("%H:%M", static_cast<double>(window.to_s)))};
}

}  // namespace steno::console
