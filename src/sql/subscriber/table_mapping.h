// TableMapping: finds the local table for the changes of a publisher's relation.
//
// The name in the stream is looked up in the current catalog, as in PostgreSQL. The two ends do not
// rename tables at the same point of the stream, so the result is checked against the publisher's
// OIDs. Changes are skipped only if their table is new to the subscription. If it may be a
// subscribed one that cannot be found, that is an error.
//
// Thread-compatible.
#pragma once

#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "sql/subscriber/job.h"

namespace steno::sql {

class TableMapping {
 public:
  // `job` outlives it.
  TableMapping(const SubscriptionJob* job, std::vector<Subscription::Table> tables)
      : job_(*job), tables_(std::move(tables)) {}

  const std::vector<Subscription::Table>& tables() const { return tables_; }
  // Returns null if the table awaits REFRESH PUBLICATION. 42P01, 55000.
  Task<SqlResult<const Subscription::Table*>> Find(uint32_t remote_id,
                                                   const RemoteRelation* remote);

 private:
  using Name = std::pair<std::string, std::string>;  // schema and table

  // Returns 0 if there is none.
  Task<SqlResult<DescriptorId>> FindLocalId(Name name) const;
  // Returns nullopt if neither a local table nor a subscribed one has the name.
  Task<SqlResult<std::optional<const Subscription::Table*>>> FindByName(Name name) const;
  // Returns the tables that are published now, by their OID at the publisher.
  Task<SqlResult<std::map<uint32_t, Name>>> ReadPublished() const;
  Task<SqlResult<const Subscription::Table*>> FindAtPublisher(uint32_t remote_id, Name name) const;
  // Returns the table for changes whose name leads to `named`, which has another OID or is null.
  Task<SqlResult<const Subscription::Table*>> Reconcile(uint32_t remote_id, Name name,
                                                        const Subscription::Table* named) const;
  // Returns null if no table is known to come from it.
  const Subscription::Table* FindBySource(uint32_t remote_id) const;

  const SubscriptionJob& job_;
  const std::vector<Subscription::Table> tables_;
  std::map<std::pair<uint32_t, Name>, const Subscription::Table*> found_at_publisher_;
  std::map<std::tuple<uint32_t, Name, const Subscription::Table*>, const Subscription::Table*>
      reconciled_;
};

}  // namespace steno::sql
