// pg_collation, and what information_schema says of collations.
#include <algorithm>

#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/types/text/collation_names.h"

namespace steno::sql {
namespace {

constexpr int64_t kUtf8 = 6;  // as pg_encoding_to_char() has it

void FillCollation(const VirtualContext& context, RowMaker& row) {
  for (const NamedCollation& c : NamedCollations()) {
    row.Int("oid", c.oid)
        .Text("collname", c.name)
        .Int("collnamespace", kPgCatalogId)
        .Int("collowner", kRootRoleId)
        .Char("collprovider", c.provider)
        .Bool("collisdeterministic", true)
        .Int("collencoding", c.name == "ucs_basic" || c.name == "C.utf8" ? kUtf8 : -1);
    if (c.provider == 'c') row.Text("collcollate", c.locale).Text("collctype", c.locale);
    // All have the version of the library; that of a language would have to be loaded.
    if (c.provider == 'i') row.Text("colliculocale", c.locale).Text("colllocale", c.locale);
    row.Emit();
  }
  for (const CollationPtr& c : context.snapshot.collations) {
    if (c->database_id != context.database_id) continue;
    const bool icu = c->provider == 'i';
    row.Int("oid", c->id)
        .Text("collname", NameInKey(c->name))
        .Int("collnamespace", c->schema_id)
        .Int("collowner", c->owner)
        .Char("collprovider", c->provider)
        .Bool("collisdeterministic", c->deterministic)
        .Int("collencoding", icu ? -1 : kUtf8);
    if (icu)
      row.Text("colliculocale", c->locale)
          .Text("colllocale", c->locale)
          .Text("collversion", c->rules_version);
    if (!icu) row.Text("collcollate", c->locale).Text("collctype", c->locale);
    row.Emit();
  }
}

struct CollationName {
  std::string schema;
  std::string name;
};

std::vector<CollationName> AllNames(const VirtualContext& context) {
  std::vector<CollationName> out;
  for (const NamedCollation& c : NamedCollations()) out.push_back({"pg_catalog", c.name});
  for (const CollationPtr& c : context.snapshot.collations) {
    if (c->database_id != context.database_id) continue;
    out.push_back({SchemaName(context.snapshot, c->schema_id), std::string(NameInKey(c->name))});
  }
  return out;
}

// A row for each collation, with `value` in the last column.
void FillNames(const VirtualContext& context, RowMaker& row, const char* column,
               const char* value) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  for (const CollationName& c : AllNames(context)) {
    row.Text("collation_catalog", database)
        .Text("collation_schema", c.schema)
        .Text("collation_name", c.name)
        .Text(column, value)
        .Emit();
  }
}

void FillCollations(const VirtualContext& context, RowMaker& row) {
  FillNames(context, row, "pad_attribute", "NO PAD");
}

void FillCollationCharacterSets(const VirtualContext& context, RowMaker& row) {
  FillNames(context, row, "character_set_name", "UTF8");
}

constexpr NamedFiller kCollationFillers[] = {
    {"pg_catalog", "pg_collation", FillCollation},
    {"information_schema", "collations", FillCollations},
    {"information_schema", "collation_character_set_applicability", FillCollationCharacterSets},
};

}  // namespace

std::span<const NamedFiller> CollationFillers() {
  return kCollationFillers;
}

DescriptorId CollationOidOf(const VirtualContext& context, TypeId type, DescriptorId declared) {
  return declared != 0 ? declared : CollationOidOf(context.snapshot, type, context.database_id);
}

DescriptorId CollationOidOf(const CatalogSnapshot& snapshot, TypeId type, DescriptorId database) {
  if (type == TypeId::kName) return kCCollationOid;
  if (!IsCollated(type)) {
    const TypeInfo* const info = FindType(type);
    const bool text =
        info != nullptr && info->category == TypeCategory::kString && type != TypeId::kChar;
    return text ? kDefaultCollationOid : 0;
  }
  const Collation rules = CollationOf(type);
  const auto all = NamedCollations();
  const auto known = std::ranges::find(all, rules, &NamedCollation::rules);
  if (known != all.end()) return known->oid;
  for (const CollationPtr& own : snapshot.collations) {
    if (own->rules == rules && (database == 0 || own->database_id == database)) return own->id;
  }
  return kDefaultCollationOid;
}

std::optional<std::pair<std::string, std::string>> CollationNameOf(const CatalogSnapshot& snapshot,
                                                                   DescriptorId oid) {
  if (const NamedCollation* const known = FindNamedCollation(oid)) {
    return std::pair<std::string, std::string>("pg_catalog", known->name);
  }
  const CollationDescriptor* const own = FindOwnCollation(snapshot, oid);
  if (own == nullptr) return std::nullopt;
  return std::pair(SchemaName(snapshot, own->schema_id), std::string(NameInKey(own->name)));
}

}  // namespace steno::sql
