#include "steno/scratch_node.h"

#include <cerrno>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <vector>

#include "base/log.h"
#include "base/log_options.h"
#include "base/status_macros.h"
#include "net/tls/credentials.h"
#include "net/tls/issue.h"

namespace steno::tool {
namespace {

constexpr int64_t kScratchReadyMsMax = 60'000;

absl::Status WriteScratchFile(const std::string& path, const std::string& text) {
  std::ofstream out(path);
  out << text;
  out.close();
  if (out.fail()) return absl::InternalError("cannot write " + path);
  std::error_code error;
  std::filesystem::permissions(path, std::filesystem::perms::owner_read, error);
  return error ? absl::InternalError(path + ": " + error.message()) : absl::OkStatus();
}

absl::Status WriteScratchCertificates(const std::string& dir) {
  const std::time_t now = std::time(nullptr);
  ASSIGN_OR_RETURN(const tls::Issued ca, tls::IssueAuthority(now));
  const std::vector<std::string> names = {"127.0.0.1"};
  ASSIGN_OR_RETURN(const tls::Issued node, tls::IssueForNode(ca, names, now));
  ASSIGN_OR_RETURN(const tls::Issued root, tls::IssueForClient(ca, rpc::kAdministrator, now));
  const tls::Files node_files = tls::FilesOfNode(dir);
  const tls::Files root_files = tls::FilesOfClient(dir, rpc::kAdministrator);
  RETURN_IF_ERROR(WriteScratchFile(node_files.authorities, ca.certificate));
  RETURN_IF_ERROR(WriteScratchFile(node_files.certificate, node.certificate));
  RETURN_IF_ERROR(WriteScratchFile(node_files.key, node.key));
  RETURN_IF_ERROR(WriteScratchFile(root_files.certificate, root.certificate));
  return WriteScratchFile(root_files.key, root.key);
}

}  // namespace

absl::StatusOr<std::unique_ptr<ScratchNode>> ScratchNode::Start() {
  std::error_code error;
  std::string dir = (std::filesystem::temp_directory_path(error) / "steno-restore.XXXXXX").string();
  if (error) return absl::FailedPreconditionError("TMPDIR: " + error.message());
  if (mkdtemp(dir.data()) == nullptr) {
    return absl::FailedPreconditionError(dir + ": " + std::generic_category().message(errno));
  }
  std::unique_ptr<ScratchNode> node(new ScratchNode(dir));
  RETURN_IF_ERROR(WriteScratchCertificates(dir));
  InitLog({.level = LogLevel::kError});
  server::ServerOptions options;
  options.store_dir = dir + "/store";
  options.listen = options.sql = options.http = "127.0.0.1:0";
  options.certs_dir = dir;
  options.init_if_empty = true;
  ASSIGN_OR_RETURN(node->server_, server::Server::Start(std::move(options)));
  if (!node->server_->WaitUntilReady(kScratchReadyMsMax)) {
    return absl::DeadlineExceededError("the temporary node in " + dir + " did not start");
  }
  return node;
}

ScratchNode::~ScratchNode() {
  server_.reset();
  std::error_code error;
  std::filesystem::remove_all(dir_, error);
  if (error) LOG_ERROR("restore: cannot remove dir={} error={}", dir_, error.message());
}

HostFlags ScratchNode::host() const {
  return {.host = server_->rpc_address(), .certs_dir = dir_};
}

}  // namespace steno::tool
