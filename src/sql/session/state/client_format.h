#pragma once

#include <cstdint>
#include <utility>

#include "sql/types/format_settings.h"

namespace steno::sql {

// How rows for the client are printed. It follows the session's format, except while it is held:
// rows that wait in a buffer must print with the settings that they were made under.
class ClientFormat {
 public:
  const FormatSettings& settings() const { return settings_; }
  // The Settings::plan_epoch that it is of.
  uint64_t epoch() const { return epoch_; }

  // Returns whether it was held before.
  bool Hold(bool hold) { return std::exchange(is_held_, hold); }
  void Follow(const FormatSettings& settings, uint64_t epoch) {
    if (is_held_) return;
    settings_ = settings;
    epoch_ = epoch;
  }
  void set_names(const RegNames* names) { settings_.reg_names = names; }

 private:
  FormatSettings settings_;
  uint64_t epoch_ = 0;
  bool is_held_ = false;
};

}  // namespace steno::sql
