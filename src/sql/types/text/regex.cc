#include "sql/types/text/regex.h"

#include <algorithm>
#include <memory>

#include "base/utf8.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/text/regex_cache.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

using CompiledRegex = std::shared_ptr<const regex::Regex>;

SqlError FromRegexError(const regex::Error& error) {
  if (error.kind == regex::Error::Kind::kUnsupported) {
    return errors::FeatureNotSupported(StrCat("regular expression: ", error.message));
  }
  if (error.kind != regex::Error::Kind::kWordEscape) return errors::InvalidRegex(error.message);
  return errors::InvalidRegex(error.message)
      .WithHint(R"(Write \y or \Y to test for a word boundary, [\b] for a backspace, )"
                R"(and \\ for a backslash.)");
}

bool NeedsUnicodeClasses(std::string_view pattern, std::string_view text) {
  const bool may_have_classes =
      pattern.find('\\') != std::string_view::npos || pattern.find("[:") != std::string_view::npos;
  const auto is_beyond_ascii = [](char c) { return static_cast<unsigned char>(c) >= 0x80; };
  return may_have_classes && std::ranges::any_of(text, is_beyond_ascii);
}

SqlResult<CompiledRegex> CachedRegex(std::string_view pattern, std::string_view flags, bool unicode,
                                     regex::Need need) {
  thread_local RegexCache<CompiledRegex> cache;
  const bool is_c = RegexCollationScope::is_c();
  const auto alphabet = unicode && !is_c ? regex::Alphabet::kUnicode : regex::Alphabet::kAscii;
  const auto compile = [&]() -> SqlResult<CompiledRegex> {
    ASSIGN_OR_RETURN(regex::Options options, RegexOptionsOf(flags, alphabet));
    options.only_ascii_has_case = is_c;
    auto compiled = regex::Regex::Compile(pattern, options, need);
    if (!compiled.has_value()) return FromRegexError(compiled.error());
    return *std::move(compiled);
  };
  const char rules = is_c ? 'c' : (unicode ? 'u' : 'a');
  return cache.Get(StrCat(rules, static_cast<char>(need), flags, '\0', pattern), compile);
}

}  // namespace

SqlResult<regex::Options> RegexOptionsOf(std::string_view flags, regex::Alphabet alphabet) {
  regex::Options options{.alphabet = alphabet};
  for (; !flags.empty(); flags.remove_prefix(1)) {
    if (flags[0] == 'g' || options.Set(flags[0])) continue;
    if (flags[0] == 'b' || flags[0] == 'e') return FromRegexError(regex::kOtherSyntax);
    return errors::InvalidParameterValue(
        StrCat("invalid regular expression option: \"", utf8::FirstCharacter(flags), "\""));
  }
  return options;
}

SqlResult<RegexSearcher> RegexSearcher::Of(std::string_view pattern, std::string_view flags,
                                           std::string_view text, regex::Need need) {
  const bool unicode = NeedsUnicodeClasses(pattern, text);
  RegexSearcher searcher(text.data() == nullptr ? "" : text);
  if (old_regex::RulesScope::is_open()) {
    ASSIGN_OR_RETURN(searcher.old_, old_regex::Compile(pattern, flags, unicode));
  } else {
    ASSIGN_OR_RETURN(CompiledRegex compiled, CachedRegex(pattern, flags, unicode, need));
    searcher.search_.emplace(std::move(compiled), searcher.text_);
  }
  return searcher;
}

SqlResult<bool> RegexSearcher::Matches() {
  if (!search_.has_value()) return old_regex::Matches(*old_, text_);
  const Result<bool, regex::Error> matches = search_->Matches();
  if (!matches.has_value()) return FromRegexError(matches.error());
  return *matches;
}

SqlResult<std::optional<RegexSearcher::Match>> RegexSearcher::FindFrom(size_t from) {
  if (from > text_.size()) return std::nullopt;
  PollCancel(64);
  Match match;
  if (search_.has_value()) {
    Result<regex::Groups, regex::Error> found = search_->Find(from);
    if (!found.has_value()) return FromRegexError(found.error());
    match.groups = *std::move(found);
  } else {
    ASSIGN_OR_RETURN(match.groups, old_regex::Find(*old_, text_, from));
  }
  if (match.groups.empty()) return std::nullopt;
  match.begin = static_cast<size_t>(match.groups[0].data() - text_.data());
  match.end = match.begin + match.groups[0].size();
  return match;
}

size_t RegexSearcher::After(const Match& match) const {
  if (match.end > match.begin) return match.end;
  return match.end < text_.size() ? match.end + utf8::PrefixBytes(text_.substr(match.end), 1)
                                  : text_.size() + 1;
}

}  // namespace steno::sql
