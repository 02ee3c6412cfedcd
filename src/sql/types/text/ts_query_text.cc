// Reading and printing of tsquery.
#include <algorithm>

#include "absl/strings/ascii.h"
#include "base/check.h"
#include "sql/types/errors.h"
#include "sql/types/text/text_util.h"
#include "sql/types/text/ts_query.h"
#include "sql/types/text/ts_vector.h"

namespace steno::sql {
namespace {

using ItemKind = TsItem::Kind;

int PriorityOf(ItemKind kind) {
  switch (kind) {
    case ItemKind::kOr:
      return 1;
    case ItemKind::kAnd:
      return 2;
    case ItemKind::kPhrase:
      return 3;
    case ItemKind::kNot:
      return 4;
    case ItemKind::kLexeme:
    case ItemKind::kStop:
      break;
  }
  return 5;
}

// Puts operators behind their operands.
class Operators {
 public:
  explicit Operators(TsItems* out) : out_(*out) {}

  void Push(ItemKind kind, int distance = 0) {
    if (kind != ItemKind::kNot) PopFrom(PriorityOf(kind));
    open_.push_back({.kind = kind, .distance = distance});
  }
  // A parenthesis is kept as an operand, which an operator cannot be.
  void Open() { open_.push_back({}); }
  // False: none is open.
  bool Close() {
    PopFrom(0);
    if (open_.empty()) return false;
    open_.pop_back();
    return true;
  }
  // False: a parenthesis is left open.
  bool Finish() {
    PopFrom(0);
    return open_.empty();
  }

 private:
  void PopFrom(int priority) {
    while (!open_.empty() && !open_.back().is_operand() &&
           PriorityOf(open_.back().kind) >= priority) {
      out_.push_back(std::move(open_.back()));
      open_.pop_back();
    }
  }

  TsItems& out_;
  TsItems open_;
};

void SkipBlanks(std::string_view* text) {
  while (!text->empty() && absl::ascii_isspace(text->front())) text->remove_prefix(1);
}

class QueryReader {
 public:
  QueryReader(std::string_view text, const TsOperand& operand)
      : text_(text), rest_(text), operand_(operand), operators_(&items_) {}

  // REQUIRES: the text is more than blanks.
  SqlResult<TsItems> Read() {
    TsWordReader words(text_, TsWordReader::Syntax::kQuery);
    for (bool wants_operand = true;;) {
      SkipBlanks(&rest_);
      if (wants_operand) {
        ASSIGN_OR_RETURN(const bool read, ReadOperand(&words));
        wants_operand = !read;
        continue;
      }
      if (rest_.empty()) {
        if (!operators_.Finish()) return words.SyntaxError();
        return std::move(items_);
      }
      if (rest_.front() == ')') {
        rest_.remove_prefix(1);
        if (!operators_.Close()) return words.SyntaxError();
        continue;
      }
      ASSIGN_OR_RETURN(const bool read, ReadOperator());
      if (!read) return words.SyntaxError();
      wants_operand = true;
    }
  }

 private:
  // False: only what stands in front of one.
  SqlResult<bool> ReadOperand(TsWordReader* words) {
    const char c = rest_.empty() ? '\0' : rest_.front();
    if (c == '!' || c == '(') {
      rest_.remove_prefix(1);
      c == '!' ? operators_.Push(ItemKind::kNot) : operators_.Open();
      return false;
    }
    if (c == ':') return words->SyntaxError();
    std::string word;
    ASSIGN_OR_RETURN(const bool found, words->Next(&rest_, &word));
    if (!found) {
      return errors::Make(sqlstate::kSyntaxError, StrCat("no operand in tsquery: \"", text_, "\""));
    }
    uint8_t weights = 0;
    bool prefix = false;
    if (rest_.starts_with(':')) TakeModifiers(&weights, &prefix);
    RETURN_IF_ERROR(operand_(word, weights, prefix, &items_));
    return true;
  }

  void TakeModifiers(uint8_t* weights, bool* prefix) {
    for (rest_.remove_prefix(1); !rest_.empty(); rest_.remove_prefix(1)) {
      const int weight = WeightOfLetter(rest_.front());
      if (weight >= 0) {
        *weights = static_cast<uint8_t>(*weights | 1 << weight);
      } else if (rest_.front() == '*') {
        *prefix = true;
      } else {
        return;
      }
    }
  }

  SqlResult<bool> ReadOperator() {
    const char c = rest_.front();
    if (c == '&' || c == '|') {
      operators_.Push(c == '&' ? ItemKind::kAnd : ItemKind::kOr);
      rest_.remove_prefix(1);
      return true;
    }
    const size_t end = rest_.find('>');
    if (c != '<' || end == rest_.npos) return false;
    const std::string_view distance = rest_.substr(1, end - 1);
    int number = 1;
    if (distance != "-") {
      if (distance.empty() || !AllDigits(distance)) return false;
      if (!ParseInteger(distance, &number) || number > kTsDistanceMax) {
        return errors::InvalidParameterValue(
            StrCat("distance in phrase operator must be an integer value between zero and ",
                   kTsDistanceMax, " inclusive"));
      }
    }
    if (end + 1 == rest_.size()) return false;  // PostgreSQL sees no operator there
    operators_.Push(ItemKind::kPhrase, number);
    rest_.remove_prefix(end + 1);
    return true;
  }

  const std::string_view text_;
  std::string_view rest_;
  const TsOperand& operand_;
  TsItems items_;
  Operators operators_;
};

bool IsQuerySign(char c) {
  return std::string_view("!&|()<").find(c) != std::string_view::npos;
}

// Whether the text goes on with the word OR, and something behind it.
bool BeginsWithOr(std::string_view text) {
  if (text.size() < 3 || !EqualsIgnoringCase(text.substr(0, 2), "or")) return false;
  const char next = text[2];
  if (next == '-' || next == '_' || absl::ascii_isalnum(next) || (next & 0x80) != 0) return false;
  return text.find_first_not_of(" \t\n\r\f\v", 3) != text.npos;
}

// An operator, or nothing where the text ends.
bool ReadWebOperator(std::string_view* rest, Operators* operators) {
  for (; !rest->empty(); rest->remove_prefix(1)) {
    if (BeginsWithOr(*rest)) {
      operators->Push(ItemKind::kOr);
      rest->remove_prefix(2);
      return true;
    }
    if (!absl::ascii_isspace(rest->front()) && !IsQuerySign(rest->front())) {
      operators->Push(ItemKind::kAnd);
      return true;
    }
  }
  return false;
}

void AppendWord(const TsItem& item, std::string* out) {
  AppendTsWord(item.text, out);
  if (item.weights == 0 && !item.prefix) return;
  *out += item.prefix ? ":*" : ":";
  for (int weight = 3; weight >= 0; --weight) {
    if ((item.weights >> weight & 1) != 0) out->push_back(static_cast<char>('D' - weight));
  }
}

std::string SignOf(const TsItem& item) {
  if (item.kind == ItemKind::kAnd) return " & ";
  if (item.kind == ItemKind::kOr) return " | ";
  return item.distance == 1 ? " <-> " : StrCat(" <", item.distance, "> ");
}

// What remains of an operand without its stop words, and how many places wider the phrases in front
// of it and behind it become. One of which nothing remains has the same in both.
struct PrunedQuery {
  bool any = false;
  int before = 0;
  int behind = 0;
};

PrunedQuery Join(const PrunedQuery& left, const PrunedQuery& right, bool phrase, int distance) {
  if (left.any && right.any)
    return phrase ? PrunedQuery{true, left.before, right.behind} : PrunedQuery{true};
  if (!phrase) {
    if (left.any || right.any) return left.any ? left : right;
    const int width = std::max(left.before, right.before);
    return {false, width, width};
  }
  const int before = left.before + (left.any ? 0 : distance + right.before);
  const int behind = right.behind + (right.any ? 0 : distance + left.behind);
  return {left.any || right.any, before, behind};
}

}  // namespace

SqlStatus AppendLexeme(std::string_view whole, std::string_view word, uint8_t weights, bool prefix,
                       TsItems* items) {
  if (word.size() >= kLexemeBytesEnd) {
    return errors::ProgramLimitExceeded(StrCat("word is too long in tsquery: \"", whole, "\""));
  }
  items->push_back({.weights = weights, .prefix = prefix, .text = std::string(word)});
  return {};
}

SqlResult<TsItems> ReadTsQuery(std::string_view text, const TsOperand& operand) {
  std::string_view rest = text;
  SkipBlanks(&rest);
  if (rest.empty()) return TsItems();
  return QueryReader(text, operand).Read();
}

SqlResult<TsItems> ReadWebQuery(std::string_view text, const TsOperand& operand) {
  TsWordReader words(text, TsWordReader::Syntax::kWeb);
  TsItems items;
  Operators operators(&items);
  std::string_view rest = text;
  for (bool began = false;; began = true) {
    SkipBlanks(&rest);
    if (rest.empty()) {
      if (began) items.push_back({.kind = ItemKind::kStop});
      break;
    }
    const char c = rest.front();
    if (c == '-' || IsQuerySign(c)) {
      if (c == '-') operators.Push(ItemKind::kNot);
      rest.remove_prefix(1);
      continue;
    }
    std::string word;
    if (c == '"') {
      const size_t end = std::min(rest.find('"', 1), rest.size());
      word = rest.substr(1, end - 1);
      rest.remove_prefix(std::min(end + 1, rest.size()));
    } else {
      ASSIGN_OR_RETURN(const bool found, words.Next(&rest, &word));
      CHECK(found) << "a word begins here";
    }
    RETURN_IF_ERROR(operand(word, 0, false, &items));
    if (!ReadWebOperator(&rest, &operators)) break;
  }
  operators.Finish();
  return items;
}

TsItems RemoveStops(const TsItems& items) {
  TsItems out;
  std::vector<PrunedQuery> open;
  for (const TsItem& item : items) {
    if (item.is_operand()) {
      open.push_back({.any = item.kind == ItemKind::kLexeme});
      if (open.back().any) out.push_back(item);
      continue;
    }
    if (item.kind == ItemKind::kNot) {
      if (open.back().any) out.push_back(item);
      continue;
    }
    const PrunedQuery right = open.back();
    open.pop_back();
    const PrunedQuery left = open.back();
    const bool phrase = item.kind == ItemKind::kPhrase;
    open.back() = Join(left, right, phrase, item.distance);
    if (!left.any || !right.any) continue;
    out.push_back(item);
    if (phrase) {
      out.back().distance = std::min(item.distance + left.behind + right.before, kTsDistanceMax);
    }
  }
  return out;
}

SqlResult<Datum> ParseTsQuery(std::string_view text) {
  const auto as_it_is = [text](std::string_view word, uint8_t weights, bool prefix,
                               TsItems* items) {
    return AppendLexeme(text, word, weights, prefix, items);
  };
  ASSIGN_OR_RETURN(const TsItems items, ReadTsQuery(text, as_it_is));
  return MakeTsQuery(items);
}

// Words come in the order of the text. What stands around them is gathered from the root on.
void AppendTsQuery(const Datum& value, std::string* out) {
  const TsItems items = ItemsOf(value);
  const std::vector<size_t> beginnings = BeginningsOf(items);
  std::vector<size_t> last_words(items.size());
  for (size_t i = 0; i < items.size(); ++i)
    last_words[i] = items[i].is_operand() ? i : last_words[i - 1];
  std::vector<std::string> before(items.size());
  std::vector<int> closing(items.size());
  std::vector<bool> enclosed(items.size());
  for (size_t i = items.size(); i-- > 0;) {
    const TsItem& item = items[i];
    if (enclosed[i]) {
      before[beginnings[i]] += "( ";
      ++closing[last_words[i]];
    }
    if (item.is_operand()) continue;
    const size_t right = i - 1;
    enclosed[right] = PriorityOf(items[right].kind) < PriorityOf(item.kind);
    if (item.kind == ItemKind::kNot) {
      before[beginnings[i]] += '!';
      continue;
    }
    const size_t left = beginnings[right] - 1;
    enclosed[left] = PriorityOf(items[left].kind) < PriorityOf(item.kind);
    // Which of two phrases is within the other matters.
    if (item.kind == ItemKind::kPhrase && items[right].kind == ItemKind::kPhrase)
      enclosed[right] = true;
    before[beginnings[right]] += SignOf(item);
  }
  for (size_t i = 0; i < items.size(); ++i) {
    if (!items[i].is_operand()) continue;
    *out += before[i];
    AppendWord(items[i], out);
    for (int n = 0; n < closing[i]; ++n) *out += " )";
  }
}

}  // namespace steno::sql
