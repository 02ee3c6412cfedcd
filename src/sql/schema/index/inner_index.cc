#include "sql/schema/index/inner_index.h"

#include <fmt/format.h>

#include "sql/catalog/rows/index_method.h"
#include "sql/catalog/upgrade/old_spellings.h"
#include "sql/schema/index/vector_definition.h"
#include "sql/schema/statements.h"
#include "sql/types/added_types.h"
#include "sql/types/errors.h"
#include "sql/types/hstore.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {

namespace {

// Checks the class of an index that no query searches. Returns "" for the default one.
SqlResult<std::string> UnsearchedClass(std::string_view method, const std::string& name,
                                       TypeId type) {
  static constexpr struct {
    std::string_view method;
    TypeId type;
    std::string_view name;
  } kClasses[] = {
      {"gist", kPointType, "point_ops"},        {"gist", kBoxType, "box_ops"},
      {"gist", kPolygonType, "poly_ops"},       {"gist", kCircleType, "circle_ops"},
      {"gist", kLtreeType, "gist_ltree_ops"},   {"gist", kLtreeArrayType, "gist__ltree_ops"},
      {"spgist", kPointType, "quad_point_ops"}, {"spgist", kPointType, "kd_point_ops"},
      {"spgist", kBoxType, "box_ops"},          {"spgist", kPolygonType, "poly_ops"},
      {"brin", kBoxType, "box_inclusion_ops"}};
  bool is_default = true;
  for (const auto& known : kClasses) {
    if (known.method != method || known.type != type) continue;
    if (name.empty() || name == known.name) return is_default ? std::string() : name;
    is_default = false;
  }
  return errors::Make(
      sqlstate::kUndefinedObject,
      name.empty()
          ? fmt::format("data type {} has no default operator class for access method \"{}\"",
                        FormatType(type), method)
          : fmt::format("operator class \"{}\" does not exist for access method \"{}\"", name,
                        method));
}

}  // namespace

bool NeedsInverted(std::string_view method, std::string_view operator_class, TypeId type) {
  if (method == "gin") return true;
  const bool searches_shapes = method == "gist" || method == "spgist" || method == "brin";
  if (searches_shapes && IsGeometric(type)) return true;
  return method == "gist" && (IsOfTextSearch(type) || type == kHstoreType || IsOfLtree(type) ||
                              operator_class == "gist_trgm_ops");
}

SqlResult<std::string> InvertedClass(std::string_view method, std::string_view operator_class,
                                     TypeId type) {
  const std::string name(operator_class);
  if (name == fmt::format("{}_trgm_ops", method)) {
    const TypeId plain = Uncollated(type);
    if (plain == TypeId::kText || plain == TypeId::kVarchar || plain == kCitextType) return name;
    return errors::DatatypeMismatch(
        fmt::format("operator class \"{}\" does not accept data type {}", name, FormatType(type)));
  }
  if (IsGeometric(type) || (method == "gist" && IsOfLtree(type))) {
    return UnsearchedClass(method, name, type);
  }
  if (!IsTrueArray(type) && !IsOfTextSearch(type) && !IsKeyType(type)) {
    return errors::Make(sqlstate::kUndefinedObject,
                        fmt::format("data type {} has no default operator class for access method "
                                    "\"{}\"",
                                    FormatType(type), method))
        .WithHint(
            "You must specify an operator class for the index or define a default operator class "
            "for the data type.");
  }
  if (type == TypeId::kJsonb && name == "jsonb_path_ops") return name;
  if (type == kHstoreType && name == fmt::format("{}_hstore_ops", method)) return std::string();
  const bool is_default =
      name.empty() || (IsTrueArray(type)      ? name == "array_ops"
                       : IsOfTextSearch(type) ? name == "tsvector_ops" || name == "tsquery_ops"
                                              : name == std::string(GetType(type).name) + "_ops");
  if (is_default) return std::string();
  return errors::Make(
      sqlstate::kUndefinedObject,
      fmt::format("operator class \"{}\" does not exist for access method \"{}\"", name, method));
}

SqlStatus CheckIndexesOver(const TableDescriptor& table, const ColumnDescriptor& column) {
  for (const IndexDescriptor& index : table.indexes) {
    for (const IndexColumn& part : index.columns) {
      if (part.column_id != column.id) continue;
      if (IsVectorMethod(MethodOf(index).name)) {
        RETURN_IF_ERROR(VectorIndexClass(MethodOf(index).name, part.operator_class, column.type));
      } else if (index.inverted || IsEmptyGinIndex(table, index)) {
        RETURN_IF_ERROR(InvertedClass(MethodOf(index).name, part.operator_class, column.type.id));
      } else {
        RETURN_IF_ERROR(CheckKeyType(column));
      }
    }
  }
  return {};
}

}  // namespace steno::sql
