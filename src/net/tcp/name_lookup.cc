#include "net/tcp/name_lookup.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <map>
#include <thread>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "runtime/clock.h"
#include "runtime/event.h"

namespace steno::tcp {
namespace {

bool IsNumericHost(const std::string& host) {
  in6_addr address;
  return inet_pton(AF_INET, host.c_str(), &address) == 1 ||
         inet_pton(AF_INET6, host.c_str(), &address) == 1;
}

}  // namespace

// One call of the resolver.
struct NameLookup::Flight {
  int64_t PatienceLeftMs() const {
    return kPatienceMs - (SystemClock().MonotonicNs() - began_ns) / 1'000'000;
  }

  const int64_t began_ns = SystemClock().MonotonicNs();
  std::string host;
  std::optional<Resolved> last;
  Event done;
  Answer answer;  // once done
};

struct NameLookup::Names {
  // Never destroyed, because a lookup may still run when the process exits.
  static Names& All() {
    static auto* const names = new Names();
    return *names;
  }

  void Run(Flight* flight, const Resolver& resolver) ABSL_LOCKS_EXCLUDED(mu) {
    flight->answer = resolver(flight->host);
    absl::MutexLock lock(&mu);
    if (flight->answer.ok()) {
      last[flight->host] = *flight->answer;
      last[flight->host].is_remembered = true;
    } else if (!absl::IsUnavailable(flight->answer.status())) {
      last.erase(flight->host);
    } else if (flight->last.has_value()) {
      flight->answer = *flight->last;
    }
    flights.erase(flight->host);
    flight->done.Set();
  }

  absl::Mutex mu;
  std::map<std::string, std::shared_ptr<Flight>> flights ABSL_GUARDED_BY(mu);
  std::map<std::string, Resolved> last ABSL_GUARDED_BY(mu);
};

NameLookup::NameLookup(const std::string& host, Resolver resolver)
    : flight_(std::make_shared<Flight>()) {
  if (IsNumericHost(host)) {
    flight_->answer = Resolved{.addresses = {host}};
    flight_->done.Set();
    return;
  }
  Names& names = Names::All();
  absl::MutexLock lock(&names.mu);
  const auto [entry, is_new] = names.flights.try_emplace(host, flight_);
  flight_ = entry->second;
  if (!is_new) return;
  flight_->host = host;
  if (const auto last = names.last.find(host); last != names.last.end()) {
    flight_->last = last->second;
  }
  std::thread([flight = flight_, resolver = std::move(resolver)] {
    Names::All().Run(flight.get(), resolver);
  }).detach();
}

std::optional<NameLookup::Answer> NameLookup::Poll() const {
  if (flight_->done.WaitMs(0)) return flight_->answer;
  if (flight_->PatienceLeftMs() > 0 || !flight_->last.has_value()) return std::nullopt;
  return Answer(*flight_->last);
}

NameLookup::Answer NameLookup::Wait() const {
  if (flight_->done.WaitMs(flight_->PatienceLeftMs())) return flight_->answer;
  if (flight_->last.has_value()) return *flight_->last;
  return absl::UnavailableError(
      fmt::format("cannot resolve \"{}\": the name service is slow", flight_->host));
}

}  // namespace steno::tcp
