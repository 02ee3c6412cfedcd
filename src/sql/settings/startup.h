// The settings that a client sends when it connects.
#pragma once

#include <map>
#include <string>

#include "sql/settings/settings.h"

namespace steno::sql {

// Applies the startup parameters, and the settings within `options`.
SqlStatus ApplyStartupParameters(const std::map<std::string, std::string>& parameters,
                                 Settings* settings);

}  // namespace steno::sql
