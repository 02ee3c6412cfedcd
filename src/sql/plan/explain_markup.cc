#include "sql/plan/explain_markup.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "fmt/format.h"
#include "sql/types/json/json.h"

namespace steno::sql {
namespace {

// A named value, a list of values, or a list of nodes.
struct Field {
  std::string name;
  std::string text;  // a number where !quoted
  bool quoted = true;
  std::vector<std::string> texts = {};
  std::vector<std::vector<Field>> nodes = {};
};

class Fields {
 public:
  static std::vector<Field> Of(const ExplainNode& node, const ExplainOptions& options) {
    Fields fields;
    fields.Text("Node Type", node.type);
    if (!node.subplan.empty()) fields.Text("Subplan Name", node.subplan);
    for (const auto& [name, text] : node.fields) fields.Text(name, text);
    if (options.costs) {
      fields.Number("Startup Cost", node.start_cost, 2);
      fields.Number("Total Cost", node.cost, 2);
      fields.Number("Plan Rows", std::max(node.rows, 1.0), 0);
      fields.Number("Plan Width", node.width, 0);
    }
    if (options.actuals != nullptr) fields.Actual(node.actual, options.timing);
    for (const auto& [label, texts] : node.details) {
      if (label.ends_with(" Key")) {
        fields.out_.push_back({.name = label, .text = {}, .texts = texts});
      } else {
        fields.Text(label, fmt::format("{}", fmt::join(texts, ", ")));
      }
    }
    if (!node.inputs.empty()) {
      Field& plans = fields.out_.emplace_back();
      plans.name = "Plans";
      for (const ExplainNode& input : node.inputs) plans.nodes.push_back(Of(input, options));
    }
    return std::move(fields.out_);
  }

 private:
  void Text(std::string name, std::string text) {
    out_.push_back({.name = std::move(name), .text = std::move(text)});
  }
  void Number(std::string name, double value, int digits) {
    out_.push_back(
        {.name = std::move(name), .text = fmt::format("{:.{}f}", value, digits), .quoted = false});
  }
  void Actual(const PlanActuals::Part* part, bool timing) {
    const double loops = part == nullptr ? 0 : static_cast<double>(part->loops);
    const auto each = [&](int64_t total) {
      return loops == 0 ? 0.0 : static_cast<double>(total) / loops;
    };
    if (timing) {
      Number("Actual Startup Time", each(loops == 0 ? 0 : part->first_row_ns) / 1e6, 3);
      Number("Actual Total Time", each(loops == 0 ? 0 : part->total_ns) / 1e6, 3);
    }
    Number("Actual Rows", each(loops == 0 ? 0 : part->rows), 0);
    Number("Actual Loops", loops, 0);
  }

  std::vector<Field> out_;
};

std::vector<Field> Times(const ExplainOptions& options) {
  std::vector<Field> out;
  if (options.range_requests >= 0) {
    out.push_back({.name = "Range Requests",
                   .text = std::to_string(options.range_requests),
                   .quoted = false});
  }
  for (const auto& [name, ns] :
       {std::pair("Range Time", options.range_ns), std::pair("Locking Time", options.locking_ns),
        std::pair("Planning Time", options.planning_ns),
        std::pair("Execution Time", options.execution_ns)}) {
    if (ns < 0) continue;
    out.push_back({.name = name,
                   .text = fmt::format("{:.3f}", static_cast<double>(ns) / 1e6),
                   .quoted = false});
  }
  return out;
}

std::string Quoted(const std::string& text) {
  std::string out;
  AppendJsonString(text, &out);
  return out;
}

void AppendYaml(const std::vector<Field>& fields, size_t indent, std::string* out) {
  // The first field stands behind the dash of its node.
  bool first = true;
  for (const Field& field : fields) {
    if (!std::exchange(first, false)) *out += "\n" + std::string(indent, ' ');
    *out += field.name + ": ";
    for (const std::string& text : field.texts) {
      *out += "\n" + std::string(indent + 2, ' ') + "- " + Quoted(text);
    }
    for (const std::vector<Field>& node : field.nodes) {
      *out += "\n" + std::string(indent + 2, ' ') + "- ";
      AppendYaml(node, indent + 4, out);
    }
    if (field.texts.empty() && field.nodes.empty()) {
      *out += field.quoted ? Quoted(field.text) : field.text;
    }
  }
}

std::string Escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    out += c == '&'   ? "&amp;"
           : c == '<' ? "&lt;"
           : c == '>' ? "&gt;"
           : c == '"' ? "&quot;"
                      : std::string(1, c);
  }
  return out;
}

void AppendXml(const std::vector<Field>& fields, size_t indent, std::string* out) {
  const std::string margin = "\n" + std::string(indent, ' ');
  for (const Field& field : fields) {
    std::string tag = field.name;
    std::ranges::replace(tag, ' ', '-');
    *out += margin + "<" + tag + ">";
    for (const std::string& text : field.texts) {
      *out += margin + "  <Item>" + Escaped(text) + "</Item>";
    }
    for (const std::vector<Field>& node : field.nodes) {
      *out += margin + "  <Plan>";
      AppendXml(node, indent + 4, out);
      *out += margin + "  </Plan>";
    }
    const bool plain = field.texts.empty() && field.nodes.empty();
    *out += (plain ? Escaped(field.text) : margin) + "</" + tag + ">";
  }
}

}  // namespace

std::string ExplainAsYaml(const ExplainNode& root, const ExplainOptions& options) {
  std::string out = "- Plan: \n    ";
  AppendYaml(Fields::Of(root, options), 4, &out);
  for (const Field& time : Times(options)) out += "\n  " + time.name + ": " + time.text;
  return out;
}

std::string ExplainAsXml(const ExplainNode& root, const ExplainOptions& options) {
  std::string out =
      "<explain xmlns=\"http://www.postgresql.org/2009/explain\">\n  <Query>\n    <Plan>";
  AppendXml(Fields::Of(root, options), 6, &out);
  out += "\n    </Plan>";
  AppendXml(Times(options), 4, &out);
  return out + "\n  </Query>\n</explain>";
}

}  // namespace steno::sql
