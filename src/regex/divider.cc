#include "regex/divider.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "base/utf8.h"

namespace steno::regex {
namespace {

constexpr size_t kSearchSteps = 200'000'000;
constexpr size_t kSearchStepsPerByte = 200;

// The ends that a part can have, in the order in which it prefers them.
class Candidates {
 public:
  // `ends` is as Scanner::Ends returns it, but counts from `first`.
  Candidates(size_t begin, size_t first, std::vector<bool> ends, bool shortest)
      : begin_(begin), first_(first), ends_(std::move(ends)), shortest_(shortest) {}

  size_t begin() const { return begin_; }
  bool has_one() const { return std::count(ends_.begin(), ends_.end(), true) == 1; }
  std::optional<size_t> Next() {
    while (tried_ < ends_.size()) {
      const size_t i = shortest_ ? tried_ : ends_.size() - 1 - tried_;
      ++tried_;
      if (ends_[i]) return first_ + i;
    }
    return std::nullopt;
  }

 private:
  size_t begin_;
  size_t first_;
  std::vector<bool> ends_;
  bool shortest_;
  size_t tried_ = 0;
};

Candidates CandidatesOf(const Part& part, size_t begin, size_t limit, Scanner* scanner) {
  return {begin, begin, scanner->Ends(part.fragment, begin, limit), part.shortest};
}

// Removes `prefix` from the front of `text`, if it is there in any case.
bool TakeIgnoringCase(std::string_view prefix, const Options& options, std::string_view* text) {
  const auto lower = [&](uint32_t c) {
    return options.only_ascii_has_case && c > 0x7F ? c : LowerOf(c);
  };
  size_t taken = 0;
  for (size_t at = 0; at < prefix.size();) {
    if (taken == text->size()) return false;
    if (lower(NextCharacter(prefix, &at)) != lower(NextCharacter(*text, &taken))) return false;
  }
  text->remove_prefix(taken);
  return true;
}

}  // namespace

Divider::Divider(Scanner* scanner, std::vector<std::string_view>* groups)
    : scanner_(*scanner),
      groups_(*groups),
      steps_max_(scanner->steps() + kSearchSteps + (kSearchStepsPerByte * scanner->text().size())) {
}

// A sequence without back references is never tried twice, and so needs no limit.
bool Divider::GoesOn(const Part& part) {
  scanner_.Spend(1);
  const bool searches = part.refers || part.kind == Part::Kind::kLoop;
  has_given_up_ = has_given_up_ || (searches && scanner_.steps() > steps_max_);
  return !has_given_up_;
}

bool Divider::Matches(const Part& part, size_t begin, size_t end) {
  return scanner_.Ends(part.fragment, begin, end).size() == end - begin + 1;
}

void Divider::Forget(const Part& part) {
  scanner_.Spend(part.groups_end - part.groups_begin);
  for (size_t i = part.groups_begin; i < part.groups_end; ++i) groups_[i] = {};
}

bool Divider::Divide(const Part& part, size_t begin, size_t end) {
  if (!GoesOn(part)) return false;
  switch (part.kind) {
    case Part::Kind::kPlain:
      break;
    case Part::Kind::kGroup:
      if (!Divide(part.children[0], begin, end)) return false;
      groups_[part.group] = scanner_.text().substr(begin, end - begin);
      break;
    case Part::Kind::kReference:
      return RepeatsGroup(part, begin, end);
    case Part::Kind::kSequence:
      return DivideSequence(part, begin, end);
    case Part::Kind::kChoice:
      return std::ranges::any_of(part.children, [&](const Part& branch) {
        return Matches(branch, begin, end) && Divide(branch, begin, end);
      });
    case Part::Kind::kLoop:
      return DivideLoop(part, begin, end);
  }
  return true;
}

bool Divider::DivideSequence(const Part& part, size_t begin, size_t end) {
  const std::vector<Part>& items = part.children;
  size_t needed = items.size();  // the items after these have nothing to divide
  while (items[needed - 1].kind == Part::Kind::kPlain) --needed;
  // Where the items after each one can begin; empty until that is asked.
  std::vector<std::vector<bool>> rests(needed);
  const auto leaves_match = [&](size_t i, size_t at) {
    if (rests[i].empty()) {
      rests[i] = scanner_.Begins({items[i].fragment.to, part.fragment.to}, end, begin);
    }
    return end - at < rests[i].size() && rests[i][end - at];
  };
  std::vector<Candidates> open;
  open.push_back(CandidatesOf(items[0], begin, end, &scanner_));
  while (!open.empty() && GoesOn(part)) {
    const size_t i = open.size() - 1;
    Forget(items[i]);
    const std::optional<size_t> cut = open[i].Next();
    if (!cut.has_value()) {
      open.pop_back();
      continue;
    }
    // Some cut leaves a match, so a single one does.
    const bool is_certain = rests[i].empty() && open[i].has_one();
    if (!is_certain && !leaves_match(i, *cut)) continue;
    if (!Divide(items[i], open[i].begin(), *cut)) continue;
    if (i + 1 == needed) return true;
    if (!part.refers) rests[i] = std::vector<bool>();
    open.push_back(i + 2 == items.size() ? Candidates(*cut, end, {true}, /*shortest=*/false)
                                         : CandidatesOf(items[i + 1], *cut, end, &scanner_));
  }
  return false;
}

bool Divider::DivideLoop(const Part& loop, size_t begin, size_t end) {
  const Part& piece = loop.children[0];
  if (begin == end && loop.min == 0) {
    // A greedy piece matches the empty text once if it can, which sets its groups.
    if (!piece.shortest && Matches(piece, begin, end)) Divide(piece, begin, end);
    return !has_given_up_;
  }
  if (loop.refers) return SearchPieces(loop, begin, end);
  if (loop.max == 1) return Divide(piece, begin, end);
  const Scanner::Pieces pieces = scanner_.Split(piece.fragment, piece.shortest, begin, end);
  if (pieces.count > loop.max) return SearchPieces(loop, begin, end);
  return pieces.count > 0 && Divide(piece, pieces.last_begin, end);
}

bool Divider::SearchPieces(const Part& loop, size_t begin, size_t end) {
  const Part& piece = loop.children[0];
  // For a position, the fewest pieces before it, but at least `min`, with which it led nowhere.
  std::map<size_t, size_t> dead_ends;
  std::vector<Candidates> open;
  open.push_back(CandidatesOf(piece, begin, end, &scanner_));
  while (!open.empty() && GoesOn(loop)) {
    const size_t count = open.size();
    const size_t from = open.back().begin();
    Forget(piece);
    const std::optional<size_t> cut = open.back().Next();
    if (!cut.has_value()) {
      if (count > loop.min) dead_ends[from] = count - 1;
      open.pop_back();
      continue;
    }
    if (*cut == end) {
      if (count >= loop.min && Divide(piece, from, end)) return true;
      continue;
    }
    // A piece is empty only if too few characters are left to reach the minimum.
    const std::string_view rest = scanner_.text().substr(from, end - from);
    const bool is_useless =
        *cut == from &&
        (count >= loop.min || utf8::PrefixBytes(rest, loop.min - count) < rest.size());
    const auto dead = dead_ends.find(*cut);
    if (is_useless || count >= loop.max || (dead != dead_ends.end() && dead->second <= count)) {
      continue;
    }
    if (Divide(piece, from, *cut)) open.push_back(CandidatesOf(piece, *cut, end, &scanner_));
  }
  return false;
}

bool Divider::RepeatsGroup(const Part& reference, size_t begin, size_t end) {
  const std::string_view group = groups_[reference.group];
  if (group.data() == nullptr) return false;
  if (group.empty()) return begin == end;
  std::string_view rest = scanner_.text().substr(begin, end - begin);
  const Options& options = scanner_.automaton().options;
  if (!options.ignore_case && rest.size() % group.size() != 0) return false;
  size_t count = 0;
  for (; !rest.empty() && count < reference.max; ++count) {
    scanner_.Spend(group.size());
    if (rest.starts_with(group)) {
      rest.remove_prefix(group.size());
    } else if (!options.ignore_case || !TakeIgnoringCase(group, options, &rest)) {
      return false;
    }
  }
  return rest.empty() && count >= reference.min;
}

}  // namespace steno::regex
