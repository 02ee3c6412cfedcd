#include "sql/catalog/objects/builtin_domains.h"

#include <algorithm>
#include <memory>
#include <string>

namespace steno::sql {

const std::vector<TypePtr>& BuiltinDomains() {
  static const auto* const all = [] {
    auto* const list = new std::vector<TypePtr>();
    const auto add = [list](DescriptorId id, const std::string& name, Type base) {
      auto domain = std::make_shared<TypeDescriptor>();
      domain->id = id;
      domain->schema_id = kInformationSchemaId;
      domain->name = name;
      domain->base = base;
      list->push_back(domain);
      return domain;
    };
    add(9100, "cardinal_number", {TypeId::kInt4})
        ->checks.push_back(
            {9103, "cardinal_number_domain_check", StoredSql::Expression("(VALUE >= 0)")});
    add(9104, "character_data", {TypeId::kVarchar});
    add(9108, "sql_identifier", {TypeId::kName});
    add(9112, "time_stamp", {TypeId::kTimestampTz, 2})->default_expr =
        StoredSql::Expression("CURRENT_TIMESTAMP(2)");
    add(9116, "yes_or_no", {TypeId::kVarchar, VarcharTypmod(3)})
        ->checks.push_back(
            {9119, "yes_or_no_check",
             StoredSql::Expression("((VALUE)::text = ANY ((ARRAY['YES'::character varying, "
                                   "'NO'::character varying])::text[]))")});
    return list;
  }();
  return *all;
}

TypePtr BuiltinDomain(DescriptorId id) {
  if (id == 0 || id >= kFirstUserId) return nullptr;
  const auto found = std::ranges::find(BuiltinDomains(), id, &TypeDescriptor::id);
  return found == BuiltinDomains().end() ? nullptr : *found;
}

TypePtr BuiltinDomain(std::string_view name) {
  const auto found = std::ranges::find(BuiltinDomains(), name, &TypeDescriptor::name);
  return found == BuiltinDomains().end() ? nullptr : *found;
}

bool IsBuiltinDomain(DescriptorId id) {
  return BuiltinDomain(id % kOwnTypeStep == 1 ? id - 1 : id) != nullptr;
}

}  // namespace steno::sql
