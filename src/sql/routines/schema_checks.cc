#include "sql/routines/schema_checks.h"

#include <algorithm>

#include "sql/catalog/catalog_format.h"
#include "sql/session/retry/retry_policy.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

SqlError SchemaKeepsChanging() {
  return errors::SerializationFailure("the schema changed while a function was compiled");
}

}  // namespace

void SchemaUses::Add(const std::vector<Dependency>& more,
                     const std::vector<kv::Guard>& more_names) {
  for (const Dependency& object : more) {
    if (std::ranges::count(objects, object.id, &Dependency::id) == 0) objects.push_back(object);
  }
  for (const kv::Guard& name : more_names) {
    if (std::ranges::count(names, name.key, &kv::Guard::key) == 0) names.push_back(name);
  }
}

void SchemaChecks::BeginStatement() {
  guarded_plan_ = nullptr;
  objects_.clear();
  names_.clear();
}

bool SchemaChecks::IsChecked(const Dependency& object) const {
  if (object.version.empty() || objects_.contains({object.id, object.version})) return true;
  return guarded_plan_ != nullptr &&
         std::ranges::any_of(guarded_plan_->dependencies, [&object](const Dependency& guarded) {
           return guarded.id == object.id && guarded.version == object.version && !guarded.prunable;
         });
}

bool SchemaChecks::IsChecked(const kv::Guard& name) const {
  const auto known = names_.find(name.key);
  return known != names_.end() && known->second == name.version;
}

bool SchemaChecks::AreChecked(const std::vector<Dependency>& objects,
                              const std::vector<kv::Guard>& names) const {
  // A historical transaction has a catalog of its own.
  if ((objects.empty() && !RestsOnOldFormat(names)) || txn_.is_historical()) return true;
  const auto is_checked = [this](const auto& one) { return IsChecked(one); };
  if (std::ranges::all_of(objects, is_checked) && std::ranges::all_of(names, is_checked)) {
    return true;
  }
  // A transaction that has changed the catalog uses neither cached descriptors nor kept plans.
  return txn_.changes().changed && txn_.BeginKvIfNeeded()->HasBufferedWriteIn(CatalogSpan());
}

Task<SqlResult<bool>> SchemaChecks::AreCurrent(const std::vector<Dependency>* objects,
                                               const std::vector<kv::Guard>* names) {
  if (AreChecked(*objects, *names)) co_return true;
  SchemaUses read{*objects, *names};
  std::erase_if(read.objects, [](const Dependency& object) { return object.version.empty(); });
  CO_ASSIGN_OR_RETURN(const bool current, co_await catalog_.AreCurrent(read.objects, read.names));
  if (!current) co_return false;
  for (const Dependency& object : read.objects) objects_.emplace(object.id, object.version);
  for (const kv::Guard& name : read.names) names_[name.key] = name.version;
  co_return true;
}

Task<SqlStatus> SchemaChecks::RenewPlan(PreparedStatement* statement) {
  for (int replans = 0; replans <= kReplansMax; ++replans) {
    const PlanPtr plan = statement->plan;
    CO_ASSIGN_OR_RETURN(const bool current,
                        co_await AreCurrent(&plan->dependencies, &plan->name_guards));
    if (current) co_return SqlStatus();
    statement->plan = nullptr;
    statement->described = false;
    CO_RETURN_IF_ERROR(co_await planner_.EnsurePlan(statement));
  }
  co_return SchemaKeepsChanging();
}

Task<SqlResult<SchemaUses>> SchemaChecks::Bind(std::function<SqlStatus(CatalogView*)> bind) {
  SchemaUses uses;
  const std::function<SqlStatus(CatalogView*)> noting = [&](CatalogView* view) -> SqlStatus {
    RETURN_IF_ERROR(bind(view));
    uses = {view->dependencies(), view->name_guards()};
    return {};
  };
  for (int replans = 0; replans <= kReplansMax; ++replans) {
    CO_RETURN_IF_ERROR(co_await catalog_.Bind(noting));
    CO_ASSIGN_OR_RETURN(const bool current, co_await AreCurrent(&uses.objects, &uses.names));
    if (current) co_return uses;
  }
  co_return SchemaKeepsChanging();
}

}  // namespace steno::sql
