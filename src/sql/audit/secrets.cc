#include "sql/audit/secrets.h"

#include <algorithm>
#include <vector>

#include "absl/strings/numbers.h"
#include "sql/audit/entry.h"
#include "sql/parser/tokens.h"

namespace steno::sql {
namespace {

using Tokens = std::vector<Token>;

constexpr std::string_view kKeyFunctions[] = {"crypt",           "decrypt",
                                              "decrypt_iv",      "encrypt",
                                              "encrypt_iv",      "hmac",
                                              "pgp_pub_decrypt", "pgp_pub_decrypt_bytea",
                                              "pgp_pub_encrypt", "pgp_pub_encrypt_bytea",
                                              "pgp_sym_decrypt", "pgp_sym_decrypt_bytea",
                                              "pgp_sym_encrypt", "pgp_sym_encrypt_bytea"};

// Limits the work on strings within strings.
constexpr int kCodeDepthMax = 4;

// Returns for each token whether it is within the parentheses of a function that takes a key.
std::vector<bool> KeyArguments(const Tokens& tokens) {
  std::vector<bool> inside(tokens.size());
  int depth = 0;
  for (size_t i = 1; i < tokens.size(); ++i) {
    const Token& before = tokens[i - 1];
    if (tokens[i].IsSymbol("(") &&
        (depth > 0 || (before.is_name() && std::ranges::count(kKeyFunctions, before.text) > 0))) {
      ++depth;
    }
    inside[i] = depth > 0;
    if (depth > 0 && tokens[i].IsSymbol(")")) --depth;
  }
  return inside;
}

// Whether the tokens have the start of a statement for a role or subscription, and its clause.
bool HasSecretClause(const Tokens& tokens) {
  std::string_view clause;
  for (size_t i = 1; i < tokens.size(); ++i) {
    const Token& token = tokens[i];
    if (tokens[i - 1].Is("create") || tokens[i - 1].Is("alter")) {
      if (token.Is("role") || token.Is("user") || token.Is("group")) clause = "password";
      if (token.Is("subscription")) clause = "connection";
    }
    if (!clause.empty() && token.Is(clause)) return true;
  }
  return false;
}

// Dynamic SQL may assemble a statement from several strings, so their tokens are joined.
bool TokensHandleSecrets(const Tokens& tokens, int depth) {
  if (HasSecretClause(tokens) || std::ranges::count(KeyArguments(tokens), true) > 0) return true;
  if (depth == kCodeDepthMax) return false;
  Tokens inner;
  for (const Token& token : tokens) {
    if (token.kind != Token::Kind::kString) continue;
    SqlResult<Tokens> part = Tokenize(token.text);
    // A piece may end within quotes.
    if (!part.has_value()) {
      std::string unquoted = token.text;
      std::ranges::replace_if(
          unquoted, [](char c) { return c == '\'' || c == '"' || c == '$'; }, ' ');
      part = Tokenize(unquoted);
    }
    if (part.has_value()) {
      inner.insert(inner.end(), part->begin(), part->end() - 1);
    } else if (MayHoldSecret(token.text)) {
      return true;
    }
  }
  return !inner.empty() && TokensHandleSecrets(inner, depth + 1);
}

// Whether the string at `at` is the value of PASSWORD, CONNECTION, or a setting for a password.
bool IsSecretValue(const Tokens& tokens, size_t at, ast::StatementKind kind) {
  using enum ast::StatementKind;
  if (at < 2) return false;
  const Token& before = tokens[at - 1];
  switch (kind) {
    case kCreateRole:
    case kAlterRole:
    case kUnsupported:
      return before.Is("password") || before.Is("connection");
    case kSubscription:
      return before.Is("connection");
    case kSet:
    case kAlterSetting:
    case kAlterSystem:
      return tokens[at - 2].is_name() && tokens[at - 2].text.ends_with("password");
    default:
      return false;
  }
}

// Whether a string is itself a statement with a secret, such as the command of a scheduled job.
bool IsSecretStatement(const std::string& text) {
  if (!MayHoldSecret(text)) return false;
  const SqlResult<Tokens> tokens = Tokenize(text);
  return tokens.has_value() && (tokens->front().Is("create") || tokens->front().Is("alter")) &&
         HasSecretClause(*tokens);
}

}  // namespace

std::string WithoutSecrets(std::string_view sql, ast::StatementKind kind) {
  if (!MayHoldSecret(sql)) return std::string(sql);
  const SqlResult<Tokens> tokens = Tokenize(sql);
  if (!tokens.has_value()) return kRedacted;
  const bool has_body =
      kind == ast::StatementKind::kDo || kind == ast::StatementKind::kCreateRoutine;
  const std::vector<bool> is_key = KeyArguments(*tokens);
  std::string text;
  bool is_changed = false;
  for (size_t i = 0; i + 1 < tokens->size(); ++i) {
    const Token& token = (*tokens)[i];
    if (i > 0 && token.begin > (*tokens)[i - 1].end) text += ' ';
    const bool is_string = token.kind == Token::Kind::kString;
    if (is_string && has_body && HandlesSecrets(token.text)) {
      // A variable can carry any string of the body to the secret's place.
      text += "$$" + WithoutStrings(token.text) + "$$";
      is_changed = true;
    } else if (is_string &&
               (is_key[i] || IsSecretValue(*tokens, i, kind) || IsSecretStatement(token.text))) {
      text += kRedacted;
      is_changed = true;
    } else {
      text += sql.substr(token.begin, token.end - token.begin);
    }
  }
  return is_changed ? text : std::string(sql);
}

bool HandlesSecrets(std::string_view sql) {
  if (!MayHoldSecret(sql)) return false;
  const SqlResult<Tokens> tokens = Tokenize(sql);
  return !tokens.has_value() || TokensHandleSecrets(*tokens, 0);
}

bool OnlyPassesValues(std::string_view sql, ast::StatementKind kind) {
  if (kind == ast::StatementKind::kCall) return true;
  if (kind != ast::StatementKind::kSelect) return false;
  const SqlResult<Tokens> tokens = Tokenize(sql);
  const auto names_table = [](const Token& token) {
    return token.Is("from") || token.Is("table") || token.Is("with");
  };
  return !tokens.has_value() || std::ranges::none_of(*tokens, names_table);
}

SecretParameters FindSecretParameters(std::string_view sql) {
  SecretParameters found;
  if (!MayHoldSecret(sql)) return found;
  const SqlResult<Tokens> tokens = Tokenize(sql);
  if (!tokens.has_value()) return {.numbers = {}, .has_names = true};
  const std::vector<bool> is_key = KeyArguments(*tokens);
  for (size_t i = 1; i + 1 < tokens->size(); ++i) {
    if (!is_key[i]) continue;
    const Token& token = (*tokens)[i];
    size_t number = 0;
    if (token.kind == Token::Kind::kParameter && absl::SimpleAtoi(token.text, &number)) {
      found.numbers.insert(number);
    }
    const bool is_placeholder = sql.substr(token.begin - 1).starts_with(kRedacted);
    found.has_names |= token.is_name() && !is_placeholder && !(*tokens)[i + 1].IsSymbol("(") &&
                       !(*tokens)[i - 1].IsSymbol("::");
  }
  return found;
}

}  // namespace steno::sql
