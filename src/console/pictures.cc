#include "console/pictures.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "console/format.h"

namespace steno::console {
namespace {

std::string_view RoleOf(const health::RangeHealth& range, const range::ReplicaDescriptor& replica) {
  if (range.is_unavailable()) return "stuck";
  if (range.state == health::RangeState::kUnknown) return "unknown";
  if (replica.is_arriving()) return "learner";
  if (replica.non_voter) return "non-voter";
  return replica.node == range.leaseholder ? "leaseholder" : "voter";
}

std::string DrawNode(const NodeReport& node, const health::ClusterHealth& health,
                     const std::map<std::string, std::string>& names) {
  constexpr size_t kDrawnMax = 300;
  std::string ranges;
  size_t count = 0;
  for (const health::RangeHealth& range : health.ranges) {
    const auto* const replica = range.descriptor.FindNode(kv::NodeId(node.node));
    if (replica == nullptr) continue;
    if (++count > kDrawnMax && !replica->is_arriving() && !range.is_unavailable()) continue;
    const std::string id = std::to_string(range.descriptor.id.value());
    const auto name = names.find(id);
    ranges += fmt::format(
        R"(<li class="{0}" title="Range {1}{2}: {3}">{1}</li>)", RoleOf(range, *replica), id,
        name == names.end() ? "" : ", from " + Escape(name->second), NameOf(range.state));
  }
  return fmt::format(R"(<div class="node{}"><h3><a href="{}">Node {}</a>)"
                     R"(<span class="state {}"><span>{}</span></span></h3>)"
                     R"(<p>{} &middot; {}{}</p><ul class="ranges">{}</ul></div>)",
                     node.answers ? "" : " down", AddressOfNode(node.node), node.node,
                     node.serves() ? "good" : "bad", Escape(node.State()), Escape(node.address),
                     FormatCount(count, "replica"),
                     count > kDrawnMax ? fmt::format(", the first {} shown", kDrawnMax) : "",
                     ranges);
}

// A remedy may end with a command or a statement, after a colon.
std::string DrawRemedy(std::string_view remedy) {
  size_t colon = std::string_view::npos;
  for (const std::string_view mark : {": steno ", ": SELECT ", ": CREATE ", "statement: "}) {
    const size_t found = remedy.find(mark);
    if (found != std::string_view::npos) colon = std::min(colon, found + mark.find(':'));
  }
  if (colon == std::string_view::npos) return Escape(remedy);
  return fmt::format("{} <code>{}</code>", Escape(remedy.substr(0, colon + 1)),
                     Escape(remedy.substr(colon + 2)));
}

}  // namespace

Markup DrawProblems(const std::vector<Problem>& problems) {
  std::string out = "<ul class=\"problems\">\n";
  for (const Problem& problem : problems) {
    const char* const severity = problem.severity == Severity::kCritical  ? "critical"
                                 : problem.severity == Severity::kWarning ? "warning"
                                                                          : "hint";
    out +=
        fmt::format(R"(<li class="{0}"><span>{0}</span><a{1}>{2}</a><p>{3}</p></li>)"
                    "\n",
                    severity, problem.page.empty() ? "" : " href=\"" + Escape(problem.page) + "\"",
                    Escape(problem.what), DrawRemedy(problem.remedy));
  }
  return {out + "</ul>\n"};
}

Markup DrawClusterMap(const ClusterReport& cluster,
                      const std::map<std::string, std::string>& names) {
  std::map<std::string, std::string> zones;
  for (const NodeReport& node : cluster.nodes)
    zones[node.locality] += DrawNode(node, cluster.health, names);
  std::string out = R"(<ul class="ranges legend"><li class="leaseholder">leaseholder</li>)"
                    R"(<li class="voter">follower</li>)"
                    R"(<li class="non-voter">non-voter</li><li class="learner">arriving</li>)"
                    R"(<li class="stuck">unavailable</li><li class="unknown">unknown</li></ul>)"
                    R"(<div class="zones">)";
  for (const auto& [locality, drawn] : zones) {
    const std::string name = locality.empty() ? "No locality" : Escape(locality);
    out += zones.size() == 1 && locality.empty() ? "<div>"
                                                 : "<div class=\"zone\"><h3>" + name + "</h3>";
    out += "<div class=\"nodes\">" + drawn + "</div></div>";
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
  window = window.FittedTo(first_s);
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
  return {
      out +
      fmt::format("<span></span><p class=\"legend\"><span>{}</span><span>peak: {} requests/s</span>"
                  "<span>{} UTC</span></p></div>\n",
                  FormatTime("%H:%M", static_cast<double>(window.from_s)),
                  FormatQuantity(highest / kStepS),
                  FormatTime("%H:%M", static_cast<double>(window.to_s)))};
}

}  // namespace steno::console
