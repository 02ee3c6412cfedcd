// Cuts what a user types, line by line, into statements and backslash commands.
//
// Knows as much of SQL's lexical structure as cutting needs: 'strings' (E'' with backslashes),
// "identifiers", $tag$dollar quotes$tag$, -- and nested /* */ comments, parentheses and BEGIN
// ATOMIC bodies, inside of which a semicolon does not end a statement. :name, :'name' and :"name"
// outside of quotes are replaced by variables that are set. Pure; thread-compatible.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "shell/substitute.h"

namespace steno::shell {

struct Piece {
  // kSend: a whole statement, without its semicolon's successors; kBackslash: a command with its
  // arguments to the end of the line, without the backslash.
  enum class Kind { kStatement, kBackslash };
  Kind kind = Kind::kStatement;
  std::string text;
};

class StatementSplitter {
 public:
  explicit StatementSplitter(VariableLookup variables = {}) : variables_(std::move(variables)) {}

  // Adds a line, without its newline; a carriage return is a blank. REQUIRES: Next gave nullopt
  // since the last line.
  void AddLine(std::string_view line);
  // The next piece, in order. A backslash command comes before what follows it on its line is
  // looked at, so that a caller may run it first.
  std::optional<Piece> Next();

  // What a prompt shows: '=' nothing pending, '-' within a statement, '\'', '"', '$', '*' within a
  // quote or comment, '(' within parentheses.
  char prompt() const;
  // The statement typed so far; also after the last line of a file that ends without a semicolon.
  const std::string& pending() const { return buffer_; }
  // Whether pending holds more than blanks and comments.
  bool has_pending() const { return significant_; }
  // How many COPY .. FROM STDIN statements it has seen.
  int copies_from_stdin() const { return copies_from_stdin_; }
  // Gives what is pending, and forgets it.
  std::string TakePending();
  // Replaces what is pending with an earlier result of TakePending.
  void RestorePending(const std::string& text);
  // Has `text` read before what is left of the line.
  void Insert(std::string_view text);
  // Forgets what is pending, and what is left of the line.
  void Reset();

 private:
  enum class State { kPlain, kQuote, kEscapeQuote, kIdentifier, kDollar, kComment };

  // Each takes what it can off line_ at at_, into buffer_.
  void StepPlain();
  void StepInside();
  void NoteToken(std::string token);
  void NoteCopy(const std::string& before, const std::string& word);
  bool StartQuote();
  bool StartComment();
  bool StartDollar();
  bool Substitute();
  void Take(size_t bytes);
  Piece TakeBackslash();

  const VariableLookup variables_;
  std::string line_;
  size_t at_ = 0;
  std::string buffer_;
  State state_ = State::kPlain;
  std::string dollar_tag_;  // with its dollars
  int comment_depth_ = 0;
  int paren_depth_ = 0;
  std::string last_token_;   // in lower case
  bool is_routine_ = false;  // the statement is CREATE FUNCTION or CREATE PROCEDURE
  int body_depth_ = 0;       // BEGIN ATOMIC, and each CASE in it, until their END
  bool significant_ = false;
  bool at_start_ = true;  // no token of the statement has been seen
  bool is_copy_ = false;
  int copies_from_stdin_ = 0;
  std::optional<Piece> ready_;
};

// Returns how many blocks of data follow `sql` in a script.
int CountCopiesFromStdin(std::string_view sql);

}  // namespace steno::shell
