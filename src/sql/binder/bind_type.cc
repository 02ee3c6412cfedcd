#include <charconv>
#include <utility>

#include "sql/binder/bind_context.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/new_syntax.h"
#include "sql/binder/upgrade/stored_names.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/expr/type_modifier.h"
#include "sql/parser/ast_print.h"
#include "sql/stored/resolved.h"
#include "sql/types/added_types.h"
#include "sql/types/errors.h"
#include "sql/types/missing_types.h"

namespace steno::sql {
namespace {

std::string Dotted(const ast::Names& names) {
  std::string full;
  for (const std::string& part : names) full += (full.empty() ? "" : ".") + part;
  return full;
}

// Stored text names a composite type by its OID, which is not the id of its descriptor.
SqlResult<SchemaEntry> FindTypeById(uint32_t id, CatalogView* view) {
  // Stored expressions need no more of an enum than its id.
  if (view == nullptr) return id == 0 ? SchemaEntry() : EntryOfBuiltInType(TypeId{id});
  if (IsComposite(TypeId{id})) id = static_cast<DescriptorId>(EnumOf(TypeId{id}));
  ASSIGN_OR_RETURN(TypePtr type, view->FindType(id));
  return type == nullptr ? SchemaEntry() : SchemaEntry::Of(std::move(type));
}

SqlResult<SchemaEntry> FindTypeNamed(const ast::TypeName& type, CatalogView* view) {
  if (const Reference* const stored = FindResolved(type.resolved, Reference::Kind::kType)) {
    ASSIGN_OR_RETURN(SchemaEntry found, FindTypeById(stored->id, view));
    found.is_array = stored->part != 0;
    return found;
  }
  // It is the name of a relation: see CastToRelation.
  if (FindResolved(type.resolved, Reference::Kind::kRelation) != nullptr) return SchemaEntry();
  const std::string_view schema =
      type.resolved != nullptr ? std::string_view() : SchemaInName(type.names);
  const std::string& name = type.names.back();
  if (schema == kByIdSchema) {
    uint32_t id = 0;
    std::from_chars(name.data(), name.data() + name.size(), id);
    return FindTypeById(id, view);
  }
  if (view == nullptr || type.resolved != nullptr) {
    const TypeId built_in = FindBuiltInType(schema, name);
    return built_in == TypeId::kInvalid ? SchemaEntry() : EntryOfBuiltInType(built_in);
  }
  if (type.is_stored) return FindTypeOfStoredText(schema, name, view);
  ASSIGN_OR_RETURN(SchemaEntry found, Resolver(view).Find(NameKind::kType, schema, name));
  // Asking for the format costs another attempt, and both sets of rules agree on most names.
  const TypeId built_in = FindBuiltInType(schema, name);
  if (built_in == TypeId::kInvalid || (!IsAddedType(built_in) && !found.object.has_value()))
    return found;
  ASSIGN_OR_RETURN(const bool is_old, FollowsOldNames(view));
  if (is_old) return FindTypeOfStoredText(schema, name, view);
  return found;
}

// Returns kInvalid if there is no type of that name. Modifiers and array bounds are left out.
SqlResult<Type> BareTypeOf(const ast::TypeName& name, CatalogView* view, TypePtr* domain,
                           RowTypes rows) {
  ASSIGN_OR_RETURN(const SchemaEntry found, FindTypeNamed(name, view));
  if (found.state == SchemaEntry::State::kNoSchema)
    return errors::UndefinedSchema(SchemaInName(name.names));
  if (!found.exists()) return Type();
  if (!found.object.has_value()) {
    const TypeId id{found.entry.id};
    if (!name.is_stored && name.resolved == nullptr)
      RETURN_IF_ERROR(CheckNewSyntax(view, FormatThatAdded(id), "type " + name.names.back()));
    return Type{id};
  }
  TypePtr type = AsType(*found.object);
  if (type == nullptr) {
    const DescriptorId relation = found.entry.id;
    // Callers that pass kInArrays look for the relation themselves if there is no type.
    const bool is_record =
        rows == RowTypes::kInArrays && name.array_bounds.empty() && !found.is_array;
    if (is_record || relation < kFirstUserId || (IsTemporary(relation) && rows != RowTypes::kAll))
      return Type();
    ASSIGN_OR_RETURN(type, view->FindType(RowTypeId(relation)));
  }
  if (type != nullptr && !type->is_domain())
    return Type{found.is_array ? ArrayOf(type->type_id()) : type->type_id()};
  if (found.is_array) type = ArrayOfDomain(type);
  if (type == nullptr) return Type();
  if (domain == nullptr) {
    return errors::FeatureNotSupported("the domain " + type->name + " is not supported here");
  }
  *domain = type;
  return type->base;
}

}  // namespace

SqlResult<Type> BindType(const ast::TypeName& name, CatalogView* view, TypePtr* domain,
                         RowTypes rows) {
  ASSIGN_OR_RETURN(Type type, WithPosition(BareTypeOf(name, view, domain, rows), name.position));
  if (type.id == TypeId::kInvalid) return UnknownType(Dotted(name.names)).At(name.position);
  const bool is_domain = domain != nullptr && *domain != nullptr;
  if (!is_domain) {
    ASSIGN_OR_RETURN(type.typmod, WithPosition(TypeModifierOf(type.id, name), name.position));
  }
  if (name.array_bounds.empty()) return type;
  if (is_domain) {
    if (!IsDomainArray((*domain)->id)) *domain = ArrayOfDomain(*domain);
    if (*domain != nullptr) return (*domain)->base;
    return Unsupported("arrays of domains over arrays are", name.position);
  }
  const TypeId array = ArrayOf(type.id);
  if (array == TypeId::kInvalid) {
    return errors::UndefinedType(FormatType(type) + "[]").At(name.position);
  }
  return Type{array, type.typmod};
}

}  // namespace steno::sql
