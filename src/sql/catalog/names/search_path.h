// SearchPath: the schemas in which an unqualified name is looked up, in PostgreSQL's order. Only
// Resolver walks it. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace steno::sql {

class SearchPath {
 public:
  // Has only pg_catalog.
  SearchPath() : SearchPath(std::vector<std::string>()) {}
  // `listed`: the setting, with "$user" replaced. `has_temporary`: the session has its pg_temp.
  explicit SearchPath(std::vector<std::string> listed, bool has_temporary = false);

  // As if the setting began with `schema`.
  SearchPath WithFirst(std::string schema) const;

  // The position among the schemas that are searched; nullopt if it is not searched.
  std::optional<size_t> RankOf(std::string_view schema) const;
  bool Has(std::string_view schema) const { return RankOf(schema).has_value(); }
  // Whether `schema` is searched, and `other` later or not at all.
  bool Precedes(std::string_view schema, std::string_view other) const;
  // Whether no schema can hide a function or an operator of pg_catalog.
  bool BeginsWithCatalog() const;
  bool has_temporary() const { return has_temporary_; }

  // For a FunctionHost, which passes the setting on.
  const std::vector<std::string>& as_listed() const { return listed_; }

 private:
  friend class Resolver;

  std::vector<std::string> listed_;
  std::vector<std::string> searched_;  // with the implicit schemas, and without repetitions
  bool has_temporary_ = false;
};

}  // namespace steno::sql
