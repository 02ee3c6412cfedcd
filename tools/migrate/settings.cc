#include "migrate/settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "base/status_macros.h"

namespace steno::migrate {
namespace {

// These decide how values are read and printed, and what names mean.
constexpr std::string_view kSettingsOfResults[] = {"search_path",
                                                   "TimeZone",
                                                   "DateStyle",
                                                   "IntervalStyle",
                                                   "extra_float_digits",
                                                   "bytea_output",
                                                   "default_text_search_config"};
constexpr std::string_view kSettingsOfLocale[] = {"lc_monetary", "lc_numeric", "lc_time"};
constexpr std::string_view kSettingsOfSyntax[] = {"array_nulls", "standard_conforming_strings",
                                                  "timezone_abbreviations",
                                                  "transform_null_equals"};

// A role or "", whether it applies to this database only, a name and a value. The level of the
// database is planned with its access, and the read-only default belongs to the seal.
constexpr char kStoredSettings[] = R"(
    SELECT coalesce(rolname::text, ''), setdatabase <> 0, name, substr(setting, length(name) + 2)
      FROM (SELECT setrole, setdatabase, setting, split_part(setting, '=', 1) AS name
              FROM pg_db_role_setting, unnest(setconfig) setting) s
      LEFT JOIN pg_roles r ON r.oid = setrole
     WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
       AND name !~ '(tablespaces?|preload_libraries|^lc_messages)$' AND (setrole <> 0 OR
           name NOT IN ('default_transaction_isolation', 'default_transaction_read_only'))
     ORDER BY setrole <> 0, setdatabase <> 0, 1, 3)";

std::string InDoubleQuotes(const std::string& name) {
  return '"' + absl::StrReplaceAll(name, {{"\"", "\"\""}}) + '"';
}

// Returns the name, value, origin and built-in default of each setting in an ordinary session. In
// the command's own sessions, even RESET gives the settings of tools.
absl::StatusOr<Rows> ReadSessionSettings(Database& source, const std::string& url) {
  // libpq would send these, and they would hide the server's values.
  unsetenv("PGTZ");
  unsetenv("PGDATESTYLE");
  shell::ConnectionOptions options;
  options.url = source.ConnectionString(url, /*with_password=*/true);
  options.program = "steno migrate";
  shell::Connection client(shell::Connection::Use::kUser);
  const std::string error = client.Open(options);
  if (!error.empty()) return absl::UnavailableError(error);
  const shell::Result result(
      PQexec(client.raw(), "SELECT name, setting, source, boot_val FROM pg_catalog.pg_settings"));
  if (PQresultStatus(result.get()) != PGRES_TUPLES_OK) {
    return absl::UnavailableError(PQerrorMessage(client.raw()));
  }
  Rows rows;
  const shell::Table table = shell::TableOf(result.get());
  for (const auto& values : table.rows) {
    auto& row = rows.emplace_back();
    for (const auto& value : values) row.push_back(value.value_or(""));
  }
  return rows;
}

class SettingsPlanner {
 public:
  // Both outlive it.
  SettingsPlanner(Database* source, Database* target) : source_(*source), target_(*target) {}

  absl::StatusOr<SettingsPlan> Run(const std::string& url) {
    ASSIGN_OR_RETURN(database_, target_.Value("SELECT quote_ident(current_database())"));
    ASSIGN_OR_RETURN(const auto existing_roles, target_.Column("SELECT rolname FROM pg_roles"));
    ASSIGN_OR_RETURN(const Rows own, target_.Select(kStoredSettings));
    for (const auto& row : own) {
      if (row[0].empty() && row[1] == "t") chosen_.insert(absl::AsciiStrToLower(row[2]));
    }
    ASSIGN_OR_RETURN(const Rows stored, source_.Select(kStoredSettings));
    ASSIGN_OR_RETURN(const Rows session, ReadSessionSettings(source_, url));
    for (const auto& row : session) {
      const auto replaces = [&](const auto& one) { return one[0].empty() && one[2] == row[0]; };
      if (std::ranges::none_of(stored, replaces)) RETURN_IF_ERROR(AddOfServer(row));
    }
    for (const auto& row : stored) {
      if (row[0].empty()) {
        AddOfDatabase(row[2], row[3]);
        continue;
      }
      // A role that Steno has already must not change in its other databases.
      const bool only_here = row[1] == "t" || std::ranges::count(existing_roles, row[0]) > 0;
      Add("ROLE " + InDoubleQuotes(row[0]) + (only_here ? " IN DATABASE " + database_ : ""), row[2],
          row[3]);
    }
    return std::move(plan_);
  }

 private:
  // `row` is one of ReadSessionSettings.
  absl::Status AddOfServer(const std::vector<std::string>& row) {
    const std::string& name = row[0];
    const auto is_in = [&](const auto& list) { return std::ranges::count(list, name) > 0; };
    const bool matters =
        is_in(kSettingsOfResults) || is_in(kSettingsOfLocale) || is_in(kSettingsOfSyntax);
    if (!matters || chosen_.contains(absl::AsciiStrToLower(name))) return absl::OkStatus();
    std::string value = row[1];
    if (row[2] == "user" || row[2] == "database user" || row[2] == "client") {
      const auto configured = source_.Column(
          "SELECT setting FROM pg_file_settings WHERE applied AND lower(name) = lower(" +
          source_.Literal(name) + ")");
      if (absl::IsPermissionDenied(configured.status())) {
        plan_.unknown.push_back(
            {"the server's " + name + " is hidden by that of the role or the URL",
             "Set it for the database, at the source or in Steno"});
        return absl::OkStatus();
      }
      RETURN_IF_ERROR(configured.status());
      value = configured->empty() ? row[3] : configured->back();
    }
    // Steno's defaults of these two are not PostgreSQL's.
    const bool has_other_default = name == "TimeZone" || name == "default_text_search_config";
    if (has_other_default || (row[2] != "default" && value != row[3])) AddOfDatabase(name, value);
    return absl::OkStatus();
  }

  void AddOfDatabase(const std::string& name, const std::string& value) {
    if (!chosen_.contains(absl::AsciiStrToLower(name))) Add("DATABASE " + database_, name, value);
  }

  void Add(const std::string& whose, const std::string& name, const std::string& value) {
    const bool is_of_locale = std::ranges::count(kSettingsOfLocale, name) > 0;
    auto& statements = is_of_locale ? plan_.locale_statements : plan_.statements;
    // ALTER would take a literal for the name of one schema, and the list is not safe to paste.
    statements.push_back(
        name == "search_path"
            ? fmt::format("SELECT pg_catalog.set_config('search_path', {}, true); ALTER {} SET "
                          "search_path FROM CURRENT; SET LOCAL search_path = ''",
                          target_.Literal(value), whose)
            : fmt::format("ALTER {} SET {} = {}", whose, InDoubleQuotes(name),
                          target_.Literal(value)));
  }

  Database& source_;
  Database& target_;
  std::string database_;          // the target's name, quoted
  std::set<std::string> chosen_;  // what the target database sets already, in lower case
  SettingsPlan plan_;
};

}  // namespace

absl::StatusOr<SettingsPlan> PlanSessionSettings(Database& source, const std::string& url,
                                                 Database& target) {
  return SettingsPlanner(&source, &target).Run(url);
}

absl::StatusOr<Rows> ReadClientSettings(Database& source, const std::string& url) {
  ASSIGN_OR_RETURN(Rows rows, ReadSessionSettings(source, url));
  std::erase_if(
      rows, [](const auto& row) { return std::ranges::count(kSettingsOfResults, row[0]) == 0; });
  return rows;
}

}  // namespace steno::migrate
