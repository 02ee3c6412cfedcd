#include "sql/catalog/virtual/information_facts.h"

#include <fmt/format.h>

#include "sql/catalog/objects/extensions.h"
#include "sql/expr/type_facts.h"
#include "sql/types/extension_types.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation.h"

namespace steno::sql {

const TypeDescriptor* FindOwnType(const VirtualContext& context, DescriptorId id) {
  const TypeDescriptor* found = nullptr;
  ForEachType(context, [&](const TypeDescriptor& type) {
    if (type.id == id) found = &type;
  });
  return found;
}

bool ForbidsNull(const VirtualContext& context, DescriptorId domain) {
  const TypeDescriptor* const own = domain == 0 ? nullptr : FindOwnType(context, domain);
  return own != nullptr && own->not_null;
}

void SetTypeFacts(const VirtualContext& context, Type type, DescriptorId domain, RowMaker& row) {
  type = Uncollated(type);
  const bool array = IsTrueArray(type.id);
  const TypeInfo* info = FindType(type.id);
  if (domain != 0) {
    if (const TypeDescriptor* own = FindOwnType(context, domain)) {
      row.Text("domain_catalog", DatabaseName(context.snapshot, context.database_id))
          .Text("domain_schema", SchemaName(context.snapshot, own->schema_id))
          .Text("domain_name", own->name);
    }
  }
  if (IsOwnType(type.id)) {
    row.Text("data_type", array ? "ARRAY" : "USER-DEFINED");
    const auto id = static_cast<DescriptorId>(EnumOf(type.id));
    if (const TypeDescriptor* own = FindOwnType(context, id)) {
      row.Text("udt_schema", SchemaName(context.snapshot, own->schema_id))
          .Text("udt_name", (array ? "_" : "") + own->name);
    }
    return;
  }
  // An extension has made it, as users do.
  const bool own = IsExtensionType(type.id);
  row.Text("data_type", array ? "ARRAY" : own ? "USER-DEFINED" : FormatType(type.id));
  if (own) {
    const std::string_view extension = ExtensionOfType(type.id);
    row.Text("udt_schema",
             SchemaOfExtension(context.snapshot, context.database_id, extension).name);
  }
  row.Text("udt_name", info == nullptr ? "" : info->name);
  const TypeFacts facts = TypeFactsOf(type);
  const auto set = [&row](const char* column, std::optional<int64_t> value) {
    if (value.has_value()) row.Int(column, *value);
  };
  set("character_maximum_length", facts.characters);
  set("character_octet_length", facts.octets);
  set("numeric_precision", facts.precision);
  set("numeric_precision_radix", facts.radix);
  set("numeric_scale", facts.scale);
  set("datetime_precision", facts.datetime_precision);
  if (!facts.interval_type.empty()) row.Text("interval_type", facts.interval_type);
}

void SetCollation(const VirtualContext& context, TypeId type, DescriptorId declared,
                  RowMaker& row) {
  const DescriptorId oid = CollationOidOf(context, type, declared);
  const auto name = oid == 0 || oid == CollationOidOf(context, TypeId::kText)
                        ? std::nullopt
                        : CollationNameOf(context.snapshot, oid);
  if (!name.has_value()) return;
  row.Text("collation_catalog", DatabaseName(context.snapshot, context.database_id))
      .Text("collation_schema", name->first)
      .Text("collation_name", name->second);
}

TypePlace PlaceOf(const VirtualContext& context, TypeId type) {
  type = Uncollated(Type{type}).id;
  if (IsOwnType(type)) {
    const TypeDescriptor* const own = FindOwnType(context, static_cast<DescriptorId>(EnumOf(type)));
    if (own == nullptr) return {};
    return {SchemaName(context.snapshot, own->schema_id),
            (IsTrueArray(type) ? "_" : "") + own->name};
  }
  const TypeInfo* const info = FindType(type);
  return {"pg_catalog", info == nullptr ? "" : std::string(info->name)};
}

void ForEachNotNull(
    const TableDescriptor& table,
    const std::function<void(const std::string& name, const std::string& condition)>& fn) {
  if (table.is_virtual || table.is_materialized_view()) return;
  for (const ColumnDescriptor& column : table.columns) {
    if (!IsShown(column) || !column.not_null) continue;
    fn(fmt::format("{}_{}_{}_not_null", table.schema_id, table.id, column.id),
       column.name + " IS NOT NULL");
  }
}

}  // namespace steno::sql
