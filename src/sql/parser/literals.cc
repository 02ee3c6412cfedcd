#include "sql/parser/literals.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <utility>

#include "sql/parser/scanner.h"

namespace steno::sql {
namespace {

constexpr size_t kTextBytesMax = 4096;
constexpr size_t kLiteralsMax = 64;

bool IsOperatorPart(char c) {
  return std::string_view("+-*/<>=~!@#%^&|`?").find(c) != std::string_view::npos;
}

std::string Lower(std::string_view word) {
  std::string out(word);
  for (char& c : out) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c | 0x20);
  }
  return out;
}

class LiteralTaker {
 public:
  explicit LiteralTaker(std::string_view sql) : sql_(sql) {}

  std::optional<WithoutLiterals> Run() {
    // A zero byte in a name means something to the parser, and is no part of what clients send.
    if (sql_.size() > kTextBytesMax || sql_.find('\0') != sql_.npos) return std::nullopt;
    while (at_ < sql_.size()) {
      if (!Step() || out_.literals.size() > kLiteralsMax) return std::nullopt;
    }
    if (verb_.empty()) return std::nullopt;
    if (keeps_literals_) return WithoutLiterals{.text = std::string(sql_)};
    return std::move(out_);
  }

 private:
  // What stands before the next token.
  enum class Before {
    kOther,
    kEqual,   // =, behind what is no literal
    kSum,     // + or - in what an UPDATE sets
    kValues,  // ( or , of a VALUES list
  };

  // One token, or a blank. False: only the parser can tell.
  bool Step() {
    const char c = sql_[at_];
    if (IsSpace(c)) {
      Copy(1);
      return true;
    }
    if (c == '\'') return String();
    if (IsDigit(c)) return Number(at_, at_);
    if (IsIdentifierStart(c)) return Word();
    if (c == '"') return QuotedName();
    if (IsOperatorPart(c)) return Operator();
    if (c == ';') return End();
    if (c == '$' || c == '\\' || static_cast<unsigned char>(c) < ' ') return false;
    return Punctuation(c);
  }

  void Copy(size_t bytes) {
    out_.text.append(sql_.substr(at_, bytes));
    at_ += bytes;
  }
  void After(Before before, bool operand, bool literal = false) {
    before_ = before;
    operand_ = operand;
    literal_ = literal;
  }

  // Only blanks and semicolons may follow.
  bool End() {
    const bool last =
        std::ranges::all_of(sql_.substr(at_), [](char c) { return c == ';' || IsSpace(c); });
    at_ = sql_.size();
    return last;
  }

  bool Word() {
    size_t end = at_;
    while (end < sql_.size() && IsIdentifierPart(sql_[end])) ++end;
    // E'..', U&'..' and the like are no plain strings.
    const std::string_view rest = sql_.substr(end, 2);
    if (rest.starts_with('\'') || rest == "&'" || rest == "&\"") return false;
    const std::string word = Lower(sql_.substr(at_, end - at_));
    if (verb_.empty()) {
      if (word != "select" && word != "insert" && word != "update" && word != "delete")
        return false;
      verb_ = word;
    }
    // Which of several queries a word belongs to, the parser knows.
    if (word == "with" || word == "union" || word == "intersect" || word == "except") return false;
    // Grouping sets find their expressions by equality, which two parameters would break.
    if (word == "rollup" || word == "cube" || word == "grouping") keeps_literals_ = true;
    NoteKeys(word);
    values_next_ = word == "values";
    after_values_ = false;
    sets_ = (sets_ || (verb_ == "update" && word == "set")) && word != "where";
    Copy(end - at_);
    After(Before::kOther, /*operand=*/true);
    return true;
  }

  // Notes where the keys of GROUP BY, ORDER BY and DISTINCT ON begin and end.
  void NoteKeys(const std::string& word) {
    const bool is_distinct_on = std::exchange(after_distinct_, word == "distinct") && word == "on";
    if (is_distinct_on) keys_depth_ = std::min(keys_depth_, lists_.size() + 1);
    if (word == "by") keys_depth_ = std::min(keys_depth_, lists_.size());
    if (word == "having" && lists_.size() == keys_depth_) keys_depth_ = kOutsideKeys;
  }

  bool QuotedName() {
    const size_t end = sql_.find('"', at_ + 1);
    if (end == std::string_view::npos) return false;
    Copy(end + 1 - at_);
    After(Before::kOther, /*operand=*/true);
    return true;
  }

  bool Punctuation(char c) {
    const bool was_value = !lists_.empty() && lists_.back();
    if (c == '(') {
      lists_.push_back(std::exchange(values_next_, false));
      Copy(1);
      After(lists_.back() ? Before::kValues : Before::kOther, /*operand=*/false);
      return true;
    }
    if (c == ')') {
      if (lists_.empty()) return false;
      lists_.pop_back();
      if (lists_.size() < keys_depth_) keys_depth_ = kOutsideKeys;
      after_values_ = was_value;
      Copy(1);
      After(Before::kOther, /*operand=*/true);
      return true;
    }
    if (c == ',') values_next_ = std::exchange(after_values_, false) && !was_value;
    Copy(1);
    After(c == ',' && was_value ? Before::kValues : Before::kOther, /*operand=*/false);
    return true;
  }

  bool Operator() {
    size_t end = at_;
    while (end < sql_.size() && IsOperatorPart(sql_[end])) ++end;
    std::string_view op = sql_.substr(at_, end - at_);
    if (op.find("--") != std::string_view::npos || op.find("/*") != std::string_view::npos) {
      return false;
    }
    // As in PostgreSQL: `a=-5` compares a with -5.
    const bool special = op.find_first_of("~!@#%^&|`?") != std::string_view::npos;
    while (!special && op.size() > 1 && (op.back() == '-' || op.back() == '+')) op.remove_suffix(1);
    if (op == "-" && !operand_ && before_ != Before::kOther) {
      const size_t digits = at_ + 1;
      if (digits < sql_.size() && IsDigit(sql_[digits])) return Number(at_, digits);
    }
    const bool compares = op == "=" && operand_ && !literal_;
    const bool adds = sets_ && operand_ && (op == "+" || op == "-");
    Copy(op.size());
    After(compares ? Before::kEqual : adds ? Before::kSum : Before::kOther, /*operand=*/false);
    return true;
  }

  // Whether what follows a literal leaves it a value of its own.
  bool EndsAt(size_t at) const {
    while (at < sql_.size() && IsSpace(sql_[at])) ++at;
    if (at == sql_.size()) return true;
    const char c = sql_[at];
    if (c == ')' || c == ',' || c == ';') return true;
    size_t end = at;
    while (end < sql_.size() && IsIdentifierPart(sql_[end])) ++end;
    constexpr std::array<std::string_view, 10> kNext = {
        "and", "or", "order", "limit", "group", "where", "having", "for", "offset", "returning"};
    return std::ranges::find(kNext, Lower(sql_.substr(at, end - at))) != kNext.end();
  }

  void Take(Datum value, TypeId type, size_t end) {
    // With a parameter of its own, a key would not equal its item of the select list.
    if (keys_depth_ != kOutsideKeys) keeps_literals_ = true;
    out_.literals.push_back(std::move(value));
    out_.types.push_back(type);
    out_.text += '$';
    out_.text += std::to_string(out_.literals.size());
    at_ = end;
    After(Before::kOther, /*operand=*/true, /*literal=*/true);
  }
  void Leave(size_t end) {
    Copy(end - at_);
    After(Before::kOther, /*operand=*/true, /*literal=*/true);
  }

  // `begin`: that of its sign, if it has one.
  bool Number(size_t begin, size_t digits) {
    size_t end = digits;
    while (end < sql_.size() && IsDigit(sql_[end])) ++end;
    const bool whole = end == sql_.size() || (!IsIdentifierPart(sql_[end]) && sql_[end] != '.');
    int64_t value = 0;
    const auto read = std::from_chars(sql_.data() + digits, sql_.data() + end, value);
    if (!whole || read.ec != std::errc() || before_ == Before::kOther || !EndsAt(end)) {
      while (end < sql_.size() && (IsIdentifierPart(sql_[end]) || sql_[end] == '.')) ++end;
      Leave(end);
      return true;
    }
    if (begin != digits) value = -value;
    Take(Datum::Int(value), std::in_range<int32_t>(value) ? TypeId::kInt4 : TypeId::kInt8, end);
    return true;
  }

  bool String() {
    std::string value;
    size_t end = at_ + 1;
    for (;; ++end) {
      if (end == sql_.size()) return false;
      if (sql_[end] != '\'') {
        value += sql_[end];
      } else if (end + 1 < sql_.size() && sql_[end + 1] == '\'') {
        value += '\'';
        ++end;
      } else {
        break;
      }
    }
    ++end;
    // A string may go on behind a line break.
    size_t next = end;
    while (next < sql_.size() && IsSpace(sql_[next])) ++next;
    if (next < sql_.size() && sql_[next] == '\'') return false;
    const bool takes = before_ == Before::kEqual || before_ == Before::kValues;
    if (takes && EndsAt(end)) {
      Take(Datum::String(value), TypeId::kInvalid, end);
    } else {
      Leave(end);
    }
    return true;
  }

  const std::string_view sql_;
  size_t at_ = 0;
  WithoutLiterals out_;
  std::string verb_;
  Before before_ = Before::kOther;
  static constexpr size_t kOutsideKeys = SIZE_MAX;
  size_t keys_depth_ = kOutsideKeys;  // the open parentheses where the outermost keys began
  bool after_distinct_ = false;
  bool keeps_literals_ = false;
  bool operand_ = false;       // before the next token stands what an operator can follow
  bool literal_ = false;       // and it is a literal
  bool sets_ = false;          // within SET of an UPDATE
  bool values_next_ = false;   // a parenthesis here opens a list of VALUES
  bool after_values_ = false;  // such a list has just ended
  std::vector<bool> lists_;    // open parentheses: whether they are such lists
};

}  // namespace

std::optional<WithoutLiterals> TakeLiteralsOut(std::string_view sql) {
  return LiteralTaker(sql).Run();
}

}  // namespace steno::sql
