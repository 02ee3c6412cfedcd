#include "sql/schema/name_reader.h"

#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "sql/schema/access/privileges.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

class NameReader final : public NameSource {
 public:
  NameReader(SchemaContext* context, bool lock) : context_(*context), lock_(lock) {}

  const SearchPath& path() const override { return context_.scope.path; }
  SqlResult<SchemaEntry> Look(std::string_view schema, std::string_view key) override {
    Name name(schema, key);
    const auto found = known_.find(name);
    if (found != known_.end()) return found->second;
    // Names are locked in the order of the path.
    if (!needed_.has_value()) needed_ = std::move(name);
    return NeedsLoading();
  }
  // DDL cannot change the members of an extension, so they need not hide what it can change.
  SqlResult<std::string> ExtensionSchema(std::string_view /*extension*/) override {
    return std::string();
  }

  // Repeats `resolve` until it has all the names that it looks at.
  template <typename T>
  Task<SqlResult<T>> Run(std::function<SqlResult<T>(const Resolver&)> resolve) {
    for (;;) {
      SqlResult<T> result = resolve(Resolver(this));
      if (result.has_value() || !IsNeedsLoading(result.error())) co_return result;
      CO_ASSIGN_OR_RETURN(SchemaEntry read, co_await Read(needed_->first, needed_->second));
      known_.emplace(*std::exchange(needed_, std::nullopt), std::move(read));
    }
  }

 private:
  using Name = std::pair<std::string, std::string>;  // schema and key

  Task<SqlResult<SchemaEntry>> Read(std::string schema, std::string key) {
    using enum SchemaEntry::State;
    CO_ASSIGN_OR_RETURN(const auto place,
                        co_await Catalog::FindEntry(context_.txn, context_.scope.database_id,
                                                    std::move(schema), /*lock=*/false));
    SchemaEntry found;
    found.state = kNoSchema;
    if (!place.has_value()) co_return found;
    found.schema_id = place->id;
    CO_ASSIGN_OR_RETURN(bool is_open,
                        co_await MayUsePlace(place->id, privilege::kUsage, &context_));
    if (!is_open && key.empty()) {
      // The question is where to create an object.
      CO_ASSIGN_OR_RETURN(is_open, co_await MayUsePlace(place->id, privilege::kCreate, &context_));
    }
    found.state = is_open ? kMissing : kClosed;
    if (!is_open || key.empty()) co_return found;
    CO_ASSIGN_OR_RETURN(const auto entry,
                        co_await Catalog::FindEntry(context_.txn, place->id, key, lock_));
    if (!entry.has_value()) co_return found;
    found.state = kStored;
    found.entry = *entry;
    if (entry->kind != NamespaceEntry::Kind::kType) co_return found;
    CO_ASSIGN_OR_RETURN(auto type,
                        co_await Catalog::ReadDescriptor(context_.txn, entry->id, lock_));
    if (type.has_value()) found.object = RelationOf(*std::move(type));
    if (found.object.has_value()) co_return found;
    co_return errors::DataCorrupted("type \"" + key + "\" of the catalog cannot be read");
  }

  SchemaContext& context_;
  const bool lock_;
  std::map<Name, SchemaEntry> known_;
  std::optional<Name> needed_;
};

}  // namespace

Task<SqlResult<SchemaEntry>> ReadName(NameKind kind, ast::QualifiedName name, bool lock,
                                      SchemaContext* context) {
  NameReader reader(context, lock);
  std::function<SqlResult<SchemaEntry>(const Resolver&)> find = [&](const Resolver& resolver) {
    return resolver.Find(kind, name.schema, name.name);
  };
  co_return co_await reader.Run(std::move(find));
}

Task<SqlResult<std::vector<std::string>>> ReadSchemasWithRoutine(std::string key,
                                                                 SchemaContext* context) {
  NameReader reader(context, /*lock=*/true);
  std::function<SqlResult<std::vector<SchemaEntry>>(const Resolver&)> find =
      [&](const Resolver& resolver) { return resolver.Candidates(NameKind::kRoutine, "", key); };
  CO_ASSIGN_OR_RETURN(const std::vector<SchemaEntry> all, co_await reader.Run(std::move(find)));
  std::vector<std::string> schemas;
  schemas.reserve(all.size());
  for (const SchemaEntry& one : all) schemas.push_back(one.schema);
  co_return schemas;
}

Task<SqlResult<std::string>> ReadCreationSchema(SchemaContext* context) {
  NameReader reader(context, /*lock=*/false);
  std::function<SqlResult<std::string>(const Resolver&)> find = &Resolver::CreationSchema;
  co_return co_await reader.Run(std::move(find));
}

}  // namespace steno::sql
