#include "server/cluster/init_vote.h"

#include <algorithm>
#include <set>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "net/tcp/address.h"

namespace steno::server {
namespace {

constexpr int64_t kAskTimeoutMs = 3000;

// The addresses that stand behind `address`, each as HOST:PORT; none where it does not resolve.
std::vector<std::string> AddressesOf(const std::string& address, size_t* machines) {
  const auto parsed = tcp::ParsePeerAddress(address);
  if (!parsed.ok()) return {};
  const auto resolved = tcp::Resolve(parsed->host);
  if (!resolved.ok()) return {};
  *machines = resolved->machines;
  std::vector<std::string> out;
  for (const std::string& host : resolved->addresses) {
    out.push_back(tcp::FormatHostPort(host, parsed->port));
  }
  return out;
}

std::vector<JoinAnswers> CallAll(const std::vector<std::string>& join,
                                 const rpc::Certificates& certificates, uint64_t asker,
                                 bool release) {
  std::vector<JoinAnswers> out(join.size());
  absl::Mutex mu;
  std::vector<std::thread> calls;
  for (size_t i = 0; i < join.size(); ++i) {
    out[i].address = join[i];
    for (const std::string& address : AddressesOf(join[i], &out[i].machines)) {
      calls.emplace_back([&mu, &at = out[i], &certificates, address, asker, release] {
        const auto answer =
            rpc::AdminClient(address, kAskTimeoutMs, certificates).AllowInit(asker, release);
        if (!answer.ok()) return;
        absl::MutexLock lock(&mu);
        at.answers.push_back(*answer);
      });
    }
  }
  for (std::thread& call : calls) call.join();
  return out;
}

}  // namespace

bool InitPromise::Give(uint64_t asker, int64_t now_ns) {
  absl::MutexLock lock(&mu_);
  if (asker_ != asker && now_ns < until_ns_) return false;
  asker_ = asker;
  until_ns_ = now_ns + kHoldsNs;
  return true;
}

void InitPromise::TakeBack(uint64_t asker) {
  absl::MutexLock lock(&mu_);
  if (asker_ == asker) until_ns_ = 0;
}

absl::StatusOr<std::string> FindCluster(const std::vector<JoinAnswers>& joined, size_t nodes_min) {
  std::set<uint64_t> answered;
  std::set<uint64_t> allowed;
  std::vector<std::string> silent;
  size_t silent_machines = 0;
  for (const JoinAnswers& at : joined) {
    std::set<uint64_t> here;
    for (const rpc::InitAnswer& answer : at.answers) {
      if (!answer.cluster_id.empty()) return answer.cluster_id;
      here.insert(answer.instance);
      if (answer.allowed) allowed.insert(answer.instance);
    }
    answered.insert(here.begin(), here.end());
    if (here.size() >= at.machines) continue;
    silent_machines += at.machines - here.size();
    silent.push_back(at.address);
  }
  const size_t nodes = std::max(answered.size() + silent_machines, nodes_min);
  if (allowed.size() > nodes / 2) return "";
  if (answered.size() > nodes / 2) {
    return absl::UnavailableError("another node is being told to make a cluster just now");
  }
  const std::string who =
      silent.empty() ? "" : absl::StrCat(" (not ", absl::StrJoin(silent, ", "), ")");
  return absl::UnavailableError(
      absl::StrCat("only ", answered.size(), " of ", nodes, " nodes answer", who,
                   ", and the others may have a cluster already: start a majority of them first"));
}

std::vector<JoinAnswers> AskForInit(const std::vector<std::string>& join,
                                    const rpc::Certificates& certificates, uint64_t asker) {
  return CallAll(join, certificates, asker, /*release=*/false);
}

void ReleaseInit(const std::vector<std::string>& join, const rpc::Certificates& certificates,
                 uint64_t asker) {
  CallAll(join, certificates, asker, /*release=*/true);
}

}  // namespace steno::server
