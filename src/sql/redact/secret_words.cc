#include "sql/redact/secret_words.h"

#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "sql/parser/tokens.h"
#include "sql/redact/redact.h"

namespace steno::sql {
namespace {

using WordList = std::span<const std::string_view>;
using CodeWords = std::vector<std::string>;

constexpr std::string_view kSecretFunctionParts[] = {"crypt",  "hmac",   "password",
                                                     "passwd", "secret", "dblink"};
constexpr std::string_view kOtherSecretParts[] = {
    "connection", "conninfo", "set_config", "execute", "schedule", "alter_job", "program"};
constexpr std::string_view kCommandFunctions[] = {"schedule", "schedule_in_database", "alter_job"};
constexpr std::string_view kBuiltInPrefixes[] = {"cron",    "hnsw",    "ivfflat", "pg_trgm",
                                                 "pgaudit", "plpgsql", "steno"};
constexpr std::string_view kStatementWords[] = {"alter",  "begin", "call",   "create",
                                                "delete", "do",    "insert", "merge",
                                                "select", "set",   "update", "with"};

bool IsAmong(WordList list, std::string_view word) {
  return std::ranges::find(list, word) != list.end();
}

// Returns the end of the part that ends first, or npos.
size_t FindPart(std::string_view text, WordList parts) {
  size_t end = std::string_view::npos;
  for (const std::string_view part : parts) {
    const size_t at = text.find(part);
    if (at != std::string_view::npos) end = std::min(end, at + part.size());
  }
  return end;
}

std::string Folded(std::string_view text) {
  std::string folded(text);
  absl::AsciiStrToLower(&folded);
  return folded;
}

// Appends the words, and the signs that HasSecretPlace needs. It ignores quotes.
void AppendCodeWords(std::string_view text, CodeWords* words) {
  bool in_word = false;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_letter = absl::ascii_isalnum(byte) || c == '_' || !absl::ascii_isascii(byte);
    if (is_letter && !in_word) words->emplace_back();
    if (is_letter) words->back() += absl::ascii_tolower(byte);
    if (c == '.' || c == '=') words->emplace_back(1, c);
    in_word = is_letter;
  }
}

// Whether the words from `at` on are SET [LOCAL | SESSION] prefix.name, for a secret setting.
bool SetsSecret(const CodeWords& words, size_t at) {
  if (words[at] != "set" || ++at == words.size()) return false;
  if (words[at] == "local" || words[at] == "session") ++at;
  return at + 1 < words.size() && words[at + 1] == "." && IsSecretSetting(words[at] + ".");
}

bool HasSecretPlace(const CodeWords& words) {
  for (size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (TakesSecrets(word) || word == "set_config" || SetsSecret(words, i)) return true;
  }
  // Dynamic SQL may join its pieces in any order.
  return std::ranges::count(words, "subscription") > 0 &&
         std::ranges::count(words, "connection") > 0;
}

// As in `password=x`, `"secret": "x"` and `://ann:x@host`.
bool LabelsSecret(std::string_view folded) {
  constexpr std::string_view kLabels[] = {"password", "passwd", "secret"};
  constexpr size_t kNone = std::string_view::npos;
  for (const std::string_view label : kLabels) {
    for (size_t at = folded.find(label); at != kNone;) {
      at = folded.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_", at);
      at = folded.find_first_not_of("\"'\\ \t\n", at);
      if (at != kNone && (folded[at] == '=' || folded[at] == ':' || folded[at] == '>')) return true;
      at = folded.find(label, at);
    }
  }
  const size_t scheme = folded.find("://");
  if (scheme == kNone) return false;
  const std::string_view rest = folded.substr(scheme + 3);
  const size_t end = rest.find_first_of("@/ ");
  return end != kNone && rest[end] == '@' && rest.find(':') < end;
}

bool HasSecretWord(std::string_view folded) {
  return FindPart(folded, kSecretFunctionParts) != std::string_view::npos ||
         FindPart(folded, kOtherSecretParts) != std::string_view::npos;
}

}  // namespace

bool TakesSecrets(std::string_view name) {
  const std::string folded = absl::StrReplaceAll(Folded(name), {{"secretar", ""}});
  return FindPart(folded, kSecretFunctionParts) != std::string_view::npos;
}

bool HoldsOnlySecrets(std::string_view table) {
  return TakesSecrets(table.substr(table.rfind('_') + 1));
}

bool IsSecretKey(std::string_view text) {
  constexpr size_t kKeyBytesMax = 100;
  return text.size() <= kKeyBytesMax && text.find(' ') == std::string_view::npos &&
         TakesSecrets(text);
}

bool MentionsSecret(std::string_view text) {
  if (TakesSecrets(text)) return true;
  const std::string folded = absl::StrReplaceAll(Folded(text), {{"connections", ""}});
  return folded.find("connection") != std::string::npos;
}

std::string_view BeforeSecretRemarks(std::string_view text) {
  if (!MentionsSecret(text)) return text;
  return text.substr(
      0, std::min({text.find("--"), text.find("/*"), text.find(" \"", FindSecretWord(text))}));
}

bool TakesCommand(std::string_view function) {
  return IsAmong(kCommandFunctions, function);
}

bool IsSecretSetting(std::string_view name) {
  const std::string folded = Folded(name);
  if (folded.ends_with("password") || folded.ends_with("conninfo")) return true;
  const size_t dot = folded.find('.');
  return dot != std::string::npos && !IsAmong(kBuiltInPrefixes, folded.substr(0, dot));
}

size_t FindSecretWord(std::string_view text) {
  constexpr std::string_view kSet[] = {"set"};
  const std::string folded = Folded(text);
  return std::min({FindPart(folded, kSecretFunctionParts), FindPart(folded, kOtherSecretParts),
                   FindPart(folded, kSet)});
}

bool MayNeedRedaction(std::string_view sql) {
  const std::string folded = Folded(sql);
  // Unicode escapes can spell any name.
  if (HasSecretWord(folded) || folded.find("u&") != std::string::npos) return true;
  if (folded.find("://") != std::string::npos && folded.find('@') != std::string::npos) return true;
  const size_t set = folded.find("set");
  return set != std::string::npos && folded.find('.', set) != std::string::npos &&
         HandlesSecrets(sql);
}

bool FragmentHandlesSecrets(std::string_view text) {
  CodeWords words;
  AppendCodeWords(text, &words);
  return HasSecretPlace(words);
}

bool HandlesSecrets(std::string_view body) {
  if (FindSecretWord(body) == std::string_view::npos) return false;
  const SqlResult<std::vector<Token>> tokens = Tokenize(body);
  if (!tokens.has_value()) return FragmentHandlesSecrets(body);
  CodeWords words;
  for (const Token& token : *tokens) AppendCodeWords(token.text, &words);
  return HasSecretPlace(words);
}

bool IsSecretText(std::string_view value) {
  constexpr size_t kStartBytes = 256;
  if (LabelsSecret(Folded(value))) return true;
  CodeWords start;
  AppendCodeWords(value.substr(0, kStartBytes), &start);
  return !start.empty() && IsAmong(kStatementWords, start[0]) && FragmentHandlesSecrets(value);
}

}  // namespace steno::sql
