#include "sql/catalog/describe/type_names.h"

#include <memory>
#include <variant>

#include "sql/catalog/temporary.h"

namespace steno::sql {
namespace {

// Row types are numbered as composite types, in the upper half of the permanent and of the
// temporary ids.
constexpr uint32_t kRowTypeBit = 0x2000'0000;
constexpr uint32_t kCompositeOffset = 2;

}  // namespace

uint32_t RowTypeOid(DescriptorId relation) {
  const uint32_t base = relation & kFirstTemporaryId;
  return base + kRowTypeBit + (relation - base) * kOwnTypeStep + kCompositeOffset;
}

DescriptorId RowTypeId(DescriptorId relation) {
  return RowTypeOid(relation) - kCompositeOffset;
}

TypePtr RowTypeOf(const Relation& relation) {
  auto type = std::make_shared<TypeDescriptor>();
  if (const TablePtr table = AsTable(relation)) {
    for (const ColumnDescriptor& column : table->columns) {
      if (column.hidden || column.state != ElementState::kPublic) continue;
      type->fields.push_back({column.name, column.type, column.domain, column.collation});
      type->column_ids.push_back(column.id);
    }
  } else if (const ViewPtr view = AsView(relation)) {
    for (const ViewDescriptor::Column& column : view->columns) {
      type->fields.push_back({column.name, column.type, column.domain});
      type->column_ids.push_back(static_cast<uint32_t>(type->fields.size()));
    }
  } else {
    return nullptr;
  }
  type->composite = true;
  std::visit(
      [&](const auto& of) {
        type->id = RowTypeId(of->id);
        type->schema_id = of->schema_id;
        type->database_id = of->database_id;
        type->name = of->name;
        type->owner = of->owner;
        type->version = of->version;
      },
      relation);
  return type;
}

DescriptorId RelationOfRowType(uint32_t oid) {
  if ((oid & kRowTypeBit) == 0 || oid >= kTemporaryIdsEnd) return 0;
  return (oid & kFirstTemporaryId) + oid % kRowTypeBit / kOwnTypeStep;
}

}  // namespace steno::sql
