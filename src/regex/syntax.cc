#include "regex/syntax.h"

#include <optional>
#include <utility>
#include <variant>

#include "regex/lexer.h"

namespace steno::regex {
namespace {

constexpr std::string_view kOpenParenthesis = "parentheses () not balanced";

Node WithChild(Node parent, Node child) {
  parent.children.push_back(std::move(child));
  return parent;
}

Node ConstraintNode(Constraint constraint) {
  return {.kind = Node::Kind::kConstraint, .constraint = constraint};
}

// In PostgreSQL, {1,1} at the end of a branch has no say unless its atom joins the run before it.
bool LosesPreference(const Node& last, const Traits& run) {
  if (last.kind != Node::Kind::kRepeat || last.min != 1 || last.max != 1) return false;
  const Node& atom = last.children[0];
  return atom.kind != Node::Kind::kReference && atom.traits.preference == Preference::kNone &&
         !run.Then(last.traits).is_simple();
}

Traits TraitsOfBranch(const std::vector<Node>& items) {
  Traits all;
  Traits run;
  for (const Node& item : items) {
    const bool loses = &item == &items.back() && LosesPreference(item, run);
    all = all.Then(loses ? item.children[0].traits : item.traits);
    run = run.Then(item.traits);
    if (!run.is_simple()) run = {};
  }
  return all;
}

class PatternParser {
 public:
  PatternParser(std::string_view pattern, const Options& options) : lexer_(pattern, options) {}

  Result<Syntax, Error> Run() && {
    syntax_.options = lexer_.options();
    syntax_.root = syntax_.options.literal ? Literal() : Alternatives();
    if (!lexer_.at_end()) lexer_.Fail(kOpenParenthesis);
    if (const std::optional<Error>& error = lexer_.error(); error.has_value()) return *error;
    return std::move(syntax_);
  }

 private:
  Node SetNode(CharSet set) {
    syntax_.sets.push_back(std::move(set));
    return {.kind = Node::Kind::kSet, .number = static_cast<uint32_t>(syntax_.sets.size() - 1)};
  }
  Node Character() { return SetNode(lexer_.SetOf(lexer_.TakeCharacter())); }

  Node Literal() {
    Node all;
    while (!lexer_.at_end()) all.children.push_back(Character());
    return all;
  }

  Node Alternatives() {
    Node choice{.kind = Node::Kind::kChoice, .traits = {.preference = Preference::kLongest}};
    do {
      choice.traits = choice.traits.Then(choice.children.emplace_back(Branch()).traits);
    } while (lexer_.Take("|"));
    if (choice.children.size() == 1) return std::move(choice.children[0]);
    return choice;
  }

  Node Branch() {
    Node branch;
    for (lexer_.SkipIgnored(); !lexer_.at_end() && !lexer_.Sees("|") && !lexer_.Sees(")");
         lexer_.SkipIgnored()) {
      Node atom = Atom();
      const bool is_test = atom.kind == Node::Kind::kConstraint || atom.kind == Node::Kind::kLook;
      branch.children.push_back(is_test ? std::move(atom) : Quantified(std::move(atom)));
    }
    branch.traits = TraitsOfBranch(branch.children);
    return branch;
  }

  Node Quantified(Node atom) {
    Node repeat{.kind = Node::Kind::kRepeat, .max = kUnbounded};
    bool has_preference = true;
    lexer_.SkipIgnored();
    if (lexer_.SeesBound()) {
      has_preference = lexer_.TakeBound(&repeat.min, &repeat.max);
    } else if (lexer_.Take("+")) {
      repeat.min = 1;
    } else if (lexer_.Take("?")) {
      repeat.max = 1;
    } else if (!lexer_.Take("*")) {
      return atom;
    }
    repeat.lazy = lexer_.Take("?");
    Traits own;
    if (has_preference) own.preference = repeat.lazy ? Preference::kShortest : Preference::kLongest;
    if (repeat.max > 0) repeat.traits = own.Then(atom.traits);
    return WithChild(std::move(repeat), std::move(atom));
  }

  Node Atom() {
    const Options& options = syntax_.options;
    if (lexer_.Take("^")) {
      return ConstraintNode(options.line_anchors ? Constraint::kLineBegin : Constraint::kTextBegin);
    }
    if (lexer_.Take("$")) {
      return ConstraintNode(options.line_anchors ? Constraint::kLineEnd : Constraint::kTextEnd);
    }
    if (lexer_.Take("[[:<:]]")) return ConstraintNode(Constraint::kWordBegin);
    if (lexer_.Take("[[:>:]]")) return ConstraintNode(Constraint::kWordEnd);
    if (lexer_.Take("[")) return SetNode(lexer_.TakeBrackets(syntax_.groups));
    if (lexer_.Take(".")) {
      return SetNode((options.newline_stops_dot ? lexer_.SetOf('\n') : CharSet()).Complement());
    }
    if (lexer_.Take("(")) return Parenthesized();
    if (lexer_.Take("\\")) return Escaped();
    if (lexer_.Sees("*") || lexer_.Sees("+") || lexer_.Sees("?") || lexer_.SeesBound()) {
      lexer_.Fail("quantifier operand invalid");
    }
    return Character();
  }

  Node Escaped() {
    Escape escape = lexer_.TakeEscape(syntax_.groups, /*in_brackets=*/false);
    if (const auto* const c = std::get_if<uint32_t>(&escape)) return SetNode(lexer_.SetOf(*c));
    if (auto* const set = std::get_if<CharSet>(&escape)) return SetNode(std::move(*set));
    if (const auto* const test = std::get_if<Constraint>(&escape)) return ConstraintNode(*test);
    const uint32_t group = std::get<BackReference>(escape).group;
    if (looks_ > 0 || group > is_closed_.size() || !is_closed_[group - 1]) {
      lexer_.Fail("invalid backreference number");
    }
    return {.kind = Node::Kind::kReference, .traits = {.refers = true}, .number = group};
  }

  // Reads up to and including the closing parenthesis.
  Node Inside() {
    constexpr int kDepthMax = 250;  // every pass over the tree recurses
    if (++depth_ > kDepthMax) lexer_.Fail(kTooComplex);
    Node inner = Alternatives();
    if (!lexer_.Take(")")) lexer_.Fail(kOpenParenthesis);
    --depth_;
    return inner;
  }

  Node Look(bool ahead, bool negated) {
    ++looks_;
    Node inner = Inside();
    --looks_;
    return WithChild({.kind = Node::Kind::kLook, .ahead = ahead, .negated = negated},
                     std::move(inner));
  }

  Node Parenthesized() {
    if (lexer_.Take("?=")) return Look(/*ahead=*/true, /*negated=*/false);
    if (lexer_.Take("?!")) return Look(/*ahead=*/true, /*negated=*/true);
    if (lexer_.Take("?<=")) return Look(/*ahead=*/false, /*negated=*/false);
    if (lexer_.Take("?<!")) return Look(/*ahead=*/false, /*negated=*/true);
    if (lexer_.Take("?:") || looks_ > 0) return Inside();
    const uint32_t number = ++syntax_.groups;
    is_closed_.push_back(false);
    Node inner = Inside();
    is_closed_[number - 1] = true;
    const Traits traits = inner.traits.Then({.captures = true});
    return WithChild({.kind = Node::Kind::kGroup, .traits = traits, .number = number},
                     std::move(inner));
  }

  Lexer lexer_;
  Syntax syntax_;
  std::vector<bool> is_closed_;  // of each group
  int depth_ = 0;
  int looks_ = 0;  // how many lookarounds are open
};

}  // namespace

Result<Syntax, Error> Parse(std::string_view pattern, const Options& options) {
  return PatternParser(pattern, options).Run();
}

}  // namespace steno::regex
