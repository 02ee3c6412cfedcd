// DemoClient: a connection that moves to another node if its own is killed or cut off.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "playground/local_cluster.h"
#include "shell/connection.h"

namespace steno::playground {

class DemoClient {
 public:
  // Clients with different `preference` take different nodes, of `region` unless that is empty.
  DemoClient(const LocalCluster* cluster, size_t preference, std::string_view region = {})
      : cluster_(cluster), preference_(preference), region_(region) {}

  // Returns the first value of the result, an empty string if it has none, and nullopt on an error.
  std::optional<std::string> Run(const std::string& sql);
  // The last Run's error. The SQLSTATE is empty unless a server has reported it.
  std::string error() const { return PQerrorMessage(connection_.get()); }
  const std::string& sqlstate() const { return sqlstate_; }

 private:
  const LocalCluster* const cluster_;
  const size_t preference_;
  const std::string region_;
  pid_t process_ = 0;
  std::unique_ptr<PGconn, decltype(&PQfinish)> connection_{nullptr, PQfinish};
  std::string sqlstate_;
};

}  // namespace steno::playground
