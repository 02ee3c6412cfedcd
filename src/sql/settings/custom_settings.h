// A rollback leaves a new custom setting empty. For a retry it has to be unknown again.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sql/settings/settings.h"

namespace steno::sql {

class CustomSettings {
 public:
  static size_t Count(const Settings& settings) { return settings.custom_names_.size(); }

  // REQUIRES: the changes since Count returned `count` are rolled back.
  static void ForgetSince(size_t count, Settings* settings) {
    std::vector<std::string>& names = settings->custom_names_;
    for (; names.size() > count; names.pop_back()) settings->session_.erase(names.back());
  }
};

}  // namespace steno::sql
