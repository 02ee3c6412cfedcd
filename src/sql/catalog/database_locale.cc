#include "sql/catalog/database_locale.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "base/status_macros.h"
#include "sql/types/errors.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/collation_names.h"

namespace steno::sql {
namespace {

bool IsKnownLanguage(std::string_view name) {
  const std::string language(name.substr(0, name.find_first_of("_-.@")));
  return std::ranges::count(IcuLocales(), absl::AsciiStrToLower(language)) > 0;
}

bool IsIcuName(std::string_view name) {
  const bool has_form_of_libc = name.find_first_of("_.") != std::string_view::npos &&
                                name.find('=') == std::string_view::npos;
  return !has_form_of_libc && IsKnownLanguage(name);
}

// Reads language_TERRITORY.codeset@modifier. Nodes must agree, so their C libraries are not asked:
// the order is that of ICU for the language.
SqlResult<TextRules> RulesOfLibcLocale(const std::string& name) {
  if (name == "C" || name == "POSIX") return TextRules{.letters = kCCollation};
  const size_t at = std::min(name.find('@'), name.size());
  const size_t dot = std::min(name.find('.'), at);
  std::string language = name.substr(0, dot);
  if (language != "C" && !IsKnownLanguage(language)) {
    return errors::Make(sqlstate::kWrongObjectType,
                        fmt::format("invalid locale name: \"{}\"", name));
  }
  const std::string codeset = absl::AsciiStrToLower(name.substr(dot, at - dot));
  if (!codeset.empty() && codeset != ".utf-8" && codeset != ".utf8") {
    return errors::InvalidParameterValue(
        fmt::format("encoding \"UTF8\" does not match locale \"{}\"", name));
  }
  if (language == "C") return TextRules();
  if (name.ends_with("@latin") || name.ends_with("@cyrillic"))
    language =
        absl::StrReplaceAll(language, {{"_", name.ends_with("@latin") ? "_Latn_" : "_Cyrl_"}});
  ASSIGN_OR_RETURN(const Collation order, IcuCollation(language, /*deterministic=*/true));
  // libc maps one letter to one, as the default does. Only the dotless i needs the language.
  const bool has_dotless_i = language.starts_with("tr") || language.starts_with("az");
  return TextRules{order, has_dotless_i ? order : Collation::kDefault};
}

SqlResult<TextRules> RulesOfLocale(const DatabaseLocale& names) {
  ASSIGN_OR_RETURN(const TextRules of_collate, RulesOfLibcLocale(names.collate));
  ASSIGN_OR_RETURN(const TextRules of_ctype, RulesOfLibcLocale(names.ctype));
  if (names.provider == 'c') return TextRules{of_collate.order, of_ctype.letters};
  if (names.locale.empty()) {
    return errors::InvalidParameterValue(fmt::format("LOCALE or {}_LOCALE must be specified",
                                                     names.provider == 'i' ? "ICU" : "BUILTIN"));
  }
  if (names.provider == 'i') {
    const std::string without_codeset = names.locale.substr(0, names.locale.find('.'));
    ASSIGN_OR_RETURN(const Collation rules, IcuCollation(without_codeset, /*deterministic=*/true));
    return TextRules{rules, rules};
  }
  if (names.locale == "C") return TextRules{.letters = kCCollation};
  if (names.locale == "C.UTF-8" || names.locale == "C.UTF8") return TextRules();
  if (names.locale == "PG_UNICODE_FAST") return TextRules{.letters = CollationOfLocale(0)};
  return errors::Make(sqlstate::kWrongObjectType,
                      fmt::format("invalid locale name \"{}\" for builtin provider", names.locale));
}

constexpr std::pair<char, std::string_view> kLocaleProviders[] = {
    {'c', "libc"}, {'i', "icu"}, {'b', "builtin"}};

std::string_view NameOfProvider(char provider) {
  return std::ranges::find(kLocaleProviders, provider, &std::pair<char, std::string_view>::first)
      ->second;
}

SqlResult<char> ChooseProvider(const LocaleOptions& options, char inherited) {
  if (!options.provider.has_value())
    return options.locale.has_value() && IsIcuName(*options.locale) ? 'i' : inherited;
  for (const auto& [letter, name] : kLocaleProviders) {
    if (name == absl::AsciiStrToLower(*options.provider)) return letter;
  }
  return errors::Make("42P17", "unrecognized locale provider: " + *options.provider);
}

}  // namespace

SqlResult<DatabaseLocale> ChooseLocale(const LocaleOptions& options, DatabaseLocale base) {
  ASSIGN_OR_RETURN(const char provider, ChooseProvider(options, base.provider));
  if (options.icu_locale.has_value() && provider != 'i')
    return errors::Make("42P17", "ICU locale cannot be specified unless locale provider is ICU");
  if (options.builtin_locale.has_value() && provider != 'b') {
    return errors::Make("42P17",
                        "BUILTIN_LOCALE cannot be specified unless locale provider is builtin");
  }
  if (std::exchange(base.provider, provider) != provider) base.locale.clear();
  if (options.locale.has_value()) {
    const std::string& name = *options.locale;
    if (provider != 'c') base.locale = name;
    // PostgreSQL would not restore a dump whose LC_COLLATE only another provider knows.
    const bool is_of_libc = provider == 'c' || (!IsIcuName(name) && name != "PG_UNICODE_FAST");
    if (is_of_libc) base.collate = base.ctype = name;
  }
  base.collate = options.collate.value_or(base.collate);
  base.ctype = options.ctype.value_or(base.ctype);
  base.locale = options.icu_locale.value_or(options.builtin_locale.value_or(base.locale));
  ASSIGN_OR_RETURN(base.rules, RulesOfLocale(base));
  return base;
}

SqlStatus CheckLocaleOfCopy(const DatabaseLocale& chosen, const DatabaseLocale& of_template) {
  const auto refuse = [](std::string_view what, std::string_view one, std::string_view other) {
    const std::string_view verb =
        what == "locale provider" ? "does not match" : "is incompatible with the";
    return errors::InvalidParameterValue(
               fmt::format("new {0} ({1}) {2} {0} of the template database ({3})", what, one, verb,
                           other))
        .WithHint(fmt::format(
            "Use the same {} as in the template database, or use template0 as template.", what));
  };
  // Unlike PostgreSQL, it takes en_US.utf8 for en_US.UTF-8.
  const auto differ = [](const std::string& a, const std::string& b) {
    const SqlResult<TextRules> x = RulesOfLibcLocale(a);
    const SqlResult<TextRules> y = RulesOfLibcLocale(b);
    return !x.has_value() || !y.has_value() || *x != *y;
  };
  if (differ(chosen.collate, of_template.collate))
    return refuse("collation", chosen.collate, of_template.collate);
  if (differ(chosen.ctype, of_template.ctype))
    return refuse("LC_CTYPE", chosen.ctype, of_template.ctype);
  if (chosen.provider != of_template.provider) {
    return refuse("locale provider", NameOfProvider(chosen.provider),
                  NameOfProvider(of_template.provider));
  }
  if (chosen.rules == of_template.rules) return {};
  return refuse(chosen.provider == 'i' ? "ICU locale" : "locale", chosen.locale,
                of_template.locale);
}

}  // namespace steno::sql
