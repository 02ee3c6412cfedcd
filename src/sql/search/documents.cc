#include "sql/search/documents.h"

#include <utility>

#include "sql/types/errors.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

using Kind = TsItem::Kind;

constexpr size_t kPlacesMax = kTsPlacesMax - 1;

// Calls `found` for each word that counts as one, with its lexeme, which is empty for stop words.
template <typename Found>
void ForEachLexeme(std::string_view text, Lexizer* lexizer, SearchNotes* notes, Found found) {
  WordScanner scanner(text);
  for (Word word; scanner.Next(&word);) {
    if (word.text.size() >= kLexemeBytesEnd) {
      notes->word_too_long = true;
      continue;
    }
    std::optional<std::string> lexeme = lexizer->Lexeme(word);
    if (lexeme.has_value()) found(*std::move(lexeme));
  }
}

// The operand that the words of a text make together. Where a stop word stood, a place stays free.
SqlStatus AppendWords(std::string_view whole, std::string_view text, const TsItem& like,
                      Kind joined_by, Lexizer* lexizer, SearchNotes* notes, TsItems* items) {
  const TsItem joint = {.kind = joined_by, .distance = joined_by == Kind::kPhrase ? 1 : 0};
  int free_places = 0;
  bool first = true;
  SqlStatus status;
  ForEachLexeme(text, lexizer, notes, [&](std::string lexeme) {
    if (lexeme.empty()) {
      free_places += first ? 0 : 1;
      return;
    }
    for (; free_places > 0; --free_places) {
      items->push_back({.kind = Kind::kStop});
      items->push_back(joint);
    }
    if (status.has_value()) status = AppendLexeme(whole, lexeme, like.weights, like.prefix, items);
    if (!first) items->push_back(joint);
    first = false;
  });
  if (first) items->push_back({.kind = Kind::kStop});
  return status;
}

void AddJson(const JsonValue& value, const JsonParts& parts, DocumentBuilder* document) {
  switch (value.kind) {
    case JsonValue::Kind::kString:
      if (parts.strings) document->Add(value.string);
      break;
    case JsonValue::Kind::kNumber:
      if (parts.numbers) document->Add(value.string);
      break;
    case JsonValue::Kind::kBool:
      if (parts.booleans) document->Add(value.boolean ? "true" : "false");
      break;
    default:
      break;
  }
  for (const JsonValue& item : value.items) AddJson(item, parts, document);
  for (const JsonMember& member : value.members) {
    if (parts.keys) document->Add(member.first);
    AddJson(member.second, parts, document);
  }
}

SqlStatus AddJsonPart(const JsonValue& flag, JsonParts* parts) {
  if (flag.kind != JsonValue::Kind::kString) {
    return errors::InvalidParameterValue("flag array element is not a string")
        .WithHint(
            "Possible values are: \"string\", \"numeric\", \"boolean\", \"key\", and \"all\".");
  }
  const bool all = EqualsIgnoringCase(flag.string, "all");
  const auto named = [&](std::string_view name) {
    return all || EqualsIgnoringCase(flag.string, name);
  };
  const JsonParts more = {named("string"), named("numeric"), named("boolean"), named("key")};
  if (!more.strings && !more.numbers && !more.booleans && !more.keys) {
    return errors::InvalidParameterValue(StrCat("wrong flag in flag array: \"", flag.string, "\""))
        .WithHint(
            "Possible values are: \"string\", \"numeric\", \"boolean\", \"key\", and \"all\".");
  }
  *parts = {parts->strings || more.strings, parts->numbers || more.numbers,
            parts->booleans || more.booleans, parts->keys || more.keys};
  return {};
}

}  // namespace

void DocumentBuilder::Add(std::string_view text) {
  bool any = false;
  ForEachLexeme(text, &lexizer_, &notes_, [&](std::string lexeme) {
    ++position_;
    if (lexeme.empty()) return;
    any = true;
    std::vector<TsPlace>& places = places_[std::move(lexeme)];
    const TsPlace place = MakeTsPlace(position_, 0);
    if (places.size() < kPlacesMax && (places.empty() || places.back() != place)) {
      places.push_back(place);
    }
  });
  if (any) ++position_;
}

SqlResult<Datum> DocumentBuilder::Finish() {
  std::vector<TsWord> words;
  words.reserve(places_.size());
  for (auto& [text, places] : places_) words.push_back({text, std::move(places)});
  places_.clear();
  return MakeTsVector(std::move(words));
}

SqlResult<Datum> ToTsVector(const SearchRules& config, std::string_view text, SearchNotes* notes) {
  DocumentBuilder document(config, notes);
  document.Add(text);
  return document.Finish();
}

SqlResult<JsonParts> ReadJsonParts(std::string_view json) {
  ASSIGN_OR_RETURN(const JsonValue flags, ParseJson(json));
  JsonParts parts;
  if (flags.kind == JsonValue::Kind::kObject) {
    return errors::InvalidParameterValue("wrong flag type, only arrays and scalars are allowed");
  }
  if (flags.kind != JsonValue::Kind::kArray) {
    RETURN_IF_ERROR(AddJsonPart(flags, &parts));
    return parts;
  }
  for (const JsonValue& flag : flags.items) RETURN_IF_ERROR(AddJsonPart(flag, &parts));
  return parts;
}

SqlResult<Datum> JsonToTsVector(const SearchRules& config, std::string_view json,
                                const JsonParts& parts, SearchNotes* notes) {
  ASSIGN_OR_RETURN(const JsonValue value, ParseJson(json));
  DocumentBuilder document(config, notes);
  AddJson(value, parts, &document);
  return document.Finish();
}

SqlResult<Datum> ToTsQuery(const SearchRules& config, std::string_view text, QuerySyntax syntax,
                           SearchNotes* notes) {
  Lexizer lexizer(config);
  const Kind joined_by = syntax == QuerySyntax::kPlain ? Kind::kAnd : Kind::kPhrase;
  const TsOperand operand = [&](std::string_view word, uint8_t weights, bool prefix,
                                TsItems* items) {
    const TsItem like = {.weights = weights, .prefix = prefix};
    return AppendWords(text, word, like, joined_by, &lexizer, notes, items);
  };
  TsItems items;
  if (syntax == QuerySyntax::kOperators) {
    ASSIGN_OR_RETURN(items, ReadTsQuery(text, operand));
  } else if (syntax == QuerySyntax::kWeb) {
    ASSIGN_OR_RETURN(items, ReadWebQuery(text, operand));
  } else {
    RETURN_IF_ERROR(operand(text, 0, false, &items));
  }
  items = RemoveStops(items);
  notes->nothing_to_find = items.empty();
  return MakeTsQuery(items);
}

}  // namespace steno::sql
