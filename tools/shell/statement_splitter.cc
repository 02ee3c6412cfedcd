#include "shell/statement_splitter.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "absl/strings/ascii.h"

namespace steno::shell {
namespace {

bool IsBlank(char c) {
  return std::isspace(static_cast<unsigned char>(c)) != 0;
}

}  // namespace

void StatementSplitter::AddLine(std::string_view line) {
  // A backslash command has taken the end of its line.
  if (!buffer_.empty() && buffer_.back() != '\n') buffer_.push_back('\n');
  line_ = line;
  line_.push_back('\n');
  at_ = 0;
}

std::optional<Piece> StatementSplitter::Next() {
  while (at_ < line_.size() && !ready_.has_value()) {
    if (state_ == State::kPlain) {
      StepPlain();
    } else {
      StepInside();
    }
  }
  return std::exchange(ready_, std::nullopt);
}

void StatementSplitter::Take(size_t bytes) {
  buffer_.append(line_, at_, bytes);
  at_ += bytes;
}

void StatementSplitter::StepPlain() {
  const char c = line_[at_];
  if (IsBlank(c)) {
    // Blank lines before a statement are not part of it.
    if (buffer_.empty()) {
      ++at_;
    } else {
      Take(1);
    }
    return;
  }
  if (StartComment()) return;
  if (c == '\\') {
    if (line_[at_ + 1] == ';') {  // a semicolon that does not send
      ++at_;
      Take(1);
      return;
    }
    ready_ = TakeBackslash();
    return;
  }
  significant_ = true;
  if (StartQuote() || StartDollar() || Substitute()) return NoteToken("");
  if (IsIdentifierPart(c)) {
    size_t end = at_;
    while (IsIdentifierPart(line_[end])) ++end;
    NoteToken(absl::AsciiStrToLower(line_.substr(at_, end - at_)));
    return Take(end - at_);
  }
  NoteToken(std::string(1, c));
  if (c == '(') ++paren_depth_;
  if (c == ')' && paren_depth_ > 0) --paren_depth_;
  Take(1);
  if (c == ';' && paren_depth_ == 0 && body_depth_ == 0) {
    ready_ = Piece{Piece::Kind::kStatement, TakePending()};
  }
}

void StatementSplitter::NoteToken(std::string token) {
  const std::string before = std::exchange(last_token_, std::move(token));
  const std::string& word = last_token_;
  NoteCopy(before, word);
  // After a dot or AS, even a reserved word is a name.
  if (paren_depth_ > 0 || before == "." || before == "as") return;
  if (body_depth_ > 0) {
    body_depth_ += static_cast<int>(word == "case") - static_cast<int>(word == "end");
  } else if (before == "create" || before == "replace") {
    is_routine_ = is_routine_ || word == "function" || word == "procedure";
  } else if (is_routine_ && before == "begin" && word == "atomic") {
    body_depth_ = 1;
  }
}

void StatementSplitter::NoteCopy(const std::string& before, const std::string& word) {
  if (std::exchange(at_start_, word == ";" && body_depth_ == 0)) is_copy_ = word == "copy";
  // The server takes STDOUT for STDIN here.
  if (is_copy_ && paren_depth_ == 0 && before == "from" && (word == "stdin" || word == "stdout")) {
    ++copies_from_stdin_;
    is_copy_ = false;
  }
}

bool StatementSplitter::StartComment() {
  const std::string_view rest = std::string_view(line_).substr(at_);
  if (rest.starts_with("--")) {
    // A carriage return ends a comment, too: that is all there is in some files.
    const size_t bytes = rest.find_first_of("\r\n") + 1;
    if (buffer_.empty()) {
      at_ += bytes;
    } else {
      Take(bytes);
    }
    return true;
  }
  if (rest.starts_with("/*")) {
    state_ = State::kComment;
    comment_depth_ = 1;
    Take(2);
    return true;
  }
  return false;
}

bool StatementSplitter::StartQuote() {
  const char c = line_[at_];
  if ((c == 'e' || c == 'E') && line_[at_ + 1] == '\'' &&
      (buffer_.empty() || !IsIdentifierPart(buffer_.back()))) {
    state_ = State::kEscapeQuote;
    Take(2);
    return true;
  }
  if (c != '\'' && c != '"') return false;
  state_ = c == '"' ? State::kIdentifier : State::kQuote;
  Take(1);
  return true;
}

bool StatementSplitter::StartDollar() {
  if (line_[at_] != '$') return false;
  size_t end = at_ + 1;
  // $1 is a parameter; a tag begins like an identifier.
  if (IsIdentifierStart(line_[end])) {
    while (IsIdentifierPart(line_[end]) && line_[end] != '$') ++end;
  }
  if (line_[end] != '$') return false;
  dollar_tag_ = line_.substr(at_, end + 1 - at_);
  state_ = State::kDollar;
  Take(dollar_tag_.size());
  return true;
}

bool StatementSplitter::Substitute() {
  std::string_view rest = std::string_view(line_).substr(at_);
  if (variables_ && rest.starts_with("::")) {  // a cast
    Take(2);
    return true;
  }
  const auto value = TakeVariable(&rest, variables_);
  if (!value.has_value()) return false;
  buffer_ += *value;
  at_ = line_.size() - rest.size();
  return true;
}

void StatementSplitter::StepInside() {
  const std::string_view rest = std::string_view(line_).substr(at_);
  switch (state_) {
    case State::kPlain:
      return;
    case State::kQuote:
    case State::kIdentifier:
    case State::kEscapeQuote: {
      const char quote = state_ == State::kIdentifier ? '"' : '\'';
      if (state_ == State::kEscapeQuote && rest[0] == '\\' && rest.size() > 1) return Take(2);
      // A doubled quote ends one string and begins the next, which comes to the same.
      if (rest[0] == quote && rest.size() > 1 && rest[1] == quote) return Take(2);
      if (rest[0] == quote) state_ = State::kPlain;
      return Take(1);
    }
    case State::kDollar:
      if (rest.starts_with(dollar_tag_)) {
        state_ = State::kPlain;
        return Take(dollar_tag_.size());
      }
      return Take(1);
    case State::kComment:
      if (rest.starts_with("/*")) {
        ++comment_depth_;
        return Take(2);
      }
      if (rest.starts_with("*/")) {
        if (--comment_depth_ == 0) state_ = State::kPlain;
        return Take(2);
      }
      return Take(1);
  }
}

Piece StatementSplitter::TakeBackslash() {
  const size_t begin = ++at_;
  // The arguments end with the line, or at `\\`, from which single quotes protect.
  bool quoted = false;
  bool in_identifier = false;
  // SQL and the system's shell have no escapes in single quotes.
  bool has_escapes = line_[at_] != '!' && line_.compare(at_, 4, "copy") != 0;
  while (line_[at_] != '\n' && line_[at_] != '\r') {
    if (!quoted && line_.compare(at_, 2, "\\\\") == 0) break;
    const char c = line_[at_++];
    if (c == '`' && !quoted && !in_identifier) {
      const size_t close = line_.find('`', at_);
      if (close != std::string::npos) at_ = close + 1;
    }
    if (c == '\'' && !in_identifier) quoted = !quoted;
    if (c == '"' && !quoted) in_identifier = !in_identifier;
    if (c == '|' && !quoted) has_escapes = false;
    if (c == '\\' && quoted && has_escapes && (line_[at_] == '\'' || line_[at_] == '\\')) ++at_;
  }
  std::string text = line_.substr(begin, at_ - begin);
  at_ += line_[at_] == '\\' ? 2 : 1;
  return Piece{Piece::Kind::kBackslash, std::move(text)};
}

char StatementSplitter::prompt() const {
  switch (state_) {
    case State::kQuote:
    case State::kEscapeQuote:
      return '\'';
    case State::kIdentifier:
      return '"';
    case State::kDollar:
      return '$';
    case State::kComment:
      return '*';
    case State::kPlain:
      break;
  }
  if (paren_depth_ > 0) return '(';
  return buffer_.empty() ? '=' : '-';
}

std::string StatementSplitter::TakePending() {
  state_ = State::kPlain;
  comment_depth_ = 0;
  paren_depth_ = 0;
  last_token_.clear();
  is_routine_ = false;
  body_depth_ = 0;
  significant_ = false;
  at_start_ = true;
  return std::exchange(buffer_, {});
}

void StatementSplitter::RestorePending(const std::string& text) {
  TakePending();
  if (text.empty()) return;
  // Its variables are already replaced, and its semicolons must not send it.
  StatementSplitter scan;
  scan.AddLine(text);
  while (scan.Next().has_value()) significant_ = true;
  significant_ = significant_ || scan.significant_;
  paren_depth_ = scan.paren_depth_;
  last_token_ = scan.last_token_;
  is_routine_ = scan.is_routine_;
  body_depth_ = scan.body_depth_;
  at_start_ = scan.at_start_;
  is_copy_ = scan.is_copy_;
  buffer_ = text + "\n";
}

void StatementSplitter::Insert(std::string_view text) {
  line_ = std::string(text) + "\n" + line_.substr(std::min(at_, line_.size()));
  at_ = 0;
}

void StatementSplitter::Reset() {
  TakePending();
  line_.clear();
  at_ = 0;
  ready_.reset();
}

int CountCopiesFromStdin(std::string_view sql) {
  StatementSplitter splitter;
  splitter.AddLine(sql);
  while (splitter.Next().has_value()) {
  }
  return splitter.copies_from_stdin();
}

}  // namespace steno::shell
