// Reading of paths.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/numbers.h"
#include "sql/types/errors.h"
#include "sql/types/json/json.h"
#include "sql/types/json/json_path.h"
#include "sql/types/json/json_path_convert.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/text/regex.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

using Node = JsonPathNode;
using Kind = JsonPathNode::Kind;

// Reading, evaluating and printing follow the tree down.
constexpr int kDepthMax = 200;
constexpr size_t kStepsMax = 1000;

struct Token {
  enum class Type { kEnd, kSymbol, kWord, kString, kNumber, kVariable };
  Type type = Type::kEnd;
  std::string text;         // without quotes and escapes
  std::string_view source;  // as written
};

bool IsBlank(char c) {
  return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\f';
}
bool IsDigit(char c) {
  return c >= '0' && c <= '9';
}
// Whether the character may stand in a name.
bool IsNamePart(char c) {
  return !IsBlank(c) &&
         std::string_view("?%$.[]{}()|&!=<>@#,*:-+/\"\\").find(c) == std::string_view::npos;
}

SqlError SyntaxError(const Token& token) {
  const std::string where =
      token.type == Token::Type::kEnd ? "end" : StrCat("or near \"", token.source, "\"");
  return errors::Make(sqlstate::kSyntaxError,
                      StrCat("syntax error at ", where, " of jsonpath input"));
}

// Returns the digits of \xNN or \u{N..} at the start of `text`, and sets *length. Empty for others.
std::string_view CodePointDigits(std::string_view text, size_t* length) {
  constexpr size_t kLongest = 10;
  const size_t close = text.substr(0, kLongest).find('}');
  const bool braced = text.starts_with("\\u{") && close != std::string_view::npos;
  if (!braced && !(text.starts_with("\\x") && text.size() >= 4)) return {};
  *length = braced ? close + 1 : 4;
  const std::string_view digits = braced ? text.substr(3, close - 3) : text.substr(2, 2);
  return std::ranges::all_of(digits, absl::ascii_isxdigit) ? digits : std::string_view();
}

// Rewrites the escapes of JavaScript that JSON lacks. Malformed ones stay, for JSON to refuse.
std::string WithJsonEscapes(std::string_view text) {
  std::string out;
  for (size_t at = 0; (at = text.find('\\')) != std::string_view::npos;) {
    out += text.substr(0, at);
    text.remove_prefix(at);
    size_t length = 0;
    uint32_t code = 0;
    if (!absl::SimpleHexAtoi(std::string(CodePointDigits(text, &length)), &code) ||
        code > 0x10FFFF) {
      length = 2;
      const bool of_json = std::string_view("\"\\bfnrtux").find(text[1]) != std::string_view::npos;
      out += text[1] == 'v' ? "\\u000b" : of_json ? text.substr(0, 2) : text.substr(1, 1);
    } else if (code <= 0xFFFF) {
      out += fmt::format("\\u{:04x}", code);
    } else {
      out +=
          fmt::format("\\u{:x}\\u{:x}", 0xD800 + ((code - 0x10000) >> 10), 0xDC00 + (code & 0x3FF));
    }
    text.remove_prefix(length);
  }
  return out.append(text);
}

class Lexer {
 public:
  explicit Lexer(std::string_view text) : rest_(text) {}

  SqlResult<Token> Next() {
    while (!rest_.empty() && IsBlank(rest_[0])) rest_.remove_prefix(1);
    if (rest_.empty()) return Token();
    const char c = rest_[0];
    if (c == '"') return Quoted(Token::Type::kString, 0);
    if (c == '$' && rest_.size() > 1 && rest_[1] == '"') return Quoted(Token::Type::kVariable, 1);
    if (c == '$' && rest_.size() > 1 && IsNamePart(rest_[1])) {
      return Take(Token::Type::kVariable, 1, 1 + NameLength(1));
    }
    const bool is_fraction = c == '.' && rest_.size() > 1 && IsDigit(rest_[1]);
    if (IsDigit(c) || is_fraction) return Take(Token::Type::kNumber, 0, NumberLength());
    if (IsNamePart(c)) return Take(Token::Type::kWord, 0, NameLength(0));
    static constexpr std::string_view kPairs[] = {"==", "<>", "!=", "<=", ">=", "&&", "||", "**"};
    const bool pair =
        std::ranges::any_of(kPairs, [&](auto symbol) { return rest_.starts_with(symbol); });
    return Take(Token::Type::kSymbol, 0, pair ? 2 : 1);
  }

 private:
  Token Take(Token::Type type, size_t skipped, size_t length) {
    Token token{type, std::string(rest_.substr(skipped, length - skipped)),
                rest_.substr(0, length)};
    rest_.remove_prefix(length);
    return token;
  }

  size_t NameLength(size_t from) const {
    size_t end = from;
    while (end < rest_.size() && IsNamePart(rest_[end])) ++end;
    return end - from;
  }

  size_t NumberLength() const {
    const auto digits = [&](size_t from) {
      size_t end = from;
      while (end < rest_.size() && IsDigit(rest_[end])) ++end;
      return end;
    };
    size_t end = digits(0);
    if (end < rest_.size() && rest_[end] == '.') {
      // 1. and 1.e3 are numbers, 1.e a member of one.
      const char next = end + 1 < rest_.size() ? rest_[end + 1] : ' ';
      const bool exponent = absl::ascii_tolower(next) == 'e' && digits(end + 2) > end + 2;
      const bool member = (IsNamePart(next) && !IsDigit(next)) || next == '"' || next == '*';
      if (exponent || !member) end = digits(end + 1);
    }
    if (end < rest_.size() && (rest_[end] == 'e' || rest_[end] == 'E')) {
      size_t exponent = end + 1;
      if (exponent < rest_.size() && (rest_[exponent] == '+' || rest_[exponent] == '-')) ++exponent;
      if (digits(exponent) > exponent) end = digits(exponent);
    }
    return end;
  }

  SqlResult<Token> Quoted(Token::Type type, size_t quote) {
    size_t end = quote + 1;
    while (end < rest_.size() && rest_[end] != '"') end += rest_[end] == '\\' ? 2 : 1;
    if (end >= rest_.size()) {
      return errors::Make(sqlstate::kSyntaxError,
                          "unterminated quoted string at end of jsonpath input");
    }
    Token token = Take(type, quote, end + 1);
    const SqlResult<JsonValue> value = ParseJson(WithJsonEscapes(token.text));
    if (!value.has_value()) {
      if (value.error().detail.find("surrogate") == std::string::npos) return SyntaxError(token);
      return errors::Make(sqlstate::kInvalidTextRepresentation,
                          "invalid input syntax for type jsonpath")
          .WithDetail(value.error().detail);
    }
    RETURN_IF_ERROR(JsonStringAsText(value->string));
    token.text = value->string;
    return token;
  }

  std::string_view rest_;
};

bool IsCondition(const Node& node) {
  return node.kind >= Kind::kOr && node.kind <= Kind::kLikeRegex && node.steps.empty();
}

Node Binary(Kind kind, std::string op, Node left, Node right) {
  Node node{.kind = kind, .text = std::move(op)};
  node.args.push_back(std::move(left));
  node.args.push_back(std::move(right));
  return node;
}

Node Unary(Kind kind, std::string op, Node arg) {
  Node node{.kind = kind, .text = std::move(op)};
  node.args.push_back(std::move(arg));
  return node;
}

class PathParser {
 public:
  explicit PathParser(std::string_view text) : lexer_(text) {}

  SqlResult<JsonPath> Run() {
    JsonPath path;
    RETURN_IF_ERROR(Advance());
    path.strict = IsWord("strict");
    if (path.strict || IsWord("lax")) RETURN_IF_ERROR(Advance());
    ASSIGN_OR_RETURN(path.root, Or());
    if (token_.type != Token::Type::kEnd) return SyntaxError(token_);
    return path;
  }

 private:
  SqlStatus Advance() {
    ASSIGN_OR_RETURN(token_, lexer_.Next());
    return {};
  }
  bool IsSymbol(std::string_view symbol) const {
    return token_.type == Token::Type::kSymbol && token_.text == symbol;
  }
  bool IsWord(std::string_view word) const {
    return token_.type == Token::Type::kWord && EqualsIgnoringCase(token_.text, word);
  }
  SqlStatus Expect(std::string_view symbol) {
    if (!IsSymbol(symbol)) return SyntaxError(token_);
    return Advance();
  }
  // A condition where one is wanted, and none where a value is.
  SqlStatus Want(bool condition, const Node& node) const {
    if (IsCondition(node) == condition) return {};
    return SyntaxError(token_);
  }
  // Operators in a row make a tree as high as they are many.
  SqlStatus CountOperator() {
    if (++operators_ > kDepthMax) return errors::StatementTooComplex();
    return {};
  }

  SqlResult<Node> Or() {
    if (++depth_ > kDepthMax) return errors::StatementTooComplex();
    ASSIGN_OR_RETURN(Node left, And());
    while (IsSymbol("||")) {
      RETURN_IF_ERROR(Want(true, left));
      RETURN_IF_ERROR(CountOperator());
      RETURN_IF_ERROR(Advance());
      ASSIGN_OR_RETURN(Node right, And());
      RETURN_IF_ERROR(Want(true, right));
      left = Binary(Kind::kOr, {}, std::move(left), std::move(right));
    }
    --depth_;
    return left;
  }

  SqlResult<Node> And() {
    ASSIGN_OR_RETURN(Node left, Comparison());
    while (IsSymbol("&&")) {
      RETURN_IF_ERROR(Want(true, left));
      RETURN_IF_ERROR(CountOperator());
      RETURN_IF_ERROR(Advance());
      ASSIGN_OR_RETURN(Node right, Comparison());
      RETURN_IF_ERROR(Want(true, right));
      left = Binary(Kind::kAnd, {}, std::move(left), std::move(right));
    }
    return left;
  }

  SqlResult<Node> Comparison() {
    if (IsSymbol("!")) {
      RETURN_IF_ERROR(Advance());
      ASSIGN_OR_RETURN(Node arg, Primary());
      RETURN_IF_ERROR(Want(true, arg));
      return Unary(Kind::kNot, {}, std::move(arg));
    }
    ASSIGN_OR_RETURN(Node left, Sum());
    static constexpr std::string_view kOperators[] = {"==", "<>", "!=", "<", "<=", ">", ">="};
    const bool compares = std::ranges::any_of(kOperators, [&](auto op) { return IsSymbol(op); });
    if (compares) {
      RETURN_IF_ERROR(Want(false, left));
      std::string op = token_.text == "<>" ? "!=" : token_.text;
      RETURN_IF_ERROR(Advance());
      ASSIGN_OR_RETURN(Node right, Sum());
      RETURN_IF_ERROR(Want(false, right));
      return Binary(Kind::kCompare, std::move(op), std::move(left), std::move(right));
    }
    if (IsWord("starts")) return StartsWith(std::move(left));
    if (IsWord("like_regex")) return LikeRegex(std::move(left));
    return left;
  }

  SqlResult<Node> StartsWith(Node left) {
    RETURN_IF_ERROR(Want(false, left));
    RETURN_IF_ERROR(Advance());
    if (!IsWord("with")) return SyntaxError(token_);
    RETURN_IF_ERROR(Advance());
    Node start{.kind = token_.type == Token::Type::kString ? Kind::kString : Kind::kVariable,
               .text = token_.text};
    const bool valid = token_.type == Token::Type::kString || token_.type == Token::Type::kVariable;
    if (!valid) return SyntaxError(token_);
    RETURN_IF_ERROR(Advance());
    return Binary(Kind::kStartsWith, {}, std::move(left), std::move(start));
  }

  SqlResult<Node> LikeRegex(Node left) {
    RETURN_IF_ERROR(Want(false, left));
    RETURN_IF_ERROR(Advance());
    if (token_.type != Token::Type::kString) return SyntaxError(token_);
    Node node = Unary(Kind::kLikeRegex, token_.text, std::move(left));
    RETURN_IF_ERROR(Advance());
    if (IsWord("flag")) {
      RETURN_IF_ERROR(Advance());
      if (token_.type != Token::Type::kString) return SyntaxError(token_);
      for (const char flag : token_.text) {
        if (flag == 'x') {
          return errors::FeatureNotSupported(
              "XQuery \"x\" flag (expanded regular expressions) is not implemented");
        }
        if (std::string_view("ismq").find(flag) != std::string_view::npos) continue;
        return errors::Make(sqlstate::kSyntaxError, "invalid input syntax for type jsonpath")
            .WithDetail(
                StrCat("Unrecognized flag character \"", flag, "\" in LIKE_REGEX predicate."));
      }
      for (const char flag : std::string_view("ismq")) {
        if (token_.text.find(flag) != std::string::npos) node.flags += flag;
      }
      RETURN_IF_ERROR(Advance());
    }
    // A path that release 0.5 has stored stays readable, and fails only if it is evaluated.
    const std::string flags = RegexFlags(node);
    const auto checked = RegexSearcher::Of(node.text, flags, "", regex::Need::kExistence);
    if (!checked.has_value() &&
        !old_regex::Compile(node.text, flags, /*unicode=*/false).has_value()) {
      return checked.error();
    }
    return node;
  }

  SqlResult<Node> Sum() { return Operators("+-", &PathParser::Product); }
  SqlResult<Node> Product() { return Operators("*/%", &PathParser::Signed); }

  SqlResult<Node> Operators(std::string_view symbols, SqlResult<Node> (PathParser::*operand)()) {
    ASSIGN_OR_RETURN(Node left, (this->*operand)());
    while (token_.type == Token::Type::kSymbol && token_.text.size() == 1 &&
           symbols.find(token_.text[0]) != std::string_view::npos) {
      RETURN_IF_ERROR(Want(false, left));
      RETURN_IF_ERROR(CountOperator());
      std::string op = token_.text;
      RETURN_IF_ERROR(Advance());
      ASSIGN_OR_RETURN(Node right, (this->*operand)());
      RETURN_IF_ERROR(Want(false, right));
      left = Binary(Kind::kArithmetic, std::move(op), std::move(left), std::move(right));
    }
    return left;
  }

  SqlResult<Node> Signed() {
    if (!IsSymbol("-") && !IsSymbol("+")) return Primary();
    RETURN_IF_ERROR(CountOperator());
    std::string op = token_.text;
    RETURN_IF_ERROR(Advance());
    ASSIGN_OR_RETURN(Node arg, Signed());
    RETURN_IF_ERROR(Want(false, arg));
    if (arg.kind == Kind::kNumber && arg.steps.empty()) {
      ASSIGN_OR_RETURN(const Numeric number, Numeric::Parse(arg.text));
      if (op == "-") arg.text = number.Negate().ToString();
      return arg;
    }
    return Unary(Kind::kSign, std::move(op), std::move(arg));
  }

  SqlResult<Node> Primary() {
    Node node;
    if (IsSymbol("(")) {
      RETURN_IF_ERROR(Advance());
      ASSIGN_OR_RETURN(node, Or());
      RETURN_IF_ERROR(Expect(")"));
      if (IsCondition(node) && IsWord("is")) return IsUnknown(std::move(node));
    } else if (IsWord("exists")) {
      RETURN_IF_ERROR(Advance());
      RETURN_IF_ERROR(Expect("("));
      ASSIGN_OR_RETURN(Node arg, Or());
      RETURN_IF_ERROR(Want(false, arg));
      RETURN_IF_ERROR(Expect(")"));
      return Unary(Kind::kExists, {}, std::move(arg));
    } else {
      ASSIGN_OR_RETURN(node, Beginning());
      RETURN_IF_ERROR(Advance());
    }
    RETURN_IF_ERROR(Steps(&node));
    return node;
  }

  SqlResult<Node> IsUnknown(Node condition) {
    RETURN_IF_ERROR(Advance());
    if (!IsWord("unknown")) return SyntaxError(token_);
    RETURN_IF_ERROR(Advance());
    return Unary(Kind::kIsUnknown, {}, std::move(condition));
  }

  // What the token is where a value may begin.
  SqlResult<Node> Beginning() const {
    switch (token_.type) {
      case Token::Type::kString:
        return Node{.kind = Kind::kString, .text = token_.text};
      case Token::Type::kVariable:
        return Node{.kind = Kind::kVariable, .text = token_.text};
      case Token::Type::kNumber: {
        ASSIGN_OR_RETURN(const Numeric number, Numeric::Parse(token_.text));
        return Node{.kind = Kind::kNumber, .text = number.ToString()};
      }
      default:
        break;
    }
    if (IsSymbol("$")) return Node{.kind = Kind::kRoot};
    if (IsSymbol("@")) {
      if (filters_ > 0) return Node{.kind = Kind::kCurrent};
      return errors::Make(sqlstate::kSyntaxError, "@ is not allowed in root expressions");
    }
    if (IsWord("last")) {
      if (subscripts_ > 0) return Node{.kind = Kind::kLast};
      return errors::Make(sqlstate::kSyntaxError, "LAST is allowed only in array subscripts");
    }
    if (token_.type == Token::Type::kWord) {
      if (token_.text == "null") return Node{.kind = Kind::kNull};
      if (token_.text == "true") return Node{.kind = Kind::kTrue};
      if (token_.text == "false") return Node{.kind = Kind::kFalse};
    }
    return SyntaxError(token_);
  }

  SqlStatus Steps(Node* node) {
    for (;;) {
      Node step;
      if (IsSymbol(".")) {
        RETURN_IF_ERROR(Advance());
        ASSIGN_OR_RETURN(step, BehindDot());
      } else if (IsSymbol("[")) {
        RETURN_IF_ERROR(Advance());
        ASSIGN_OR_RETURN(step, Subscripts());
      } else if (IsSymbol("?")) {
        RETURN_IF_ERROR(Advance());
        RETURN_IF_ERROR(Expect("("));
        ++filters_;
        ASSIGN_OR_RETURN(Node condition, Or());
        --filters_;
        RETURN_IF_ERROR(Want(true, condition));
        RETURN_IF_ERROR(Expect(")"));
        step = Unary(Kind::kFilter, {}, std::move(condition));
      } else {
        return {};
      }
      if (node->steps.size() == kStepsMax) return errors::StatementTooComplex();
      node->steps.push_back(std::move(step));
    }
  }

  SqlResult<Node> BehindDot() {
    if (IsSymbol("*")) {
      RETURN_IF_ERROR(Advance());
      return Node{.kind = Kind::kAnyMember};
    }
    if (IsSymbol("**")) return Descendants();
    const bool word = token_.type == Token::Type::kWord;
    if (!word && token_.type != Token::Type::kString) return SyntaxError(token_);
    Node node{.kind = Kind::kMember, .text = token_.text};
    RETURN_IF_ERROR(Advance());
    if (!word || !IsSymbol("(")) return node;
    node.kind = Kind::kMethod;
    node.text = AsciiLower(node.text);
    static constexpr std::string_view kMethods[] = {"type",    "size", "double",   "floor",
                                                    "ceiling", "abs",  "keyvalue", "datetime"};
    const std::optional<size_t> integers = ArgumentsOfConversion(node.text);
    if (!integers.has_value() && std::ranges::count(kMethods, node.text) == 0)
      return SyntaxError(token_);
    RETURN_IF_ERROR(Advance());
    while (!IsSymbol(")") && node.args.size() < integers.value_or(0)) {
      if (!node.args.empty()) RETURN_IF_ERROR(Expect(","));
      RETURN_IF_ERROR(CountOperator());
      ASSIGN_OR_RETURN(Node number, Signed());
      int value = 0;
      const bool is_integer =
          number.kind == Kind::kNumber && number.steps.empty() && ParseInteger(number.text, &value);
      if (!is_integer || (value < 0 && node.text != "decimal")) return SyntaxError(token_);
      node.args.push_back(std::move(number));
    }
    if (node.text == "datetime" && token_.type == Token::Type::kString) {
      node.args.push_back({.kind = Kind::kString, .text = token_.text});
      RETURN_IF_ERROR(Advance());
    }
    RETURN_IF_ERROR(Expect(")"));
    return node;
  }

  SqlResult<Node> Descendants() {
    Node node{.kind = Kind::kDescendants, .last = kLastLevel};
    RETURN_IF_ERROR(Advance());
    if (!IsSymbol("{")) return node;
    RETURN_IF_ERROR(Advance());
    RETURN_IF_ERROR(Level(&node.first));
    node.last = node.first;
    if (IsWord("to")) {
      RETURN_IF_ERROR(Advance());
      RETURN_IF_ERROR(Level(&node.last));
    }
    RETURN_IF_ERROR(Expect("}"));
    return node;
  }

  SqlStatus Level(int* level) {
    *level = kLastLevel;
    const bool valid = IsWord("last") || (token_.type == Token::Type::kNumber &&
                                          ParseInteger(std::string_view(token_.text), level));
    if (!valid) return SyntaxError(token_);
    return Advance();
  }

  SqlResult<Node> Subscripts() {
    if (IsSymbol("*")) {
      RETURN_IF_ERROR(Advance());
      RETURN_IF_ERROR(Expect("]"));
      return Node{.kind = Kind::kAnyElement};
    }
    Node node{.kind = Kind::kElements};
    ++subscripts_;
    for (;;) {
      ASSIGN_OR_RETURN(node.args.emplace_back(), Or());
      RETURN_IF_ERROR(Want(false, node.args.back()));
      Node last{.kind = Kind::kNothing};
      if (IsWord("to")) {
        RETURN_IF_ERROR(Advance());
        ASSIGN_OR_RETURN(last, Or());
        RETURN_IF_ERROR(Want(false, last));
      }
      node.args.push_back(std::move(last));
      if (!IsSymbol(",")) break;
      RETURN_IF_ERROR(Advance());
    }
    --subscripts_;
    RETURN_IF_ERROR(Expect("]"));
    return node;
  }

  Lexer lexer_;
  Token token_;
  int depth_ = 0;
  int operators_ = 0;
  int filters_ = 0;
  int subscripts_ = 0;
};

}  // namespace

std::string RegexFlags(const JsonPathNode& node) {
  const auto has = [&](char flag) { return node.flags.find(flag) != std::string::npos; };
  std::string flags = has('i') ? "i" : "";
  if (has('q')) return flags + "q";
  // XQuery's dot does not match newlines, but with "s".
  return flags + (has('s') ? (has('m') ? "w" : "") : (has('m') ? "n" : "p"));
}

SqlResult<JsonPath> ParseJsonPath(std::string_view text) {
  if (StripBlanks(text).empty()) {
    return errors::Make(sqlstate::kInvalidTextRepresentation,
                        StrCat("invalid input syntax for type jsonpath: \"", text, "\""));
  }
  return PathParser(text).Run();
}

}  // namespace steno::sql
