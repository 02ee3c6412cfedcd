#include "sql/catalog/rows/inverted_index.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "absl/strings/str_replace.h"
#include "base/check.h"
#include "base/encoding.h"
#include "kv/api/keys.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/catalog/rows/partition_hash.h"
#include "sql/catalog/table_codec.h"
#include "sql/expr/trigram_threshold.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/hstore.h"
#include "sql/types/json/json_key.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/text_search.h"
#include "sql/types/text/trigrams.h"
#include "sql/types/text/ts_query.h"
#include "sql/types/text/ts_vector.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using TokenList = std::vector<std::string>;

// A longer token is cut here, and followed by its hash.
constexpr size_t kTokenBytesMax = 96;
// The token of an array without elements. No key column is empty.
constexpr char kEmptyArrayToken[] = "";
constexpr char kJsonKeyTag = 'k';
constexpr char kJsonPathTag = 'p';

// Tokens are only compared for equality, so they need no sort keys.
KeyType TypeOfPart(const TableDescriptor& table, const IndexColumn& part) {
  return {table.KeyTypeAt(table.OrdinalOf(part.column_id)).type,
          {.letters = table.text_rules.letters}};
}

std::string ShortToken(std::string token) {
  if (token.size() <= kTokenBytesMax) return token;
  const uint64_t hash = StableHash(token, /*seed=*/0);
  token.resize(kTokenBytesMax);
  EncodeUint64(hash, &token);
  return token;
}

kv::Key TokenKey(const kv::Key& prefix, size_t column, std::string token) {
  kv::Key key = prefix;
  EncodeBytes(static_cast<char>(column) + ShortToken(std::move(token)), &key);
  return key;
}

std::string ValueToken(KeyType type, const Datum& value) {
  std::string token;
  EncodeKeyColumn(type, value, /*descending=*/false, &token);
  return token;
}

TokenList ElementTokens(KeyType array_type, const Datum& array) {
  TokenList tokens;
  for (const Datum& element : array.as_array().elements) {
    tokens.push_back(ValueToken({Type{ElementOf(array_type.type.id)}, array_type.rules}, element));
  }
  return tokens;
}

// Array levels are left out of the path, as containment ignores positions.
void AppendPathTokens(const JsonValue& value, const std::string& path, TokenList* out) {
  for (const JsonValue& item : value.items) AppendPathTokens(item, path, out);
  for (const JsonMember& member : value.members) {
    std::string longer = path;
    EncodeBytes(member.first, &longer);
    AppendPathTokens(member.second, ShortToken(std::move(longer)), out);
  }
  if (value.kind == JsonValue::Kind::kArray || value.kind == JsonValue::Kind::kObject) return;
  EncodeJsonKey(value, Collation::kDefault, &out->emplace_back(path));
}

TokenList JsonTokens(const Datum& value, bool with_keys) {
  const SqlResult<JsonValue> document = ParseJson(value.as_string());
  CHECK(document.has_value());
  TokenList tokens;
  AppendPathTokens(*document, std::string(1, kJsonPathTag), &tokens);
  if (!with_keys) return tokens;
  for (const JsonMember& member : document->members) tokens.push_back(kJsonKeyTag + member.first);
  const auto add_string = [&](const JsonValue& one) {
    if (one.kind == JsonValue::Kind::kString) tokens.push_back(kJsonKeyTag + one.string);
  };
  add_string(*document);
  std::ranges::for_each(document->items, add_string);
  return tokens;
}

TokenList HstoreTokens(const Datum& value, bool with_keys) {
  TokenList tokens;
  for (const auto& [key, text] : ToHstore(value)) {
    if (with_keys) tokens.push_back(kJsonKeyTag + key);
    std::string& pair = tokens.emplace_back(1, kJsonPathTag);
    EncodeBytes(key, &pair);
    pair += text.value_or("");
  }
  return tokens;
}

TokenList TokensOf(Tokenizer tokenizer, KeyType type, const Datum& value) {
  TokenList tokens;
  switch (tokenizer) {
    case Tokenizer::kElements:
      tokens = ElementTokens(type, value);
      if (tokens.empty()) tokens.emplace_back(kEmptyArrayToken);
      break;
    case Tokenizer::kJson:
    case Tokenizer::kJsonPaths:
      return JsonTokens(value, /*with_keys=*/tokenizer == Tokenizer::kJson);
    case Tokenizer::kLexemes:
      for (const TsLexeme& lexeme : LexemesOf(value)) tokens.emplace_back(lexeme.text);
      break;
    case Tokenizer::kTrigrams:
      return TrigramsOf(value.as_string());
    case Tokenizer::kHstore:
      return HstoreTokens(value, /*with_keys=*/true);
    case Tokenizer::kWhole:
      return {ValueToken(type, value)};
    case Tokenizer::kNone:
      break;
  }
  return tokens;
}

// Trigrams have Unicode's simple small letters. A language makes a few other letters equal, so
// those must not narrow the search.
TokenList TrigramsOfLikeIn(Collation letters, std::string_view pattern) {
  if (ComparesBytes(letters)) return TrigramsOfLike(pattern);
  const std::string lower = FoldCase(pattern, letters);
  // In Lithuanian, the small letter of Ì begins with an i.
  const char* const for_i = FoldCase("Ì", letters) == "ì" ? "i" : "%";
  const std::string wide =
      absl::StrReplaceAll(lower, {{"σ", "%"}, {"ς", "%"}, {"ı", "%"}, {"i", for_i}});
  const bool may_escape_wildcard = wide != lower && lower.find('\\') != std::string::npos;
  const bool has_dot_above = lower.find("\u0307") != std::string::npos;
  return may_escape_wildcard || has_dot_above ? TokenList() : TrigramsOfLike(wide);
}

class TokenQueryMaker {
 public:
  TokenQueryMaker(kv::Key prefix, size_t column) : prefix_(std::move(prefix)), column_(column) {}

  TokenQuery AtLeast(size_t count, TokenList tokens) const {
    TokenQuery query{.span = {}, .at_least = count, .parts = {}};
    for (std::string& token : tokens) query.parts.push_back(Token(std::move(token), false));
    return query;
  }
  TokenQuery Any(TokenList tokens) const { return AtLeast(1, std::move(tokens)); }
  TokenQuery All(TokenList tokens) const {
    // More would hardly leave fewer rows.
    constexpr size_t kTokensMax = 64;
    tokens.resize(std::min(tokens.size(), kTokensMax));
    const size_t count = tokens.size();
    return AtLeast(count, std::move(tokens));
  }

  TokenQuery OfArray(std::string_view op, KeyType type, const Datum& value) const {
    TokenList tokens = ElementTokens(type, value);
    if (op == "<@" || (op == "=" && tokens.empty())) tokens.emplace_back(kEmptyArrayToken);
    return op == "&&" || op == "<@" ? Any(std::move(tokens)) : All(std::move(tokens));
  }

  // ?, ?| and ?&.
  TokenQuery OfKeys(std::string_view op, const Datum& value) const {
    const std::vector<Datum> keys = op == "?" ? std::vector{value} : value.as_array().elements;
    TokenList tokens;
    for (const Datum& key : keys) {
      if (!key.is_null()) tokens.push_back(kJsonKeyTag + std::string(key.as_string()));
    }
    return op == "?&" ? All(std::move(tokens)) : Any(std::move(tokens));
  }

  TokenQuery OfTsQuery(const Datum& value) const {
    // Bounds the depth of the query.
    constexpr size_t kItemsMax = 512;
    const TsItems items = ItemsOf(value);
    if (items.size() > kItemsMax) return {};
    std::vector<TokenQuery> stack;
    for (const TsItem& item : items) {
      if (item.is_operand()) {
        stack.push_back(Token(item.text, item.prefix));
      } else if (item.kind == TsItem::Kind::kNot) {
        stack.back() = {};
      } else {
        TokenQuery both;
        both.at_least = item.kind == TsItem::Kind::kOr ? 1 : 2;
        both.parts.push_back(std::move(stack[stack.size() - 2]));
        both.parts.push_back(std::move(stack.back()));
        stack.pop_back();
        stack.back() = std::move(both);
      }
    }
    return stack.empty() ? Any({}) : std::move(stack.back());
  }

  SqlResult<TokenQuery> OfText(std::string_view op, KeyType type, std::string_view text,
                               const FunctionHost* session) const {
    if (op == "~~" && type.type.id != kCitextType) return All(TrigramsOfLike(text));
    if (op == "~~" || op == "~~*") return All(TrigramsOfLikeIn(type.rules.letters, text));
    if (op == "~" || op == "~*") return All(TrigramsOfRegex(text));
    TokenList tokens = TrigramsOf(text);
    if (op == "=") return All(std::move(tokens));
    ASSIGN_OR_RETURN(const double threshold, TrigramThreshold(op, session));
    // No similarity exceeds the shared part of the value's trigrams, but for rounding.
    constexpr double kRounding = 1 - 1e-6;
    const double shared = std::ceil(threshold * kRounding * static_cast<double>(tokens.size()));
    return AtLeast(static_cast<size_t>(std::max(shared, threshold > 0 ? 1.0 : 0.0)),
                   std::move(tokens));
  }

 private:
  TokenQuery Token(std::string token, bool is_prefix) const {
    if (is_prefix) token.resize(std::min(token.size(), kTokenBytesMax));
    TokenQuery query;
    query.span.start = TokenKey(prefix_, column_, std::move(token));
    // Without the two bytes that end the token.
    if (is_prefix) query.span.start.resize(query.span.start.size() - 2);
    query.span.end = PrefixEnd(query.span.start);
    return query;
  }

  const kv::Key prefix_;
  const size_t column_;
};

bool IsOperatorAmong(std::string_view op, std::initializer_list<std::string_view> operators) {
  return std::ranges::find(operators, op) != operators.end();
}

}  // namespace

Tokenizer TokenizerOf(const TableDescriptor& table, const IndexDescriptor& index,
                      const IndexColumn& part) {
  const TypeId type = TypeOfPart(table, part).type.id;
  if (IsVectorMethod(MethodOf(index).name)) return Tokenizer::kNone;
  if (part.operator_class.ends_with("_trgm_ops")) return Tokenizer::kTrigrams;
  if (type == kTsVectorType) return Tokenizer::kLexemes;
  if (type == kHstoreType) return Tokenizer::kHstore;
  if (type == TypeId::kJsonb) {
    return part.operator_class == "jsonb_path_ops" ? Tokenizer::kJsonPaths : Tokenizer::kJson;
  }
  if (!IsKeyType(type)) return Tokenizer::kNone;
  return IsTrueArray(type) ? Tokenizer::kElements : Tokenizer::kWhole;
}

bool CanSearch(Tokenizer tokenizer, std::string_view op, TypeId column, TypeId value) {
  // Such rules find no more values equal, and no more letters alike, than the tokens do.
  if (ComparesBytes(CollationOf(column)) && ComparesBytes(CollationOf(value))) {
    column = Uncollated(column);
    value = Uncollated(value);
  }
  switch (tokenizer) {
    case Tokenizer::kElements:
      return column == value && IsOperatorAmong(op, {"@>", "<@", "&&", "="});
    case Tokenizer::kJson:
    case Tokenizer::kHstore:
      return IsOperatorAmong(op, {"@>", "?", "?|", "?&"});
    case Tokenizer::kJsonPaths:
      return op == "@>";
    case Tokenizer::kLexemes:
      return value == kTsQueryType && (op == "@@" || op == "@@@");
    case Tokenizer::kTrigrams:
      // A collation has its own rules for case and equality.
      if (IsCollated(column) || IsCollated(value)) return IsOperatorAmong(op, {"%", "%>", "%>>"});
      return IsOperatorAmong(op, {"~~", "~~*", "~", "~*", "=", "%", "%>", "%>>"});
    case Tokenizer::kWhole:
      return op == "=" && (column == value || (IsInteger(column) && IsInteger(value)) ||
                           (column == TypeId::kVarchar && value == TypeId::kText));
    case Tokenizer::kNone:
      break;
  }
  return false;
}

std::vector<kv::Key> InvertedKeysOf(const TableDescriptor& table, const IndexDescriptor& index,
                                    std::span<const Datum> row) {
  const kv::Key prefix = kv::keys::IndexPrefix(table.key_id(), index.id);
  const kv::Key primary = PrimaryKeyOf(table, row);
  const std::string_view suffix =
      std::string_view(primary).substr(kv::keys::IndexPrefixOf(primary).size());
  std::vector<kv::Key> keys;
  for (size_t i = 0; i < index.columns.size(); ++i) {
    const IndexColumn& part = index.columns[i];
    const Datum& value = row[static_cast<size_t>(table.OrdinalOf(part.column_id))];
    if (value.is_null()) continue;
    for (std::string& token :
         TokensOf(TokenizerOf(table, index, part), TypeOfPart(table, part), value)) {
      keys.push_back(TokenKey(prefix, i, std::move(token)).append(suffix));
    }
  }
  std::ranges::sort(keys);
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys;
}

std::string_view RowOfInvertedKey(std::string_view key) {
  constexpr std::string_view kTokenEnd("\x00\x01", 2);
  const size_t end = key.find(kTokenEnd, kv::keys::IndexPrefixOf(key).size());
  return end == std::string_view::npos ? std::string_view() : key.substr(end + kTokenEnd.size());
}

SqlResult<TokenQuery> TokenQueryOf(const TableDescriptor& table, const IndexDescriptor& index,
                                   size_t column, std::string_view op, const Datum& value,
                                   const FunctionHost* session) {
  const EvaluationScope scope;  // the tokens of a long value take many times its size
  const TokenQueryMaker maker(kv::keys::IndexPrefix(table.key_id(), index.id), column);
  if (value.is_null()) return maker.Any({});
  const KeyType type = TypeOfPart(table, index.columns[column]);
  switch (TokenizerOf(table, index, index.columns[column])) {
    case Tokenizer::kElements:
      return maker.OfArray(op, type, value);
    case Tokenizer::kJson:
    case Tokenizer::kJsonPaths:
      if (op != "@>") return maker.OfKeys(op, value);
      return maker.All(JsonTokens(value, /*with_keys=*/false));
    case Tokenizer::kHstore:
      if (op != "@>") return maker.OfKeys(op, value);
      return maker.All(HstoreTokens(value, /*with_keys=*/false));
    case Tokenizer::kLexemes:
      return maker.OfTsQuery(value);
    case Tokenizer::kTrigrams:
      return maker.OfText(op, type, value.as_string(), session);
    case Tokenizer::kWhole:
      return maker.All({ValueToken(type, value)});
    case Tokenizer::kNone:
      break;
  }
  return TokenQuery();
}

void ReplaceInverted(const TableDescriptor& table, const IndexDescriptor& index, const Row& old_row,
                     const Row& new_row, std::vector<kv::Key>* removed,
                     std::vector<std::pair<kv::Key, std::string>>* puts) {
  const std::vector<IndexEntry> before = IndexEntriesOf(table, index, old_row);
  const std::vector<IndexEntry> after = IndexEntriesOf(table, index, new_row);
  for (const IndexEntry& entry : before) {
    if (std::ranges::binary_search(after, entry.key, {}, &IndexEntry::key)) continue;
    removed->push_back(entry.key);
  }
  for (const IndexEntry& entry : after) {
    if (std::ranges::binary_search(before, entry.key, {}, &IndexEntry::key)) continue;
    if (index.state != ElementState::kDeleteOnly) puts->emplace_back(entry.key, entry.value);
  }
}

}  // namespace steno::sql
