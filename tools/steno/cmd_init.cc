// steno init: make a new cluster, once.
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <fstream>
#include <memory>
#include <random>
#include <thread>

#include "absl/strings/str_cat.h"
#include "auth/verifier.h"
#include "kv/api/cluster_settings.h"
#include "net/rpc/rpc.h"
#include "steno/command.h"

namespace steno::tool {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr auto kReplicationTimeout = std::chrono::seconds(15);
constexpr int kInitCallMsMax = 30'000;
constexpr auto kPollInterval = std::chrono::milliseconds(50);
constexpr uint32_t kReplicas = 3;

struct InitFlags {
  HostFlags host;
  rpc::InitOptions init;
  std::string password_file;
  std::string defaults = "steno";
  int wait_s = 10;
};

// root's password, of which the cluster gets the verifier alone: the file's first line, or one that
// is made up where somebody is there to see it.
absl::StatusOr<std::string> RootPassword(const InitFlags& flags) {
  if (flags.password_file.empty()) {
    const bool shown = !flags.host.insecure && isatty(STDOUT_FILENO) == 1;
    return shown ? auth::RandomPassword() : std::string();
  }
  std::ifstream file(flags.password_file);
  std::string password;
  if (!file.is_open() || !std::getline(file, password)) {
    return absl::NotFoundError(
        absl::StrCat("--password-file ", flags.password_file, " cannot be read, or is empty"));
  }
  if (password.ends_with('\r')) password.pop_back();
  if (password.empty())
    return absl::InvalidArgumentError("--password-file begins with no password");
  return password;
}

absl::StatusOr<rpc::InitResult> InitOnceNodesAnswer(const InitFlags& flags) {
  const auto deadline = SteadyClock::now() + std::chrono::seconds(flags.wait_s);
  std::random_device random;
  std::uniform_int_distribution<int> pause_ms(100, 600);
  std::string reason;
  while (true) {
    // A client that was told of a missing name looks only while it is used, and would hardly notice
    // that there is one now: the first seconds of a Service in Kubernetes.
    auto result = rpc::AdminClient(flags.host.host, kInitCallMsMax, flags.host.certificates())
                      .Init(flags.init);
    if (!absl::IsUnavailable(result.status()) || SteadyClock::now() > deadline) return result;
    if (reason.empty()) {
      reason = std::string(result.status().message());
      std::fprintf(stderr, "steno: waiting for up to %d s: init at %s: %s\n", flags.wait_s,
                   flags.host.host.c_str(), reason.c_str());
    }
    // Not in step with another init, at another node: each would keep the other from a majority.
    std::this_thread::sleep_for(std::chrono::milliseconds(pause_ms(random)));
  }
}

// What is written before the nodes that the first one joins hold replicas would be lost with it.
// They may also be started later: then this says so and waits no longer.
void WaitUntilReplicated(rpc::AdminClient* client, uint32_t nodes) {
  const auto deadline = SteadyClock::now() + kReplicationTimeout;
  uint32_t wanted = 1;
  uint32_t have = 0;
  while (SteadyClock::now() < deadline) {
    const auto report = client->Status();
    if (report.ok() && !report->ranges.empty()) {
      wanted = std::min(std::max(report->expected_nodes, nodes), kReplicas);
      have = kReplicas;
      for (const rpc::RangeReport& range : report->ranges) have = std::min(have, range.voters);
      if (have >= wanted && report->not_serving.empty()) {
        std::printf("data has %u replica%s\n", have, have == 1 ? "" : "s");
        return;
      }
    }
    std::this_thread::sleep_for(kPollInterval);
  }
  std::fprintf(stderr,
               "steno: data has only %u of %u replicas; the others follow when their nodes join "
               "(see steno node status)\n",
               have, wanted);
}

void DescribeDefaults(bool postgres) {
  std::fputs(postgres ? "transactions run at READ COMMITTED by default, as in PostgreSQL\n"
                      : "transactions run at SERIALIZABLE by default. An application that does not "
                        "retry after error 40001\ncan lose data. For such applications, run: "
                        "ALTER SYSTEM SET steno.defaults = 'postgres'\n",
             stdout);
}

int Init(InitFlags flags) {
  const absl::StatusOr<std::string> password = RootPassword(flags);
  if (!password.ok()) {
    std::fprintf(stderr, "steno: %s\n", std::string(password.status().message()).c_str());
    return kExitFailed;
  }
  if (!password->empty()) flags.init.root_verifier = auth::VerifierFor(*password);
  const auto result = InitOnceNodesAnswer(flags);
  if (!result.ok()) {
    std::fprintf(stderr, "steno: init at %s: %s\n", flags.host.host.c_str(),
                 std::string(result.status().message()).c_str());
    return kExitFailed;
  }
  if (result->existed) {
    std::printf("cluster %s exists already; nothing was changed\n",
                result->identity.cluster_id.c_str());
    return 0;
  }
  std::printf("cluster %s is initialized; %s is node %u\n", result->identity.cluster_id.c_str(),
              flags.host.host.c_str(), result->identity.node.value());
  if (!password->empty() && flags.password_file.empty()) {
    std::printf(
        "root's password is %s\nIt is not kept anywhere, and not shown again; ALTER ROLE "
        "root PASSWORD '..' sets another one.\n",
        password->c_str());
  } else if (password->empty() && !flags.host.insecure) {
    std::fputs(
        "steno: root has no password, as the output is no terminal that could show it; ALTER "
        "ROLE root PASSWORD '..' sets one, with root's certificate\n",
        stderr);
  }
  DescribeDefaults(flags.init.postgres_defaults);
  std::fflush(stdout);
  rpc::AdminClient client(flags.host.host, kInitCallMsMax, flags.host.certificates());
  WaitUntilReplicated(&client, flags.init.nodes);
  return 0;
}

}  // namespace

void AddInitCommand(CLI::App& app, int* exit_code) {
  CLI::App* command = app.add_subcommand(
      "init", "Initialize a new cluster, with the node at --host as its first node");
  auto flags = std::make_shared<InitFlags>();
  flags->host.AddTo(command);
  flags->init.postgres_version = static_cast<uint32_t>(kv::kPostgresVersion.default_value);
  AddSwitch(command, "if-needed", flags->init.if_needed,
            "Succeed if the cluster is already initialized; for scripts and repeated jobs");
  AddFlag(command, "nodes", flags->init.nodes,
          "Initial number of nodes, of which a majority must respond; needed if --join is one DNS "
          "name; 0: the number of --join addresses")
      ->check(CLI::Range(0, 1000));
  AddFlag(command, "password-file", flags->password_file,
          "Read root's password from the first line of this file instead of generating one");
  AddDefaultsFlag(command, flags->defaults);
  AddLocaleFlag(command, flags->init.locale);
  const CLI::Option* const version =
      AddFlag(
          command, "postgres-version", flags->init.postgres_version,
          "Major version of PostgreSQL that the cluster reports; pg_dump must be at least as new")
          ->check(CLI::Range(kv::kPostgresVersion.lowest, kv::kPostgresVersion.highest));
  AddFlag(command, "wait", flags->wait_s, "How long to wait for the nodes to start, in seconds")
      ->check(CLI::Range(0, 86'400));
  command->callback([flags, version, exit_code] {
    flags->init.postgres_defaults = flags->defaults == "postgres";
    if (flags->init.postgres_defaults && version->count() == 0) flags->init.postgres_version = 0;
    *exit_code = flags->host.Resolve();
    if (*exit_code == 0) *exit_code = Init(*flags);
  });
}

}  // namespace steno::tool
