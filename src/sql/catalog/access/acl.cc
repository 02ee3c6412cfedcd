#include "sql/catalog/access/acl.h"

#include <algorithm>

namespace steno::sql {
namespace {

constexpr std::string_view kLetters = "arwdDxtXUCTc";
constexpr std::string_view kNames[] = {"INSERT",   "SELECT",     "UPDATE",    "DELETE",
                                       "TRUNCATE", "REFERENCES", "TRIGGER",   "EXECUTE",
                                       "USAGE",    "CREATE",     "TEMPORARY", "CONNECT"};
static_assert(kLetters.size() == privilege::kCount && std::size(kNames) == privilege::kCount);

// A role's name, in quotes where it has other characters than letters, digits and underscores.
std::string Quoted(const std::string& name) {
  const bool plain = std::ranges::all_of(name, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  });
  if (plain) return name;
  std::string out = "\"";
  for (const char c : name) out.append(c == '"' ? 2 : 1, c);
  return out + "\"";
}

}  // namespace

Privileges AllPrivileges(ObjectClass object) {
  using namespace privilege;
  switch (object) {
    case ObjectClass::kTable:
      return kInsert | kSelect | kUpdate | kDelete | kTruncate | kReferences | kTrigger;
    case ObjectClass::kSequence:
      return kSelect | kUpdate | kUsage;
    case ObjectClass::kDatabase:
      return kCreate | kTemporary | kConnect;
    case ObjectClass::kSchema:
      return kUsage | kCreate;
    case ObjectClass::kFunction:
      return kExecute;
    case ObjectClass::kType:
      return kUsage;
    case ObjectClass::kLargeObject:
      return kSelect | kUpdate;
    case ObjectClass::kTablespace:
      return kCreate;
    case ObjectClass::kColumn:
      return kInsert | kSelect | kUpdate | kReferences;
  }
  return 0;
}

Acl DefaultAcl(ObjectClass object, DescriptorId owner) {
  Acl acl;
  const Privileges all = object == ObjectClass::kColumn ? 0 : AllPrivileges(object);
  const Privileges everybodys = object == ObjectClass::kDatabase
                                    ? privilege::kTemporary | privilege::kConnect
                                : object == ObjectClass::kFunction ? privilege::kExecute
                                : object == ObjectClass::kType     ? privilege::kUsage
                                                                   : 0;
  if (everybodys != 0) acl.push_back({kPublicRole, owner, everybodys, 0});
  if (all != 0) acl.push_back({owner, owner, all, 0});
  return acl;
}

Acl WithOwner(const Acl& acl, DescriptorId before, DescriptorId now) {
  Acl out;
  for (AclItem item : acl) {
    if (item.grantee == before) item.grantee = now;
    if (item.grantor == before) item.grantor = now;
    const auto same = std::ranges::find_if(out, [&](const AclItem& other) {
      return other.grantee == item.grantee && other.grantor == item.grantor;
    });
    if (same == out.end()) {
      out.push_back(item);
    } else {
      same->granted |= item.granted;
      same->grantable |= item.grantable;
    }
  }
  return out;
}

std::string_view NameOfPrivilege(Privileges one) {
  for (int i = 0; i < privilege::kCount; ++i) {
    if (one == Privileges{1} << i) return kNames[i];
  }
  return "";
}

std::optional<Privileges> PrivilegeByName(std::string_view name) {
  if (name == "temp") return privilege::kTemporary;
  for (int i = 0; i < privilege::kCount; ++i) {
    const bool same = std::ranges::equal(
        name, kNames[i], [](char lower, char upper) { return lower - 'a' + 'A' == upper; });
    if (same) return Privileges{1} << i;
  }
  return std::nullopt;
}

std::string ToText(const AclItem& item, const std::function<std::string(DescriptorId)>& name_of) {
  std::string out = item.grantee == kPublicRole ? "" : Quoted(name_of(item.grantee));
  out += '=';
  for (int i = 0; i < privilege::kCount; ++i) {
    const Privileges bit = Privileges{1} << i;
    if ((item.granted & bit) != 0) out += kLetters[static_cast<size_t>(i)];
    if ((item.grantable & bit) != 0) out += '*';
  }
  return out + "/" + Quoted(name_of(item.grantor));
}

}  // namespace steno::sql
