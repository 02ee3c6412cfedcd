#include "sql/schema/inner_index.h"

#include <fmt/format.h>

#include "sql/catalog/index_method.h"
#include "sql/catalog/inverted_index.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"
#include "sql/types/hstore.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {

bool NeedsInverted(std::string_view method, std::string_view operator_class, TypeId type) {
  if (method == "gin") return true;
  return method == "gist" &&
         (IsOfTextSearch(type) || type == kHstoreType || operator_class == "gist_trgm_ops");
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
      if (index.inverted || IsUnfilledInverted(table, index)) {
        RETURN_IF_ERROR(InvertedClass(MethodOf(index).name, OperatorClassOf(part), column.type.id));
      } else {
        RETURN_IF_ERROR(CheckKeyType(column));
      }
    }
  }
  return {};
}

}  // namespace steno::sql
