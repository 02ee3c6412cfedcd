// What PostgreSQL 15's catalogs say of its types beyond what Steno works by: the functions that
// read and print them, their casts and operator classes. Tools look there to tell arrays from
// others, to find out which index a column can have, or whether a function takes it.
//
// The functions are named in the catalog alone: nobody calls them. All that concerns types which do
// not exist here is left out. Everything lives for the whole process. Thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/type.h"

namespace steno::sql {

struct SystemFunction {
  uint32_t oid;
  std::string_view name;
  TypeId result;
  char volatility;
  std::vector<TypeId> params;
};
std::span<const SystemFunction> SystemFunctions();
// Null where there is none.
const SystemFunction* FindSystemFunction(uint32_t oid);
// The first of that name.
const SystemFunction* FindSystemFunction(std::string_view name);

// OIDs of functions; 0: there is none.
struct TypeFunctions {
  uint32_t input = 0;
  uint32_t output = 0;
  uint32_t receive = 0;
  uint32_t send = 0;
  uint32_t modifier_in = 0;
  uint32_t modifier_out = 0;
  uint32_t analyze = 0;
};
// `type` may be one that users made.
TypeFunctions FunctionsOfType(TypeId type);
// What a domain over `base` has.
TypeFunctions FunctionsOfDomain(TypeId base);

struct SystemCast {
  TypeId source;
  TypeId target;
  uint32_t function;
  char context;
  char method;
};
std::span<const SystemCast> SystemCasts();

struct SystemOperator {
  uint32_t oid = 0;
  TypeId left = TypeId::kInvalid;  // of a prefix operator: none
  TypeId right = TypeId::kInvalid;
  TypeId result = TypeId::kInvalid;
  bool merges = false;  // oprcanmerge
  bool hashes = false;  // oprcanhash
};
// The operator that works on these types, be it one on exactly them or on any range. Null where
// PostgreSQL has none.
const SystemOperator* FindSystemOperator(std::string_view name, TypeId left, TypeId right);

struct OperatorFamily {
  uint32_t oid;
  uint32_t method;
  std::string_view name;
};
std::span<const OperatorFamily> OperatorFamilies();

struct OperatorClass {
  uint32_t oid;
  uint32_t method;
  std::string_view name;
  uint32_t family;
  TypeId type;
  bool is_default;
  TypeId key_type;  // kInvalid: the same
};
std::span<const OperatorClass> OperatorClasses();
// The class that a column of an index has; `name` empty: the type's own. 0 where PostgreSQL has
// none.
uint32_t OperatorClassFor(uint32_t method, std::string_view name, TypeId type);

namespace internal {
extern const char kFunctionRows[];
extern const char kTypeRows[];
extern const char kCastRows[];
extern const char kFamilyRows[];
extern const char kClassRows[];
extern const char kOperatorRows[];
}  // namespace internal

}  // namespace steno::sql
