#include "sql/plan/explain.h"

#include <cmath>
#include <utility>

#include "fmt/format.h"
#include "sql/plan/explain_markup.h"
#include "sql/plan/explain_tree.h"
#include "sql/types/json/json.h"

namespace steno::sql {
namespace {

double Milliseconds(int64_t ns) {
  return static_cast<double>(ns) / 1e6;
}
double PerLoop(int64_t total, const PlanActuals::Part& part) {
  return static_cast<double>(total) / static_cast<double>(part.loops);
}

int64_t Kilobytes(int64_t bytes) {
  return (bytes + 1023) / 1024;
}

std::string Joined(const std::vector<std::string>& texts) {
  std::string out;
  for (const std::string& text : texts) out += (out.empty() ? "" : ", ") + text;
  return out;
}

class TextPrinter {
 public:
  explicit TextPrinter(const ExplainOptions& options) : options_(options) {}

  std::vector<std::string> Run(const ExplainNode& root) {
    Print(root, 0, true);
    const auto time = [&](const char* what, int64_t ns) {
      if (ns >= 0) lines_.push_back(fmt::format("{} Time: {:.3f} ms", what, Milliseconds(ns)));
    };
    time("Planning", options_.planning_ns);
    time("Execution", options_.execution_ns);
    return std::move(lines_);
  }

 private:
  void Line(size_t indent, const std::string& text) {
    lines_.push_back(std::string(indent, ' ') + text);
  }

  // The details of a node stand two columns right of its title.
  void Print(const ExplainNode& node, size_t indent, bool root) {
    Line(indent, (root ? "" : "->  ") + node.title + Figures(node));
    const size_t below = indent + (root ? 2 : 6);
    for (const auto& [label, texts] : node.details) Line(below, label + ": " + Joined(texts));
    if (node.actual != nullptr && node.actual->removed_rows > 0) {
      Line(below, fmt::format("Rows Removed by Filter: {:.0f}",
                              PerLoop(node.actual->removed_rows, *node.actual)));
    }
    if (node.actual != nullptr && node.actual->memory_bytes > 0) {
      const int64_t disk = node.actual->disk_bytes;
      Line(below, fmt::format("Memory Usage: {}kB", Kilobytes(node.actual->memory_bytes)) +
                      (disk > 0 ? fmt::format("  Disk Usage: {}kB", Kilobytes(disk)) : ""));
    }
    for (const ExplainNode& input : node.inputs) {
      if (input.subplan.empty()) {
        Print(input, below, false);
      } else {
        Line(below, input.subplan);
        Print(input, below + 2, false);
      }
    }
  }

  std::string Figures(const ExplainNode& node) const {
    std::string out;
    if (options_.costs) {
      out += fmt::format("  (cost={:.2f}..{:.2f} rows={:.0f} width={})", node.start_cost, node.cost,
                         std::max(node.rows, 1.0), node.width);
    }
    if (options_.actuals == nullptr) return out;
    out += out.empty() ? "  " : " ";
    if (node.actual == nullptr || node.actual->loops == 0) return out + "(never executed)";
    const PlanActuals::Part& part = *node.actual;
    out += "(actual ";
    if (options_.timing) {
      out += fmt::format("time={:.3f}..{:.3f} ", Milliseconds(part.first_row_ns) / part.loops,
                         Milliseconds(part.total_ns) / part.loops);
    }
    return out + fmt::format("rows={:.0f} loops={})", PerLoop(part.rows, part), part.loops);
  }

  const ExplainOptions& options_;
  std::vector<std::string> lines_;
};

class JsonPrinter {
 public:
  explicit JsonPrinter(const ExplainOptions& options) : options_(options) {}

  std::string Run(const ExplainNode& root) {
    out_ = "[\n  {\n    \"Plan\": ";
    Print(root, 4);
    const auto time = [&](const char* what, int64_t ns) {
      if (ns < 0) return;
      out_ += fmt::format(",\n    \"{} Time\": {:.3f}", what, Milliseconds(ns));
    };
    if (options_.range_requests >= 0) {
      out_ += fmt::format(",\n    \"Range Requests\": {}", options_.range_requests);
    }
    time("Range", options_.range_ns);
    time("Locking", options_.locking_ns);
    time("Planning", options_.planning_ns);
    time("Execution", options_.execution_ns);
    return std::move(out_) + "\n  }\n]";
  }

 private:
  // The name of a member; its value follows.
  void Name(std::string_view name, size_t indent) {
    if (out_.back() != '{') out_ += ',';
    out_ += '\n';
    out_.append(indent, ' ');
    AppendJsonString(name, &out_);
    out_ += ": ";
  }
  void Text(std::string_view name, std::string_view text, size_t indent) {
    Name(name, indent);
    AppendJsonString(text, &out_);
  }
  void Number(std::string_view name, double value, int digits, size_t indent) {
    Name(name, indent);
    out_ += fmt::format("{:.{}f}", value, digits);
  }

  void Print(const ExplainNode& node, size_t indent) {
    const size_t inner = indent + 2;
    out_ += '{';
    Text("Node Type", node.type, inner);
    if (!node.subplan.empty()) Text("Subplan Name", node.subplan, inner);
    for (const auto& [name, text] : node.fields) Text(name, text, inner);
    if (options_.costs) {
      Number("Startup Cost", node.start_cost, 2, inner);
      Number("Total Cost", node.cost, 2, inner);
      Number("Plan Rows", std::max(node.rows, 1.0), 0, inner);
      Number("Plan Width", node.width, 0, inner);
    }
    if (options_.actuals != nullptr) PrintActual(node.actual, inner);
    for (const auto& [label, texts] : node.details) PrintDetail(label, texts, inner);
    if (!node.inputs.empty()) {
      Name("Plans", inner);
      out_ += '[';
      for (const ExplainNode& input : node.inputs) {
        if (out_.back() != '[') out_ += ',';
        out_ += '\n';
        out_.append(inner + 2, ' ');
        Print(input, inner + 2);
      }
      out_ += '\n';
      out_.append(inner, ' ');
      out_ += ']';
    }
    out_ += '\n';
    out_.append(indent, ' ');
    out_ += '}';
  }

  void PrintActual(const PlanActuals::Part* part, size_t indent) {
    const bool ran = part != nullptr && part->loops > 0;
    const auto each = [&](int64_t total) { return ran ? PerLoop(total, *part) : 0.0; };
    if (options_.timing) {
      Number("Actual Startup Time", each(ran ? part->first_row_ns : 0) / 1e6, 3, indent);
      Number("Actual Total Time", each(ran ? part->total_ns : 0) / 1e6, 3, indent);
    }
    Number("Actual Rows", each(ran ? part->rows : 0), 0, indent);
    Number("Actual Loops", ran ? static_cast<double>(part->loops) : 0, 0, indent);
    if (ran && part->removed_rows > 0) {
      Number("Rows Removed by Filter", each(part->removed_rows), 0, indent);
    }
    if (!ran || part->memory_bytes == 0) return;
    Number("Peak Memory Usage", static_cast<double>(Kilobytes(part->memory_bytes)), 0, indent);
    Number("Disk Usage", static_cast<double>(Kilobytes(part->disk_bytes)), 0, indent);
  }

  // Keys are lists even where there is one.
  void PrintDetail(const std::string& label, const std::vector<std::string>& texts, size_t indent) {
    if (!label.ends_with(" Key")) return Text(label, Joined(texts), indent);
    Name(label, indent);
    out_ += '[';
    for (const std::string& text : texts) {
      if (out_.back() != '[') out_ += ", ";
      AppendJsonString(text, &out_);
    }
    out_ += ']';
  }

  const ExplainOptions& options_;
  std::string out_;
};

}  // namespace

std::vector<std::string> Explain(const PlannedStatement& statement, const ExplainOptions& asked) {
  const bool hides_constants = statement.has_values && !asked.shows_values;
  ExplainOptions options = asked;
  options.costs = asked.costs && !hides_constants;
  const ExplainNode root = MakeExplainTree(statement, options.actuals, hides_constants);
  switch (options.format) {
    case ExplainOptions::Format::kJson:
      return {JsonPrinter(options).Run(root)};
    case ExplainOptions::Format::kYaml:
      return {ExplainAsYaml(root, options)};
    case ExplainOptions::Format::kXml:
      return {ExplainAsXml(root, options)};
    case ExplainOptions::Format::kText:
      break;
  }
  return TextPrinter(options).Run(root);
}

}  // namespace steno::sql
