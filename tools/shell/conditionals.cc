#include "shell/conditionals.h"

namespace steno::shell {

void Conditionals::If(bool condition) {
  const State state = condition ? State::kTaken : State::kSearching;
  blocks_.push_back({.state = active() ? state : State::kFinished});
}

std::string Conditionals::Elif(bool condition) {
  if (blocks_.empty()) return "no matching \\if";
  Block& block = blocks_.back();
  if (block.has_else) return "cannot occur after \\else";
  if (block.state != State::kSearching) {
    block.state = State::kFinished;
  } else if (condition) {
    block.state = State::kTaken;
  }
  return {};
}

std::string Conditionals::Else() {
  std::string error = Elif(true);
  if (error.empty()) blocks_.back().has_else = true;
  return error;
}

std::string Conditionals::Endif() {
  if (blocks_.empty()) return "no matching \\if";
  blocks_.pop_back();
  return {};
}

}  // namespace steno::shell
