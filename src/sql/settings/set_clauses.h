// SetClauses: applies the SET clauses of a function for one call. Undoing them checks no privilege,
// because a clause may have changed the role. Thread-compatible.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <span>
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
    SqlStatus set = settings_.Set(key, value, /*local=*/true);
    mark_ = settings_.Mark();
    return set;
  }

  void Undo() {
    for (const auto& [key, value] : before_) {
      // A plain SET in the function outlasts it, and then so does a later SET LOCAL.
      if (HadPlainSet(key)) continue;
      settings_.Put(/*local=*/true, key, value);
      settings_.Apply(key);
    }
  }

 private:
  // Nothing else removes a local value. A rollback takes the change out of the log.
  bool HadPlainSet(const std::string& key) const {
    if (!settings_.IsLocal(key)) return true;
    const auto since = std::span(settings_.log_).subspan(std::min(mark_, settings_.Mark()));
    return std::ranges::any_of(since, [&key](const Settings::Change& change) {
      return change.local && change.name == key && !change.before.has_value();
    });
  }

  void Save(const std::string& key) {
    const auto [saved, is_new] = before_.try_emplace(key);
    if (is_new && settings_.IsLocal(key)) saved->second = settings_.local_.at(key);
  }

  Settings& settings_;
  std::map<std::string, std::optional<std::string>> before_;  // the local values
  size_t mark_ = 0;                                           // after the last clause
};

}  // namespace steno::sql
