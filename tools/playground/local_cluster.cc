#include "playground/local_cluster.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <utility>

#include "absl/time/clock.h"
#include "base/status_macros.h"
#include "net/rpc/rpc.h"
#include "playground/geography.h"

namespace steno::playground {
namespace {

constexpr absl::Duration kStartTimeout = absl::Seconds(60);
constexpr absl::Duration kLookEvery = absl::Milliseconds(50);
constexpr int64_t kStatusTimeoutMs = 1000;

std::string Address(uint16_t port) {
  return fmt::format("127.0.0.1:{}", port);
}

// Returns the words that /proc/self/exe needs before a command. The relocatable archive starts
// the program through its own dynamic loader. /proc/self/exe is then that loader, and its arguments
// precede the program's name.
std::vector<std::string> ProgramWords() {
  std::ifstream file("/proc/self/cmdline", std::ios::binary);
  std::vector<std::string> words;
  for (std::string word; std::getline(file, word, '\0');) {
    words.push_back(word);
    if (word == program_invocation_name) break;
  }
  if (words.size() <= 1) return {"steno"};
  return words;
}

absl::StatusOr<rpc::StatusReport> StatusOf(const DemoNode& node) {
  return rpc::AdminClient(Address(node.rpc_port), kStatusTimeoutMs).Status();
}

void KillAndReap(pid_t process) {
  if (process == 0) return;
  kill(process, SIGKILL);
  waitpid(process, nullptr, 0);
}

[[noreturn]] void RemoveWhenClosed(int lifeline, const std::string& path) {
  setsid();
  char nothing = 0;
  while (read(lifeline, &nothing, 1) != 0) {
  }
  // Nodes that are being killed may still create files.
  for (int attempt = 0; attempt < 20; ++attempt) {
    std::error_code error;
    std::filesystem::remove_all(path, error);
    if (!error) break;
    absl::SleepFor(kLookEvery);
  }
  _exit(0);
}

}  // namespace

ScratchDirectory::ScratchDirectory() {
  std::error_code error;
  std::string path = std::filesystem::temp_directory_path(error) / "steno-demo-XXXXXX";
  int ends[2];
  if (error || mkdtemp(path.data()) == nullptr || pipe2(ends, O_CLOEXEC) != 0) return;
  janitor_ = fork();
  if (janitor_ == 0) {
    close(ends[1]);
    RemoveWhenClosed(ends[0], path);
  }
  close(ends[0]);
  lifeline_ = ends[1];
  if (janitor_ > 0) path_ = path;
}

ScratchDirectory::~ScratchDirectory() {
  close(lifeline_);
  if (janitor_ > 0) waitpid(janitor_, nullptr, 0);
}

std::string DemoNode::SqlUrl() const {
  return fmt::format("postgresql://root@{}/defaultdb", Address(sql_port));
}

LocalCluster::LocalCluster(std::string directory, bool usual_ports, int planned_nodes)
    : directory_(std::move(directory)), usual_ports_(usual_ports), planned_nodes_(planned_nodes) {}

LocalCluster::~LocalCluster() {
  for (const DemoNode& node : nodes()) KillAndReap(node.process);
}

std::vector<DemoNode> LocalCluster::nodes() const {
  absl::MutexLock lock(&mu_);
  return nodes_;
}

void LocalCluster::Set(int number, const DemoNode& node) {
  network_.SetProcess(number, node.process);
  network_.SetIsolated(number, node.isolated);
  absl::MutexLock lock(&mu_);
  nodes_.resize(std::max(nodes_.size(), static_cast<size_t>(number)));
  nodes_[static_cast<size_t>(number - 1)] = node;
}

absl::StatusOr<int> LocalCluster::NumberOf(uint32_t id) const {
  const std::vector<DemoNode> all = nodes();
  const auto found = std::ranges::find(all, id, &DemoNode::id);
  if (found == all.end()) return absl::NotFoundError(fmt::format("there is no node {}", id));
  return static_cast<int>(found - all.begin()) + 1;
}

std::string LocalCluster::LogOf(int number) const {
  return fmt::format("{}/node{}.log", directory_, number);
}

std::string LocalCluster::LocalityOf(int number) const {
  constexpr int kZones = 3;
  if (!has_regions_) return fmt::format("zone={:c}", 'a' + (number - 1) % kZones);
  const int in_region = (number - 1) / static_cast<int>(kRegions.size());
  return fmt::format("region={},zone={:c}", Get(number).region, 'a' + in_region % kZones);
}

absl::Status LocalCluster::Spawn(int number) {
  DemoNode node = Get(number);
  std::vector<std::string> join;
  for (const DemoNode& other : nodes()) {
    if (other.id != 0 && other.id != node.id) join.push_back(Address(other.proxy_port));
  }
  const int64_t memory_mb = sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE) >> 20;
  std::vector<std::string> words = {
      join.empty() ? "start-single-node" : "start",
      "--insecure",
      "--cache=32",
      fmt::format("--sql-memory={}", std::clamp<int64_t>(memory_mb / 4 / planned_nodes_, 1, 1024)),
      fmt::format("--store={}/node{}", directory_, number),
      "--locality=" + LocalityOf(number),
      "--listen=" + Address(node.rpc_port),
      "--advertise=" + Address(node.proxy_port),
      "--sql=" + Address(node.sql_port),
      "--http=" + Address(node.http_port)};
  const std::vector<std::string> program = ProgramWords();
  words.insert(words.begin(), program.begin(), program.end());
  if (join.empty()) words.push_back("--defaults=" + defaults_);
  if (!join.empty()) words.push_back(fmt::format("--join={}", fmt::join(join, ",")));
  // Settings of the environment are meant for real nodes.
  std::vector<char*> environment;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    if (!std::string_view(*entry).starts_with("STENO_")) environment.push_back(*entry);
  }
  environment.push_back(nullptr);
  std::vector<char*> arguments(words.size() + 1);
  std::ranges::transform(words, arguments.begin(), [](std::string& word) { return word.data(); });
  const int log = open(LogOf(number).c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  const pid_t parent = getpid();
  node.process = log < 0 ? -1 : fork();
  if (node.process == 0) {
    setsid();  // Ctrl-C belongs to the shell
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    dup2(log, STDOUT_FILENO);
    dup2(log, STDERR_FILENO);
    if (getppid() == parent) execve("/proc/self/exe", arguments.data(), environment.data());
    _exit(1);
  }
  close(log);
  if (node.process < 0) return absl::InternalError("cannot start a process");
  Set(number, node);
  return absl::OkStatus();
}

absl::Status LocalCluster::WaitUntilServing(int number) {
  DemoNode node = Get(number);
  for (const absl::Time end = absl::Now() + kStartTimeout; absl::Now() < end;
       absl::SleepFor(kLookEvery)) {
    std::stringstream log;
    log << std::ifstream(LogOf(number)).rdbuf();
    if (waitpid(node.process, nullptr, WNOHANG) == node.process) {
      node.process = 0;
      Set(number, node);
      return absl::InternalError("the node has ended:\n" + log.str());
    }
    // Until the node says so, another program might be listening on its ports.
    if (log.str().find("server: node ready") == std::string::npos) continue;
    if (node.id != 0) return absl::OkStatus();  // it may have to wait for a quorum
    const auto report = StatusOf(node);
    if (!report.ok() || !report->not_serving.empty()) continue;
    node.id = report->self.node.value();
    Set(number, node);
    return absl::OkStatus();
  }
  KillAndReap(std::exchange(node.process, 0));
  Set(number, node);
  return absl::DeadlineExceededError("the node could not join within a minute");
}

absl::StatusOr<int> LocalCluster::Prepare() {
  const int number = static_cast<int>(nodes().size()) + 1;
  std::vector<uint16_t> ports;
  for (const int first : {26257, 5433, 8080}) {
    uint16_t port = FreePort(usual_ports_ ? static_cast<uint16_t>(first + number - 1) : 0);
    while (port != 0 && std::ranges::count(ports, port) > 0) port = FreePort(0);
    ports.push_back(port);
  }
  const DemoNode node{.rpc_port = ports[0],
                      .proxy_port = network_.AddNode(number, ports[0]),
                      .sql_port = ports[1],
                      .http_port = ports[2],
                      .region = has_regions_ ? kRegions[RegionOfNode(number)] : std::string_view()};
  if (node.proxy_port == 0 || std::ranges::count(ports, 0) > 0)
    return absl::UnavailableError("no port is free");
  Set(number, node);
  return number;
}

absl::StatusOr<DemoNode> LocalCluster::Add() {
  RETURN_IF_ERROR(AddTogether(1));
  return nodes().back();
}

absl::Status LocalCluster::AddTogether(int count) {
  std::vector<int> numbers;
  for (int i = 0; i < count; ++i) {
    ASSIGN_OR_RETURN(const int number, Prepare());
    RETURN_IF_ERROR(Spawn(number));
    numbers.push_back(number);
  }
  for (const int number : numbers) RETURN_IF_ERROR(WaitUntilServing(number));
  return absl::OkStatus();
}

absl::Status LocalCluster::WaitUntilReplicated() const {
  const size_t wanted = std::min<size_t>(nodes().size(), 3);
  for (const absl::Time end = absl::Now() + kStartTimeout; absl::Now() < end;
       absl::SleepFor(kLookEvery)) {
    size_t led = 0;
    size_t complete = 0;
    for (const DemoNode& node : nodes()) {
      ASSIGN_OR_RETURN(const rpc::StatusReport report, StatusOf(node));
      for (const rpc::RangeReport& range : report.ranges) {
        led += range.leader ? 1 : 0;
        complete += range.leader && range.voters_current >= wanted ? 1 : 0;
      }
    }
    if (led > 0 && complete == led) return absl::OkStatus();
  }
  return absl::DeadlineExceededError("the data was not replicated within a minute");
}

absl::Status LocalCluster::Kill(const std::vector<uint32_t>& ids) {
  std::vector<int> running;
  for (const uint32_t id : ids) {
    ASSIGN_OR_RETURN(const int number, NumberOf(id));
    if (Get(number).process != 0) running.push_back(number);
  }
  if (running.empty()) {
    return absl::FailedPreconditionError(
        fmt::format("{} {} {} not running", ids.size() == 1 ? "node" : "nodes",
                    fmt::join(ids, ", "), ids.size() == 1 ? "is" : "are"));
  }
  for (const int number : running) kill(Get(number).process, SIGKILL);
  for (const int number : running) {
    DemoNode node = Get(number);
    KillAndReap(std::exchange(node.process, 0));
    node.isolated = false;
    Set(number, node);
  }
  return absl::OkStatus();
}

absl::Status LocalCluster::Restart(const std::vector<uint32_t>& ids) {
  std::vector<int> numbers;
  for (const uint32_t id : ids) {
    ASSIGN_OR_RETURN(const int number, NumberOf(id));
    if (Get(number).process != 0) RETURN_IF_ERROR(Kill({id}));
    RETURN_IF_ERROR(Spawn(number));
    numbers.push_back(number);
  }
  for (const int number : numbers) RETURN_IF_ERROR(WaitUntilServing(number));
  return absl::OkStatus();
}

absl::Status LocalCluster::SetIsolated(uint32_t id, bool isolated) {
  ASSIGN_OR_RETURN(const int number, NumberOf(id));
  DemoNode node = Get(number);
  node.isolated = isolated;
  Set(number, node);
  return absl::OkStatus();
}

}  // namespace steno::playground
