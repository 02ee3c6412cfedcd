#include "sql/catalog/access/roles.h"

#include <gtest/gtest.h>

#include "sql/catalog/access/access.h"

namespace steno::sql {
namespace {

using namespace privilege;

constexpr DescriptorId kOwner = 100;
constexpr DescriptorId kAnn = 101;
constexpr DescriptorId kBob = 102;
constexpr DescriptorId kGroup = 103;

RoleDescriptor Role(DescriptorId id, std::vector<Membership> member_of = {}) {
  RoleDescriptor role;
  role.id = id;
  role.name = "r" + std::to_string(id);
  role.member_of = std::move(member_of);
  return role;
}

Roles Some() {
  StoredRoles stored;
  stored.roles = {Role(kOwner), Role(kAnn, {{kGroup}}), Role(kBob), Role(kGroup)};
  return Roles(stored);
}

TEST(RolesTest, RootIsThereWithoutBeingStored) {
  const Roles none{StoredRoles()};
  EXPECT_TRUE(none.IsSuperuser(kRootRoleId));
  EXPECT_EQ(none.Find("pg_monitor")->id, kMonitorRole);
  EXPECT_FALSE(none.IsSuperuser(kMonitorRole));
  EXPECT_EQ(none.Find("ann"), nullptr);
  EXPECT_TRUE(none.MayUse(kRootRoleId, kPublicSchemaId, kCreate));
}

TEST(RolesTest, WhatAGroupHasItsMembersHave) {
  const Roles roles = Some();
  const Acl acl = {{kGroup, kOwner, kSelect, 0}, {kPublicRole, kOwner, kInsert, 0}};
  EXPECT_EQ(roles.HeldBy(kAnn, kOwner, acl).granted, kSelect | kInsert);
  EXPECT_EQ(roles.HeldBy(kBob, kOwner, acl).granted, kInsert);
  EXPECT_TRUE(roles.IsMember(kAnn, kGroup));
  EXPECT_FALSE(roles.IsMember(kGroup, kAnn));
}

TEST(RolesTest, EverybodyMayConnectToANewDatabase) {
  constexpr DescriptorId kDatabase = 104;
  constexpr DescriptorId kSchema = 105;
  StoredRoles stored = Some().stored();
  stored.places[kDatabase] = {.database = 0, .owner = kOwner, .acl = std::nullopt};
  stored.places[kSchema] = {.database = kDatabase, .owner = kOwner, .acl = std::nullopt};
  const Roles roles(stored);
  EXPECT_TRUE(roles.MayUse(kAnn, kDatabase, kConnect));
  EXPECT_FALSE(roles.MayUse(kAnn, kDatabase, kCreate));
  EXPECT_TRUE(roles.MayUse(kOwner, kDatabase, kCreate));
  EXPECT_FALSE(roles.MayUse(kAnn, kSchema, kUsage));
}

TEST(RolesTest, WhatRestsOnAGrantGoesWithIt) {
  const Roles roles = Some();
  Acl acl = DefaultAcl(ObjectClass::kTable, kOwner);
  const Acl before = acl;
  ASSERT_TRUE(AddToAcl({kAnn, kOwner, kSelect, kSelect}, kOwner, roles, &acl).has_value());
  ASSERT_TRUE(AddToAcl({kBob, kAnn, kSelect, 0}, kOwner, roles, &acl).has_value());
  Acl kept = acl;
  const AclItem taken{kAnn, kOwner, kSelect, kSelect};
  EXPECT_EQ(TakeFromAcl(taken, kOwner, /*cascade=*/false, roles, &kept).error().sqlstate, "2BP01");
  ASSERT_TRUE(TakeFromAcl(taken, kOwner, /*cascade=*/true, roles, &acl).has_value());
  EXPECT_EQ(acl, before);
}

TEST(RolesTest, NobodyGivesBackWhatHisOwnRestsOn) {
  const Roles roles = Some();
  Acl acl;
  ASSERT_TRUE(AddToAcl({kAnn, kOwner, kSelect, kSelect}, kOwner, roles, &acl).has_value());
  ASSERT_TRUE(AddToAcl({kBob, kAnn, kSelect, kSelect}, kOwner, roles, &acl).has_value());
  const SqlStatus back = AddToAcl({kAnn, kBob, kSelect, kSelect}, kOwner, roles, &acl);
  EXPECT_EQ(back.error().sqlstate, "0LP01");
}

TEST(RolesTest, RecordsReadAsTheyWereWritten) {
  RoleDescriptor role = Role(kAnn, {{kGroup, kOwner, true}});
  role.password = "SCRAM-SHA-256$1:eA==$eA==:eA==";
  role.valid_until = -5;
  role.connections_max = 3;
  EXPECT_EQ(DecodeRole(EncodeRole(role)), role);
  const Acl acl = {{kGroup, kOwner, kSelect, kUpdate}};
  const PlaceAccess place{.database = 4, .owner = kAnn, .acl = acl};
  EXPECT_EQ(DecodePlace(EncodePlace(place)), place);
  RelationAccess access{
      .acl = acl, .columns = {{2, acl}}, .as_invoker = true, .row_security = true};
  access.policies.push_back({.oid = 7,
                             .name = "own",
                             .command = 'r',
                             .roles = {kAnn},
                             .visible = StoredSql::Condition("x")});
  const std::string bytes = EncodeRelationAccess(access);
  EXPECT_EQ(DecodeRelationAccess(bytes), access);
  for (size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_EQ(DecodeRelationAccess(bytes.substr(0, size)), std::nullopt) << size;
  }
}

}  // namespace
}  // namespace steno::sql
