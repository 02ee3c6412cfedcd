// Functions that describe an object of the catalog, given its OID.
#include <memory>

#include "sql/expr/function_lists.h"
#include "sql/expr/row_list.h"
#include "sql/types/errors.h"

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
  return std::make_unique<RowList>(
      std::vector<Row>{{NullIfEmpty(object.kind), NullIfEmpty(object.schema),
                        NullIfEmpty(object.name), NullIfEmpty(object.identity)}});
}

Datum BaseType(CallFrame& f) {
  constexpr uint32_t kTypeCatalog = 1247;
  const TypeId base = IdentityOf(f, kTypeCatalog, f.arg(0).as_int(), 0).base_type;
  return base == kInvalid ? Datum::Null() : Datum::Int(static_cast<int64_t>(base));
}

}  // namespace

void AddIdentityFunctions(FunctionList* out) {
  FunctionDef identify = Fn("pg_identify_object", {kOid, kOid, kInt4}, kRecord, nullptr);
  identify.param_names = {"classid", "objid", "objsubid"};
  identify.set_kernel = IdentifyObject;
  identify.set_columns = {"type", "schema", "name", "identity"};
  identify.set_types = {kText, kText, kText, kText};
  for (FunctionDef def : {identify, Fn("pg_basetype", {kRegType}, kRegType, BaseType),
                          Fn("pg_describe_object", {kOid, kOid, kInt4}, kText, DescribeObject)}) {
    def.volatility = Volatility::kStable;
    def.needs_catalog = true;
    out->push_back(std::move(def));
  }
}

}  // namespace steno::sql
