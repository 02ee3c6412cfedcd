#include "sql/binder/stored/object_literal.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "sql/binder/stored/stored_values.h"
#include "sql/catalog/describe/definition_names.h"
#include "sql/catalog/describe/no_session.h"
#include "sql/catalog/describe/relation_name.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/temporary.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/types/added_types.h"
#include "sql/types/io.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

struct LiteralObject {
  DescriptorId oid = 0;
  DescriptorId descriptor = 0;  // 0 for a schema, a role or a built-in object
  bool is_part = false;         // the OID does not tell the descriptor
};
using MaybeObject = std::optional<LiteralObject>;

bool HasFixedOid(TypeId type) {
  return type == TypeId::kRegClass || type == TypeId::kRegType || type == TypeId::kRegNamespace;
}

MaybeObject ObjectWithOid(TypeId type, DescriptorId oid, const CatalogSnapshot& catalog) {
  if (type == TypeId::kRegNamespace || type == TypeId::kRegRole) return LiteralObject{oid};
  if (oid < kFirstUserId) return HasFixedOid(type) ? MaybeObject({oid}) : std::nullopt;
  if (type == TypeId::kRegClass) {
    for (const TablePtr& table : catalog.tables) {
      if (std::ranges::count(table->indexes, oid, &IndexDescriptor::oid) > 0)
        return LiteralObject{oid, table->id, true};
    }
  } else if (type == TypeId::kRegCollation) {
    if (FindOwnCollation(catalog, oid) != nullptr) return LiteralObject{oid, oid};
  } else if (type == TypeId::kRegType) {
    if (const DescriptorId relation = RelationOfRowType(oid)) return LiteralObject{oid, relation};
    const auto id = static_cast<DescriptorId>(EnumOf(TypeId{oid}));
    if (std::ranges::count(catalog.types, id, &TypeDescriptor::id) > 0)
      return LiteralObject{oid, id};
  } else {
    for (const RoutinePtr& all : catalog.routines) {
      if (all->Find(oid) != nullptr) return LiteralObject{oid, all->id, true};
    }
    if (const DefinitionDescriptor* const all = HolderOfDefinition(catalog, oid))
      return LiteralObject{oid, all->id, true};
  }
  return std::nullopt;
}

// A failed lookup is no error: the cast reports it if it still fails when it runs.
SqlResult<MaybeObject> FindLiteralObject(const BindContext& context, TypeId type,
                                         const std::string& text) {
  CatalogView& view = *context.view;
  DescriptorId oid = 0;
  const bool is_number =
      text.find_first_not_of("0123456789") == std::string::npos && absl::SimpleAtoi(text, &oid);
  // A name that was stored as a name is not bound by the search path of whoever alters it.
  if (!is_number && context.mode.in_stored_text) return MaybeObject();
  if (type == TypeId::kRegClass) {
    // Most are relations, which are found without loading the whole catalog.
    std::vector<std::string> parts = SplitRelationName(text);
    if (parts.size() > 3) return MaybeObject();
    parts.insert(parts.begin(), 3 - parts.size(), std::string());
    const SqlResult<Relation> found =
        is_number ? view.FindRelation(oid) : view.FindRelation(parts[0], parts[1], parts[2]);
    if (found.has_value()) {
      if (!IsQueryable(*found)) return MaybeObject();
      const DescriptorId id = IdOf(*found);
      return MaybeObject({id, id < kFirstUserId ? 0 : id});
    }
    if (IsNeedsLoading(found.error())) return found.error();
    if (!is_number && found.error().sqlstate != sqlstate::kWrongObjectType) return MaybeObject();
  }
  const CatalogSnapshot* const catalog = view.Snapshot();
  if (catalog == nullptr) return NeedsLoading();
  if (!is_number) {
    const NoSession session(view.scope());
    const SqlResult<uint32_t> named = MakeSystemCatalog(catalog, &session)->OidOf(type, text);
    if (!named.has_value()) return MaybeObject();
    oid = *named;
  }
  const MaybeObject object = ObjectWithOid(type, oid, *catalog);
  if (object.has_value() && object->descriptor != 0) {
    // The statement must fail if the object is dropped meanwhile.
    const SqlResult<Relation> used = view.FindRelation(object->descriptor);
    if (!used.has_value() && IsNeedsLoading(used.error())) return used.error();
    if (!used.has_value()) return MaybeObject();
  }
  return object;
}

Datum AsOids(const Datum& value) {
  if (value.kind() != Datum::Kind::kArray) return value;
  ArrayValue array = value.as_array();
  array.element = TypeId::kOid;
  return Datum::FromArray(std::move(array));
}

// `text` is the value, with the digits of each object's OID.
std::vector<Reference> PiecesOfObjects(const std::vector<LiteralObject>& objects, TypeId type,
                                       std::string_view text) {
  using enum Reference::Kind;
  std::vector<Reference> pieces;
  size_t at = text.starts_with('[') ? text.find('=') : 0;
  size_t copied = 0;
  for (const LiteralObject& object : objects) {
    const std::string digits = std::to_string(object.oid);
    at = text.find(digits, at);
    if (at > copied) pieces.push_back({kText, 0, 0, std::string(text.substr(copied, at - copied))});
    pieces.push_back(object.is_part ? Reference{kObject, object.descriptor, object.oid}
                                    : Reference{kOid, object.oid, static_cast<uint32_t>(type)});
    copied = at += digits.size();
  }
  if (copied < text.size()) pieces.push_back({kText, 0, 0, std::string(text.substr(copied))});
  return pieces;
}

}  // namespace

SqlResult<ExprPtr> BindObjectLiteral(BindContext& context, const Expr& literal, TypeId type) {
  const bool is_array = IsTrueArray(type);
  const TypeId element = is_array ? ElementOf(type) : type;
  if (!IsReg(element) || context.view == nullptr || context.resolutions == nullptr)
    return ExprPtr();
  ArrayValue texts = ArrayValue::Of(TypeId::kText, {literal.value});
  if (is_array) {
    const SqlResult<Datum> read = TextIn(Type{TypeId::kTextArray}, literal.value.as_string());
    if (!read.has_value()) return ExprPtr();
    texts = read->as_array();
  }
  ArrayValue oids = texts;
  oids.element = element;
  std::vector<LiteralObject> objects;
  for (size_t i = 0; i < texts.elements.size(); ++i) {
    if (texts.elements[i].is_null()) continue;
    ASSIGN_OR_RETURN(
        const MaybeObject object,
        FindLiteralObject(context, element, std::string(texts.elements[i].as_string())));
    if (!object.has_value() || IsTemporary(object->oid)) return ExprPtr();
    objects.push_back(*object);
    oids.elements[i] = Datum::Int(object->oid);
    texts.elements[i] = Datum::String(
        object->is_part ? ToMarker({Reference::Kind::kObject, object->descriptor, object->oid})
                        : std::to_string(object->oid));
  }
  auto constant = std::make_shared<Expr>(literal);
  constant->type = Type{type};
  constant->value = is_array ? Datum::FromArray(std::move(oids)) : oids.elements[0];
  std::string text = is_array ? TextForMessage(Type{TypeId::kTextArray}, Datum::FromArray(texts))
                              : std::string(texts.elements[0].as_string());
  if (context.mode.prints()) constant->name = std::move(text);
  ASSIGN_OR_RETURN(
      const std::string digits,
      TextOut(Type{is_array ? TypeId::kOidArray : TypeId::kOid}, AsOids(constant->value)));
  NoteLiteral(context, literal, Type{type}, PiecesOfObjects(objects, element, digits));
  return ExprPtr(std::move(constant));
}

}  // namespace steno::sql
