// Functions and operators of regular expressions.
#include <algorithm>
#include <optional>
#include <string>

#include "base/utf8.h"
#include "sql/types/errors.h"
#include "sql/types/text/regex.h"
#include "sql/types/text/text_functions.h"
#include "sql/types/text/text_util.h"
#include "sql/types/values.h"

namespace steno::sql::kernels {
namespace {

using Match = RegexSearcher::Match;
using regex::Need;

Datum PieceDatum(std::string_view piece) {
  return piece.data() == nullptr ? Datum() : Datum::String(piece);
}

Datum GroupsDatum(const Match& match) {
  std::vector<Datum> groups;
  for (size_t i = match.groups.size() > 1 ? 1 : 0; i < match.groups.size(); ++i) {
    groups.push_back(PieceDatum(match.groups[i]));
  }
  return Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(groups)));
}

void AppendReplacement(std::string_view replacement, const Match& match, std::string* out) {
  for (size_t i = 0; i < replacement.size(); ++i) {
    const char next = i + 1 < replacement.size() ? replacement[i + 1] : '\0';
    if (replacement[i] != '\\') {
      out->push_back(replacement[i]);
    } else if (next == '&' || absl::ascii_isdigit(next)) {
      const size_t group = next == '&' ? 0 : static_cast<size_t>(next - '0');
      if (group < match.groups.size() && match.groups[group].data() != nullptr) {
        out->append(match.groups[group]);
      }
      ++i;
    } else {
      out->push_back('\\');
      if (next == '\\') ++i;
    }
  }
}

Need NeedOf(std::string_view replacement) {
  const auto names_group = [](char a, char b) { return a == '\\' && absl::ascii_isdigit(b); };
  return std::ranges::adjacent_find(replacement, names_group) == replacement.end() ? Need::kExtent
                                                                                   : Need::kGroups;
}

bool HasFlag(const Datum& flags, char flag) {
  return flags.as_string().find(flag) != std::string_view::npos;
}

SqlResult<Datum> Test(const Datum& text, const Datum& pattern, std::string_view flags) {
  ASSIGN_OR_RETURN(RegexSearcher searcher, RegexSearcher::Of(pattern.as_string(), flags,
                                                             text.as_string(), Need::kExistence));
  ASSIGN_OR_RETURN(const bool matches, searcher.Matches());
  return Datum::Bool(matches);
}

SqlStatus RefuseGlobal(const Datum& flags, std::string_view function) {
  if (!HasFlag(flags, 'g')) return {};
  return errors::InvalidParameterValue(
      StrCat(function, "() does not support the \"global\" option"));
}

SqlStatus CheckParameter(int64_t value, int64_t least, std::string_view name) {
  if (value >= least) return {};
  return errors::InvalidParameterValue(
      StrCat("invalid value for parameter \"", name, "\": ", value));
}

// The byte where the search begins.
SqlResult<size_t> StartOf(std::string_view text, const RegexSearch& search) {
  RETURN_IF_ERROR(CheckParameter(search.start, 1, "start"));
  RETURN_IF_ERROR(CheckParameter(search.number, 0, "n"));
  const auto characters = static_cast<size_t>(search.start) - 1;
  const size_t bytes = utf8::PrefixBytes(text, characters);
  const bool beyond = bytes == text.size() && utf8::CountCharacters(text) < characters;
  return beyond ? text.size() + 1 : bytes;
}

// The match of that number, or one of its groups.
SqlResult<std::optional<std::string_view>> FindPart(const Datum& text, const Datum& pattern,
                                                    const RegexSearch& search,
                                                    std::string_view function) {
  RETURN_IF_ERROR(CheckParameter(search.number, 1, "n"));
  RETURN_IF_ERROR(CheckParameter(search.group, 0, "subexpr"));
  RETURN_IF_ERROR(RefuseGlobal(search.flags, function));
  ASSIGN_OR_RETURN(
      RegexSearcher searcher,
      RegexSearcher::Of(pattern.as_string(), search.flags.as_string(), text.as_string(),
                        search.group > 0 ? Need::kGroups : Need::kExtent));
  const std::string_view v = text.as_string();
  ASSIGN_OR_RETURN(size_t from, StartOf(v, search));
  ASSIGN_OR_RETURN(std::optional<Match> match, searcher.FindFrom(from));
  for (int64_t number = 1; match.has_value() && number < search.number; ++number) {
    from = searcher.After(*match);
    ASSIGN_OR_RETURN(match, searcher.FindFrom(from));
  }
  if (!match.has_value()) return std::nullopt;
  // Without parentheses, the whole match counts as the first group.
  const bool is_whole =
      search.group == 1 && match->groups.size() == 1 && !old_regex::RulesScope::is_open();
  const size_t group = is_whole ? 0 : static_cast<size_t>(search.group);
  if (group >= match->groups.size()) return std::nullopt;
  if (match->groups[group].data() == nullptr) return std::nullopt;
  return match->groups[group];
}

}  // namespace

SqlResult<Datum> RegexMatches(const Datum& text, const Datum& pattern) {
  return Test(text, pattern, "");
}
SqlResult<Datum> RegexMatchesI(const Datum& text, const Datum& pattern) {
  return Test(text, pattern, "i");
}

SqlResult<Datum> RegexReplace(const Datum& text, const Datum& pattern, const Datum& replacement,
                              const Datum& flags) {
  return RegexReplaceFrom(text, pattern, replacement,
                          {.start = 1, .number = HasFlag(flags, 'g') ? 0 : 1, .flags = flags});
}

SqlResult<Datum> RegexReplaceFrom(const Datum& text, const Datum& pattern, const Datum& replacement,
                                  const RegexSearch& search) {
  ASSIGN_OR_RETURN(RegexSearcher searcher,
                   RegexSearcher::Of(pattern.as_string(), search.flags.as_string(),
                                     text.as_string(), NeedOf(replacement.as_string())));
  const std::string_view v = text.as_string();
  std::string out;
  size_t copied = 0;
  ASSIGN_OR_RETURN(size_t from, StartOf(v, search));
  for (int64_t number = 1;; ++number) {
    ASSIGN_OR_RETURN(const std::optional<Match> match, searcher.FindFrom(from));
    if (!match.has_value()) break;
    from = searcher.After(*match);
    if (search.number != 0 && number != search.number) continue;
    out.append(v.substr(copied, match->begin - copied));
    AppendReplacement(replacement.as_string(), *match, &out);
    copied = match->end;
    if (search.number != 0) break;
  }
  out.append(v.substr(copied));
  return Datum::String(out);
}

SqlResult<Datum> RegexCount(const Datum& text, const Datum& pattern, const RegexSearch& search) {
  RETURN_IF_ERROR(RefuseGlobal(search.flags, "regexp_count"));
  ASSIGN_OR_RETURN(RegexSearcher searcher,
                   RegexSearcher::Of(pattern.as_string(), search.flags.as_string(),
                                     text.as_string(), Need::kExtent));
  const std::string_view v = text.as_string();
  ASSIGN_OR_RETURN(size_t from, StartOf(v, search));
  int64_t count = 0;
  for (;;) {
    ASSIGN_OR_RETURN(const std::optional<Match> match, searcher.FindFrom(from));
    if (!match.has_value()) break;
    ++count;
    from = searcher.After(*match);
  }
  return Datum::Int(count);
}

SqlResult<Datum> RegexInstr(const Datum& text, const Datum& pattern, const RegexSearch& search,
                            bool behind) {
  ASSIGN_OR_RETURN(const auto part, FindPart(text, pattern, search, "regexp_instr"));
  if (!part.has_value()) return Datum::Int(0);
  const std::string_view v = text.as_string();
  const auto at = static_cast<size_t>(part->data() - v.data()) + (behind ? part->size() : 0);
  return Datum::Int(static_cast<int64_t>(utf8::CountCharacters(v.substr(0, at))) + 1);
}

SqlResult<Datum> RegexSubstr(const Datum& text, const Datum& pattern, const RegexSearch& search) {
  ASSIGN_OR_RETURN(const auto part, FindPart(text, pattern, search, "regexp_substr"));
  return part.has_value() ? PieceDatum(*part) : Datum();
}

SqlResult<Datum> RegexLike(const Datum& text, const Datum& pattern, const Datum& flags) {
  RETURN_IF_ERROR(RefuseGlobal(flags, "regexp_like"));
  return Test(text, pattern, flags.as_string());
}

SqlResult<Datum> RegexMatch(const Datum& text, const Datum& pattern, const Datum& flags) {
  if (HasFlag(flags, 'g')) {
    return errors::InvalidParameterValue("regexp_match() does not support the \"global\" option")
        .WithHint("Use the regexp_matches function instead.");
  }
  ASSIGN_OR_RETURN(RegexSearcher searcher, RegexSearcher::Of(pattern.as_string(), flags.as_string(),
                                                             text.as_string(), Need::kGroups));
  ASSIGN_OR_RETURN(const std::optional<Match> match, searcher.FindFrom(0));
  return match.has_value() ? GroupsDatum(*match) : Datum();
}

SqlResult<std::vector<Datum>> RegexMatchAll(const Datum& text, const Datum& pattern,
                                            const Datum& flags) {
  ASSIGN_OR_RETURN(RegexSearcher searcher, RegexSearcher::Of(pattern.as_string(), flags.as_string(),
                                                             text.as_string(), Need::kGroups));
  std::vector<Datum> rows;
  size_t from = 0;
  for (;;) {
    ASSIGN_OR_RETURN(const std::optional<Match> match, searcher.FindFrom(from));
    if (!match.has_value()) break;
    rows.push_back(GroupsDatum(*match));
    if (!HasFlag(flags, 'g')) break;
    from = searcher.After(*match);
  }
  return rows;
}

SqlResult<Datum> RegexSubstring(const Datum& text, const Datum& pattern) {
  ASSIGN_OR_RETURN(RegexSearcher searcher,
                   RegexSearcher::Of(pattern.as_string(), "", text.as_string(), Need::kGroups));
  ASSIGN_OR_RETURN(const std::optional<Match> match, searcher.FindFrom(0));
  if (!match.has_value()) return Datum();
  return PieceDatum(match->groups[match->groups.size() > 1 ? 1 : 0]);
}

SqlResult<Datum> RegexSplit(const Datum& text, const Datum& pattern, const Datum& flags) {
  if (HasFlag(flags, 'g')) {
    return errors::InvalidParameterValue(
        "regexp_split_to_array() does not support the \"global\" option");
  }
  ASSIGN_OR_RETURN(RegexSearcher searcher, RegexSearcher::Of(pattern.as_string(), flags.as_string(),
                                                             text.as_string(), Need::kExtent));
  const std::string_view v = text.as_string();
  std::vector<Datum> parts;
  size_t copied = 0;
  size_t from = 0;
  for (;;) {
    ASSIGN_OR_RETURN(const std::optional<Match> match, searcher.FindFrom(from));
    if (!match.has_value()) break;
    from = searcher.After(*match);
    // Empty matches at the ends, or right behind the last match, split nothing.
    if (match->begin == match->end && (match->begin >= v.size() || match->begin == copied))
      continue;
    parts.push_back(Datum::String(v.substr(copied, match->begin - copied)));
    copied = match->end;
  }
  parts.push_back(Datum::String(v.substr(copied)));
  return Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(parts)));
}

}  // namespace steno::sql::kernels
