#include "sql/catalog/names/search_path.h"

#include <algorithm>
#include <utility>

#include "sql/catalog/temporary.h"

namespace steno::sql {

SearchPath::SearchPath(std::vector<std::string> listed, bool has_temporary)
    : listed_(std::move(listed)), has_temporary_(has_temporary) {
  searched_.reserve(listed_.size() + 2);
  const auto add = [this](std::string_view schema) {
    if (!Has(schema) && (has_temporary_ || schema != kTemporarySchema))
      searched_.emplace_back(schema);
  };
  for (const std::string_view implicit : {std::string_view(kTemporarySchema), {"pg_catalog"}}) {
    if (std::ranges::count(listed_, implicit) == 0) add(implicit);
  }
  for (const std::string& schema : listed_) add(schema);
}

SearchPath SearchPath::WithFirst(std::string schema) const {
  std::vector<std::string> listed = listed_;
  listed.insert(listed.begin(), std::move(schema));
  return SearchPath(std::move(listed), has_temporary_);
}

std::optional<size_t> SearchPath::RankOf(std::string_view schema) const {
  const auto found = std::ranges::find(searched_, schema);
  if (found == searched_.end()) return std::nullopt;
  return static_cast<size_t>(found - searched_.begin());
}

bool SearchPath::Precedes(std::string_view schema, std::string_view other) const {
  return RankOf(schema).value_or(searched_.size()) < RankOf(other).value_or(searched_.size());
}

bool SearchPath::BeginsWithCatalog() const {
  return searched_[searched_[0] == kTemporarySchema ? 1 : 0] == "pg_catalog";
}

}  // namespace steno::sql
