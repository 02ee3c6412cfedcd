// The locale of a database: its names, as pg_database shows them, and their meaning (ADR 47). Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sql/types/sql_error.h"
#include "sql/types/text_rules.h"

namespace steno::sql {

struct DatabaseLocale {
  char provider = 'c';  // as pg_database.datlocprovider: libc, 'i'cu or 'b'uiltin
  std::string collate = "C.UTF-8";
  std::string ctype = "C.UTF-8";
  std::string locale = {};  // of ICU or the built-in provider
  TextRules rules = {};

  friend bool operator==(const DatabaseLocale&, const DatabaseLocale&) = default;
};

// The options of CREATE DATABASE.
struct LocaleOptions {
  std::optional<std::string> provider;
  std::optional<std::string> locale;
  std::optional<std::string> collate;
  std::optional<std::string> ctype;
  std::optional<std::string> icu_locale;
  std::optional<std::string> builtin_locale;

  friend bool operator==(const LocaleOptions&, const LocaleOptions&) = default;
};

// Returns `base` with the options applied. A `locale` such as de-DE, which libc does not write so,
// chooses ICU unless they name a provider.
SqlResult<DatabaseLocale> ChooseLocale(const LocaleOptions& options, DatabaseLocale base);

// 22023 if a copy of a template, with its indexes, cannot have the locale `chosen`.
SqlStatus CheckLocaleOfCopy(const DatabaseLocale& chosen, const DatabaseLocale& of_template);

}  // namespace steno::sql
