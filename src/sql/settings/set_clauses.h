// SetClauses: applies the SET clauses of a function for one call. Undoing them checks no privilege,
// because a clause may have changed the role. Thread-compatible.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "absl/strings/ascii.h"
#include "sql/settings/settings.h"
#include "sql/settings/settings_table.h"

namespace steno::sql {

class SetClauses {
 public:
  // `settings` outlives it.
  explicit SetClauses(Settings* settings) : settings_(*settings) {}

  bool empty() const { return before_.empty(); }

  SqlStatus Apply(const std::string& name, const std::string& value) {
    const std::string key = CanonicalSettingName(absl::AsciiStrToLower(name));
    Save(key);
    if (key == "session_authorization") Save("role");  // which it resets
    return settings_.Set(key, value, /*local=*/true);
  }

  void Undo() {
    for (const auto& [key, value] : before_) {
      // A plain SET in the function outlasts it.
      if (!settings_.IsLocal(key)) continue;
      settings_.Put(/*local=*/true, key, value);
      settings_.Apply(key);
    }
  }

 private:
  void Save(const std::string& key) {
    const auto [saved, is_new] = before_.try_emplace(key);
    if (is_new && settings_.IsLocal(key)) saved->second = settings_.local_.at(key);
  }

  Settings& settings_;
  std::map<std::string, std::optional<std::string>> before_;  // the local values
};

}  // namespace steno::sql
