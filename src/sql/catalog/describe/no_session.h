// NoSession: for reading and printing names outside a session.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/descriptor.h"
#include "sql/expr/function_host.h"
#include "sql/types/errors.h"

namespace steno::sql {

class NoSession final : public FunctionHost {
 public:
  explicit NoSession(DescriptorId database, std::vector<std::string> search_path = {})
      : database_(database), search_path_(std::move(search_path)) {}
  // Names resolve as they do in a statement of that scope.
  explicit NoSession(const CatalogScope& scope)
      : database_(scope.database_id), user_(scope.user), search_path_(scope.path.as_listed()) {}
  std::string database() const override { return ""; }
  uint32_t database_id() const override { return database_; }
  uint32_t user_id() const override { return user_; }
  SqlResult<std::string> current_user() const override { return kRootRole; }
  SqlResult<std::string> session_user() const override { return kRootRole; }
  std::vector<std::string> search_path() const override { return search_path_; }
  int32_t process_id() const override { return 0; }
  int64_t transaction_time() const override { return 0; }
  int64_t statement_time() const override { return 0; }
  int64_t clock_time() const override { return 0; }
  std::optional<std::string> setting(std::string_view) const override { return std::nullopt; }
  SqlStatus CheckSettingIsRead(std::string_view) const override { return {}; }
  SqlStatus SetSetting(std::string_view, std::string_view, bool) override { return {}; }
  SqlStatus ResetSetting(std::string_view, bool) override {
    return errors::FeatureNotSupported("a setting cannot be reset here");
  }
  FormatSettings styles() const override { return {}; }
  uint64_t Random64() override { return 0; }
  int64_t NextRowId() override { return 0; }
  std::vector<Setting> AllSettings() const override { return {}; }

 private:
  const DescriptorId database_;
  const DescriptorId user_ = kRootRoleId;
  const std::vector<std::string> search_path_;
};

}  // namespace steno::sql
