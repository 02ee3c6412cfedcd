#include "sql/stored/stored_sql.h"

#include <algorithm>

namespace steno::sql {

StoredSql StoredSql::Condition(std::string bytes) {
  const Form form = bytes.starts_with(kPolicyQueryBegin) ? Form::kQuery : Form::kExpression;
  return {form, std::move(bytes)};
}

std::vector<Reference> StoredSql::References() const {
  std::vector<Reference> all;
  for (Occurrence& found : ScanReferences(bytes_)) all.push_back(std::move(found.reference));
  return all;
}

std::optional<Reference> StoredSql::Find(Reference::Kind kind) const {
  for (Reference& reference : References()) {
    if (reference.kind == kind) return std::move(reference);
  }
  return std::nullopt;
}

bool StoredSql::Has(const Reference& reference) const {
  return std::ranges::count(References(), reference) > 0;
}

StoredSql StoredSql::Mapped(const std::function<void(Reference*)>& change) const {
  return {form_, Printed([&](const Reference& before) -> std::optional<std::string> {
            Reference after = before;
            change(&after);
            if (after == before) return std::nullopt;
            return ToMarker(after);
          })};
}

std::string StoredSql::Printed(const ReferencePrinter& print) const {
  return PrintReferences(bytes_, print);
}

StoredSql StoredSql::WithBpcharCasts() const {
  constexpr std::string_view kName = "character";
  StoredSql out = *this;
  if (form_ != Form::kExpression || bytes_.find(kName) == std::string::npos) return out;
  const std::vector<size_t> types = FindCastTypes(bytes_);
  for (auto at = types.rbegin(); at != types.rend(); ++at) {
    std::string_view rest = std::string_view(bytes_).substr(*at);
    if (!rest.starts_with(kName)) continue;
    rest.remove_prefix(kName.size());
    const bool ends = rest.empty() || rest.find_first_of(" ,:)[]\n") == 0;
    if (ends && !rest.starts_with(" varying")) out.bytes_.replace(*at, kName.size(), "bpchar");
  }
  return out;
}

}  // namespace steno::sql
