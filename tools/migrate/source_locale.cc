#include "migrate/source_locale.h"

#include <fmt/format.h>

#include "base/status_macros.h"

namespace steno::migrate {

absl::StatusOr<std::string> LocaleClauseOf(Database& database) {
  // The columns depend on the version. Steno stores UTF-8, whatever the source's encoding is.
  return database.Value(R"(
      SELECT format('LC_COLLATE %L LC_CTYPE %L LOCALE_PROVIDER ',
                    regexp_replace(j ->> 'datcollate', '[.][^@]*', '.UTF-8'),
                    regexp_replace(j ->> 'datctype', '[.][^@]*', '.UTF-8')) ||
             CASE j ->> 'datlocprovider'
               WHEN 'i' THEN format('icu ICU_LOCALE %L',
                                    coalesce(j ->> 'datlocale', j ->> 'daticulocale'))
               WHEN 'b' THEN format('builtin BUILTIN_LOCALE %L', j ->> 'datlocale')
               ELSE 'libc' END ||
             coalesce(' ICU_RULES ' || quote_literal(j ->> 'daticurules'), '')
        FROM (SELECT to_jsonb(d) AS j FROM pg_catalog.pg_database d
               WHERE datname = current_database()) own)");
}

absl::StatusOr<std::vector<Finding>> CopyLocale(Database& source, Database& target,
                                                bool only_tries) {
  ASSIGN_OR_RETURN(const std::string wanted, LocaleClauseOf(source));
  ASSIGN_OR_RETURN(const std::string present, LocaleClauseOf(target));
  if (wanted == present) return std::vector<Finding>();
  ASSIGN_OR_RETURN(const Rows names,
                   target.Select("SELECT current_database(), quote_ident(current_database())"));
  // Steno changes the locale only of a database that nobody is connected to.
  absl::Status changed = target.SwitchTo(names[0][0] == "postgres" ? "defaultdb" : "postgres");
  if (changed.ok()) {
    changed = target.Run(fmt::format("BEGIN; ALTER DATABASE {} {}; {}", names[0][1], wanted,
                                     only_tries ? "ROLLBACK" : "COMMIT"));
    RETURN_IF_ERROR(target.SwitchTo(names[0][0]));
  }
  if (absl::IsAborted(changed)) return changed;
  if (!changed.ok()) {
    return std::vector<Finding>{
        {"the default collation, " + wanted, std::string(changed.message())}};
  }
  fmt::print("Database {} {} the source's default collation: {}.\n", names[0][1],
             only_tries ? "will get" : "now has", wanted);
  return std::vector<Finding>();
}

}  // namespace steno::migrate
