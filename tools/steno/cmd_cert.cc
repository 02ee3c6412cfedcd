// steno cert: the certificates of a cluster, and of who talks to it.
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/limits.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <memory>
#include <set>
#include <sstream>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "base/status_macros.h"
#include "net/tls/credentials.h"
#include "net/tls/inspect.h"
#include "net/tls/issue.h"
#include "steno/command.h"

namespace steno::tool {
namespace {

constexpr mode_t kPublic = 0644;
constexpr mode_t kPrivate = 0600;

struct CertFlags {
  std::string dir = "certs";
  std::vector<std::string> names;  // of the node
  std::string role;
  std::string file;  // to revoke
  bool overwrite = false;
};

// If a file has an ACL, the group's bits of its mode are the ACL's mask, and not what its group may
// do. So the mode is safe to copy only together with the ACL, or with its absence.
bool CopyAcl(const std::string& from, int to) {
  constexpr char kAcl[] = "system.posix_acl_access";
  std::string acl(XATTR_SIZE_MAX, '\0');
  const ssize_t size = getxattr(from.c_str(), kAcl, acl.data(), acl.size());
  if (size >= 0) return fsetxattr(to, kAcl, acl.data(), static_cast<size_t>(size), 0) == 0;
  const auto has_none = [] { return errno == ENODATA || errno == ENOTSUP; };
  return has_none() && (fremovexattr(to, kAcl) == 0 || has_none());
}

// Lets those read `file` who could read the file at `replaced`, but gives other users no more than
// `mode` does. Only warns if that fails, because only root can give a file away.
void InheritAccess(int file, const std::string& replaced, mode_t mode) {
  struct stat old{};
  if (stat(replaced.c_str(), &old) != 0) return;
  const mode_t kept = old.st_mode & (S_IRWXU | S_IRWXG | (mode & S_IRWXO));
  if (fchown(file, old.st_uid, old.st_gid) == 0 && CopyAcl(replaced, file) &&
      fchmod(file, kept) == 0)
    return;
  fmt::print(stderr, "steno cert: warning: {} does not keep its owner, group and mode: {}\n",
             replaced, std::strerror(errno));
}

// A file that is there stays as it is: somebody relies on it. `replaced` is empty, or the file
// whose place the new one is going to take.
absl::Status WriteNew(const std::string& path, const std::string& contents, mode_t mode,
                      const std::string& replaced = "") {
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (file < 0) {
    return absl::FailedPreconditionError(
        errno == EEXIST ? absl::StrCat(path, " is there already: remove it, if nobody needs it")
                        : absl::StrCat(path, ": ", std::strerror(errno)));
  }
  if (!replaced.empty()) InheritAccess(file, replaced, mode);
  const ssize_t written = write(file, contents.data(), contents.size());
  const bool whole = written == static_cast<ssize_t>(contents.size()) && fsync(file) == 0;
  const std::string error = whole ? "" : std::strerror(errno);
  close(file);
  if (whole) return absl::OkStatus();
  unlink(path.c_str());
  return absl::InternalError(absl::StrCat(path, ": ", error));
}

absl::Status Write(const tls::Issued& issued, const std::string& certificate,
                   const std::string& key) {
  RETURN_IF_ERROR(WriteNew(key, issued.key, kPrivate));
  if (const absl::Status status = WriteNew(certificate, issued.certificate, kPublic);
      !status.ok()) {
    unlink(key.c_str());
    return status;
  }
  std::printf("%s\n%s\n", certificate.c_str(), key.c_str());
  return absl::OkStatus();
}

// A process that reads the file meanwhile sees all of the old or of the new contents.
absl::Status Replace(const std::string& path, const std::string& contents, mode_t mode) {
  const std::string part = absl::StrCat(path, ".", getpid());
  RETURN_IF_ERROR(WriteNew(part, contents, mode, path));
  if (std::rename(part.c_str(), path.c_str()) != 0) {
    const std::string error = std::strerror(errno);
    unlink(part.c_str());
    return absl::InternalError(absl::StrCat(path, ": ", error));
  }
  std::printf("%s\n", path.c_str());
  return absl::OkStatus();
}

// Waits for other commands that replace files in `dir`. Closing the result releases the lock.
absl::StatusOr<int> LockCertificates(const std::string& dir) {
  const int lock = open(dir.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (lock >= 0 && flock(lock, LOCK_EX) == 0) return lock;
  const std::string error = std::strerror(errno);
  if (lock >= 0) close(lock);
  return absl::InternalError(absl::StrCat(dir, " cannot be locked: ", error));
}

absl::Status WriteOrReplace(const CertFlags& flags, const tls::Issued& issued,
                            const std::string& certificate, const std::string& key) {
  if (flags.overwrite) {
    ASSIGN_OR_RETURN(const int lock, LockCertificates(flags.dir));
    const absl::Cleanup unlocks = [lock] { close(lock); };
    RETURN_IF_ERROR(Replace(certificate, issued.certificate, kPublic));
    return Replace(key, issued.key, kPrivate);
  }
  absl::Status status = Write(issued, certificate, key);
  if (status.ok() || access(key.c_str(), F_OK) != 0) return status;
  return {status.code(), absl::StrCat(status.message(), ", or add --overwrite")};
}

absl::StatusOr<tls::Issued> ReadAuthority(const std::string& dir) {
  tls::Issued ca;
  for (const auto& [file, text] :
       {std::pair("ca.crt", &ca.certificate), std::pair("ca.key", &ca.key)}) {
    std::ifstream in(absl::StrCat(dir, "/", file));
    if (!in.good()) {
      return absl::NotFoundError(
          absl::StrCat(dir, "/", file, " cannot be read: steno cert create-ca makes it"));
    }
    std::stringstream contents;
    contents << in.rdbuf();
    *text = contents.str();
  }
  return ca;
}

absl::Status CreateAuthority(const CertFlags& flags) {
  std::error_code error;
  std::filesystem::create_directories(flags.dir, error);
  if (error) return absl::InternalError(absl::StrCat(flags.dir, ": ", error.message()));
  ASSIGN_OR_RETURN(const tls::Issued ca, tls::IssueAuthority(std::time(nullptr)));
  return Write(ca, flags.dir + "/ca.crt", flags.dir + "/ca.key");
}

absl::Status CreateForNode(const CertFlags& flags) {
  ASSIGN_OR_RETURN(const tls::Issued ca, ReadAuthority(flags.dir));
  ASSIGN_OR_RETURN(const tls::Issued node, tls::IssueForNode(ca, flags.names, std::time(nullptr)));
  return WriteOrReplace(flags, node, flags.dir + "/node.crt", flags.dir + "/node.key");
}

absl::Status CreateForClient(const CertFlags& flags) {
  if (flags.role.find('/') != std::string::npos) {
    return absl::InvalidArgumentError("a role with / in its name has no file of that name");
  }
  ASSIGN_OR_RETURN(const tls::Issued ca, ReadAuthority(flags.dir));
  ASSIGN_OR_RETURN(const tls::Issued client,
                   tls::IssueForClient(ca, flags.role, std::time(nullptr)));
  const tls::Files files = tls::FilesOfClient(flags.dir, flags.role);
  return WriteOrReplace(flags, client, files.certificate, files.key);
}

absl::Status RevokeCertificate(const CertFlags& flags) {
  ASSIGN_OR_RETURN(const tls::Issued ca, ReadAuthority(flags.dir));
  std::ifstream in(flags.file);
  if (!in.good()) return absl::NotFoundError(flags.file + " cannot be read");
  std::stringstream certificate;
  certificate << in.rdbuf();
  ASSIGN_OR_RETURN(const int lock, LockCertificates(flags.dir));
  const absl::Cleanup unlocks = [lock] { close(lock); };
  const std::string path = tls::RevocationListOf(flags.dir + "/ca.crt");
  ASSIGN_OR_RETURN(const std::string list,
                   tls::Revoke(ca, certificate.str(), path, std::time(nullptr)));
  RETURN_IF_ERROR(Replace(path, list, kPublic));
  std::fprintf(stderr, "Copy this file into the certificate directory of every node.\n");
  return absl::OkStatus();
}

void PrintCertificate(const std::filesystem::path& path, const tls::CertificateFacts& facts) {
  const int64_t left_s = facts.expires_at_s - std::time(nullptr);
  const char* const state = facts.revoked                   ? "revoked"
                            : left_s < 0                    ? "expired"
                            : left_s < tls::kExpiryWarningS ? "expires soon"
                                                            : "valid";
  const std::string kind = facts.is_authority ? "CA"
                           : facts.is_node    ? "node"
                                              : "role " + facts.name;
  fmt::print(
      "{:<24} {:<16} {}  {}\n", path.filename().string(), kind,
      absl::FormatTime("%Y-%m-%d", absl::FromUnixSeconds(facts.expires_at_s), absl::UTCTimeZone()),
      state);
}

absl::Status ListCertificates(const CertFlags& flags) {
  std::set<std::filesystem::path> paths;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(flags.dir, error)) {
    if (entry.path().extension() == ".crt") paths.insert(entry.path());
  }
  if (paths.empty()) return absl::NotFoundError(flags.dir + " has no certificates");
  for (const std::filesystem::path& path : paths) {
    const auto facts = tls::InspectFile(path, tls::RevocationListOf(path));
    const auto unreadable = [&](const absl::Status& why) {
      return absl::InvalidArgumentError(absl::StrCat(path.string(), ": ", why.message()));
    };
    if (!facts.ok()) return unreadable(facts.status());
    PrintCertificate(path, *facts);
    if (!facts->is_authority) continue;
    const auto others = tls::InspectFurtherAuthorities(path);
    if (!others.ok()) return unreadable(others.status());
    for (const tls::CertificateFacts& other : *others) PrintCertificate(path, other);
  }
  return absl::OkStatus();
}

}  // namespace

void AddCertCommand(CLI::App& app, int* exit_code) {
  CLI::App* cert = app.add_subcommand("cert", "Create, list and revoke TLS certificates");
  cert->require_subcommand(1);
  auto flags = std::make_shared<CertFlags>();
  const auto add = [&](const char* name, const char* help, absl::Status (*run)(const CertFlags&)) {
    CLI::App* command = cert->add_subcommand(name, help);
    AddFlag(command, "certs-dir", flags->dir, "Directory for certificates and keys")
        ->type_name("DIR");
    command->callback([flags, exit_code, run] {
      const absl::Status status = run(*flags);
      if (status.ok()) return;
      std::fprintf(stderr, "steno cert: %s\n", std::string(status.message()).c_str());
      *exit_code = kExitFailed;
    });
    return command;
  };
  add("create-ca", "Create a certificate authority (CA), valid for ten years; keep its key secret",
      CreateAuthority);
  const auto renewable = [&](CLI::App* command) {
    command->add_flag("--overwrite", flags->overwrite, "Replace an existing certificate and key");
    return command;
  };
  renewable(add("create-node", "Create a node certificate, valid for one year", CreateForNode))
      ->add_option("names", flags->names,
                   "Host names and IP addresses that clients use for the node")
      ->required();
  renewable(add("create-client", "Create a client certificate for a role, valid for one year",
                CreateForClient))
      ->add_option("role", flags->role, "Role that the certificate logs in as")
      ->required();
  add("revoke", "Add a certificate to the revocation list ca.crl; needs the CA's key",
      RevokeCertificate)
      ->add_option("file", flags->file, "Certificate to revoke")
      ->required();
  add("ls", "List the certificates with their expiry dates", ListCertificates);
}

}  // namespace steno::tool
