// What pg_settings, and through it docs/reference.md, says about a setting. Pure.
#pragma once

#include <string_view>

#include "sql/settings/settings_table.h"

namespace steno::sql {

struct SettingDescription {
  std::string_view category;
  std::string_view text;
};

// Both fields are empty for the settings that PostgreSQL's manual describes.
SettingDescription DescribeSetting(const SettingDefinition& setting);

}  // namespace steno::sql
