#include "playground/client.h"

#include <vector>

namespace steno::playground {

std::optional<std::string> DemoClient::Run(const std::string& sql) {
  sqlstate_.clear();
  std::vector<DemoNode> nodes = cluster_->nodes();
  std::erase_if(nodes, [this](const DemoNode& node) {
    return !node.usable() || (!region_.empty() && node.region != region_);
  });
  if (nodes.empty()) return std::nullopt;
  const DemoNode& node = nodes[preference_ % nodes.size()];
  if (node.process != process_ || PQstatus(connection_.get()) != CONNECTION_OK) {
    const std::string url = node.SqlUrl() + "?application_name=demo&connect_timeout=2";
    connection_.reset(PQconnectdb(url.c_str()));
    PQsetNoticeProcessor(connection_.get(), [](void*, const char*) {}, nullptr);
    process_ = node.process;
  }
  const shell::Result result(PQexec(connection_.get(), sql.c_str()));
  if (PQresultStatus(result.get()) == PGRES_COMMAND_OK) return "";
  if (PQntuples(result.get()) > 0) return PQgetvalue(result.get(), 0, 0);
  if (const char* state = PQresultErrorField(result.get(), PG_DIAG_SQLSTATE)) sqlstate_ = state;
  return std::nullopt;
}

}  // namespace steno::playground
