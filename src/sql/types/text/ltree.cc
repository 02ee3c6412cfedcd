#include "sql/types/text/ltree.h"

#include <utf8proc.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/utf8.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/limits.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/text_util.h"

namespace steno::sql::ltree {
namespace {

constexpr size_t kLabelCharactersMax = 1000;
constexpr size_t kLevelsMax = 65535;

bool IsLabelCharacter(uint32_t code) {
  if (code < 0x80) return absl::ascii_isalnum(code) || code == '_' || code == '-';
  const utf8proc_category_t category = utf8proc_category(static_cast<int32_t>(code));
  return category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_NL;
}

SqlStatus CheckLevels(size_t count, std::string_view what) {
  if (count <= kLevelsMax) return {};
  return errors::ProgramLimitExceeded(
      StrCat("number of ", what, " (", count, ") exceeds the maximum allowed (", kLevelsMax, ")"));
}

// A label in a query, with its modifiers.
struct Word {
  std::string_view text;
  bool by_parts = false;      // %: the parts between underscores may come in any order
  bool ignores_case = false;  // @
  bool is_prefix = false;     // *

  std::string Print() const {
    return StrCat(text, by_parts ? "%" : "", ignores_case ? "@" : "", is_prefix ? "*" : "");
  }

  bool Matches(std::string_view label) const {
    if (!by_parts) return MatchesPart(text, label);
    const Labels parts = SplitAny(label, "_");
    return std::ranges::all_of(SplitAny(text, "_"), [&](std::string_view wanted) {
      return wanted.empty() || std::ranges::any_of(parts, [&](std::string_view part) {
               return MatchesPart(wanted, part);
             });
    });
  }

  bool MatchesPart(std::string_view wanted, std::string_view part) const {
    PollCancel();
    const auto fits = [&](std::string_view a, std::string_view b) {
      return is_prefix ? b.starts_with(a) : a == b;
    };
    return ignores_case ? fits(FoldCase(wanted), FoldCase(part)) : fits(wanted, part);
  }
};

class Scanner {
 public:
  Scanner(TypeId type, std::string_view text) : type_(type), text_(text), rest_(text) {}

  bool done() const { return rest_.empty(); }
  bool Take(char c) {
    if (!rest_.starts_with(c)) return false;
    rest_.remove_prefix(1);
    return true;
  }
  void SkipBlanks() { rest_ = StripBlanks(rest_); }

  SqlError Unexpected() const {
    const std::string message = StrCat(FormatType(type_), " syntax error");
    if (done()) return errors::SyntaxError(message, 0).WithDetail("Unexpected end of input.");
    const size_t before = utf8::CountCharacters(text_.substr(0, rest_.data() - text_.data()));
    return errors::SyntaxError(StrCat(message, " at character ", before + 1), 0);
  }

  SqlResult<std::string_view> Label() {
    const char* const begin = rest_.data();
    size_t characters = 0;
    for (; !done() && IsLabelCharacter(utf8::Decode(utf8::FirstCharacter(rest_))); ++characters) {
      rest_.remove_prefix(utf8::FirstCharacter(rest_).size());
    }
    if (characters == 0) return Unexpected();
    if (characters > kLabelCharactersMax) {
      return errors::Make(sqlstate::kNameTooLong, "label string is too long");
    }
    return std::string_view(begin, static_cast<size_t>(rest_.data() - begin));
  }

  SqlResult<Word> NextWord() {
    Word word;
    ASSIGN_OR_RETURN(word.text, Label());
    for (;;) {
      bool* const modifier = Take('%')   ? &word.by_parts
                             : Take('@') ? &word.ignores_case
                             : Take('*') ? &word.is_prefix
                                         : nullptr;
      if (modifier == nullptr) return word;
      *modifier = true;
    }
  }

  // Returns none if no digit follows.
  SqlResult<std::optional<size_t>> Count() {
    const std::string_view digits = rest_.substr(0, rest_.find_first_not_of("0123456789"));
    rest_.remove_prefix(digits.size());
    if (digits.empty()) return std::optional<size_t>();
    size_t count = 0;
    if (ParseInteger(digits, &count) && count <= kLevelsMax) return std::optional(count);
    return errors::ProgramLimitExceeded(
        StrCat("lquery limit (", digits, ") exceeds the maximum allowed (", kLevelsMax, ")"));
  }

 private:
  const TypeId type_;
  const std::string_view text_;
  std::string_view rest_;
};

// One item of an lquery. It matches from `low` to `high` labels in a row.
struct Level {
  std::vector<Word> alternatives;  // none: any label
  bool negated = false;
  bool counted = false;
  size_t low = 1;
  size_t high = 1;

  bool Matches(std::string_view label) const {
    const auto matches = [&](const Word& word) { return word.Matches(label); };
    return alternatives.empty() || std::ranges::any_of(alternatives, matches) != negated;
  }

  std::string Print() const {
    std::string out = alternatives.empty() ? "*" : negated ? "!" : "";
    for (const Word& word : alternatives) {
      StrAppend(&out, &word == alternatives.data() ? "" : "|", word.Print());
    }
    if (alternatives.empty() ? low == 0 && high == kLevelsMax : !counted) return out;
    if (low == high) return StrCat(out, '{', low, '}');
    return StrCat(out, '{', low == 0 ? "" : StrCat(low), ',',
                  high == kLevelsMax ? "" : StrCat(high), '}');
  }
};

SqlResult<Level> ReadLevel(Scanner& in) {
  Level level;
  if (in.Take('*')) {
    level.low = 0;
    level.high = kLevelsMax;
  } else {
    level.negated = in.Take('!');
    do {
      ASSIGN_OR_RETURN(level.alternatives.emplace_back(), in.NextWord());
    } while (in.Take('|'));
  }
  level.counted = in.Take('{');
  if (!level.counted) return level;
  ASSIGN_OR_RETURN(const std::optional<size_t> low, in.Count());
  std::optional<size_t> high = low;
  if (in.Take(',')) {
    ASSIGN_OR_RETURN(high, in.Count());
  } else if (!low.has_value()) {
    return in.Unexpected();
  }
  level.low = low.value_or(0);
  level.high = high.value_or(kLevelsMax);
  if (level.low > level.high || !in.Take('}')) return in.Unexpected();
  return level;
}

SqlResult<std::vector<Level>> ReadLevels(std::string_view text) {
  Scanner in(kLqueryType, text);
  std::vector<Level> levels;
  do {
    ASSIGN_OR_RETURN(levels.emplace_back(), ReadLevel(in));
  } while (in.Take('.'));
  if (!in.done()) return in.Unexpected();
  RETURN_IF_ERROR(CheckLevels(levels.size(), "lquery items"));
  return levels;
}

bool MatchesLevels(const Labels& labels, const std::vector<Level>& levels) {
  // reached[i]: the levels so far can match exactly the first i labels.
  std::vector<bool> reached(labels.size() + 1);
  reached[0] = true;
  for (const Level& level : levels) {
    std::vector<bool> next(reached.size());
    PollCancel(reached.size());
    for (size_t from = 0; from < reached.size(); ++from) {
      for (size_t count = 0; reached[from] && count <= level.high; ++count) {
        PollCancel();
        if (count >= level.low) next[from + count] = true;
        if (from + count == labels.size() || !level.Matches(labels[from + count])) break;
      }
    }
    reached = std::move(next);
  }
  return reached.back();
}

// Reads an ltxtquery, and on the way prints it and tests it on some labels.
class TextQuery {
 public:
  struct Part {
    std::string text;
    char top = 0;  // the outermost operator; 0 for a word
    bool holds = false;
  };

  TextQuery(std::string_view text, const Labels& labels)
      : in_(kLtxtqueryType, text), labels_(labels) {}

  SqlResult<Part> Run() {
    ASSIGN_OR_RETURN(Part all, Chain('|'));
    if (!in_.done()) return in_.Unexpected();
    return all;
  }

 private:
  static std::string AsOperand(Part part) {
    return part.top == '|' ? StrCat("( ", part.text, " )") : std::move(part.text);
  }

  SqlResult<Part> Chain(char op) {
    const auto operand = [&] { return op == '|' ? Chain('&') : Factor(); };
    ASSIGN_OR_RETURN(Part left, operand());
    for (in_.SkipBlanks(); in_.Take(op); in_.SkipBlanks()) {
      // The output has parentheses around each |, and must be readable again.
      if (op == '|' && ++alternatives_ > kNestingMax / 2) return errors::StatementTooComplex();
      ASSIGN_OR_RETURN(Part right, operand());
      const bool holds = op == '|' ? left.holds || right.holds : left.holds && right.holds;
      std::string text = AsOperand(std::move(left));
      StrAppend(&text, ' ', op, ' ', AsOperand(std::move(right)));
      left = {std::move(text), op, holds};
    }
    return left;
  }

  SqlResult<Part> Factor() {
    if (++depth_ > kNestingMax) return errors::StatementTooComplex();
    in_.SkipBlanks();
    Part part;
    if (in_.Take('!')) {
      ASSIGN_OR_RETURN(const Part inner, Factor());
      part = {inner.top == 0 ? "!" + inner.text : StrCat("!( ", inner.text, " )"), '!',
              !inner.holds};
    } else if (in_.Take('(')) {
      ASSIGN_OR_RETURN(part, Chain('|'));
      if (!in_.Take(')')) return in_.Unexpected();
    } else {
      ASSIGN_OR_RETURN(const Word word, in_.NextWord());
      const auto matches = [&](std::string_view label) { return word.Matches(label); };
      part = {word.Print(), 0, std::ranges::any_of(labels_, matches)};
    }
    --depth_;
    return part;
  }

  Scanner in_;
  const Labels& labels_;
  int depth_ = 0;
  int alternatives_ = 0;
};

SqlResult<Datum> ParsePath(std::string_view text) {
  Scanner in(kLtreeType, text);
  Labels labels;
  for (bool more = !in.done(); more; more = in.Take('.')) {
    ASSIGN_OR_RETURN(labels.emplace_back(), in.Label());
  }
  if (!in.done()) return in.Unexpected();
  return PathOf(labels);
}

}  // namespace

Labels LabelsOf(const Datum& path) {
  const std::string_view stored = path.as_string();
  return stored.empty() ? Labels() : SplitAny(stored, {&kLabelSeparator, 1});
}

SqlResult<Datum> PathOf(std::span<const std::string_view> labels) {
  RETURN_IF_ERROR(CheckLevels(labels.size(), "ltree labels"));
  std::string stored;
  for (const std::string_view label : labels) {
    if (!stored.empty()) stored += kLabelSeparator;
    stored += label;
  }
  return Datum::String(stored);
}

SqlResult<Datum> Parse(TypeId type, std::string_view text) {
  if (type == kLtreeType) return ParsePath(text);
  if (type == kLtxtqueryType) {
    ASSIGN_OR_RETURN(const TextQuery::Part query, TextQuery(text, {}).Run());
    // The output nests deeper than the input may have.
    RETURN_IF_ERROR(TextQuery(query.text, {}).Run());
    return Datum::String(query.text);
  }
  ASSIGN_OR_RETURN(const std::vector<Level> levels, ReadLevels(text));
  std::string out;
  for (const Level& level : levels) StrAppend(&out, out.empty() ? "" : ".", level.Print());
  return Datum::String(out);
}

std::string TextOf(const Datum& value) {
  std::string text(value.as_string());
  std::ranges::replace(text, kLabelSeparator, '.');
  return text;
}

SqlResult<bool> Matches(const Datum& path, TypeId type, const Datum& query) {
  const Labels labels = LabelsOf(path);
  if (type == kLtxtqueryType) {
    ASSIGN_OR_RETURN(const TextQuery::Part result, TextQuery(query.as_string(), labels).Run());
    return result.holds;
  }
  ASSIGN_OR_RETURN(const std::vector<Level> levels, ReadLevels(query.as_string()));
  return MatchesLevels(labels, levels);
}

}  // namespace steno::sql::ltree
