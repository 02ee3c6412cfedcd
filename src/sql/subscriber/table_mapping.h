// TableMapping: finds the local table for the changes of a publisher's relation.
//
// The name in the stream is looked up in the current catalog, as in PostgreSQL, so a subscription
// follows tables that are renamed or swapped at both ends. Changes are skipped only if their table
// is new to the subscription. If it may be a subscribed one that cannot be found, that is an error.
//
// Thread-compatible.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "sql/subscriber/job.h"

namespace steno::sql {

class TableMapping {
 public:
  // `job` outlives it.
  TableMapping(const SubscriptionJob* job, std::vector<Subscription::Table> tables)
      : job_(*job), tables_(std::move(tables)) {}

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

  const SubscriptionJob& job_;
  const std::vector<Subscription::Table> tables_;
  std::map<std::pair<uint32_t, Name>, const Subscription::Table*> found_at_publisher_;
};

}  // namespace steno::sql
