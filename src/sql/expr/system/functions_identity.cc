// Functions that describe the objects of the catalog.
#include <memory>

#include "sql/expr/ddl_event.h"
#include "sql/expr/extension_list.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/listed_rows.h"
#include "sql/expr/type_facts.h"
#include "sql/types/added_types.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;
using ObjectIdentity = SystemCatalog::ObjectIdentity;

// Notes a failure in the frame. All fields are empty then, and for an object that does not exist.
ObjectIdentity IdentityOf(const CallFrame& f, uint32_t catalog, int64_t oid, int64_t column) {
  SqlResult<ObjectIdentity> found =
      errors::FeatureNotSupported("functions of the system catalog are not supported here");
  if (f.context.catalog != nullptr) {
    found = f.context.catalog->Identify(catalog, static_cast<uint32_t>(oid),
                                        static_cast<uint32_t>(column));
  }
  if (found.has_value()) return *std::move(found);
  f.Fail(found.error());
  return {};
}
ObjectIdentity IdentityOfArguments(const CallFrame& f) {
  return IdentityOf(f, static_cast<uint32_t>(f.arg(0).as_int()), f.arg(1).as_int(),
                    f.arg(2).as_int());
}
Datum NullIfEmpty(const std::string& text) {
  return text.empty() ? Datum::Null() : Datum::String(text);
}

Datum DescribeObject(CallFrame& f) {
  return NullIfEmpty(IdentityOfArguments(f).description);
}

std::unique_ptr<SetGenerator> IdentifyObject(CallFrame& f) {
  const ObjectIdentity object = IdentityOfArguments(f);
  if (f.context.failed) return nullptr;
  return std::make_unique<ListedRows>(
      std::vector<Row>{{NullIfEmpty(object.kind), NullIfEmpty(object.schema),
                        NullIfEmpty(object.name), NullIfEmpty(object.identity)}});
}

std::unique_ptr<SetGenerator> AvailableExtensions(CallFrame&) {
  std::vector<Row> rows;
  for (const Extension& one : kExtensions) {
    rows.push_back(
        {Datum::String(one.name), Datum::String(one.version), Datum::String(one.comment)});
  }
  return std::make_unique<ListedRows>(std::move(rows));
}

Datum BaseType(CallFrame& f) {
  constexpr uint32_t kTypeCatalog = 1247;
  const TypeId base = IdentityOf(f, kTypeCatalog, f.arg(0).as_int(), 0).base_type;
  return base == kInvalid ? Datum::Null() : Datum::Int(static_cast<int64_t>(base));
}

template <std::optional<int64_t> TypeFacts::* kFact>
Datum TypeFact(CallFrame& f) {
  const Type type{static_cast<TypeId>(f.arg(0).as_int()), static_cast<int32_t>(f.arg(1).as_int())};
  const std::optional<int64_t> fact = TypeFactsOf(type).*kFact;
  return fact.has_value() ? Datum::Int(*fact) : Datum::Null();
}

Datum IntervalTypeFact(CallFrame& f) {
  const Type type{static_cast<TypeId>(f.arg(0).as_int()), static_cast<int32_t>(f.arg(1).as_int())};
  return NullIfEmpty(TypeFactsOf(type).interval_type);
}

// Returns null unless the row has such a field.
const Datum* TypedField(const Datum& row, std::string_view name, TypeId type) {
  const RecordValue& record = row.as_record();
  if (record.names.is_null()) return nullptr;
  const std::vector<Datum>& names = record.names.as_array().elements;
  for (size_t i = 0; i < names.size(); ++i) {
    if (names[i].as_string() == name && record.types[i].id == type) return &record.values[i];
  }
  return nullptr;
}

// The type (oid) or modifier (int4) of a column, or of the base type if the column has a domain.
template <TypeId kResult>
Datum TrueTypeOfColumn(CallFrame& f) {
  const Datum* const own =
      TypedField(f.arg(0), kResult == kOid ? "atttypid" : "atttypmod", kResult);
  const Datum* const base = TypedField(f.arg(1), "typbasetype", kOid);
  const Datum* const of_base = kResult == kOid ? base : TypedField(f.arg(1), "typtypmod", kInt4);
  if (own == nullptr || base == nullptr || of_base == nullptr) {
    return f.Fail(
        errors::DatatypeMismatch("the arguments must be rows of pg_attribute and pg_type"));
  }
  return base->is_null() || base->as_int() == 0 ? *own : *of_base;
}

const DdlEvent* DdlEventOf(const CallFrame& f) {
  return f.context.session == nullptr ? nullptr : f.context.session->ddl_event();
}

std::unique_ptr<SetGenerator> DdlCommands(CallFrame& f) {
  if (const DdlEvent* const event = DdlEventOf(f))
    return std::make_unique<ListedRows>(event->commands);
  f.Fail(errors::Make(
      "39P03", "pg_event_trigger_ddl_commands() can only be called in an event trigger function"));
  return nullptr;
}

std::unique_ptr<SetGenerator> DroppedObjects(CallFrame& f) {
  const DdlEvent* const event = DdlEventOf(f);
  if (event != nullptr && event->dropped.has_value())
    return std::make_unique<ListedRows>(*event->dropped);
  f.Fail(errors::Make("39P03",
                      "pg_event_trigger_dropped_objects() can only be called in a sql_drop event "
                      "trigger function"));
  return nullptr;
}

void AddEventTriggerFunctions(FunctionList* out) {
  FunctionDef commands = Fn("pg_event_trigger_ddl_commands", {}, kRecord, nullptr);
  commands.set_kernel = DdlCommands;
  commands.set_columns = {"classid",         "objid",        "objsubid",
                          "command_tag",     "object_type",  "schema_name",
                          "object_identity", "in_extension", "command"};
  commands.set_types = {kOid, kOid, kInt4, kText, kText, kText, kText, kBool, kDdlCommandType};
  FunctionDef dropped = Fn("pg_event_trigger_dropped_objects", {}, kRecord, nullptr);
  dropped.set_kernel = DroppedObjects;
  dropped.set_columns = {"classid",     "objid",           "objsubid",      "original",
                         "normal",      "is_temporary",    "object_type",   "schema_name",
                         "object_name", "object_identity", "address_names", "address_args"};
  dropped.set_types = {kOid,  kOid,  kInt4, kBool, kBool,      kBool,
                       kText, kText, kText, kText, kTextArray, kTextArray};
  for (FunctionDef def : {commands, dropped}) {
    def.volatility = Volatility::kStable;
    def.added_in = ClusterFormat::kEighth;
    out->push_back(std::move(def));
  }
}

void AddInformationSchemaFunctions(FunctionList* out) {
  const auto add = [out](std::string_view name, Kernel kernel) {
    out->push_back(Fn(name, {kOid, kInt4}, kInt4, kernel));
  };
  add("information_schema._pg_char_max_length", TypeFact<&TypeFacts::characters>);
  add("information_schema._pg_char_octet_length", TypeFact<&TypeFacts::octets>);
  add("information_schema._pg_numeric_precision", TypeFact<&TypeFacts::precision>);
  add("information_schema._pg_numeric_precision_radix", TypeFact<&TypeFacts::radix>);
  add("information_schema._pg_numeric_scale", TypeFact<&TypeFacts::scale>);
  add("information_schema._pg_datetime_precision", TypeFact<&TypeFacts::datetime_precision>);
  out->push_back(
      Fn("information_schema._pg_interval_type", {kOid, kInt4}, kText, IntervalTypeFact));
  out->push_back(
      Fn("information_schema._pg_truetypid", {kRecord, kRecord}, kOid, TrueTypeOfColumn<kOid>));
  out->push_back(
      Fn("information_schema._pg_truetypmod", {kRecord, kRecord}, kInt4, TrueTypeOfColumn<kInt4>));
}

}  // namespace

void AddIdentityFunctions(FunctionList* out) {
  AddInformationSchemaFunctions(out);
  AddEventTriggerFunctions(out);
  FunctionDef identify = Fn("pg_identify_object", {kOid, kOid, kInt4}, kRecord, nullptr);
  identify.param_names = {"classid", "objid", "objsubid"};
  identify.set_kernel = IdentifyObject;
  identify.set_columns = {"type", "schema", "name", "identity"};
  identify.set_types = {kText, kText, kText, kText};
  FunctionDef extensions = Fn("pg_available_extensions", {}, kRecord, nullptr);
  extensions.set_kernel = AvailableExtensions;
  extensions.set_columns = {"name", "default_version", "comment"};
  extensions.set_types = {kName, kText, kText};
  for (FunctionDef def : {identify, extensions, Fn("pg_basetype", {kRegType}, kRegType, BaseType),
                          Fn("pg_describe_object", {kOid, kOid, kInt4}, kText, DescribeObject)}) {
    def.volatility = Volatility::kStable;
    def.needs_catalog = true;
    out->push_back(std::move(def));
  }
}

}  // namespace steno::sql
