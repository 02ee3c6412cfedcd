#include <charconv>

#include "sql/binder/bind_context.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/domain_arrays.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/catalog/type_names.h"
#include "sql/parser/ast_print.h"
#include "sql/types/bit_string.h"
#include "sql/types/errors.h"
#include "sql/types/extension_types.h"
#include "sql/types/missing_types.h"

namespace steno::sql {
namespace {

int32_t IntervalFieldMask(std::string_view fields) {
  static constexpr std::pair<std::string_view, int32_t> kUnits[] = {
      {"year", kIntervalYear}, {"month", kIntervalMonth},   {"day", kIntervalDay},
      {"hour", kIntervalHour}, {"minute", kIntervalMinute}, {"second", kIntervalSecond}};
  if (fields.empty()) return kIntervalFullRange;
  const size_t to = fields.find(" to ");
  const std::string_view first = fields.substr(0, to);
  const std::string_view last = to == std::string_view::npos ? first : fields.substr(to + 4);
  int32_t mask = 0;
  bool inside = false;
  for (const auto& [name, bit] : kUnits) {
    inside = inside || name == first;
    if (inside) mask |= bit;
    if (name == last) break;
  }
  return mask;
}

SqlResult<int32_t> LengthModifier(TypeId id, const std::vector<int>& modifiers) {
  const std::string name = id == TypeId::kVarchar ? "varchar" : "char";
  if (modifiers.size() != 1) return errors::InvalidParameterValue("invalid type modifier");
  if (modifiers[0] < 1) {
    return errors::InvalidParameterValue("length for type " + name + " must be at least 1");
  }
  if (modifiers[0] > kVarcharLengthMax) {
    return errors::InvalidParameterValue("length for type " + name + " cannot exceed " +
                                         std::to_string(kVarcharLengthMax));
  }
  return VarcharTypmod(modifiers[0]);
}

SqlResult<int32_t> BitsModifier(TypeId id, const std::vector<int>& modifiers) {
  const std::string length = id == kBitType ? "length for type bit" : "length for type varbit";
  if (modifiers.size() != 1) return errors::InvalidParameterValue("invalid type modifier");
  if (modifiers[0] < 1) return errors::InvalidParameterValue(length + " must be at least 1");
  if (modifiers[0] > kBitsMax) {
    return errors::InvalidParameterValue(length + " cannot exceed " + std::to_string(kBitsMax));
  }
  return modifiers[0];
}

SqlResult<int32_t> NumericModifier(const std::vector<int>& modifiers) {
  const int precision = modifiers[0];
  const int scale = modifiers.size() > 1 ? modifiers[1] : 0;
  if (modifiers.size() > 2) return errors::InvalidParameterValue("invalid NUMERIC type modifier");
  if (precision < 1 || precision > kNumericPrecisionMax) {
    return errors::InvalidParameterValue("NUMERIC precision " + std::to_string(precision) +
                                         " must be between 1 and " +
                                         std::to_string(kNumericPrecisionMax));
  }
  if (scale < -1000 || scale > 1000) {
    return errors::InvalidParameterValue("NUMERIC scale " + std::to_string(scale) +
                                         " must be between -1000 and 1000");
  }
  return NumericTypmod(precision, scale);
}

SqlResult<int32_t> Modifier(TypeId id, const ast::TypeName& name) {
  if (id == TypeId::kInterval) {
    if (name.modifiers.empty() && name.interval_fields.empty()) return -1;
    if (!name.modifiers.empty() && name.modifiers[0] < 0) {
      return errors::InvalidParameterValue("INTERVAL(" + std::to_string(name.modifiers[0]) +
                                           ") precision must not be negative");
    }
    const int32_t precision =
        name.modifiers.empty() ? kIntervalFullPrecision : std::min(name.modifiers[0], 6);
    return IntervalTypmod(IntervalFieldMask(name.interval_fields), precision);
  }
  if (name.modifiers.empty()) return -1;
  if (IsBitString(id)) return BitsModifier(id, name.modifiers);
  switch (id) {
    case TypeId::kVarchar:
    case TypeId::kBpchar:
      return LengthModifier(id, name.modifiers);
    case TypeId::kNumeric:
      return NumericModifier(name.modifiers);
    case TypeId::kTime:
    case TypeId::kTimeTz:
    case TypeId::kTimestamp:
    case TypeId::kTimestampTz:
      if (name.modifiers[0] < 0) {
        const bool zone = id == TypeId::kTimeTz || id == TypeId::kTimestampTz;
        const bool time = id == TypeId::kTime || id == TypeId::kTimeTz;
        return errors::InvalidParameterValue(
            (time ? "TIME(" : "TIMESTAMP(") + std::to_string(name.modifiers[0]) + ")" +
            (zone ? " WITH TIME ZONE" : "") + " precision must not be negative");
      }
      return std::min(name.modifiers[0], kTimePrecisionMax);
    default:
      return errors::Make(sqlstate::kSyntaxError,
                          "type modifier is not allowed for type \"" + name.names.back() + "\"");
  }
}

}  // namespace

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
    if (IsNeedsLoading(relation.error())) return relation.error();
    return Type();
  }
  const DescriptorId id = IdOf(*relation);
  if (id < kFirstUserId || (IsTemporary(id) && rows != RowTypes::kAll)) return Type();
  ASSIGN_OR_RETURN(const TypePtr type, view->FindType(RowTypeId(id)));
  return type == nullptr ? Type() : Type{type->type_id()};
}

}  // namespace

SqlResult<Type> BindType(const ast::TypeName& name, CatalogView* view, TypePtr* domain,
                         RowTypes rows) {
  const std::string& base = name.names.back();
  const bool system = name.names.size() == 1 || name.names.front() == "pg_catalog";
  // CHAR as a keyword comes as bpchar: this is the quoted name, of the type of one byte.
  const std::string_view known = base == "char" ? std::string_view("\"char\"") : base;
  std::optional<TypeId> id = system ? TypeByName(known) : std::nullopt;
  // Extensions are in the schema public.
  if (name.names.size() == 2 && name.names[0] == "public" &&
      IsExtensionType(TypeByName(base).value_or(TypeId::kInvalid))) {
    id = TypeByName(base);
  }
  Type type;
  if (id.has_value()) {
    type.id = *id;
  } else {
    ASSIGN_OR_RETURN(type, WithPosition(FindOwnType(name.names, view, domain), name.position));
  }
  if (type.id == TypeId::kInvalid) {
    ASSIGN_OR_RETURN(type, FindRowType(name, view, rows));
  }
  if (type.id == TypeId::kInvalid) return UnknownType(Dotted(name.names)).At(name.position);
  const bool is_domain = domain != nullptr && *domain != nullptr;
  if (!is_domain) {
    ASSIGN_OR_RETURN(type.typmod, WithPosition(Modifier(type.id, name), name.position));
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
