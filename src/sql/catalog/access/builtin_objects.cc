#include "sql/catalog/access/builtin_objects.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sql/catalog/describe/system_objects.h"
#include "sql/catalog/names/snapshot_names.h"
#include "sql/catalog/objects/builtin_routines.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/expr/aggregate.h"
#include "sql/expr/aggregates/window_function.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/function.h"
#include "sql/expr/operator_table.h"
#include "sql/types/extension_types.h"

namespace steno::sql {
namespace {

constexpr std::string_view kStatementsExtension = "pg_stat_statements";

// The functions of other schemas than pg_catalog are registered as "schema.name".
template <typename Definition>
BuiltinFunction DescribeBuiltin(const Definition& def) {
  BuiltinFunction one{.oid = def.oid, .schema = "pg_catalog", .name = def.name};
  if (const size_t dot = def.name.find('.'); dot != std::string_view::npos) {
    one.schema = def.name.substr(0, dot);
    one.name = def.name.substr(dot + 1);
  }
  one.params = def.params;
  one.result = def.result;
  const auto own = std::ranges::find_if(def.params, IsExtensionType);
  if (own != def.params.end()) one.extension = ExtensionOfType(*own);
  return one;
}

// Returns the overload that has the signature of PostgreSQL's function.
const FunctionDef& FullFormOf(const FunctionDef& def) {
  const FunctionDef* full = &def;
  if (!HasDefaultsInPostgres(def.name)) return *full;
  for (const FunctionDef* const other : FindFunctions(def.name)) {
    if (other->params.size() > full->params.size() &&
        std::equal(def.params.begin(), def.params.end(), other->params.begin()))
      full = other;
  }
  return *full;
}

BuiltinObject FunctionObject(const BuiltinFunction& function, const std::vector<TypeId>& params) {
  std::string name = function.schema == "pg_catalog" ? "" : std::string(function.schema) + ".";
  name.append(function.name).append("(");
  for (const TypeId type : params) name.append(name.back() == '(' ? "" : ",") += FormatType(type);
  return {ObjectClass::kFunction, name + ")"};
}

void AddBuiltinRoutines(std::vector<BuiltinFunction>* all) {
  for (const RoutinePtr& routines : BuiltinRoutines()) {
    for (const Routine& routine : routines->routines) {
      all->push_back(
          {.oid = routine.oid,
           .schema = routines->schema_id == kPgCatalogId ? "pg_catalog" : "information_schema",
           .name = RoutineName(*routines),
           .params = DeclaredInputs(routine),
           .result = routine.result.id,
           .returns_set = routine.returns_set});
    }
  }
}

std::vector<BuiltinFunction> ListBuiltinFunctions() {
  std::vector<BuiltinFunction> all;
  for (const FunctionDef* const def : AllFunctions()) {
    BuiltinFunction& one = all.emplace_back(DescribeBuiltin(*def));
    const FunctionDef& full = FullFormOf(*def);
    one.extension = ExtensionOfFunction(*def);
    one.variadic = def->variadic;
    one.returns_set = def->set_kernel != nullptr;
    one.is_short_form = &full != def;
    one.object = FunctionObject(one, full.params);
  }
  for (const AggregateDef* const def : AllAggregates())
    all.emplace_back(DescribeBuiltin(*def)).is_aggregate = true;
  for (const WindowFunctionDef& def : AllWindowFunctions()) all.push_back(DescribeBuiltin(def));
  for (const SystemFunction& def : SystemFunctions()) all.push_back(DescribeBuiltin(def));
  AddBuiltinRoutines(&all);
  for (BuiltinFunction& one : all) {
    if (one.name.starts_with(kStatementsExtension)) one.extension = kStatementsExtension;
    if (one.object.name.empty()) one.object = FunctionObject(one, one.params);
  }
  std::ranges::stable_sort(all, {}, &BuiltinFunction::oid);
  return all;
}

// The OID of a function by that of its operator.
using OperatorFunctions = std::map<uint32_t, uint32_t>;

OperatorFunctions ListOperatorFunctions() {
  // In PostgreSQL, the operators that compute the same have functions of their own.
  constexpr std::string_view kSeparate[] = {"abs", "cbrt", "mod", "pow", "power", "sqrt"};
  std::multimap<Kernel, const FunctionDef*> by_kernel;
  for (const FunctionDef* const def : AllFunctions()) {
    if (std::ranges::count(kSeparate, def->name) == 0) by_kernel.emplace(def->kernel, def);
  }
  OperatorFunctions functions;
  for (const FunctionDef* const op : AllOperators()) {
    for (auto [same, end] = by_kernel.equal_range(op->kernel); same != end; ++same) {
      if (same->second->params == op->params) functions.emplace(op->oid, same->second->oid);
    }
  }
  return functions;
}

}  // namespace

std::span<const BuiltinFunction> AllBuiltinFunctions() {
  static const auto* const all = new std::vector<BuiltinFunction>(ListBuiltinFunctions());
  return *all;
}

const BuiltinFunction* FindBuiltinFunction(uint32_t oid) {
  const std::span<const BuiltinFunction> all = AllBuiltinFunctions();
  const auto found = std::ranges::lower_bound(all, oid, {}, &BuiltinFunction::oid);
  return found != all.end() && found->oid == oid ? &*found : nullptr;
}

const BuiltinFunction* FindCalledBuiltin(uint32_t oid) {
  static const auto* const of_operators = new OperatorFunctions(ListOperatorFunctions());
  const auto found = of_operators->find(oid);
  return FindBuiltinFunction(found == of_operators->end() ? oid : found->second);
}

BuiltinObject BuiltinSchemaObject(DescriptorId schema) {
  return {ObjectClass::kSchema, schema == kPgCatalogId ? "pg_catalog" : "information_schema"};
}

BuiltinObject BuiltinTableObject(const TableDescriptor& table) {
  return {ObjectClass::kTable, BuiltinSchemaObject(table.schema_id).name + "." + table.name};
}

BuiltinObject BuiltinTypeObject(TypeId type) {
  return {ObjectClass::kType, std::string(GetType(type).name)};
}

TablePtr TableOfBuiltin(const BuiltinObject& object) {
  if (object.kind != ObjectClass::kTable) return nullptr;
  const DescriptorId schema =
      object.name.starts_with("pg_catalog.") ? kPgCatalogId : kInformationSchemaId;
  const VirtualTable* const table = FindVirtualTable(schema, ShortNameOfBuiltin(object));
  return table == nullptr ? nullptr : DescriptorOf(*table);
}

std::string_view ExtensionOfTable(const TableDescriptor& table) {
  return table.name == kStatementsExtension ? kStatementsExtension : std::string_view();
}

std::vector<BuiltinObject> MembersOfExtension(std::string_view extension) {
  std::vector<BuiltinObject> members;
  for (const BuiltinFunction& function : AllBuiltinFunctions()) {
    if (function.extension == extension && !function.is_short_form)
      members.push_back(function.object);
  }
  for (const TypeId type : kExtensionTypes) {
    if (ExtensionOfType(type) == extension) members.push_back(BuiltinTypeObject(type));
  }
  for (const VirtualTable* const one : AllVirtualTables()) {
    const TablePtr table = DescriptorOf(*one);
    if (ExtensionOfTable(*table) == extension) members.push_back(BuiltinTableObject(*table));
  }
  return members;
}

std::string KindOfBuiltin(const BuiltinObject& object) {
  if (object.kind == ObjectClass::kSchema) return "schema";
  if (object.kind == ObjectClass::kType) return "type";
  return object.kind == ObjectClass::kTable ? "table" : "function";
}

std::string ShortNameOfBuiltin(const BuiltinObject& object) {
  const std::string name = object.name.substr(0, object.name.find('('));
  return name.substr(name.find('.') + 1);
}

}  // namespace steno::sql
