#include "sql/stored/row_lists.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_join.h"

namespace steno::sql {
namespace {

constexpr std::string_view kRowOpening = "ROW(";

// Reads backward from the marker, which `text` ends before. Returns where the list begins.
std::optional<size_t> ReadRowList(std::string_view text, std::vector<std::string>* columns) {
  bool in_name = false;
  size_t end = text.size();
  for (size_t at = text.size(); at > 0; --at) {
    const std::string_view before = text.substr(0, at);
    const bool opens = !in_name && before.ends_with(kRowOpening);
    if (opens || (!in_name && before.ends_with(", "))) {
      if (at < end) columns->emplace(columns->begin(), text.substr(at, end - at));
      if (opens) return at - kRowOpening.size();
      end = at - 2;
    }
    if (before.back() == '"') in_name = !in_name;
  }
  return std::nullopt;
}

std::string PrintRowLists(std::string_view text, const std::function<std::string(RowList)>& print) {
  if (std::ranges::none_of(text, IsEndOfMarker)) return std::string(text);
  std::string out;
  size_t copied = 0;
  for (const Occurrence& found : ScanReferences(text)) {
    const Reference& marker = found.reference;
    if (marker.kind != Reference::Kind::kWholeRow || found.is_quoted) continue;
    RowList list{.row = static_cast<RowList::Row>(marker.id), .is_field = marker.part != 0};
    const std::string_view before = text.substr(copied, found.begin - copied);
    const std::optional<size_t> begin = ReadRowList(before, &list.columns);
    if (!begin.has_value() || !text.substr(found.end).starts_with(')')) continue;
    out.append(before.substr(0, *begin)).append(print(std::move(list)));
    copied = found.end + 1;
  }
  return out.append(text.substr(copied));
}

std::string RowOfTexts(const std::vector<std::string>& fields) {
  return std::string(kRowOpening) + absl::StrJoin(fields, ", ") + ")";
}

}  // namespace

std::string_view RowList::name() const {
  if (row == Row::kOfTable) return "";
  return row == Row::kOld ? "old" : "new";
}

Reference RowList::marker() const {
  return {Reference::Kind::kWholeRow, static_cast<uint32_t>(row), is_field ? 1U : 0U};
}

std::string WithWholeRowsShown(std::string_view text, std::string_view table) {
  return PrintRowLists(text, [table](const RowList& list) {
    const std::string name(list.row == RowList::Row::kOfTable ? table : list.name());
    if (name.empty()) return RowOfTexts(list.columns);
    return list.is_field ? name : name + ".*";
  });
}

}  // namespace steno::sql
