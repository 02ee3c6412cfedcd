#include "shell/backslash.h"

#include <absl/strings/ascii.h>

#include <cctype>
#include <charconv>
#include <utility>

#include "shell/backquotes.h"

namespace steno::shell {
namespace {

std::string_view Trim(std::string_view text) {
  while (!text.empty() && absl::ascii_isspace(text.front())) text.remove_prefix(1);
  while (!text.empty() && absl::ascii_isspace(text.back())) text.remove_suffix(1);
  return text;
}

// Takes what follows a backslash off the front of *in, which is not empty.
char TakeEscape(std::string_view* in) {
  const char first = in->front();
  const bool is_hex = first == 'x';
  const std::string_view digits = is_hex ? in->substr(1, 2) : in->substr(0, 3);
  unsigned code = 0;
  const auto [end, error] =
      std::from_chars(digits.data(), digits.data() + digits.size(), code, is_hex ? 16 : 8);
  if (error == std::errc()) {
    in->remove_prefix(static_cast<size_t>(end - in->data()));
    return static_cast<char>(code);
  }
  in->remove_prefix(1);
  const size_t letter = std::string_view("bfnrt").find(first);
  return letter == std::string_view::npos ? first : "\b\f\n\r\t"[letter];
}

// Takes 'a string' off the front of *in, with escapes where `escapes`.
std::string TakeQuoted(std::string_view* in, bool escapes) {
  std::string out;
  in->remove_prefix(1);
  while (!in->empty()) {
    const char c = in->front();
    in->remove_prefix(1);
    if (c == '\'') {
      if (in->empty() || in->front() != '\'') break;
      in->remove_prefix(1);
      out.push_back('\'');
    } else if (c == '\\' && escapes && !in->empty()) {
      out.push_back(TakeEscape(in));
    } else {
      out.push_back(c);
    }
  }
  return out;
}

// Clears *runs_backquotes at an unquoted backslash, where psql would begin another command.
std::string TakeArgument(std::string_view* in, const VariableLookup& variables,
                         bool* runs_backquotes, std::string* error) {
  std::string out;
  bool in_identifier = false;
  while (!in->empty() && (in_identifier || !absl::ascii_isspace(in->front()))) {
    if (in->front() == '\'' && !in_identifier) {
      out += TakeQuoted(in, /*escapes=*/true);
      continue;
    }
    if (in->front() == '\\' && !in_identifier) *runs_backquotes = false;
    if (in->front() == '`' && !in_identifier && *runs_backquotes) {
      *error = TakeBackquoted(in, variables, &out);
      if (!error->empty()) break;
      continue;
    }
    const auto value = in_identifier ? std::nullopt : TakeVariable(in, variables);
    if (value.has_value()) {
      out += *value;
      continue;
    }
    if (in->front() == '"') in_identifier = !in_identifier;
    out.push_back(in->front());
    in->remove_prefix(1);
  }
  return out;
}

// Takes an identifier, quoted or not, perhaps qualified, off the front of *in.
std::string TakeName(std::string_view* in) {
  std::string out;
  bool quoted = false;
  while (!in->empty()) {
    const char c = in->front();
    if (c == '"') quoted = !quoted;
    if (!quoted && (absl::ascii_isspace(c) || c == '(')) break;
    out.push_back(c);
    in->remove_prefix(1);
  }
  return out;
}

// Takes (...) with balanced parentheses, quotes respected, off the front of *in.
std::string TakeParenthesized(std::string_view* in) {
  int depth = 0;
  char quote = '\0';
  size_t end = 0;
  for (; end < in->size(); ++end) {
    const char c = (*in)[end];
    if (quote != '\0') {
      if (c == quote) quote = '\0';
    } else if (c == '\'' || c == '"') {
      quote = c;
    } else if (c == '(') {
      ++depth;
    } else if (c == ')' && --depth == 0) {
      ++end;
      break;
    }
  }
  const std::string out(in->substr(0, end));
  in->remove_prefix(end);
  return out;
}

std::string TakeWord(std::string_view* in) {
  size_t end = 0;
  while (end < in->size() && !absl::ascii_isspace((*in)[end])) ++end;
  const std::string out(in->substr(0, end));
  in->remove_prefix(end);
  return out;
}

}  // namespace

BackslashCommand ParseBackslash(std::string_view text, const VariableLookup& variables,
                                size_t evaluated) {
  BackslashCommand command;
  size_t end = 0;
  while (end < text.size() && !absl::ascii_isspace(text[end])) {
    // \!ls and \?x: a sign is a whole name.
    ++end;
    if (end == 1 && std::isalpha(static_cast<unsigned char>(text[0])) == 0) break;
  }
  command.name = text.substr(0, end);
  std::string_view rest = Trim(text.substr(end));
  command.rest = rest;
  while (!rest.empty() && command.error.empty()) {
    bool runs_backquotes = command.arguments.size() < evaluated;
    command.arguments.push_back(TakeArgument(&rest, variables, &runs_backquotes, &command.error));
    if (!runs_backquotes) evaluated = 0;
    while (!rest.empty() && absl::ascii_isspace(rest.front())) rest.remove_prefix(1);
  }
  return command;
}

CopyCommand ParseCopy(std::string_view rest) {
  CopyCommand copy;
  rest = Trim(rest);
  if (rest.ends_with(';')) rest = Trim(rest.substr(0, rest.size() - 1));
  const bool query = !rest.empty() && rest.front() == '(';
  copy.target = query ? TakeParenthesized(&rest) : TakeName(&rest);
  rest = Trim(rest);
  if (!query && !rest.empty() && rest.front() == '(') {
    copy.target += " " + TakeParenthesized(&rest);
    rest = Trim(rest);
  }
  const std::string direction = absl::AsciiStrToLower(TakeWord(&rest));
  rest = Trim(rest);
  if (copy.target.empty() || (direction != "from" && direction != "to")) {
    copy.error = "\\copy: expected a table or (query), then from or to";
    return copy;
  }
  copy.from = direction == "from";
  if (query && copy.from) {
    copy.error = "\\copy: a query can only be copied to a file";
    return copy;
  }
  constexpr std::string_view kProgram = "program";
  if (rest.size() > kProgram.size() && absl::ascii_isspace(rest[kProgram.size()]) &&
      absl::AsciiStrToLower(std::string(rest.substr(0, kProgram.size()))) == kProgram) {
    copy.program = true;
    rest = Trim(rest.substr(kProgram.size()));
    if (!rest.starts_with('\'')) {
      copy.error = "\\copy: expected a command in single quotes behind program";
      return copy;
    }
  }
  if (!rest.empty() && rest.front() == '\'') {
    copy.file = TakeQuoted(&rest, /*escapes=*/false);
  } else {
    const std::string_view from_file = rest;
    copy.file = TakeWord(&rest);
    if (copy.file.ends_with(';')) copy.file.pop_back();  // a comment may follow it
    rest = from_file.substr(copy.file.size());
    const std::string lower = absl::AsciiStrToLower(copy.file);
    if (lower == "stdin" || lower == "stdout" || lower == "pstdin" || lower == "pstdout") {
      copy.file.clear();
      copy.from_process = copy.from && lower.starts_with('p');
      copy.to_process = !copy.from && lower.starts_with('p');
      copy.options = Trim(rest);
      return copy;
    }
  }
  if (copy.file.empty()) copy.error = "\\copy: expected a file name, stdin or stdout";
  copy.options = Trim(rest);
  return copy;
}

std::string CopyCommand::Sql() const {
  std::string sql = "COPY " + target + (from ? " FROM STDIN" : " TO STDOUT");
  if (!options.empty()) sql += " " + options;
  return sql;
}

NamePattern ParseNamePattern(std::string_view pattern) {
  NamePattern out;
  bool quoted = false;
  for (const char c : pattern) {
    if (c == '"') {
      quoted = !quoted;
    } else if (c == '.' && !quoted) {
      out.schema = std::exchange(out.name, {});
    } else if (c == '*' && !quoted) {
      out.name.push_back('%');
    } else if (c == '?' && !quoted) {
      out.name.push_back('_');
    } else if (c == '%' || c == '_' || c == '\\') {
      out.name.push_back('\\');
      out.name.push_back(c);
    } else {
      out.name.push_back(quoted ? c
                                : static_cast<char>(std::tolower(static_cast<unsigned char>(c))));
    }
  }
  return out;
}

}  // namespace steno::shell
