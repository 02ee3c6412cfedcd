// Printing of paths, as PostgreSQL does: names in quotes, and brackets where operators need them.
#include <string>
#include <utility>

#include "sql/types/json/json.h"
#include "sql/types/json/json_path.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

using Node = JsonPathNode;
using Kind = JsonPathNode::Kind;

int PriorityOf(const Node& node) {
  switch (node.kind) {
    case Kind::kOr:
      return 0;
    case Kind::kAnd:
      return 1;
    case Kind::kCompare:
    case Kind::kStartsWith:
      return 2;
    case Kind::kArithmetic:
      return node.text == "+" || node.text == "-" ? 3 : 4;
    case Kind::kSign:
      return 5;
    default:
      return 6;
  }
}

class PathPrinter {
 public:
  std::string Run(const JsonPath& path) {
    if (path.strict) out_ += "strict ";
    Print(path.root, true);
    return std::move(out_);
  }

 private:
  void Print(const Node& node, bool brackets) {
    const bool is_test =
        node.kind == Kind::kNot || node.kind == Kind::kIsUnknown || node.kind == Kind::kExists;
    const bool wraps = is_test && !node.steps.empty();
    if (wraps) out_ += '(';
    PrintBeginning(node, brackets || !node.steps.empty());
    if (wraps) out_ += ')';
    for (const Node& step : node.steps) PrintStep(step);
  }

  void Operand(const Node& node, const Node& arg) {
    Print(arg, PriorityOf(arg) <= PriorityOf(node));
  }

  void PrintBinary(const Node& node, std::string_view op, bool brackets) {
    if (brackets) out_ += '(';
    Operand(node, node.args[0]);
    StrAppend(&out_, ' ', op, ' ');
    Operand(node, node.args[1]);
    if (brackets) out_ += ')';
  }

  void PrintBeginning(const Node& node, bool brackets) {
    switch (node.kind) {
      case Kind::kRoot:
        out_ += '$';
        return;
      case Kind::kCurrent:
        out_ += '@';
        return;
      case Kind::kLast:
        out_ += "last";
        return;
      case Kind::kVariable:
        out_ += '$';
        return AppendJsonString(node.text, &out_);
      case Kind::kNull:
        out_ += "null";
        return;
      case Kind::kTrue:
        out_ += "true";
        return;
      case Kind::kFalse:
        out_ += "false";
        return;
      case Kind::kString:
        return AppendJsonString(node.text, &out_);
      case Kind::kNumber:
        out_ += node.steps.empty() ? node.text : StrCat('(', node.text, ')');
        return;
      case Kind::kOr:
        return PrintBinary(node, "||", brackets);
      case Kind::kAnd:
        return PrintBinary(node, "&&", brackets);
      case Kind::kStartsWith:
        return PrintBinary(node, "starts with", brackets);
      case Kind::kCompare:
      case Kind::kArithmetic:
        return PrintBinary(node, node.text, brackets);
      case Kind::kSign:
        if (brackets) out_ += '(';
        out_ += node.text;
        Operand(node, node.args[0]);
        if (brackets) out_ += ')';
        return;
      case Kind::kNot:
        return Around("!(", node, ")");
      case Kind::kIsUnknown:
        return Around("(", node, ") is unknown");
      case Kind::kExists:
        return Around("exists (", node, ")");
      case Kind::kLikeRegex:
        if (brackets) out_ += '(';
        Operand(node, node.args[0]);
        out_ += " like_regex ";
        AppendJsonString(node.text, &out_);
        if (!node.flags.empty()) StrAppend(&out_, " flag \"", node.flags, '"');
        if (brackets) out_ += ')';
        return;
      default:
        return;
    }
  }

  void Around(std::string_view before, const Node& node, std::string_view behind) {
    out_ += before;
    Print(node.args[0], false);
    out_ += behind;
  }

  void PrintStep(const Node& step) {
    switch (step.kind) {
      case Kind::kMember:
        out_ += '.';
        return AppendJsonString(step.text, &out_);
      case Kind::kAnyMember:
        out_ += ".*";
        return;
      case Kind::kAnyElement:
        out_ += "[*]";
        return;
      case Kind::kMethod:
        StrAppend(&out_, '.', step.text, '(');
        for (const Node& arg : step.args) {
          if (&arg != step.args.data()) out_ += ',';
          Print(arg, false);
        }
        out_ += ')';
        return;
      case Kind::kFilter:
        return Around("?(", step, ")");
      case Kind::kElements:
        for (size_t i = 0; i < step.args.size(); i += 2) {
          out_ += i == 0 ? '[' : ',';
          Print(step.args[i], false);
          if (step.args[i + 1].kind == Kind::kNothing) continue;
          out_ += " to ";
          Print(step.args[i + 1], false);
        }
        out_ += ']';
        return;
      case Kind::kDescendants: {
        out_ += ".**";
        if (step.first == 0 && step.last == kLastLevel) return;
        const auto level = [](int n) { return n == kLastLevel ? "last" : std::to_string(n); };
        StrAppend(&out_, '{', level(step.first));
        if (step.last != step.first) StrAppend(&out_, " to ", level(step.last));
        out_ += '}';
        return;
      }
      default:
        return;
    }
  }

  std::string out_;
};

}  // namespace

std::string JsonPathText(const JsonPath& path) {
  return PathPrinter().Run(path);
}

}  // namespace steno::sql
