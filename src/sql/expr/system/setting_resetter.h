#pragma once

#include <string_view>

#include "sql/expr/function_host.h"
#include "sql/types/errors.h"

namespace steno::sql {

// What a FunctionHost also implements if its settings can return to their defaults.
class SettingResetter {
 public:
  virtual ~SettingResetter() = default;
  // As RESET, or as SET LOCAL .. TO DEFAULT.
  virtual SqlStatus ResetSetting(std::string_view name, bool local) = 0;
};

inline SqlStatus ResetSettingOf(FunctionHost* host, std::string_view name, bool local) {
  auto* const resetter = dynamic_cast<SettingResetter*>(host);
  if (resetter == nullptr) return errors::FeatureNotSupported("a setting cannot be reset here");
  return resetter->ResetSetting(name, local);
}

}  // namespace steno::sql
