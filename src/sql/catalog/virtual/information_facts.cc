#include "sql/catalog/virtual/information_facts.h"

#include <fmt/format.h>

#include "sql/types/bit_string.h"
#include "sql/types/extension_types.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

void SetNumberFacts(RowMaker& row, Type type) {
  const auto set = [&](int64_t precision, int64_t radix) {
    row.Int("numeric_precision", precision).Int("numeric_precision_radix", radix);
  };
  switch (type.id) {
    case TypeId::kInt2:
      set(16, 2);
      break;
    case TypeId::kInt4:
      set(32, 2);
      break;
    case TypeId::kInt8:
      set(64, 2);
      break;
    case TypeId::kFloat4:
      return set(24, 2);
    case TypeId::kFloat8:
      return set(53, 2);
    case TypeId::kNumeric: {
      row.Int("numeric_precision_radix", 10);
      const std::optional<PrecisionScale> facts = PrecisionScaleOf(type);
      if (!facts.has_value()) return;
      set(facts->precision, 10);
      row.Int("numeric_scale", facts->scale);
      return;
    }
    default:
      return;
  }
  row.Int("numeric_scale", 0);
}

}  // namespace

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
  row.Text("udt_name", info == nullptr ? "" : info->name);
  if (IsBitString(type.id) && type.typmod >= 0) row.Int("character_maximum_length", type.typmod);
  const bool character = type.id == TypeId::kVarchar || type.id == TypeId::kBpchar;
  if (character) {
    const std::optional<int> length = LengthOf(type);
    if (length.has_value()) {
      row.Int("character_maximum_length", *length)
          .Int("character_octet_length", int64_t{*length} * 4);
    } else {
      row.Int("character_octet_length", 1 << 30);
    }
  } else if (type.id == TypeId::kText) {
    row.Int("character_octet_length", 1 << 30);
  }
  SetNumberFacts(row, type);
  if (IsDatetime(type.id)) {
    const int64_t precision = type.id == TypeId::kDate ? 0 : TimePrecisionOf(type).value_or(6);
    row.Int("datetime_precision", precision);
  }
}

void SetCollation(const VirtualContext& context, TypeId type, DescriptorId declared,
                  RowMaker& row) {
  const DescriptorId oid = CollationOidOf(context.snapshot, type, declared);
  const auto name = oid == 0 || oid == CollationOidOf(context.snapshot, TypeId::kText)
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
