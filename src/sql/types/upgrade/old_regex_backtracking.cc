#include "sql/types/upgrade/old_regex_backtracking.h"

// Steps of one search.
#define BOOST_REGEX_MAX_STATE_COUNT 10'000'000

#include <stdexcept>
#include <vector>

#include <boost/regex/icu.hpp>

#include "sql/types/errors.h"

namespace steno::sql::old_regex {
namespace {

// PostgreSQL's words for what is wrong.
std::string Explain(const boost::regex_error& error) {
  using namespace boost::regex_constants;  // NOLINT: only names of errors
  switch (error.code()) {
    case error_paren:
    case error_perl_extension:
      return "parentheses () not balanced";
    case error_brack:
      return "brackets [] not balanced";
    case error_brace:
    case error_badbrace:
      return "invalid repetition count(s)";
    case error_badrepeat:
      return "quantifier operand invalid";
    case error_range:
      return "invalid character range";
    case error_ctype:
      return "invalid character class";
    case error_backref:
      return "invalid backreference number";
    case error_escape:
      return "invalid escape \\ sequence";
    default:
      return "regular expression is too complex";
  }
}

class BoostRegex final : public BacktrackingRegex {
 public:
  BoostRegex(const boost::u32regex& regex, boost::match_flag_type flags)
      : regex_(regex), flags_(flags) {}

  SqlResult<std::vector<std::string_view>> Find(std::string_view text, size_t from) const override {
    const char* const begin = text.data();
    const char* const end = begin + text.size();
    boost::match_results<const char*> match;
    std::vector<std::string_view> groups;
    try {
      if (!boost::u32regex_search(begin + from, end, match, regex_, flags_, begin)) return groups;
    } catch (const std::runtime_error&) {
      return errors::InvalidRegex("regular expression is too complex");
    }
    for (const auto& group : match) {
      groups.push_back(group.matched ? std::string_view(group.first, group.second)
                                     : std::string_view());
    }
    return groups;
  }

 private:
  const boost::u32regex regex_;
  const boost::match_flag_type flags_;
};

}  // namespace

SqlResult<std::unique_ptr<const BacktrackingRegex>> BacktrackingRegex::Compile(
    const std::string& pattern, const Options& options) {
  boost::u32regex::flag_type syntax = boost::u32regex::perl;
  if (options.ignore_case) syntax |= boost::u32regex::icase;
  // match_perl makes a back reference fail if its group has not matched.
  boost::match_flag_type flags = boost::match_perl;
  if (options.longest) flags |= boost::match_posix;
  if (options.newline_stops_dot) flags |= boost::match_not_dot_newline;
  if (!options.line_anchors) flags |= boost::match_single_line;
  // Boost reads one character beyond a pattern that ends in an open range, such as `[a-z`.
  using Decoder = boost::u8_to_u32_iterator<std::string::const_iterator, UChar32>;
  std::vector<UChar32> terminated(Decoder(pattern.begin(), pattern.begin(), pattern.end()),
                                  Decoder(pattern.end(), pattern.begin(), pattern.end()));
  terminated.push_back(0);
  try {
    const boost::u32regex regex(terminated.data(), terminated.size() - 1, syntax);
    return std::make_unique<const BoostRegex>(regex, flags);
  } catch (const boost::regex_error& error) {
    return errors::InvalidRegex(Explain(error));
  }
}

}  // namespace steno::sql::old_regex
