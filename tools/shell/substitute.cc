#include "shell/substitute.h"

#include <cctype>

namespace steno::shell {
namespace {

std::string Quoted(std::string_view text, char quote) {
  std::string out(1, quote);
  for (const char c : text) {
    if (c == quote) out.push_back(quote);
    out.push_back(c);
  }
  out.push_back(quote);
  return out;
}

}  // namespace

bool IsIdentifierStart(char c) {
  return std::isalpha(static_cast<unsigned char>(c)) != 0 || c == '_' || (c & 0x80) != 0;
}

bool IsIdentifierPart(char c) {
  return IsIdentifierStart(c) || std::isdigit(static_cast<unsigned char>(c)) != 0 || c == '$';
}

std::optional<std::string> TakeVariable(std::string_view* in, const VariableLookup& variables) {
  if (!variables || in->size() < 2 || (*in)[0] != ':') return std::nullopt;
  if (in->starts_with(":{?") && in->find('}') != std::string_view::npos) {
    const size_t close = in->find('}');
    const bool defined = variables(in->substr(3, close - 3)).has_value();
    in->remove_prefix(close + 1);
    return defined ? "TRUE" : "FALSE";
  }
  const char quote = (*in)[1];
  const bool quoted = quote == '\'' || quote == '"';
  const size_t begin = quoted ? 2 : 1;
  size_t end = begin;
  while (end < in->size() && (*in)[end] != '$' && IsIdentifierPart((*in)[end])) ++end;
  const bool closed = !quoted || (end < in->size() && (*in)[end] == quote);
  if (end == begin || !closed) return std::nullopt;
  const auto value = variables(in->substr(begin, end - begin));
  if (!value.has_value()) return std::nullopt;
  in->remove_prefix(quoted ? end + 1 : end);
  return quoted ? Quoted(*value, quote) : *value;
}

}  // namespace steno::shell
