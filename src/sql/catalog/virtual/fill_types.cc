// pg_type, pg_proc, pg_cast, pg_opclass, ...: what is the same in every database.
#include <algorithm>
#include <set>

#include "base/utf8.h"
#include "sql/catalog/access/languages.h"
#include "sql/catalog/describe/definition_names.h"
#include "sql/catalog/describe/system_objects.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/builtin_domains.h"
#include "sql/catalog/objects/cron_objects.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/catalog/rows/vector_classes.h"
#include "sql/catalog/virtual/builtin_privilege_rows.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/aggregate.h"
#include "sql/expr/aggregates/window_function.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/function.h"
#include "sql/expr/operator_table.h"
#include "sql/types/extension_types.h"
#include "sql/types/geometry/shape.h"
#include "sql/types/range/multirange.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

void SetFunctions(const TypeFunctions& functions, RowMaker& row) {
  row.Int("typinput", functions.input)
      .Int("typoutput", functions.output)
      .Int("typreceive", functions.receive)
      .Int("typsend", functions.send)
      .Int("typmodin", functions.modifier_in)
      .Int("typmodout", functions.modifier_out)
      .Int("typanalyze", functions.analyze);
}

void EmitOwnType(const VirtualContext& context, const TypeDescriptor& type, RowMaker& row) {
  const Datum acl = AclDatum(context.snapshot, context.snapshot.AccessOf(type.id).acl);
  SetFunctions(type.is_domain() ? FunctionsOfDomain(type.base.id) : FunctionsOfType(type.type_id()),
               row);
  const TypeInfo& info = GetType(type.is_domain() ? type.base.id : type.type_id());
  const DescriptorId relation = RelationOfRowType(type.id);
  const DescriptorId fields_of = relation != 0 ? relation : type.id;
  row.Int("oid", static_cast<int64_t>(type.type_id()))
      .Text("typname", type.name)
      .Int("typnamespace", type.schema_id)
      .Int("typowner", type.owner)
      .Set("typacl", acl)
      .Int("typlen", info.length)
      .Bool("typbyval", info.by_value)
      .Char("typtype", type.is_domain() ? 'd' : info.kind)
      .Int("typrelid", type.composite ? fields_of : 0)
      .Char("typcategory", static_cast<char>(info.category))
      .Bool("typisdefined", true)
      .Char("typdelim", ArrayDelimiterOf(type.base.id))
      .Char("typalign", info.align)
      .Char("typstorage", info.storage)
      .Int("typtypmod", type.is_domain() && type.base_domain == 0 ? type.base.typmod : -1)
      .Int("typcollation",
           type.is_domain() ? CollationOidOf(context, type.base.id) : DescriptorId{0});
  if (type.is_domain()) {
    const TypeId base = type.base_domain != 0 ? TypeId{type.base_domain} : type.base.id;
    row.Int("typbasetype", static_cast<int64_t>(Uncollated(base)))
        .Bool("typnotnull", type.not_null);
    if (!type.default_expr.empty()) {
      row.Text("typdefaultbin", NodeTreeOf(type.id, type.default_expr))
          .Text("typdefault", context.catalog->definition_texts()->Expression(type.default_expr, {},
                                                                              {.on_lines = false}));
    }
    if (ArrayOf(type.base.id) == TypeId::kInvalid) return row.Emit();
  }
  row.Int("typarray", type.array_id()).Emit();
  const TypeInfo& array = GetType(ArrayOf(type.is_domain() ? type.base.id : type.type_id()));
  constexpr size_t kNameBytesMax = 63;
  SetFunctions(FunctionsOfType(IsBuiltinDomain(type.id) ? array.id : TypeId{type.array_id()}), row);
  row.Int("oid", type.array_id())
      .Text("typname", utf8::Truncate("_" + type.name, kNameBytesMax))
      .Int("typnamespace", type.schema_id)
      .Int("typowner", type.owner)
      .Int("typlen", array.length)
      .Char("typtype", array.kind)
      .Char("typcategory", static_cast<char>(array.category))
      .Bool("typisdefined", true)
      .Char("typdelim", ArrayDelimiterOf(type.base.id))
      .Int("typelem", static_cast<int64_t>(type.type_id()))
      .Char("typalign", array.align)
      .Char("typstorage", array.storage)
      .Int("typtypmod", -1)
      .Emit();
}

void FillEnum(const VirtualContext& context, RowMaker& row) {
  ForEachType(context, [&](const TypeDescriptor& type) {
    uint32_t number = 0;
    for (const EnumLabel& label : type.labels) {
      ++number;
      row.Int("oid", DefaultOid(type.id, number))
          .Int("enumtypid", type.id)
          .Set("enumsortorder", Datum::Double(number))
          .Text("enumlabel", label.text)
          .Emit();
    }
  });
}

bool IsCreated(const VirtualContext& context, const Extension& extension) {
  return &extension == kExtensions ||
         context.snapshot.comments.contains(MarkOf(extension, context.database_id));
}

// What involves the type of an extension is listed only where that has been created.
bool IsHiddenType(const VirtualContext& context, TypeId type) {
  return IsExtensionType(type) && !IsCreated(context, *FindExtension(ExtensionOfType(type)));
}

bool HasHiddenType(const VirtualContext& context, const std::vector<TypeId>& types) {
  return std::ranges::any_of(types, [&](TypeId type) { return IsHiddenType(context, type); });
}

template <typename Descriptor>
void EmitRowType(const VirtualContext& context, const Descriptor& relation, RowMaker& row) {
  TypeDescriptor type;
  type.composite = true;
  type.id = static_cast<DescriptorId>(EnumOf(TypeId{RowTypeOid(relation.id)}));
  type.name = relation.name;
  type.schema_id = relation.schema_id;
  type.owner = relation.owner;
  EmitOwnType(context, type, row);
}

void FillType(const VirtualContext& context, RowMaker& row) {
  ForEachType(context, [&](const TypeDescriptor& type) { EmitOwnType(context, type, row); });
  ForEachTable(context, [&](const TableDescriptor& table) {
    if (!table.is_virtual) EmitRowType(context, table, row);
  });
  ForEachView(context, [&](const ViewDescriptor& view) { EmitRowType(context, view, row); });
  for (const TypeInfo& type : AllTypes()) {
    if (IsHiddenType(context, type.id)) continue;
    SetFunctions(FunctionsOfType(type.id), row);
    row.Int("oid", static_cast<int64_t>(type.id))
        .Text("typname", type.name)
        .Int("typnamespace", SchemaOfExtension(context, ExtensionOfType(type.id)))
        .Int("typowner", kRootRoleId)
        .Set("typacl",
             AclDatum(context.snapshot, ChangedAclOf(context, BuiltinTypeObject(type.id))))
        .Int("typlen", type.length)
        .Bool("typbyval", type.by_value)
        .Char("typtype", type.kind)
        .Char("typcategory", static_cast<char>(type.category))
        .Bool("typispreferred", type.preferred)
        .Bool("typisdefined", true)
        .Char("typdelim", ArrayDelimiterOf(IsTrueArray(type.id) ? type.element : type.id))
        .Int("typelem", static_cast<int64_t>(type.element))
        .Int("typarray", static_cast<int64_t>(type.array))
        .Char("typalign", type.align)
        .Char("typstorage", type.storage)
        .Int("typtypmod", -1)
        .Int("typcollation", CollationOidOf(context, type.id))
        .Emit();
  }
}

void EmitProc(const VirtualContext& context, RowMaker& row, uint32_t oid, std::string_view name,
              const std::vector<TypeId>& params, TypeId result, char kind, bool set,
              Volatility volatility) {
  std::vector<Datum> types;
  for (TypeId type : params) types.push_back(Datum::Int(static_cast<int64_t>(type)));
  constexpr char kLetters[] = {'i', 's', 'v'};
  constexpr std::string_view kStandardPrefix = "information_schema.";
  const bool is_standard = name.starts_with(kStandardPrefix);
  row.Int("oid", oid)
      .Text("proname", is_standard ? name.substr(kStandardPrefix.size()) : name)
      .Int("pronamespace", is_standard ? kInformationSchemaId : kPgCatalogId)
      .Int("proowner", kRootRoleId)
      .Int("prolang", 12)
      .Char("prokind", kind)
      .Bool("proretset", set)
      .Char("provolatile", kLetters[static_cast<size_t>(volatility)])
      .Char("proparallel", 's')
      .Int("pronargs", static_cast<int64_t>(params.size()))
      .Int("prorettype", static_cast<int64_t>(result))
      .Set("proargtypes", Datum::FromArray(ArrayValue::Of(TypeId::kOid, std::move(types), 0)))
      .Text("prosrc", name);
  SetBuiltinFunctionAcl(context, oid, row);
  row.Emit();
}

void FillProc(const VirtualContext& context, RowMaker& row) {
  FillOwnRoutines(context, row);
  for (const FunctionDef* f : AllFunctions()) {
    if (HasHiddenType(context, f->params) || IsHiddenType(context, f->result)) continue;
    EmitProc(context, row, f->oid, f->name, f->params, f->result, 'f', f->set_kernel != nullptr,
             f->volatility);
  }
  for (const AggregateDef* a : AllAggregates()) {
    if (HasHiddenType(context, a->params)) continue;
    EmitProc(context, row, a->oid, a->name, a->params, a->result, 'a', false,
             Volatility::kImmutable);
  }
  for (const WindowFunctionDef& w : AllWindowFunctions()) {
    EmitProc(context, row, w.oid, w.name, w.params, w.result, 'w', false, Volatility::kImmutable);
  }
  for (const SystemFunction& f : SystemFunctions()) {
    const Volatility volatility = f.volatility == 'i'   ? Volatility::kImmutable
                                  : f.volatility == 's' ? Volatility::kStable
                                                        : Volatility::kVolatile;
    EmitProc(context, row, f.oid, f.name, f.params, f.result, 'f', false, volatility);
  }
}

// The one that `def` names as its commutator or negator; 0: there is none.
uint32_t OidOfOther(std::string_view name, TypeId left, TypeId right) {
  const FunctionDef* const other = name.empty() ? nullptr : FindOperatorExact(name, left, right);
  return other == nullptr ? 0 : ShownOperator(*other).oid;
}

void FillOperator(const VirtualContext& context, RowMaker& row) {
  FillOwnOperators(context, row);
  std::set<uint32_t> shown;  // an operator on any range is defined for each kind of them
  for (const FunctionDef* def : AllOperators()) {
    const bool of_extension = std::ranges::any_of(def->params, IsExtensionType);
    const SystemOperator as = ShownOperator(*def);
    if (HasHiddenType(context, def->params) || !shown.insert(as.oid).second) continue;
    row.Int("oid", as.oid)
        .Text("oprname", def->name)
        .Int("oprnamespace",
             SchemaOfExtension(context, of_extension ? ExtensionOfFunction(*def) : ""))
        .Int("oprowner", kRootRoleId)
        .Char("oprkind", as.left == TypeId::kInvalid ? 'l' : 'b')
        .Bool("oprcanmerge", as.merges)
        .Bool("oprcanhash", as.hashes)
        .Int("oprleft", static_cast<int64_t>(as.left))
        .Int("oprright", static_cast<int64_t>(as.right))
        .Int("oprresult", static_cast<int64_t>(as.result))
        .Int("oprcom", OidOfOther(def->commutator, def->params.back(), def->params[0]))
        .Int("oprnegate", OidOfOther(def->negator, def->params[0], def->params.back()))
        .Emit();
  }
}

void FillAm(const VirtualContext& context, RowMaker& row) {
  row.Int("oid", 2).Text("amname", "heap").Char("amtype", 't').Emit();
  for (const IndexMethod& method : kIndexMethods) {
    if (IsVectorMethod(method.name) && IsHiddenType(context, kVectorType)) continue;
    row.Int("oid", method.oid).Text("amname", method.name).Char("amtype", 'i').Emit();
  }
}

void FillLanguage(const VirtualContext& context, RowMaker& row) {
  for (const Language& language : kLanguages) {
    const DescriptorId place = LanguagePlace(language.oid, context.database_id);
    const Datum acl = AclDatum(context.snapshot, context.snapshot.roles->PlaceOf(place).acl);
    row.Int("oid", language.oid)
        .Text("lanname", language.name)
        .Int("lanowner", kRootRoleId)
        .Bool("lanispl", language.oid == kPlpgsqlLanguage)
        .Bool("lanpltrusted", language.trusted)
        // Who asks for the languages that came later looks for their handlers.
        .Int("lanplcallfoid", language.oid == kPlpgsqlLanguage ? language.oid : 0)
        .Set("lanacl", acl)
        .Emit();
  }
}

void FillCast(const VirtualContext& context, RowMaker& row) {
  FillOwnCasts(context, row);
  ForEachType(context, [&](const TypeDescriptor& type) {
    if (!IsRange(type.type_id())) return;
    // The type reserves the id after that of its array, and does not use it.
    row.Int("oid", type.array_id() + 1)
        .Int("castsource", type.id)
        .Int("casttarget", static_cast<int64_t>(MultirangeOf(type.type_id())))
        .Int("castfunc", FindFunctions("multirange")[0]->oid)
        .Char("castcontext", 'e')
        .Char("castmethod", 'f')
        .Emit();
  });
  int64_t oid = 10035;  // that of the first one in PostgreSQL
  for (const SystemCast& cast : SystemCasts()) {
    if (HasHiddenType(context, {cast.source, cast.target})) continue;
    row.Int("oid", oid++)
        .Int("castsource", static_cast<int64_t>(cast.source))
        .Int("casttarget", static_cast<int64_t>(cast.target))
        .Int("castfunc", cast.function)
        .Char("castcontext", cast.context)
        .Char("castmethod", cast.method)
        .Emit();
  }
}

void FillRange(const VirtualContext& context, RowMaker& row) {
  const auto emit = [&](TypeId range, DescriptorId collation, const StoredSql& difference) {
    const TypeId bound = BoundTypeOf(range);
    row.Int("rngtypid", static_cast<uint32_t>(range))
        .Int("rngsubtype", static_cast<uint32_t>(bound))
        .Int("rngmultitypid", static_cast<uint32_t>(MultirangeOf(range)))
        .Int("rngcollation", CollationOidOf(context, bound, collation))
        .Int("rngsubopc", OperatorClassFor(kIndexMethods[0].oid, "", bound))
        .Int("rngcanonical", 0)
        .Int("rngsubdiff", OidOfStoredFunction(difference, std::vector{bound, bound}))
        .Emit();
  };
  for (const TypeId range : RangeTypes()) emit(range, 0, {});
  ForEachType(context, [&](const TypeDescriptor& type) {
    if (IsRange(type.type_id())) emit(type.type_id(), type.range_collation, type.subtype_diff);
  });
}

void FillOperatorFamily(const VirtualContext& context, RowMaker& row) {
  const auto emit = [&](const OperatorFamily& family, DescriptorId schema) {
    row.Int("oid", family.oid)
        .Int("opfmethod", family.method)
        .Text("opfname", family.name)
        .Int("opfnamespace", schema)
        .Int("opfowner", kRootRoleId)
        .Emit();
  };
  for (const OperatorFamily& family : OperatorFamilies()) emit(family, kPgCatalogId);
  if (IsHiddenType(context, kVectorType)) return;
  for (const OperatorClass& one : VectorClasses()) {
    emit({one.family, one.method, one.name}, SchemaOfExtension(context, "vector"));
  }
}

void FillOperatorClass(const VirtualContext& context, RowMaker& row) {
  const auto emit = [&](const OperatorClass& one, DescriptorId schema) {
    row.Int("oid", one.oid)
        .Int("opcmethod", one.method)
        .Text("opcname", one.name)
        .Int("opcnamespace", schema)
        .Int("opcowner", kRootRoleId)
        .Int("opcfamily", one.family)
        .Int("opcintype", static_cast<int64_t>(one.type))
        .Bool("opcdefault", one.is_default)
        .Int("opckeytype", static_cast<int64_t>(one.key_type))
        .Emit();
  };
  for (const OperatorClass& one : OperatorClasses()) emit(one, kPgCatalogId);
  if (IsHiddenType(context, kVectorType)) return;
  for (const OperatorClass& one : VectorClasses()) emit(one, SchemaOfExtension(context, "vector"));
}

// pg_dump includes the contents of these, each with an empty condition.
void SetDumpedRelations(const VirtualContext& context, RowMaker& row) {
  const CronMembers members = FindCronMembers(context.snapshot, context.database_id);
  std::vector<Datum> oids;
  oids.reserve(members.dumped_relations.size());
  for (const DescriptorId id : members.dumped_relations) oids.push_back(Datum::Int(id));
  std::vector<Datum> conditions(oids.size(), Datum::String(""));
  row.Set("extconfig", Datum::FromArray(ArrayValue::Of(TypeId::kOid, std::move(oids))))
      .Set("extcondition", Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(conditions))));
}

void FillExtension(const VirtualContext& context, RowMaker& row) {
  for (const Extension& extension : kExtensions) {
    if (!IsCreated(context, extension)) continue;
    const bool own = &extension == kExtensions || extension.name == kCronExtension;
    if (extension.name == kCronExtension) SetDumpedRelations(context, row);
    row.Int("oid", extension.shown_oid())
        .Text("extname", extension.name)
        .Int("extowner", kRootRoleId)
        .Int("extnamespace", SchemaOfExtension(context, extension.name))
        .Bool("extrelocatable", !own)
        .Text("extversion", extension.version)
        .Emit();
  }
}

void FillAvailableExtensions(const VirtualContext& context, RowMaker& row) {
  for (const Extension& extension : kExtensions) {
    if (IsCreated(context, extension)) row.Text("installed_version", extension.version);
    row.Text("name", extension.name)
        .Text("default_version", extension.version)
        .Text("comment", extension.comment)
        .Emit();
  }
}

constexpr NamedFiller kTypeFillers[] = {
    {"pg_catalog", "pg_type", FillType},
    {"pg_catalog", "pg_proc", FillProc},
    {"pg_catalog", "pg_operator", FillOperator},
    {"pg_catalog", "pg_am", FillAm},
    {"pg_catalog", "pg_language", FillLanguage},
    {"pg_catalog", "pg_enum", FillEnum},
    {"pg_catalog", "pg_cast", FillCast},
    {"pg_catalog", "pg_opfamily", FillOperatorFamily},
    {"pg_catalog", "pg_opclass", FillOperatorClass},
    {"pg_catalog", "pg_extension", FillExtension},
    {"pg_catalog", "pg_available_extensions", FillAvailableExtensions},
    {"pg_catalog", "pg_range", FillRange},
};

}  // namespace

std::span<const NamedFiller> TypeFillers() {
  return kTypeFillers;
}

void ForEachType(const VirtualContext& context,
                 const std::function<void(const TypeDescriptor&)>& fn) {
  for (const TypePtr& type : BuiltinDomains()) fn(*type);
  for (const TypePtr& type : context.snapshot.types) {
    if (type->database_id == context.database_id) fn(*type);
  }
}

DescriptorId SchemaOfExtension(const VirtualContext& context, std::string_view extension) {
  if (extension.empty()) return kPgCatalogId;
  return SchemaOfExtension(context.snapshot, context.database_id, extension).id;
}

}  // namespace steno::sql
