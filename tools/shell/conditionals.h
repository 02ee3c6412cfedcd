// The state of nested \if blocks. Pure.
#pragma once

#include <string>
#include <vector>

namespace steno::shell {

class Conditionals {
 public:
  // Whether input is executed.
  bool active() const { return blocks_.empty() || blocks_.back().state == State::kTaken; }
  // Whether the condition of an \elif decides anything. If not, psql does not evaluate it.
  bool searching() const { return !blocks_.empty() && blocks_.back().state == State::kSearching; }
  bool empty() const { return blocks_.empty(); }

  void If(bool condition);
  // These return the error, or an empty string.
  std::string Elif(bool condition);
  std::string Else();
  std::string Endif();

  // The part of a statement that was typed before the inactive branch began.
  std::string interrupted_statement;

 private:
  enum class State { kSearching, kTaken, kFinished };
  struct Block {
    State state = State::kSearching;
    bool has_else = false;
  };

  std::vector<Block> blocks_;
};

}  // namespace steno::shell
