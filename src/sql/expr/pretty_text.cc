#include "sql/expr/pretty_text.h"

#include <vector>

#include "absl/strings/ascii.h"
#include "sql/stored/reference.h"

namespace steno::sql {
namespace {

// Follows a text through what is quoted in it.
class Quotes {
 public:
  // Whether `c`, the next character, is quoted, or a quote itself.
  bool Take(char c) {
    if (quote_ == 0 && c != '\'' && c != '"') return false;
    if (quote_ == 0) {
      quote_ = c;
    } else if (c == quote_) {
      quote_ = 0;
    }
    return true;
  }

 private:
  char quote_ = 0;
};

bool IsWordCharacter(char c) {
  return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '_' || (c & 0x80) != 0;
}

bool Opens(char c) {
  return c == '(' || c == '[';
}

// Where the parenthesis or bracket at `open` is closed; npos: nowhere.
size_t ClosingParenthesis(std::string_view text, size_t open) {
  int depth = 0;
  Quotes quotes;
  for (size_t i = open; i < text.size(); ++i) {
    const char c = text[i];
    if (quotes.Take(c)) continue;
    if (Opens(c)) {
      ++depth;
    } else if ((c == ')' || c == ']') && --depth == 0) {
      return i;
    }
  }
  return std::string_view::npos;
}

// The words of a text that stand in no quotes, parentheses or CASE, but for "CASE" itself.
std::vector<std::string_view> WordsOf(std::string_view text) {
  std::vector<std::string_view> words;
  Quotes quotes;
  int cases = 0;
  size_t begin = 0;
  const auto end_word = [&](size_t end) {
    const std::string_view word = text.substr(begin, end - begin);
    begin = end + 1;
    if (word == "END") --cases;
    if (!word.empty() && cases == 0) words.push_back(word);
    if (word == "CASE") ++cases;
  };
  for (size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quotes.Take(c)) continue;
    if (Opens(c)) {
      const size_t end = ClosingParenthesis(text, i);
      if (end == std::string_view::npos) break;
      i = end;
    } else if (c == ' ' || c == '\n') {
      end_word(i);
    }
  }
  end_word(text.size());
  return words;
}

// An expression, as far as it matters for the parentheses around it and in it.
struct Node {
  enum class Kind {
    kOperand,   // a name, a constant, a call, a cast
    kOperator,  // `op`
    kTest,      // IS NULL and its like
    kAnd,
    kOr,
    kNot,
    kArray,  // = ANY (..)
    kKept,   // AT TIME ZONE, which always has parentheses
  };
  Kind kind = Kind::kOperand;
  std::string_view op;  // of two operands

  bool is_bool() const { return kind == Kind::kAnd || kind == Kind::kOr || kind == Kind::kNot; }
  // 2: * / %, 1: + -, 0: another one
  int priority() const {
    if (kind != Kind::kOperator || op.size() != 1) return 0;
    if (op == "+" || op == "-") return 1;
    return op == "*" || op == "/" || op == "%" ? 2 : 0;
  }
};

bool IsSymbol(std::string_view word) {
  return word.find_first_not_of("+-*/<>=~!@#%^&|`?") == std::string_view::npos;
}

Node Classify(std::string_view text) {
  using Kind = Node::Kind;
  const std::vector<std::string_view> words = WordsOf(text);
  if (words.size() < 2) return {};
  if (words[0] == "NOT") return {Kind::kNot, ""};
  Node node;
  for (size_t i = 0; i < words.size(); ++i) {
    const std::string_view word = words[i];
    if (word == "AND") return {Kind::kAnd, ""};
    if (word == "OR") return {Kind::kOr, ""};
    if (word == "IS") return {Kind::kTest, ""};
    if (word == "AT" || word == "COLLATE") return {Kind::kKept, ""};
    if (word == "ANY" || word == "ALL") return {Kind::kArray, ""};
    if (IsSymbol(word)) node = {Kind::kOperator, i == 0 ? "" : word};
  }
  return node;
}

// Whether PostgreSQL shows `node` without parentheses within `parent`.
bool IsSimple(const Node& node, const Node& parent, bool is_first) {
  using Kind = Node::Kind;
  if (node.kind == Kind::kKept) return false;
  if (node.kind == Kind::kOperand || parent.kind == Kind::kOperand) return true;
  switch (node.kind) {
    case Kind::kAnd:
    case Kind::kNot:
      return parent.kind == Kind::kAnd || parent.kind == Kind::kOr;
    case Kind::kOr:
      return parent.kind == Kind::kOr;
    case Kind::kArray:
      return false;
    case Kind::kOperator:
      if (parent.kind == Kind::kOperator) {
        const int own = node.priority();
        const int around = parent.priority();
        return own > 0 && around > 0 && (own > around || (own == around && is_first));
      }
      return parent.is_bool();
    default:
      return parent.is_bool();
  }
}

bool EndsWithWord(std::string_view text, std::string_view word) {
  if (!text.ends_with(word)) return false;
  text.remove_suffix(word.size());
  return text.empty() || absl::ascii_isspace(static_cast<unsigned char>(text.back()));
}

class Printer {
 public:
  // What stands where nothing can bind to a part of it.
  std::string Whole(std::string_view text) {
    const bool group = text.starts_with('(') && ClosingParenthesis(text, 0) == text.size() - 1;
    return group ? Group(text.substr(1, text.size() - 2), Node(), true) : Print(text);
  }

 private:
  // An expression without parentheses around it.
  std::string Print(std::string_view text) {
    const Node self = Classify(text);
    std::string out;
    Quotes quotes;
    int cases = 0;
    for (size_t i = 0; i < text.size(); ++i) {
      const char c = text[i];
      if (quotes.Take(c) || !Opens(c)) {
        if (c == ' ' || c == '\n') {
          cases += EndsWithWord(out, "CASE") ? 1 : 0;
          cases -= EndsWithWord(out, "END") ? 1 : 0;
        }
        out += c;
        continue;
      }
      const size_t end = ClosingParenthesis(text, i);
      if (end == std::string_view::npos) return out.append(text.substr(i));
      const std::string_view inner = text.substr(i + 1, end - i - 1);
      const std::string_view rest = text.substr(end + 1);
      const char before = i == 0 ? ' ' : text[i - 1];
      if (c == '[' || IsWordCharacter(before) || before == '"' || IsEndOfMarker(before)) {
        out += c + List(inner) + text[end];
      } else if (rest.starts_with("::")) {
        out += Cast(inner);
      } else if (rest.starts_with('.') || rest.starts_with('[') || EndsWithWord(out, "ANY ") ||
                 EndsWithWord(out, "ALL ")) {
        out += "(" + Print(inner) + ")";
      } else {
        out += Group(inner, cases > 0 ? Node() : self, i == 0);
      }
      i = end;
    }
    return out;
  }

  std::string Group(std::string_view inner, const Node& parent, bool is_first) {
    const std::string text = Print(inner);
    return IsSimple(Classify(inner), parent, is_first) ? text : "(" + text + ")";
  }

  // Arguments and elements have separators of their own.
  std::string List(std::string_view text) {
    std::string out;
    Quotes quotes;
    size_t begin = 0;
    for (size_t i = 0; i <= text.size(); ++i) {
      if (i < text.size()) {
        if (quotes.Take(text[i])) continue;
        if (Opens(text[i])) {
          const size_t end = ClosingParenthesis(text, i);
          if (end == std::string_view::npos) return std::string(text);
          i = end;
          continue;
        }
        if (text[i] != ',') continue;
      }
      std::string_view item = text.substr(begin, i - begin);
      begin = i + 1;
      if (item.starts_with(' ')) {
        item.remove_prefix(1);
        out += ' ';
      }
      out += Whole(item);
      if (i < text.size()) out += ',';
    }
    return out;
  }

  // `::` binds to all of a name, a constant, a call, and of what is in parentheses.
  std::string Cast(std::string_view inner) {
    const bool group = inner.starts_with('(') && ClosingParenthesis(inner, 0) == inner.size() - 1;
    if (group) return "(" + Print(inner.substr(1, inner.size() - 2)) + ")";
    const std::string text = Print(inner);
    return WordsOf(inner).size() == 1 ? text : "(" + text + ")";
  }
};

}  // namespace

std::string PrettyText(std::string_view stored) {
  return Printer().Whole(stored);
}

}  // namespace steno::sql
