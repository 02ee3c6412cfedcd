// Corrections of what releases before 0.5 stored in records whose layout is still current. The
// decoders apply them, so they also reach old row versions and backups. Pure.
#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace steno::sql {

// SET "Search_Path" of a routine was stored in that case, and its schemas without quotes.
std::pair<std::string, std::string> UpgradeRoutineSetting(std::string name, std::string value);

// Whether the stored name of a role's or database's setting must be ignored. Release 0.3 let any
// role store a name with a dot, so an audit setting in that form may not be a superuser's.
bool IsUntrustedAuditSetting(std::string_view stored_name);

}  // namespace steno::sql
