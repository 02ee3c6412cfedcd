#include "sql/catalog/access/initial_settings.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace steno::sql {
namespace {

TEST(InitialSettings, DropsAuditSettingsThatAnyRoleCouldStore) {
  constexpr DescriptorId kRole = 7;
  InitialSettings settings;
  settings.all[{}] = {{"pgaudit.log", "all"}};
  settings.all[{.role = kRole}] = {{"pgaudit.log", "none"}};
  std::string bytes = settings.Encode();
  EXPECT_EQ(InitialSettings::Decode(bytes)->For(kRole, 0).at("pgaudit.log"), "none");
  std::ranges::replace(bytes, ':', '.');  // as release 0.3 writes it
  EXPECT_EQ(InitialSettings::Decode(bytes)->For(kRole, 0).at("pgaudit.log"), "all");
}

}  // namespace
}  // namespace steno::sql
