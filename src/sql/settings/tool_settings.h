// The settings of a session that one of Steno's own tools opens: the console, and every command
// that sends SQL of its own. Tools often run as root in a database whose owner has chosen its
// settings, so they replace those that decide whether a statement works and what it means.
//
// Clients include this header too. The names must also be valid in PostgreSQL, where any name with
// a dot is.
#pragma once

#include <string_view>

namespace steno::sql {

struct ToolSetting {
  std::string_view name;
  std::string_view value;
};

inline constexpr ToolSetting kToolSettings[] = {
    {"statement_timeout", "0"},
    {"lock_timeout", "0"},
    {"idle_in_transaction_session_timeout", "0"},
    {"idle_session_timeout", "0"},
    {"default_transaction_read_only", "off"},
    {"client_min_messages", "notice"},
    {"row_security", "on"},
    {"standard_conforming_strings", "on"},
    {"quote_all_identifiers", "off"},
    {"exit_on_error", "off"},
    {"DateStyle", "ISO,MDY"},
    {"IntervalStyle", "postgres"},
    {"extra_float_digits", "1"},
    {"bytea_output", "hex"},
    {"steno.max_staleness", "0"},
    {"steno.fence", ""},
};

// PostgreSQL before 17 refuses this name.
inline constexpr ToolSetting kNoTransactionTimeout = {"transaction_timeout", "0"};
// PostgreSQL's releases from before August 2024 refuse this name.
inline constexpr ToolSetting kAllRelationKinds = {"restrict_nonsystem_relation_kind", ""};

// With an empty path, only built-in functions, operators, types and relations have bare names.
// Relations of the built-in schema steno must be written as pg_steno.NAME.
inline constexpr ToolSetting kBuiltInNamesOnly = {"search_path", ""};

// A superuser does not lend its privileges to the code of other roles: their functions run as their
// owners, and COPY FROM and the validation of constraints as the table's owner. It can be set only
// at the start of a session, so that this code cannot turn it off.
inline constexpr ToolSetting kRunAsOwner = {"steno.run_as_owner", "on"};

}  // namespace steno::sql
