// Brake: slows the guessing of passwords. `who` is always an address with a role.
//
// A guesser, a client with an old password and one with the right password look alike until their
// password is checked. So any limit on checks can refuse a right password, and the brake has three
// stages:
//
//   - After a failure, attempts wait and then are checked one after the other. Nobody is refused.
//   - If `who` has never had the right password, it gets kAllowance checks, and then one in 5 s,
//     however many run in parallel. Clients with an old password have had the right one before.
//   - Otherwise it gets kKnownAllowance wrong passwords, and then ten a second. The others wait.
//
// Times are monotonic nanoseconds. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace steno::auth {

class Brake {
 public:
  static constexpr int64_t kAllowance = 500;
  static constexpr int64_t kKnownAllowance = 50;

  // Together at most 5 s, so that no client times out.
  struct Pause {
    // It keeps a guesser from taking a late answer for a refusal.
    int64_t before_check_ns = 0;
    int64_t before_refusal_ns = 0;
  };

  explicit Brake(size_t entries_max = 10'000) : entries_max_(entries_max) {}

  // Call it once the client has committed itself to a password.
  Pause Enter(std::string_view who, int64_t now_ns);
  // An attempt stops waiting if this becomes true.
  bool HasSucceededSince(std::string_view who, int64_t since_ns) const;
  // Whether `who` has had the right password, so that it may repeat TryCheck.
  bool IsKnown(std::string_view who) const { return known_.contains(who); }
  // Returns false if the password must not be checked now. Otherwise the check counts as a failure,
  // until Succeed. `verifier` identifies the role's password: a new one renews the allowance.
  bool TryCheck(std::string_view who, std::string_view verifier, int64_t now_ns);
  void Fail(std::string_view who, int64_t now_ns);
  void Succeed(std::string_view who, int64_t now_ns);

 private:
  struct Entry {
    int failures = 0;
    int64_t failed_ns = 0;
    int64_t turn_ns = 0;  // of the last attempt in the queue
    int64_t paid_ns = 0;  // when the allowance is whole again
    size_t verifier = 0;
  };
  struct Known {
    int64_t succeeded_ns = 0;
    int64_t paid_ns = 0;  // as in Entry, but no success renews the allowance
  };
  Entry& EntryOf(std::string_view who);

  const size_t entries_max_;
  std::map<std::string, Entry, std::less<>> entries_;
  std::map<std::string, Known, std::less<>> known_;
};

}  // namespace steno::auth
