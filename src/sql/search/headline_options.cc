#include <map>

#include "absl/strings/ascii.h"
#include "sql/search/headline.h"
#include "sql/types/errors.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

void SkipBlanks(std::string_view* text) {
  while (!text->empty() && absl::ascii_isspace(text->front())) text->remove_prefix(1);
}

// Up to the quote that it begins with; two of them stand for one. False: it does not end.
bool TakeQuoted(std::string_view* rest, std::string* out) {
  const char quote = rest->front();
  for (rest->remove_prefix(1); !rest->empty(); rest->remove_prefix(1)) {
    if (rest->front() == quote) {
      if (rest->size() < 2 || (*rest)[1] != quote) {
        rest->remove_prefix(1);
        return true;
      }
      rest->remove_prefix(1);
    }
    out->push_back(rest->front());
  }
  return false;
}

// One `name = value`. False: it is none.
bool TakeOption(std::string_view* rest, std::string* name, std::string* value) {
  if (rest->front() == '"') {
    if (!TakeQuoted(rest, name)) return false;
  }
  while (!rest->empty() && rest->front() != '=' && !absl::ascii_isspace(rest->front())) {
    name->push_back(rest->front());
    rest->remove_prefix(1);
  }
  SkipBlanks(rest);
  if (!rest->starts_with('=') || name->empty()) return false;
  rest->remove_prefix(1);
  SkipBlanks(rest);
  if (rest->empty()) return false;
  if (rest->front() == '\'' || rest->front() == '"') return TakeQuoted(rest, value);
  while (!rest->empty() && rest->front() != ',' && !absl::ascii_isspace(rest->front())) {
    value->push_back(rest->front());
    rest->remove_prefix(1);
  }
  return true;
}

SqlStatus SetOption(const std::string& name, const std::string& value, HeadlineOptions* options) {
  const std::map<std::string_view, std::string*> texts = {
      {"startsel", &options->begin_mark},
      {"stopsel", &options->end_mark},
      {"fragmentdelimiter", &options->between_fragments}};
  const std::map<std::string_view, int*> numbers = {{"maxwords", &options->max_words},
                                                    {"minwords", &options->min_words},
                                                    {"shortword", &options->short_word},
                                                    {"maxfragments", &options->max_fragments}};
  const std::string lower = AsciiLower(name);
  if (const auto text = texts.find(lower); text != texts.end()) {
    *text->second = value;
  } else if (const auto number = numbers.find(lower); number != numbers.end()) {
    if (!ParseInteger(StripBlanks(value), number->second)) {
      return errors::InvalidText(value, TypeId::kInt4);
    }
  } else if (lower == "highlightall") {
    const std::string answer = AsciiLower(value);
    options->all = answer == "1" || answer == "on" || answer == "true" || answer == "t" ||
                   answer == "y" || answer == "yes";
  } else {
    return errors::InvalidParameterValue(StrCat("unrecognized headline parameter: \"", name, "\""));
  }
  return {};
}

SqlStatus Check(const HeadlineOptions& options) {
  if (options.all) return {};
  if (options.min_words >= options.max_words) {
    return errors::InvalidParameterValue("MinWords should be less than MaxWords");
  }
  if (options.min_words <= 0) {
    return errors::InvalidParameterValue("MinWords should be positive");
  }
  if (options.short_word < 0) return errors::InvalidParameterValue("ShortWord should be >= 0");
  if (options.max_fragments < 0) {
    return errors::InvalidParameterValue("MaxFragments should be >= 0");
  }
  return {};
}

}  // namespace

SqlResult<HeadlineOptions> ReadHeadlineOptions(std::string_view text) {
  HeadlineOptions options;
  std::string_view rest = text;
  for (SkipBlanks(&rest); !rest.empty(); SkipBlanks(&rest)) {
    std::string name;
    std::string value;
    if (!TakeOption(&rest, &name, &value)) {
      return errors::Make(sqlstate::kSyntaxError,
                          StrCat("invalid parameter list format: \"", text, "\""));
    }
    RETURN_IF_ERROR(SetOption(name, value, &options));
    SkipBlanks(&rest);
    if (rest.starts_with(',')) rest.remove_prefix(1);
  }
  RETURN_IF_ERROR(Check(options));
  return options;
}

}  // namespace steno::sql
