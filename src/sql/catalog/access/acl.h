// Who was granted what on an object, and by whom, as PostgreSQL's aclitem[] has it. Pure.
//
//   GRANT SELECT, UPDATE ON t TO ann WITH GRANT OPTION      ann=r*w*/root
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

// A set of them. The bits are in the order in which their letters are printed.
using Privileges = uint32_t;
namespace privilege {
inline constexpr Privileges kInsert = 1 << 0;      // a
inline constexpr Privileges kSelect = 1 << 1;      // r
inline constexpr Privileges kUpdate = 1 << 2;      // w
inline constexpr Privileges kDelete = 1 << 3;      // d
inline constexpr Privileges kTruncate = 1 << 4;    // D
inline constexpr Privileges kReferences = 1 << 5;  // x
inline constexpr Privileges kTrigger = 1 << 6;     // t
inline constexpr Privileges kExecute = 1 << 7;     // X
inline constexpr Privileges kUsage = 1 << 8;       // U
inline constexpr Privileges kCreate = 1 << 9;      // C
inline constexpr Privileges kTemporary = 1 << 10;  // T
inline constexpr Privileges kConnect = 1 << 11;    // c
inline constexpr int kCount = 12;
}  // namespace privilege

enum class ObjectClass : uint8_t {
  kTable = 0,  // views, too
  kSequence = 1,
  kDatabase = 2,
  kSchema = 3,
  kFunction = 4,
  kType = 5,
  kColumn = 6,
  kLargeObject = 7,
  kTablespace = 8,
};

// In place of a role: everybody.
inline constexpr DescriptorId kPublicRole = 0;

struct AclItem {
  DescriptorId grantee = kPublicRole;
  DescriptorId grantor = 0;
  Privileges granted = 0;
  Privileges grantable = 0;  // that the grantee may grant to others
  friend bool operator==(const AclItem&, const AclItem&) = default;
};
using Acl = std::vector<AclItem>;

// All that there are for objects of the class.
Privileges AllPrivileges(ObjectClass object);
// What holds where nothing was granted or revoked.
Acl DefaultAcl(ObjectClass object, DescriptorId owner);
// With what the old owner had and gave as the new one's.
Acl WithOwner(const Acl& acl, DescriptorId before, DescriptorId now);

// "SELECT" for one bit.
std::string_view NameOfPrivilege(Privileges one);
// By its name in lower case; nullopt: there is none.
std::optional<Privileges> PrivilegeByName(std::string_view name);

// `name_of` gives a role's name.
std::string ToText(const AclItem& item, const std::function<std::string(DescriptorId)>& name_of);

}  // namespace steno::sql
