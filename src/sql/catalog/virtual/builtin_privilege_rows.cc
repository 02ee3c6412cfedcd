#include "sql/catalog/virtual/builtin_privilege_rows.h"

#include "sql/catalog/objects/extensions.h"
#include "sql/expr/extension_names.h"

namespace steno::sql {

const RelationAccess& AccessInDatabase(const CatalogSnapshot& snapshot, DescriptorId database,
                                       DescriptorId relation) {
  if (relation >= kFirstUserId) return snapshot.AccessOf(relation);
  return BuiltinAccessOf(*snapshot.roles, database).OfRelation(relation);
}

std::optional<Acl> ChangedAclOf(const VirtualContext& context, const BuiltinObject& object) {
  return BuiltinAccessOf(*context.snapshot.roles, context.database_id).Changed(object);
}

void ForEachChangedFunction(const VirtualContext& context,
                            const std::function<void(const BuiltinFunction&)>& fn) {
  const BuiltinAccess& access = BuiltinAccessOf(*context.snapshot.roles, context.database_id);
  if (!access.has_functions()) return;
  for (const BuiltinFunction& function : AllBuiltinFunctions()) {
    if (!function.is_short_form && access.acls().contains(function.object)) fn(function);
  }
}

const Extension* ShownExtensionOf(const VirtualContext& context, const BuiltinFunction& function) {
  const Extension* const extension = FindExtension(function.extension);
  const bool is_created = extension != nullptr && context.snapshot.comments.contains(
                                                      MarkOf(*extension, context.database_id));
  return is_created ? extension : nullptr;
}

void SetBuiltinFunctionAcl(const VirtualContext& context, uint32_t oid, RowMaker& row) {
  if (!BuiltinAccessOf(*context.snapshot.roles, context.database_id).has_functions()) return;
  const BuiltinFunction* const function = FindBuiltinFunction(oid);
  if (function == nullptr || function->is_short_form) return;
  const std::optional<Acl> acl = ChangedAclOf(context, function->object);
  if (!acl.has_value()) return;
  row.Set("proacl", AclDatum(context.snapshot, acl));
  // A dump must name the function where PostgreSQL has it.
  if (const Extension* const extension = ShownExtensionOf(context, *function))
    row.Int("pronamespace", SchemaOfExtension(context, extension->name));
}

void EmitBuiltinInitPrivs(const VirtualContext& context, RowMaker& row) {
  const auto emit = [&](int64_t catalog, DescriptorId oid, uint32_t column,
                        const std::optional<Acl>& acl) {
    row.Int("objoid", oid)
        .Int("classoid", catalog)
        .Int("objsubid", column)
        .Char("privtype", 'i')
        .Set("initprivs", AclDatum(context.snapshot, acl))
        .Emit();
  };
  for (const DescriptorId schema : {kPgCatalogId, kInformationSchemaId})
    emit(kSchemaClass, schema, 0, InitialAclOf(BuiltinSchemaObject(schema)));
  for (const VirtualTable* const table : AllVirtualTables()) {
    if (!AccessInDatabase(context.snapshot, context.database_id, table->id).acl.has_value())
      continue;
    const RelationAccess initial = InitialAccessOf(*DescriptorOf(*table));
    emit(kRelationClass, table->id, 0, initial.acl);
    for (const auto& [column, acl] : initial.columns) emit(kRelationClass, table->id, column, acl);
  }
  ForEachChangedFunction(context, [&](const BuiltinFunction& function) {
    const Acl initial = InitialAclOf(function.object);
    if (initial != DefaultAcl(ObjectClass::kFunction, kRootRoleId))
      emit(kRoutineClass, function.oid, 0, initial);
  });
}

std::optional<std::string> BuiltinRoutineText(uint32_t oid, SystemCatalog::RoutinePart part,
                                              const RegNames& names) {
  using RoutinePart = SystemCatalog::RoutinePart;
  const BuiltinFunction* const function = FindBuiltinFunction(oid);
  if (function == nullptr) return std::nullopt;
  if (part == RoutinePart::kResult)
    return (function->returns_set ? "SETOF " : "") + QualifiedType(function->result, names);
  if (part != RoutinePart::kArguments && part != RoutinePart::kIdentity) return std::nullopt;
  std::string text;
  for (size_t i = 0; i < function->params.size(); ++i) {
    TypeId type = function->params[i];
    if (i > 0) text += ", ";
    if (function->variadic && i + 1 == function->params.size()) {
      text += "VARIADIC ";
      if (ArrayOf(type) != TypeId::kInvalid) type = ArrayOf(type);
    }
    text += QualifiedType(type, names);
  }
  return text;
}

}  // namespace steno::sql
