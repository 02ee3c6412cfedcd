#include "regex/scanner.h"

#include "base/statement_context.h"
#include "base/utf8.h"

namespace steno::regex {
namespace {

// Both directions agree on the boundaries of characters, even in a text that is not UTF-8.
uint32_t PreviousCharacter(std::string_view text, size_t* at) {
  do {
    --*at;
  } while (*at > 0 && utf8::IsContinuation(text[*at]));
  size_t begin = *at;
  return NextCharacter(text, &begin);
}

}  // namespace

uint32_t NextCharacter(std::string_view text, size_t* at) {
  const size_t begin = (*at)++;
  while (*at < text.size() && utf8::IsContinuation(text[*at])) ++*at;
  const auto lead = static_cast<uint8_t>(text[begin]);
  if (*at - begin != utf8::CharacterBytes(text[begin])) return UINT32_MAX;
  return lead < 0x80 ? lead : utf8::Decode(text.substr(begin, *at - begin));
}

Scanner::Scanner(const Automaton* automaton, std::string_view text)
    : automaton_(*automaton), text_(text), visited_in_(automaton->states) {
  for (const Lookaround& look : automaton_.looks) {
    looks_.push_back(ReachFromAnywhere(look.fragment, /*forward=*/!look.ahead));
  }
}

void Scanner::Spend(size_t steps) {
  constexpr size_t kStepsBetweenPolls = 1 << 14;
  steps_ += steps;
  if (steps_ - polled_at_ < kStepsBetweenPolls) return;
  polled_at_ = steps_;
  if (const StatementContext* const statement = StatementContext::Current()) {
    statement->ThrowIfCancelled();
  }
}

bool Scanner::Holds(Constraint constraint) const {
  if (constraint == Constraint::kTextBegin) return at_ == 0;
  if (constraint == Constraint::kTextEnd) return at_ == text_.size();
  if (constraint == Constraint::kLineBegin) return at_ == 0 || text_[at_ - 1] == '\n';
  if (constraint == Constraint::kLineEnd) return at_ == text_.size() || text_[at_] == '\n';
  const CharSet& word = *FindClass("word", automaton_.options.alphabet);
  size_t left = at_;
  size_t right = at_;
  const bool before = at_ > 0 && word.Contains(PreviousCharacter(text_, &left));
  const bool after = at_ < text_.size() && word.Contains(NextCharacter(text_, &right));
  if (constraint == Constraint::kWordBegin) return !before && after;
  if (constraint == Constraint::kWordEnd) return before && !after;
  return (before != after) == (constraint == Constraint::kBoundary);
}

bool Scanner::Allows(const Edge& edge) const {
  if (edge.kind == Edge::Kind::kLook) {
    return looks_[edge.number][at_] != automaton_.looks[edge.number].negated;
  }
  return edge.kind == Edge::Kind::kFree || Holds(static_cast<Constraint>(edge.number));
}

void Scanner::Begin(Fragment fragment, bool forward, size_t at) {
  forward_ = forward;
  start_ = forward ? fragment.from : fragment.to;
  goal_ = forward ? fragment.to : fragment.from;
  at_ = at;
  arrived_from_ = kNowhere;
  threads_.clear();
  ++round_;
  Seed();
}

void Scanner::Follow(uint32_t state, size_t origin) {
  const Graph& graph = forward_ ? automaton_.forward : automaton_.backward;
  for (pending_.assign(1, state); !pending_.empty(); ++steps_) {
    state = pending_.back();
    pending_.pop_back();
    if (visited_in_[state] == round_) continue;
    visited_in_[state] = round_;
    if (state == goal_) {
      arrived_from_ = origin;
      continue;
    }
    for (const Edge& edge : graph.Leaving(state)) {
      if (edge.kind == Edge::Kind::kSet) {
        threads_.push_back({&edge, origin});
      } else if (Allows(edge)) {
        pending_.push_back(edge.target);
      }
    }
  }
}

void Scanner::SeedBeforeOthers() {
  previous_.swap(threads_);
  threads_.clear();
  ++round_;
  Seed();
  for (const Thread& thread : previous_) {
    if (visited_in_[thread.edge->source] != round_) threads_.push_back(thread);
  }
}

void Scanner::Step() {
  Spend(1 + threads_.size());
  const uint32_t c = forward_ ? NextCharacter(text_, &at_) : PreviousCharacter(text_, &at_);
  previous_.swap(threads_);
  threads_.clear();
  arrived_from_ = kNowhere;
  ++round_;
  for (const auto& [edge, origin] : previous_) {
    if (automaton_.sets[edge->number].Contains(c)) Follow(edge->target, origin);
  }
}

std::vector<bool> Scanner::Reach(Fragment fragment, bool forward, size_t at, size_t limit) {
  std::vector<bool> reached;
  for (Begin(fragment, forward, at);; Step()) {
    if (arrived_from_ != kNowhere) {
      reached.resize(forward ? at_ - at : at - at_);
      reached.push_back(true);
    }
    if (threads_.empty() || (forward ? at_ >= limit : at_ <= limit)) return reached;
  }
}

std::vector<bool> Scanner::Ends(Fragment fragment, size_t begin, size_t limit) {
  return Reach(fragment, /*forward=*/true, begin, limit);
}

std::vector<bool> Scanner::Begins(Fragment fragment, size_t end, size_t limit) {
  return Reach(fragment, /*forward=*/false, end, limit);
}

size_t Scanner::FirstEnd(Fragment fragment, size_t begin, size_t limit) {
  Begin(fragment, /*forward=*/true, begin);
  while (arrived_from_ == kNowhere && at_ < limit) Step();
  return at_;
}

std::vector<bool> Scanner::ReachFromAnywhere(Fragment fragment, bool forward) {
  std::vector<bool> reached(text_.size() + 1);
  const size_t limit = forward ? text_.size() : 0;
  Begin(fragment, forward, text_.size() - limit);
  for (;;) {
    reached[at_] = arrived_from_ != kNowhere;
    if (at_ == limit) return reached;
    Step();
    Seed();
  }
}

const std::vector<bool>& Scanner::Starts() {
  if (starts_.empty()) starts_ = ReachFromAnywhere(automaton_.root.fragment, /*forward=*/false);
  return starts_;
}

// Goes backwards, and starts a path wherever a piece can begin. The older a path, the longer its
// piece, so the order of the paths decides which piece a position gets.
Scanner::Pieces Scanner::Split(Fragment fragment, bool shortest, size_t begin, size_t end) {
  std::vector<uint32_t> lengths(end - begin);  // of the piece that begins there
  Begin(fragment, /*forward=*/false, end);
  while (at_ > begin) {
    Step();
    if (arrived_from_ == kNowhere || at_ < begin) continue;
    lengths[at_ - begin] = static_cast<uint32_t>(arrived_from_ - at_);
    if (shortest) {
      SeedBeforeOthers();
    } else {
      Seed();
    }
  }
  Pieces pieces;
  for (size_t at = begin; at < end && lengths[at - begin] > 0; at += lengths[at - begin]) {
    pieces = {pieces.count + 1, at};
  }
  return pieces;
}

}  // namespace steno::regex
