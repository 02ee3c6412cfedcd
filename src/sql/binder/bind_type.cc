#include <charconv>
#include <optional>

#include "sql/binder/bind_context.h"
#include "sql/binder/expr/extension_schemas.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/new_syntax.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/builtin_domains.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/expr/type_modifier.h"
#include "sql/parser/ast_print.h"
#include "sql/types/added_types.h"
#include "sql/types/errors.h"
#include "sql/types/extension_types.h"
#include "sql/types/missing_types.h"

namespace steno::sql {
namespace {

std::string Dotted(const ast::Names& names) {
  std::string full;
  for (const std::string& part : names) full += (full.empty() ? "" : ".") + part;
  return full;
}

// The type that users made under the name; kInvalid: there is none.
SqlResult<Type> FindOwnType(const ast::Names& names, CatalogView* view, TypePtr* domain) {
  const std::string schema = names.size() > 1 ? names[names.size() - 2] : "";
  uint32_t id = 0;
  if (schema == kByIdSchema)
    std::from_chars(names.back().data(), names.back().data() + names.back().size(), id);
  // Stored expressions name enums by their ids, and need no more of them.
  if (view == nullptr) return id != 0 ? Type{TypeId{id}} : Type();
  // They name a composite type by its OID, which is not the id of its descriptor.
  ASSIGN_OR_RETURN(TypePtr type, IsComposite(TypeId{id})
                                     ? view->FindType(static_cast<DescriptorId>(EnumOf(TypeId{id})))
                                     : view->FindType(schema, names.back()));
  if (type == nullptr && names.back().starts_with('_')) {
    // The name of its array type.
    ASSIGN_OR_RETURN(type, view->FindType(schema, std::string_view(names.back()).substr(1)));
    if (type != nullptr && !type->is_domain()) return Type{ArrayOf(type->type_id())};
    type = ArrayOfDomain(type);
  }
  if (type == nullptr) return Type();
  if (!type->is_domain()) return Type{type->type_id()};
  if (domain == nullptr) {
    return errors::FeatureNotSupported("the domain " + type->name + " is not supported here");
  }
  *domain = type;
  return type->base;
}

// The composite type of the table or view with that name; kInvalid: there is none.
SqlResult<Type> FindRowType(const ast::TypeName& name, CatalogView* view, RowTypes rows) {
  if (view == nullptr || (rows == RowTypes::kInArrays && name.array_bounds.empty())) return Type();
  const std::string schema = name.names.size() > 1 ? name.names[name.names.size() - 2] : "";
  const SqlResult<Relation> relation = view->FindRelation("", schema, name.names.back());
  if (!relation.has_value()) {
    const bool is_denied = relation.error().sqlstate == sqlstate::kInsufficientPrivilege;
    if (is_denied || IsNeedsLoading(relation.error())) return relation.error();
    return Type();
  }
  const DescriptorId id = IdOf(*relation);
  if (id < kFirstUserId || (IsTemporary(id) && rows != RowTypes::kAll)) return Type();
  ASSIGN_OR_RETURN(const TypePtr type, view->FindType(RowTypeId(id)));
  return type == nullptr ? Type() : Type{type->type_id()};
}

// The type of an extension that is in the named schema; kInvalid: there is none.
SqlResult<Type> FindTypeOfExtension(const ast::Names& names, CatalogView* view) {
  if (names.size() != 2) return Type();
  const TypeId id = TypeByName(names[1]).value_or(TypeId::kInvalid);
  ASSIGN_OR_RETURN(const bool is_there, IsExtensionIn(names[0], ExtensionOfType(id), view));
  return is_there ? Type{id} : Type();
}

// Whether a user's type or relation hides the built-in type of this name, which `added_in` added.
SqlResult<bool> IsBuiltInHidden(const ast::Names& names, ClusterFormat added_in,
                                CatalogView* view) {
  if (view == nullptr || added_in == ClusterFormat::kFirst || IsBuiltInSchema(names.front()))
    return false;
  // The schema public has the types of extensions, but nothing else reaches a user's type in it.
  if (names.size() > 1) return true;
  std::optional<Relation> object;
  ASSIGN_OR_RETURN(const TypePtr type, view->FindType("", names[0]));
  if (type != nullptr) {
    object = type;
  } else {
    const SqlResult<Relation> relation = view->FindRelation("", "", names[0]);
    if (!relation.has_value()) {
      return IsNeedsLoading(relation.error()) ? relation.error() : SqlResult<bool>(false);
    }
    object = *relation;
  }
  return view->HidesBuiltIn(*object, OwnerOf(*object), added_in);
}

}  // namespace

SqlResult<Type> BindType(const ast::TypeName& name, CatalogView* view, TypePtr* domain,
                         RowTypes rows) {
  const std::string& base = name.names.back();
  const bool system = name.names.size() == 1 || IsBuiltInSchema(name.names.front());
  // CHAR as a keyword comes as bpchar: this is the quoted name, of the type of one byte.
  const std::string_view known = base == "char" ? std::string_view("\"char\"") : base;
  std::optional<TypeId> id = system ? TypeByName(known) : std::nullopt;
  // The types of extensions answer to the schema public, wherever they are.
  if (name.names.size() == 2 && name.names[0] == "public" &&
      IsExtensionType(TypeByName(base).value_or(TypeId::kInvalid))) {
    id = TypeByName(base);
  }
  Type type;
  bool may_be_hidden = false;
  if (id.has_value()) {
    ASSIGN_OR_RETURN(may_be_hidden, IsBuiltInHidden(name.names, FormatThatAdded(*id), view));
  }
  if (!id.has_value() || may_be_hidden) {
    ASSIGN_OR_RETURN(type, WithPosition(FindOwnType(name.names, view, domain), name.position));
  }
  if (type.id == TypeId::kInvalid && may_be_hidden) {
    // Callers that pass kInArrays look for the relation themselves if there is no type.
    const RowTypes hiding = rows == RowTypes::kInArrays ? RowTypes::kAll : rows;
    ASSIGN_OR_RETURN(const Type row, FindRowType(name, view, hiding));
    if (row.id != TypeId::kInvalid) id.reset();
  }
  if (type.id == TypeId::kInvalid && id.has_value()) {
    const bool is_stored = name.names.front() == kBuiltInSchema;
    if (!is_stored) RETURN_IF_ERROR(CheckNewSyntax(view, FormatThatAdded(*id), "type " + base));
    type.id = *id;
  }
  if (type.id == TypeId::kInvalid) {
    ASSIGN_OR_RETURN(type, FindRowType(name, view, rows));
  }
  if (type.id == TypeId::kInvalid) {
    ASSIGN_OR_RETURN(type, FindTypeOfExtension(name.names, view));
  }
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
