#include "console/charts.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <string>

#include "console/format.h"

namespace steno::console {
namespace {

// Vertical positions are pixels, and horizontal ones percentages, so text keeps its size.
constexpr double kTop = 16;
constexpr double kBottom = 136;
constexpr size_t kColours = 8;

struct SeriesStyle {
  const char* title;
  bool bytes = false;
  double lowest_top = 1;  // of the axis, so that noise on an idle node stays flat
  bool is_count = false;

  std::string Format(double value) const {
    return bytes ? FormatBytes(value) : FormatQuantity(value);
  }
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
    {"Replicas missing or behind", false, 2, true},
    {"Connections", false, 2, true},
};

double XOf(int64_t time_s, TimeWindow window) {
  return 100 * static_cast<double>(time_s - window.from_s) /
         static_cast<double>(window.to_s - window.from_s);
}

// Returns a round number that is at least `value`, and whose half is round too.
double AxisTop(double value, const SeriesStyle& style) {
  if (style.is_count && value > 2 && value < 4) return 4;
  if (style.bytes) return std::exp2(std::ceil(std::log2(value)));
  const double decade = std::pow(10, std::floor(std::log10(value)));
  for (const double factor : {1, 2, 3, 4, 6, 8}) {
    if (factor * decade >= value) return factor * decade;
  }
  return 10 * decade;
}

std::string DrawAxes(double top, const SeriesStyle& style, TimeWindow window) {
  std::string out;
  for (const double part : {0.0, 0.5, 1.0}) {
    const double y = kBottom - part * (kBottom - kTop);
    out += fmt::format(R"(<line class="grid" x2="100%" y1="{0}" y2="{0}"/>)"
                       R"(<text x="-6" y="{1}" text-anchor="end">{2}</text>)",
                       y, y + 4, style.Format(top * part));
  }
  constexpr int64_t kDayS = 86'400;
  constexpr int64_t kSteps[] = {60, 120, 300, 900, 3600, 7200, 21'600, 2 * kDayS};
  const auto* const step = std::find_if(std::begin(kSteps), std::end(kSteps) - 1, [&](int64_t one) {
    return one * 5 >= window.to_s - window.from_s;
  });
  for (int64_t time = (window.from_s / *step + 1) * *step; time < window.to_s; time += *step) {
    out += fmt::format(R"(<text x="{:.1f}%" y="{}" text-anchor="middle">{}</text>)",
                       XOf(time, window), kBottom + 17,
                       FormatTime(*step >= kDayS ? "%b %d" : "%H:%M", static_cast<double>(time)));
  }
  return out;
}

// Events that would overlap share one mark.
std::string DrawEvents(const std::vector<monitor::TextRow>& events, TimeWindow window) {
  constexpr size_t kLinesMax = 6;
  constexpr double kMarkWidth = 2;
  struct Mark {
    std::set<std::string> lines;
    bool failure = false;
  };
  std::map<double, Mark> marks;
  for (const monitor::TextRow& event : events) {
    const double time_s = monitor::NumberIn(event[1]);
    const double x = XOf(std::llround(time_s), window);
    if (x < 0 || x > 100) continue;
    Mark& mark = marks[std::round(x / kMarkWidth) * kMarkWidth];
    const bool failure = event[2] == "node down";
    mark.failure = mark.failure || failure;
    if (failure || mark.lines.size() < kLinesMax)
      mark.lines.insert(FormatTime("%H:%M:%S ", time_s) + event[3]);
  }
  std::string out;
  for (const auto& [x, mark] : marks) {
    out += fmt::format(R"(<g class="event{0}"><title>{1}</title>)"
                       R"(<line x1="{2}%" x2="{2}%" y1="6" y2="{3}"/>)"
                       R"(<circle cx="{2}%" cy="6" r="3.5"/></g>)",
                       mark.failure ? " failure" : "",
                       Escape(fmt::format("{}", fmt::join(mark.lines, "\n"))), x, kBottom);
  }
  return out;
}

// By id, so that a node keeps its colour when another one is missing.
size_t ColourOf(uint32_t node) {
  return (node - 1) % kColours;
}

// The path in a square of 100. A node that was down leaves a gap, and a lone sample a dot.
std::string PathOf(const Curve& curve, double top, TimeWindow window, bool is_area) {
  std::string path;
  for (size_t i = 0; i < curve.size(); ++i) {
    const auto joins = [&curve](size_t next) {
      return next > 0 && next < curve.size() &&
             curve[next].time_s - curve[next - 1].time_s <= curve[next].interval_s;
    };
    const double x = XOf(curve[i].time_s, window);
    const double y = 100 - 100 * curve[i].value / top;
    if (!joins(i)) path += fmt::format("M{:.2f} {:.1f}", x, is_area ? 100 : y);
    path += fmt::format("L{:.2f} {:.1f}", x, y);
    if (is_area && !joins(i + 1)) path += "V100Z";
  }
  return path;
}

// Columns that show their values when the pointer is over them.
std::string DrawReadouts(const std::map<uint32_t, Curve>& nodes, const Curve& cluster,
                         bool has_total, const SeriesStyle& style, TimeWindow window) {
  constexpr double kNarrowest = 1.5;
  std::string out;
  double drawn_until = -kNarrowest;
  for (const Point& point : cluster) {
    const double x = XOf(point.time_s, window);
    if (x - drawn_until < kNarrowest) continue;
    drawn_until = x;
    std::string text = FormatTime("%b %d %H:%M:%S", static_cast<double>(point.time_s));
    if (has_total) text += "\ncluster: " + style.Format(point.value);
    for (const auto& [node, curve] : nodes) {
      if (const Point* const own = PointAt(curve, point.time_s))
        text += fmt::format("\nnode {}: {}", node, style.Format(own->value));
    }
    const double width = std::max(kNarrowest, x - XOf(point.time_s - point.interval_s, window));
    out += fmt::format(R"(<rect x="{:.2f}" width="{:.2f}" height="100"><title>{}</title></rect>)",
                       x - width / 2, width, text);
  }
  return out;
}

std::string DrawChart(monitor::Series series, const Timeline& timeline, const std::string& marks) {
  const SeriesStyle& style = kSeriesStyles[series];
  const TimeWindow window = timeline.window();
  const std::map<uint32_t, Curve> nodes = timeline.ByNode(series);
  const Curve cluster = timeline.OfCluster(series);
  const Combination combination = CombinationOf(series);
  const bool has_total = combination == Combination::kSum && nodes.size() > 1;
  double highest = style.lowest_top;
  for (const Point& point : cluster) highest = std::max(highest, point.value);
  for (const auto& [node, curve] : nodes) {
    for (const Point& point : curve) highest = std::max(highest, point.value);
  }
  const double top = AxisTop(highest, style);
  std::string plot;
  if (has_total) {
    plot += fmt::format(R"(<path class="area" d="{}"/><path class="line total" d="{}"/>)",
                        PathOf(cluster, top, window, /*is_area=*/true),
                        PathOf(cluster, top, window, /*is_area=*/false));
  }
  for (const auto& [node, curve] : nodes) {
    plot += fmt::format(R"(<path class="line c{}" d="{}"/>)", ColourOf(node),
                        PathOf(curve, top, window, /*is_area=*/false));
  }
  std::string now;
  if (const std::optional<double> current = timeline.Current(series)) {
    constexpr const char* kWords[] = {"total", "highest", "lowest"};
    now = fmt::format("<span>{} <b>{}</b></span>",
                      nodes.size() > 1 ? kWords[static_cast<size_t>(combination)] : "now",
                      style.Format(*current));
  }
  return fmt::format(
      R"(<figure class="card"><figcaption>{0}{1}</figcaption><svg role="img" aria-label="{0}">{2})"
      R"(<svg y="{3}" height="{4}" viewBox="0 0 100 100" preserveAspectRatio="none">{5}{6}</svg>)"
      "{7}</svg></figure>\n",
      style.title, now, DrawAxes(top, style, window), kTop, kBottom - kTop, plot,
      DrawReadouts(nodes, cluster, has_total, style, window), marks);
}

std::string DrawLegend(const Timeline& timeline) {
  const std::map<uint32_t, Curve> nodes = timeline.ByNode(monitor::kStatementRate);
  if (nodes.empty()) return "<p class=\"legend\">The first sample arrives within ten seconds.</p>";
  std::string out = "<p class=\"legend\">";
  if (nodes.size() > 1) out += R"(<span><i class="total"></i>cluster</span>)";
  for (const auto& [node, curve] : nodes)
    out += fmt::format(R"(<span><i class="c{}"></i>node {}</span>)", ColourOf(node), node);
  return out + R"(<span><i class="dot failure"></i>node down</span>)"
               R"(<span><i class="dot"></i>other event</span><span>times in UTC</span></p>)";
}

std::string DrawBarChart(const BarChart& chart, TimeWindow window) {
  constexpr double kNarrowest = 0.4;
  const SeriesStyle style{chart.title.c_str(), false, chart.is_count ? 2.0 : 1.0, chart.is_count};
  double highest = style.lowest_top;
  for (const Point& bar : chart.bars) highest = std::max(highest, bar.value);
  const double top = AxisTop(highest, style);
  std::string plot;
  for (const Point& bar : chart.bars) {
    const int64_t start_s = bar.time_s - bar.interval_s;
    const double x = std::min(XOf(start_s, window), 100 - kNarrowest);
    const double width = std::max(0.9 * (XOf(bar.time_s, window) - x), kNarrowest);
    plot += fmt::format(R"(<path class="bar" d="M{0:.2f} 100v-{2:.1f}h{1:.2f}V100Z"/>)"
                        R"(<rect x="{0:.2f}" width="{1:.2f}" height="100">)"
                        "<title>{3}\n{4}</title></rect>",
                        x, width, 100 * bar.value / top,
                        FormatTime("%b %d %H:%M", static_cast<double>(start_s)),
                        style.Format(bar.value));
  }
  return fmt::format(
      R"(<figure class="card"><figcaption>{0}</figcaption><svg role="img" aria-label="{0}">{1})"
      R"(<svg y="{2}" height="{3}" viewBox="0 0 100 100" preserveAspectRatio="none">{4}</svg>)"
      "</svg></figure>\n",
      Escape(chart.title), DrawAxes(top, style, window), kTop, kBottom - kTop, plot);
}

}  // namespace

Markup DrawBarCharts(const std::vector<BarChart>& charts, TimeWindow window) {
  std::string out = "<div class=\"charts\">\n";
  for (const BarChart& chart : charts) out += DrawBarChart(chart, window);
  return {out + "</div>\n"};
}

Markup DrawCharts(std::span<const monitor::Series> series, const Timeline& timeline,
                  const std::vector<monitor::TextRow>& events) {
  const std::string marks = DrawEvents(events, timeline.window());
  std::string out = DrawLegend(timeline) + "\n<div class=\"charts\">\n";
  for (const monitor::Series one : series) out += DrawChart(one, timeline, marks);
  return {out + "</div>\n"};
}

}  // namespace steno::console
