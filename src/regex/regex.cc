#include "regex/regex.h"

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "base/check.h"
#include "base/status_macros.h"
#include "regex/ambiguity.h"
#include "regex/automaton.h"
#include "regex/divider.h"
#include "regex/re2_program.h"
#include "regex/scanner.h"
#include "regex/syntax.h"

namespace steno::regex {

Regex::Regex() = default;
Regex::~Regex() = default;

Result<std::shared_ptr<const Regex>, Error> Regex::Compile(std::string_view pattern,
                                                           const Options& options, Need need) {
  ASSIGN_OR_RETURN(const Syntax syntax, Parse(pattern, options));
  auto regex = std::make_shared<Regex>();
  regex->need_ = need;
  regex->group_count_ = syntax.groups;
  regex->shortest_ = syntax.root.traits.preference == Preference::kShortest;
  regex->refers_ = syntax.root.traits.refers;
  const Re2Source source = WriteForRe2(syntax);
  regex->program_ = Re2Program::Compile(source.text, /*longest=*/!regex->shortest_);
  regex->is_exact_ = source.is_exact && regex->program_ != nullptr;
  regex->divides_ = need == Need::kGroups && syntax.groups > 0 && !IsFlat(syntax);
  if (!regex->is_exact_ || regex->divides_ || (regex->shortest_ && need != Need::kExistence)) {
    std::optional<Automaton> automaton = Automaton::Of(syntax);
    if (!automaton.has_value()) return kTooComplex;
    regex->divides_ = regex->divides_ && regex->is_exact_ && !IsUnambiguous(syntax, *automaton);
    regex->automaton_ = std::make_unique<const Automaton>(*std::move(automaton));
  }
  return std::shared_ptr<const Regex>(std::move(regex));
}

// An empty group differs from a missing one by its data.
Search::Search(std::shared_ptr<const Regex> regex, std::string_view text)
    : regex_(std::move(regex)), text_(text.data() == nullptr ? "" : text) {}
Search::Search(Search&&) noexcept = default;
Search::~Search() = default;

Scanner& Search::scanner() {
  if (scanner_ == nullptr) scanner_ = std::make_unique<Scanner>(regex_->automaton_.get(), text_);
  return *scanner_;
}

bool Search::MayMatch() {
  return regex_->program_ == nullptr ||
         regex_->program_->Match(text_, 0, text_.size(), Re2Program::Anchor::kNone, {});
}

Result<bool, Error> Search::Matches() {
  if (!MayMatch()) return false;
  if (regex_->is_exact_) return true;
  if (!regex_->refers_) {
    const std::vector<bool>& starts = scanner().Starts();
    return std::find(starts.begin(), starts.end(), true) != starts.end();
  }
  ASSIGN_OR_RETURN(const Groups groups, FindByAutomaton(0));
  return !groups.empty();
}

Result<Groups, Error> Search::Find(size_t from) {
  CHECK(regex_->need_ != Need::kExistence);
  if (from > text_.size()) return Groups();
  if (regex_->is_exact_) return FindByRe2(from);
  if (scanner_ == nullptr && !MayMatch()) return Groups();
  return FindByAutomaton(from);
}

Result<Groups, Error> Search::FindByRe2(size_t from) {
  using enum Re2Program::Anchor;
  const Re2Program& program = *regex_->program_;
  Groups groups(regex_->need_ == Need::kGroups ? regex_->group_count_ + 1 : 1);
  const std::span<std::string_view> asked(groups.data(), regex_->divides_ ? 1 : groups.size());
  if (!program.Match(text_, from, text_.size(), kNone, asked)) return Groups();
  const auto begin = static_cast<size_t>(groups[0].data() - text_.data());
  size_t end = begin + groups[0].size();
  // RE2 cannot look for the shortest match, but mostly it has found that one.
  if (regex_->shortest_ && end > begin && program.Match(text_, begin, end - 1, kBegin, {})) {
    end = scanner().FirstEnd(regex_->automaton_->root.fragment, begin, end);
    if (!program.Match(text_, begin, end, kBoth, asked)) return kTooComplex;
  }
  if (regex_->divides_ &&
      !Divider(&scanner(), &groups).Divide(regex_->automaton_->root, begin, end)) {
    return kTooComplex;
  }
  return groups;
}

Result<Groups, Error> Search::FindByAutomaton(size_t from) {
  const Part& root = regex_->automaton_->root;
  const bool wants_groups = regex_->need_ == Need::kGroups;
  const std::vector<bool>& starts = scanner().Starts();
  Groups groups(regex_->group_count_ + 1);
  Divider divider(&scanner(), &groups);
  for (size_t begin = from; begin <= text_.size(); ++begin) {
    if (!starts[begin]) continue;
    // Without back references the first end will do, and later ones may be far away.
    const size_t limit = root.shortest && !root.refers
                             ? scanner().FirstEnd(root.fragment, begin, text_.size())
                             : text_.size();
    const std::vector<bool> ends = scanner().Ends(root.fragment, begin, limit);
    for (size_t i = 0; i < ends.size(); ++i) {
      const size_t length = root.shortest ? i : ends.size() - 1 - i;
      if (!ends[length]) continue;
      if ((!wants_groups && !root.refers) || divider.Divide(root, begin, begin + length)) {
        groups[0] = text_.substr(begin, length);
        if (!wants_groups) groups.resize(1);
        return groups;
      }
      if (divider.has_given_up()) return kTooComplex;
    }
  }
  return Groups();
}

}  // namespace steno::regex
