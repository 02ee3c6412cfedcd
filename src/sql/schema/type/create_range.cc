// CREATE TYPE .. AS RANGE.
#include <fmt/format.h>

#include "base/utf8.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/describe/system_objects.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/expr/function.h"
#include "sql/schema/routine/definitions.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"
#include "sql/types/range/own_ranges.h"

namespace steno::sql {
namespace {

// 0A000 for a type that own_ranges.h has no number for.
SqlResult<TypeId> BindSubtype(const ast::TypeName& name, CatalogView* view) {
  TypePtr domain;
  ASSIGN_OR_RETURN(const Type type, BindType(name, view, &domain));
  if (CategoryOf(type.id) == TypeCategory::kPseudo)
    return errors::DatatypeMismatch("range subtype cannot be " + FormatType(type));
  if (domain != nullptr) return Unsupported("a range over a domain");
  if (OwnRangeId(0, type.id) == TypeId::kInvalid)
    return Unsupported("a range over type " + FormatType(type));
  return type.id;
}

SqlResult<DescriptorId> BindRangeCollation(const ast::Names& name, TypeId subtype,
                                           const SchemaContext& context) {
  if (!IsStringType(subtype)) {
    return errors::Make(sqlstate::kWrongObjectType,
                        "range collation specified but subtype does not support collation");
  }
  ColumnDescriptor column;
  column.type = Type{subtype};
  RETURN_IF_ERROR(SetCollation(name, &column, context));
  if (CollationOf(column.type.id) == kCCollation)
    return Unsupported("a range with collation \"C\" in a database that sorts by a language");
  if (IsCollated(column.type.id) || column.collation >= kFirstUserId)
    return Unsupported("a range with an ICU or user-defined collation");
  return column.collation;
}

SqlResult<StoredSql> BindSubtypeDiff(const ast::Names& name, TypeId subtype, CatalogView* view) {
  ASSIGN_OR_RETURN(const SupportFunction found,
                   FindImplementation(name, std::vector{subtype, subtype}, view));
  const auto invalid = [&](std::string_view rule) {
    return errors::Make("42P17",
                        fmt::format("range subtype diff function {} must {}", name.back(), rule));
  };
  if (found.result != TypeId::kFloat8) return invalid("return type double precision");
  if (found.all != nullptr && found.all->Find(found.function.oid)->volatility != 'i')
    return invalid("be immutable");
  RETURN_IF_ERROR(CheckMayExecuteSupport(found, view));
  return found.function.name;
}

SqlStatus SetRangeOption(const ast::Option& option, TypeId subtype, TypeDescriptor* range,
                         const SchemaContext& context) {
  const ast::Names value = NameInOption(option);
  if (value.empty()) return errors::SyntaxError(option.name + " requires a parameter", 0);
  if (option.name == "collation") {
    ASSIGN_OR_RETURN(range->range_collation, BindRangeCollation(value, subtype, context));
  } else if (option.name == "subtype_diff") {
    ASSIGN_OR_RETURN(range->subtype_diff, BindSubtypeDiff(value, subtype, context.view));
  } else if (option.name == "subtype_opclass") {
    const uint32_t btree = kIndexMethods[0].oid;
    if (OperatorClassFor(btree, value.back(), subtype) != OperatorClassFor(btree, "", subtype)) {
      return Unsupported("a range with another operator class than the default one");
    }
  } else if (option.name == "canonical") {
    return Unsupported("a range with a canonical function");
  } else if (option.name != "multirange_type_name") {
    return errors::SyntaxError(fmt::format("type attribute \"{}\" not recognized", option.name), 0);
  }
  return {};
}

ast::QualifiedName MultirangeName(const ast::CreateRangeStatement& create) {
  ast::QualifiedName out = create.name;
  if (const ast::Option* const option = FindOption(create.options, "multirange_type_name")) {
    const ast::Names given = NameInOption(*option);
    out.schema = given.size() > 1 ? given[given.size() - 2] : "";
    out.name = given.back();
  } else if (const size_t at = out.name.find("range"); at != std::string::npos) {
    out.name = std::string(utf8::Truncate(out.name.insert(at, "multi"), kNameLengthMax));
  } else {
    constexpr std::string_view kSuffix = "_multirange";
    out.name =
        fmt::format("{}{}", utf8::Truncate(out.name, kNameLengthMax - kSuffix.size()), kSuffix);
  }
  return out;
}

}  // namespace

Task<SqlResult<std::string>> CreateRange(const ast::CreateRangeStatement* create,
                                         SchemaContext* context) {
  TypeDescriptor range;
  CO_RETURN_IF_ERROR(co_await NameNewType(create->name, &range, context));
  TypeId subtype = TypeId::kInvalid;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(subtype, BindSubtype(create->subtype, context->view));
    for (const ast::Option& option : create->options)
      RETURN_IF_ERROR(SetRangeOption(option, subtype, &range, *context));
    return {};
  };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(bind), context));
  // Only the block's number has to be unique, and any run of this length contains the start of one.
  CO_ASSIGN_OR_RETURN(const DescriptorId first,
                      co_await AllocateDescriptorIds(context->db, kRangeBlockIds));
  const uint32_t block = (first + kRangeBlockIds - 1) / kRangeBlockIds * kRangeBlockIds;
  range.id = static_cast<DescriptorId>(OwnRangeId(block, subtype));
  TypeDescriptor multirange;
  multirange.id = RangePartnerOf(range.id);
  CO_RETURN_IF_ERROR(co_await PutNewType(std::move(range), context));
  CO_RETURN_IF_ERROR(co_await NameNewType(MultirangeName(*create), &multirange, context));
  CO_RETURN_IF_ERROR(co_await PutNewType(std::move(multirange), context));
  co_return std::string("CREATE TYPE");
}

}  // namespace steno::sql
