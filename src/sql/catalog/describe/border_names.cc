#include "sql/catalog/describe/border_names.h"

#include <utility>
#include <vector>

#include "base/encoding.h"
#include "base/utf8.h"
#include "kv/api/keys.h"
#include "sql/types/io.h"
#include "sql/types/row_codec.h"

namespace steno::sql {
namespace {

// Values are cut here, as people have to read them.
constexpr size_t kValueBytesMax = 64;

// A value as a part of a name: in quotes where it could be taken for something
// else.
std::string PartOf(Type type, const Datum& value, const FormatSettings& settings) {
  if (value.is_null()) return "NULL";
  const SqlResult<std::string> text = TextOut(type, value, settings);
  if (!text.has_value()) return "...";
  const bool cut = text->size() > kValueBytesMax;
  std::string part(cut ? utf8::Truncate(*text, kValueBytesMax) : std::string_view(*text));
  if (part.empty() || part == "NULL" || part.find_first_of("/'") != std::string::npos) {
    std::string quoted = "'";
    for (const char c : part) quoted.append(c == '\'' ? 2 : 1, c);
    part = quoted + "'";
  }
  return cut ? part + "..." : part;
}

// Appends the columns that the key still has of the index.
void AppendColumns(const TableDescriptor& table, const IndexDescriptor& index,
                   const FormatSettings& settings, std::string_view* encoded, std::string* out) {
  for (const IndexColumn& part : index.columns) {
    const int ordinal = table.OrdinalOf(part.column_id);
    if (encoded->empty() || ordinal < 0) return;
    const Type type = table.columns[static_cast<size_t>(ordinal)].type;
    Datum value;
    if (!DecodeKeyColumn(table.KeyTypeAt(ordinal), part.descending, encoded, &value)) {
      // A border need not be a whole key.
      *encoded = {};
      *out += "/...";
      return;
    }
    *out += "/" + PartOf(type, value, settings);
  }
}

}  // namespace

std::string BorderName(kv::KeyView key, const NamedTableById& tables,
                       const FormatSettings& settings) {
  std::string_view rest = key;
  uint64_t table_id = 0;
  std::optional<NamedTable> named;
  if (rest.starts_with(kv::keys::kTablePrefix)) {
    rest.remove_prefix(1);
    if (DecodeUint64(&rest, &table_id)) named = tables(static_cast<DescriptorId>(table_id));
  }
  if (!named.has_value()) return kv::keys::PrettyKey(key);
  const TableDescriptor& table = *named->table;
  std::string out = "/" + named->name;
  uint64_t index_id = 0;
  if (!DecodeUint64(&rest, &index_id)) return out;
  const IndexDescriptor* const index = table.FindIndex(static_cast<uint32_t>(index_id));
  if (index == nullptr) return out + "/" + std::to_string(index_id);
  out += "/" + (index->primary ? "primary" : index->name);
  if (index->inverted) return rest.empty() ? out : out + "/...";
  AppendColumns(table, *index, settings, &rest, &out);
  // Entries of other indexes end with the key of their row.
  if (!index->primary) AppendColumns(table, table.primary(), settings, &rest, &out);
  return out;
}

}  // namespace steno::sql
