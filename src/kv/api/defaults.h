// steno.defaults: one name for the settings in which Steno's defaults differ from PostgreSQL's.
//
// It is never stored. Setting it stores those settings, so SHOW and dumps tell what holds, and a
// later release cannot change what a cluster has chosen.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "kv/api/cluster_settings.h"

namespace steno::kv {

inline constexpr std::string_view kDefaultsName = "steno.defaults";

struct NamedDefault {
  const ClusterSetting* setting;
  int64_t of_postgres;

  int64_t Value(bool postgres) const { return postgres ? of_postgres : setting->default_value; }
};
inline constexpr std::array kNamedDefaults = {NamedDefault{&kDefaultIsolation, kReadCommittedLevel},
                                              NamedDefault{&kPostgresVersion, 18}};

// Returns the value as SQL writes it, without a unit.
inline std::string SettingText(const ClusterSetting& setting, int64_t value) {
  const bool is_word = value >= 0 && value < std::ssize(setting.words);
  return is_word ? std::string(setting.words[static_cast<size_t>(value)]) : std::to_string(value);
}
inline std::string SettingText(const ClusterSetting& setting, const ClusterSettings& values) {
  return setting.is_text() ? values.GetText(setting) : SettingText(setting, values.Get(setting));
}

}  // namespace steno::kv
