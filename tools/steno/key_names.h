// KeyNames: the boundaries of a cluster's ranges as SHOW RANGES prints them, also without a quorum.
#pragma once

#include <map>
#include <string>

#include "health/placements.h"
#include "kv/api/types.h"
#include "net/rpc/rpc.h"

namespace steno::tool {

struct ClusterView;

class KeyNames {
 public:
  // Asks the nodes that have a replica of the catalog. Keys that none of them can name, such as
  // those of dropped tables, are printed with their table's OID.
  static KeyNames Ask(const ClusterView& cluster, const rpc::Certificates& certificates);

  // "/accounts/primary/12 to the end"
  std::string Describe(const kv::Span& span) const;
  // "r7 [/accounts/primary/12, /max) n1:1 n2:2 n3:3 gen=2"
  std::string Describe(const rpc::RangeReport& range) const;
  const health::TablespaceNames& tablespaces() const { return tablespaces_; }

 private:
  std::string NameOf(const kv::Key& key) const;

  std::map<kv::Key, std::string> names_;
  health::TablespaceNames tablespaces_;
};

}  // namespace steno::tool
