// The settings that postponed work takes along: all but those of the transaction, the timeouts of
// the running statement, the identity and the search path. Thread-compatible.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sql/settings/settings.h"

namespace steno::sql {

// Puts such settings in force for its lifetime. REQUIRES: a transaction that outlives it.
class CarriedSettings {
 public:
  using Values = std::map<std::string, std::string>;
  // Returns those that the session has set.
  static Values Of(const Settings& settings);

  // `settings` outlives it. `is_isolated`: what is set meanwhile is undone at the end.
  CarriedSettings(Settings* settings, const Values& values, bool is_isolated);
  ~CarriedSettings();
  CarriedSettings(const CarriedSettings&) = delete;

 private:
  struct Replaced {
    std::string name;
    std::string value;
    std::optional<std::string> local_before;
  };

  std::string ValueWithoutSet(const std::string& name) const;
  void Replace(const std::string& name, const std::string& value);

  Settings& settings_;
  const bool is_isolated_;
  const size_t mark_before_;
  size_t mark_after_ = 0;
  std::vector<Replaced> replaced_;
};

}  // namespace steno::sql
