#include "sql/redact/redact.h"

#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/ascii.h"
#include "base/utf8.h"
#include "sql/parser/parser.h"
#include "sql/parser/tokens.h"
#include "sql/redact/secret_flow.h"
#include "sql/redact/secret_words.h"

namespace steno::sql {
namespace {

using TokenSpan = std::span<const Token>;

// For text of unknown syntax. It keeps what precedes the first string, comment or secret word.
std::string CutBeforeValues(std::string_view sql) {
  size_t end = std::min(
      {FindSecretWord(sql), sql.find_first_of("'$"), sql.find("--"), sql.find("/*"), sql.size()});
  while (end > 0 && absl::ascii_isspace(static_cast<unsigned char>(sql[end - 1]))) --end;
  return std::string(sql.substr(0, end)) + ' ' + kRedacted;
}

// Appends the tokens without comments. `replace` returns the text for a token, or "" to keep it.
template <typename Replace>
void AppendTokens(std::string_view sql, TokenSpan tokens, Replace replace, std::string* out) {
  for (size_t i = 0; i < tokens.size() && tokens[i].kind != Token::Kind::kEnd; ++i) {
    if (i > 0 && tokens[i].begin > tokens[i - 1].end) *out += ' ';
    const std::string other = replace(i);
    *out += other.empty() ? sql.substr(tokens[i].begin, tokens[i].end - tokens[i].begin)
                          : std::string_view(other);
  }
}

std::string WithoutStrings(std::string_view code) {
  const SqlResult<std::vector<Token>> tokens = Tokenize(code);
  if (!tokens.has_value()) return kRedacted;
  std::string text(code.substr(0, code.find_first_not_of(' ')));
  const auto replace = [&](size_t i) {
    return (*tokens)[i].kind == Token::Kind::kString ? kRedacted : "";
  };
  AppendTokens(code, *tokens, replace, &text);
  return text;
}

bool IsHiddenToken(TokenSpan tokens, size_t at, const SecretFlow& flow) {
  const Token& token = tokens[at];
  if (token.kind == Token::Kind::kString) {
    if (!flow.keyword.empty()) return at > 0 && tokens[at - 1].Is(flow.keyword);
    return flow.hidden.contains(token.position) || !flow.shown.contains(token.position);
  }
  if (token.kind != Token::Kind::kInteger && token.kind != Token::Kind::kNumber) return false;
  // A negative number has the position of its sign.
  return flow.hidden.contains(token.position) ||
         (at > 0 && tokens[at - 1].IsSymbol("-") && flow.hidden.contains(tokens[at - 1].position));
}

void AppendStatement(std::string_view sql, TokenSpan tokens, const SecretFlow& flow,
                     std::string* out) {
  // The value of a setting may also be a word.
  const auto assigns = [](const Token& token) { return token.Is("to") || token.IsSymbol("="); };
  const auto sign = flow.hides_setting ? std::ranges::find_if(tokens, assigns) : tokens.end();
  const auto replace = [&](size_t i) -> std::string {
    if (tokens[i].kind == Token::Kind::kString && !flow.body.empty() &&
        tokens[i].text == flow.body) {
      return "$$" + WithoutStrings(flow.body) + "$$";
    }
    return IsHiddenToken(tokens, i, flow) ? kRedacted : "";
  };
  if (sign == tokens.end()) return AppendTokens(sql, tokens, replace, out);
  AppendTokens(sql, TokenSpan(tokens.begin(), sign + 1), replace, out);
  out->append(" ").append(kRedacted);
}

// For a statement whose values reach no secret's place. Its comments, and strings that are no
// expressions, may still hold a secret. A body loses only its comments, or they could hide it.
void AppendWithoutRemarks(std::string_view sql, TokenSpan tokens, const ast::Statement& statement,
                          const SecretFlow& flow, std::string* out) {
  const bool has_code = statement.kind == ast::StatementKind::kDo ||
                        statement.kind == ast::StatementKind::kCreateRoutine;
  const auto replace = [&](size_t i) -> std::string {
    const Token& token = tokens[i];
    if (token.kind != Token::Kind::kString || flow.shown.contains(token.position)) return "";
    if (!IsSecretText(token.text)) return "";
    const SqlResult<std::vector<Token>> code = Tokenize(token.text);
    if (!has_code || !code.has_value()) return kRedacted;
    std::string body = "$$";
    AppendTokens(token.text, *code, [](size_t) { return ""; }, &body);
    return body + "$$";
  };
  AppendTokens(sql, tokens, replace, out);
}

}  // namespace

Redaction Redact(std::string_view sql, const RedactOptions& options) {
  if (sql.size() > options.bytes_max) {
    return {CutBeforeValues(utf8::Truncate(sql, options.bytes_max)), /*has_secret=*/true};
  }
  if (!options.hides_results && !options.is_suspect && !MayNeedRedaction(sql)) {
    return {std::string(sql)};
  }
  const bool hides_strings =
      options.is_suspect || (!options.keeps_other_values && MentionsSecret(sql));
  // The statements of stored function bodies have internal names. Nothing here runs them.
  const SqlResult<std::vector<ParsedStatement>> parsed = Parse(sql, TextOrigin::kInternal);
  const SqlResult<std::vector<Token>> tokens = Tokenize(sql);
  if (!parsed.has_value() || !tokens.has_value()) {
    return {CutBeforeValues(sql), /*has_secret=*/true};
  }
  Redaction result;
  for (const ParsedStatement& one : *parsed) {
    const std::string_view own = sql.substr(one.begin, one.end - one.begin);
    if (!result.text.empty()) result.text += "; ";
    if (one.statement->kind == ast::StatementKind::kUnsupported) {
      result.has_secret = true;
      result.text += CutBeforeValues(own);
      continue;
    }
    SecretFlow flow = FindSecretFlow(*one.statement, options);
    result.inputs.parameters.merge(flow.inputs.parameters);
    result.inputs.names.merge(flow.inputs.names);
    result.values.merge(flow.values);
    if (hides_strings) {
      flow = {.has_secret = true,
              .hidden = std::move(flow.hidden),
              .hides_setting = flow.hides_setting};
    }
    const auto first = std::ranges::lower_bound(*tokens, one.begin, {}, &Token::begin);
    const auto last = std::ranges::lower_bound(*tokens, one.end, {}, &Token::begin);
    if (flow.has_secret) {
      result.has_secret = true;
      AppendStatement(sql, TokenSpan(first, last), flow, &result.text);
    } else {
      AppendWithoutRemarks(sql, TokenSpan(first, last), *one.statement, flow, &result.text);
    }
  }
  // A comment may hold the secret that it mentions.
  if (!result.has_secret && !MentionsSecret(sql)) result.text = sql;
  return result;
}

std::vector<std::string> RedactPlan(std::vector<std::string> lines, bool has_secret) {
  if (!has_secret && std::ranges::none_of(lines, MentionsSecret)) return lines;
  for (std::string& line : lines) line = WithoutStrings(line);
  return lines;
}

}  // namespace steno::sql
