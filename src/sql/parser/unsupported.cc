#include "sql/parser/unsupported.h"

#include <algorithm>
#include <string_view>

#include "SqlParser.h"
#include "sql/parser/token_pass.h"

namespace steno::sql {
namespace {

using P = grammar::SqlParser;

// Behind CREATE, ALTER and DROP; a second word belongs to the name.
// clang-format off
constexpr std::string_view kObjects[] = {
    "language",      "operator class", "operator family",
    "transform",     "rule",        "extension",   "foreign table", "foreign data",
    "server",        "user mapping", "collation",  "conversion",
    "statistics",    "text search", "publication", "subscription", "access method",
    "assertion"};
// clang-format on

// Objects among them that the grammar can create, alter and drop, but not replace.
constexpr std::string_view kDefinable[] = {"collation", "publication", "subscription"};

// Objects among them that the grammar has COMMENT ON for.
constexpr std::string_view kCommentable[] = {"extension", "collation", "publication"};

// Objects among them that nobody has any of.
constexpr std::string_view kAbsent[] = {"operator class", "operator family", "foreign table",
                                        "server",         "conversion",      "statistics"};

constexpr std::string_view kStatements[] = {"cluster", "import", "load", "security"};

constexpr std::string_view kPrefixes[] = {"or", "replace", "trusted", "procedural"};

// Clauses that the grammar does not have, in statements that begin with `verb`; "" is any.
struct Clause {
  std::string_view verb;
  std::string_view object;
  std::string_view words[4];
  std::string_view name;
};
constexpr Clause kClauses[] = {
    {"alter", "table", {"set", "generated"}, "ALTER COLUMN SET GENERATED"},
    {"alter", "table", {"restart"}, "ALTER COLUMN RESTART"},
    {"create", "schema", {"grant"}, "GRANT in CREATE SCHEMA"},
    {"create", "schema", {"create", "trigger"}, "CREATE TRIGGER in CREATE SCHEMA"},
    {"alter", "index", {"set", "statistics"}, "ALTER INDEX SET STATISTICS"},
    {"alter", "sequence", {"set", "logged"}, "ALTER SEQUENCE SET LOGGED"},
    {"alter", "sequence", {"set", "unlogged"}, "ALTER SEQUENCE SET UNLOGGED"},
    {"", "", {"on", "large", "objects"}, "a default privilege on large objects"},
    {"", "", {"without", "overlaps"}, "WITHOUT OVERLAPS"},
    {"create", "", {"not", "enforced"}, "NOT ENFORCED"},
    {"alter", "", {"not", "enforced"}, "NOT ENFORCED"},
    {"create", "", {"enforced"}, "ENFORCED"},
    {"alter", "", {"enforced"}, "ENFORCED"},
    {"alter", "table", {"set", "access", "method"}, "ALTER TABLE SET ACCESS METHOD"},
    {"vacuum", "", {"only"}, "VACUUM ONLY"},
    {"analyze", "", {"only"}, "ANALYZE ONLY"},
    {"", "", {"collation", "for"}, "COLLATION FOR"},
};

template <size_t N>
bool Contains(const std::string_view (&list)[N], std::string_view word) {
  return std::find(std::begin(list), std::end(list), word) != std::end(list);
}

std::string UpperCase(std::string_view text) {
  std::string upper(text);
  for (char& c : upper) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return upper;
}

class Finder {
 public:
  explicit Finder(std::span<const Lexeme> tokens) : tokens_(tokens) {}

  std::optional<UnsupportedWords> Run() const {
    if (DefinitionKindAt(tokens_) != 0) return std::nullopt;
    const std::string_view verb = Word(0);
    if (Contains(kStatements, verb)) return UnsupportedWords{UpperCase(verb)};
    if (verb == "comment" && Word(1) == "on" &&
        (Contains(kObjects, Word(2)) || Word(2) == "operator")) {
      return Contains(kCommentable, Word(2))
                 ? std::nullopt
                 : std::optional(UnsupportedWords{"COMMENT ON " + UpperCase(Word(2))});
    }
    if (verb != "create" && verb != "alter" && verb != "drop") return std::nullopt;
    if (verb == "create" && Word(1) == "extension") return std::nullopt;
    if (Contains(kDefinable, Word(1)) || IsPartlySupported()) return std::nullopt;
    const size_t at = ObjectAt();
    const std::string_view object = Word(at);
    const std::string both = std::string(object) + " " + std::string(Word(at + 1));
    std::string name;
    if (Contains(kObjects, both)) {
      name = both == "text search" ? both + " " + std::string(Word(at + 2)) : both;
    } else if (Contains(kObjects, object) || IsOther(verb, object, at)) {
      name = object;
    } else {
      return std::nullopt;
    }
    UnsupportedWords out{UpperCase(verb) + " " + UpperCase(name)};
    if (verb == "drop" && Contains(kAbsent, name)) {
      out.absent = NamesIfExist(at + (name.find(' ') == std::string::npos ? 1 : 2));
    }
    return out;
  }

  std::optional<std::string> FindClause() const {
    if (IsPartlySupported()) return UpperCase(Word(0)) + " " + UpperCase(Word(ObjectAt()));
    if (HasPeriodKey()) return "a foreign key with PERIOD";
    for (const Clause& clause : kClauses) {
      if (!clause.verb.empty() && Word(0) != clause.verb) continue;
      if (!clause.object.empty() && Word(1) != clause.object) continue;
      for (size_t at = 1; at < tokens_.size(); ++at) {
        if (StandsAt(at, clause.words)) return std::string(clause.name);
      }
    }
    return std::nullopt;
  }

 private:
  template <size_t N>
  bool StandsAt(size_t at, const std::string_view (&words)[N]) const {
    for (const std::string_view word : words) {
      if (!word.empty() && Word(at++) != word) return false;
    }
    return true;
  }

  // The word at `index`, or "" for what is none.
  std::string_view Word(size_t index) const {
    if (index >= tokens_.size()) return {};
    const Lexeme& token = tokens_[index];
    const bool word = token.type == P::IDENT || token.type > P::LPAREN_SELECT;
    return word && !token.quoted ? std::string_view(token.value) : std::string_view();
  }

  // The index of the word that names the kind of object after CREATE, ALTER or DROP.
  size_t ObjectAt() const {
    size_t at = 1;
    while (Contains(kPrefixes, Word(at))) ++at;
    return at;
  }

  // Statements of which the grammar has the plain form. Any other form is unsupported.
  bool IsPartlySupported() const {
    return (Word(0) == "create" && Word(ObjectAt()) == "language") ||
           ((Word(0) == "drop" || Word(0) == "alter") && Word(1) == "extension");
  }

  // FOREIGN KEY (a, PERIOD b) REFERENCES.
  bool HasPeriodKey() const {
    for (size_t at = 1; at < tokens_.size(); ++at) {
      if (Word(at) == "period" && Word(at + 3) == "references") return true;
    }
    return false;
  }

  // a and b(c) of "IF EXISTS a, b(c)" where the words at `index` say so.
  std::vector<std::string> NamesIfExist(size_t index) const {
    if (Word(index) != "if" || Word(index + 1) != "exists") return {};
    std::vector<std::string> names(1);
    int open = 0;
    for (size_t at = index + 2; at < tokens_.size() && !IsEnd(at); ++at) {
      if (Word(at) == "cascade" || Word(at) == "restrict") break;
      const bool comma = tokens_[at].type == P::COMMA;
      const bool opens = tokens_[at].type == P::LPAREN;
      const bool closes = tokens_[at].type == P::RPAREN;
      open += opens ? 1 : closes ? -1 : 0;
      if (comma && open == 0) {
        names.emplace_back();
        continue;
      }
      names.back() += comma ? ", " : opens ? "(" : closes ? ")" : tokens_[at].value;
    }
    return names;
  }

  bool IsEnd(size_t index) const {
    return tokens_[index].type == P::SEMI || tokens_[index].type == P::INVALID ||
           tokens_[index].type == static_cast<int>(P::EOF);
  }

  // Forms of statements that the grammar has in another form.
  bool IsOther(std::string_view verb, std::string_view object, size_t at) const {
    if (object == "type" && verb == "create") {
      // Behind the (qualified) name; anything but AS ENUM, AS RANGE and AS (..).
      const size_t name = ++at;
      while (!IsEnd(at) && Word(at) != "as" && tokens_[at].type != P::LPAREN) ++at;
      if (at == name || IsEnd(at)) return at > name;
      return Word(at + 1) != "enum" && Word(at + 1) != "range" && tokens_[at + 1].type != P::LPAREN;
    }
    if (verb != "alter" || object != "database") return false;
    constexpr std::string_view kKnown[] = {"",
                                           "rename",
                                           "owner",
                                           "set",
                                           "reset",
                                           "with",
                                           "is_template",
                                           "allow_connections",
                                           "tablespace",
                                           "refresh",
                                           "locale",
                                           "lc_collate",
                                           "lc_ctype",
                                           "locale_provider",
                                           "icu_locale",
                                           "builtin_locale"};
    return !Contains(kKnown, Word(at + 2));
  }

  const std::span<const Lexeme> tokens_;
};

}  // namespace

std::optional<UnsupportedWords> FindUnsupported(std::span<const Lexeme> tokens) {
  return Finder(tokens).Run();
}

std::optional<std::string> FindUnsupportedClause(std::span<const Lexeme> tokens) {
  return Finder(tokens).FindClause();
}

}  // namespace steno::sql
