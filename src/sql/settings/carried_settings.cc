#include "sql/settings/carried_settings.h"

#include <utility>

#include "sql/settings/settings_table.h"

namespace steno::sql {
namespace {

bool IsCarried(const std::string& name) {
  const SettingDefinition* const setting = FindSettingDefinition(name);
  if (setting == nullptr) return true;
  return setting->cluster == nullptr && !name.starts_with("transaction_") &&
         !name.ends_with("_timeout") && name != "role" && name != "session_authorization" &&
         name != "search_path";
}

}  // namespace

CarriedSettings::Values CarriedSettings::Of(const Settings& settings) {
  Values values;
  for (const auto* layer : {&settings.local_, &settings.session_}) {
    for (const auto& [name, value] : *layer) {
      if (IsCarried(name)) values.try_emplace(name, value);
    }
  }
  return values;
}

CarriedSettings::CarriedSettings(Settings* settings, const Values& values, bool is_isolated)
    : settings_(*settings), is_isolated_(is_isolated), mark_before_(settings->Mark()) {
  for (const auto& [name, value] : Of(settings_)) {
    if (!values.contains(name)) Replace(name, ValueWithoutSet(name));
  }
  for (const auto& [name, value] : values) Replace(name, value);
  mark_after_ = settings_.Mark();
}

CarriedSettings::~CarriedSettings() {
  if (is_isolated_ || settings_.Mark() == mark_after_) {
    settings_.RollbackTo(mark_before_);
    return;
  }
  for (Replaced& one : replaced_) {
    const auto local = settings_.local_.find(one.name);
    const bool was_set_again = local == settings_.local_.end() || local->second != one.value;
    if (was_set_again) continue;
    settings_.Put(/*local=*/true, one.name, std::move(one.local_before));
    settings_.Apply(one.name);
  }
}

std::string CarriedSettings::ValueWithoutSet(const std::string& name) const {
  const auto startup = settings_.startup_.find(name);
  if (startup != settings_.startup_.end()) return startup->second;
  const SettingDefinition* const setting = FindSettingDefinition(name);
  return setting == nullptr ? "" : setting->default_value;
}

void CarriedSettings::Replace(const std::string& name, const std::string& value) {
  const std::string* const now = settings_.Find(name);
  if (now != nullptr && *now == value) return;
  const auto local = settings_.local_.find(name);
  replaced_.push_back(
      {name, value, local == settings_.local_.end() ? std::nullopt : std::optional(local->second)});
  settings_.Put(/*local=*/true, name, value);
  settings_.Apply(name);
}

}  // namespace steno::sql
