#include "sql/catalog/describe/type_names.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sql/catalog/temporary.h"
#include "sql/types/added_types.h"

namespace steno::sql {
namespace {

// Row types are numbered as composite types, in the upper half of the permanent and of the
// temporary ids.
constexpr uint32_t kRowTypeBit = 0x2000'0000;
constexpr uint32_t kCompositeOffset = 2;

}  // namespace

std::optional<TypeId> BuiltinTypeOf(std::string_view text) {
  std::string name;
  bool in_modifier = false;
  bool space = false;
  for (const char c : text) {
    if (c == '(' || c == ')') in_modifier = c == '(';
    if (in_modifier || c == ')' || absl::ascii_isspace(c)) {
      space = !name.empty();
      continue;
    }
    if (std::exchange(space, false) && absl::ascii_isalpha(c)) name += ' ';
    name += absl::ascii_tolower(c);
  }
  return TypeByName(name);
}

bool HasArgumentTypes(const Routine& routine, std::string_view text) {
  const size_t open = text.find('(');
  if (open == std::string_view::npos) return true;
  std::vector<TypeId> types;
  const std::string inside(text.substr(open + 1, text.rfind(')') - open - 1));
  const std::vector<std::string> names = absl::StrSplit(inside, ',', absl::SkipWhitespace());
  types.reserve(names.size());
  for (const std::string& name : names)
    types.push_back(BuiltinTypeOf(name).value_or(TypeId::kInvalid));
  std::vector<TypeId> inputs;
  for (const Routine::Parameter& parameter : routine.parameters) {
    if (parameter.mode != 'o' && parameter.mode != 't') inputs.push_back(parameter.type.id);
  }
  return std::ranges::equal(inputs, types, [](TypeId a, TypeId b) {
    return a == b ||
           ((b == TypeId::kInvalid || IsAddedType(b)) && (IsOwnType(a) || a == TypeId::kRecord));
  });
}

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
      type->fields.push_back({column.name, column.type});
      type->column_ids.push_back(column.id);
    }
  } else if (const ViewPtr view = AsView(relation)) {
    for (const ViewDescriptor::Column& column : view->columns) {
      type->fields.push_back({column.name, column.type});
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
