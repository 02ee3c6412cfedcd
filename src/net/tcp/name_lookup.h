// NameLookup: finds the addresses of a host without blocking.
//
// The system's resolver cannot be cancelled, and may take many seconds. So each name is looked up
// on a thread of its own, which all lookups of that name in the process share. While the resolver
// is slow or out of order, the addresses that the name had last are used. Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "net/tcp/address.h"

namespace steno::tcp {

class NameLookup {
 public:
  using Answer = absl::StatusOr<Resolved>;
  using Resolver = std::function<Answer(const std::string& host)>;
  // After this time the last addresses are used.
  static constexpr int64_t kPatienceMs = 500;
  // How often a caller should poll.
  static constexpr int64_t kPollMs = 2;

  explicit NameLookup(const std::string& host, Resolver resolver = Resolve);

  // Returns nullopt while there is no answer.
  std::optional<Answer> Poll() const;
  // Blocks until the resolver has had kPatienceMs. Unavailable if there is no answer by then.
  Answer Wait() const;

 private:
  struct Flight;
  struct Names;

  std::shared_ptr<Flight> flight_;
};

}  // namespace steno::tcp
