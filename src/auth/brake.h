// Brake: makes guessing of passwords slow, without locking anybody out.
//
// Each failure of a role from an address makes the next attempt of the same wait: 0.1 s, then twice
// as long, up to 5 s; attempts at once wait one after the other, and those that would wait for too
// long get no turn. A right password ends it for all that wait, and so does an hour. From other
// addresses the role is as fast as ever. What is remembered is bounded: the oldest failures go
// first.
//
// Times are monotonic nanoseconds. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace steno::auth {

class Brake {
 public:
  explicit Brake(size_t entries_max = 10'000) : entries_max_(entries_max) {}

  // How long an attempt has to wait before its password is looked at. nullopt: too many wait.
  // `who`: address and role.
  std::optional<int64_t> Enter(std::string_view who, int64_t now_ns);
  void Fail(std::string_view who, int64_t now_ns);
  void Succeed(std::string_view who);
  // Changes when the throttling of `who` ends. An attempt that waits, or got no turn, enters again
  // then.
  uint64_t Episode(std::string_view who) const;
  size_t size() const { return entries_.size(); }

 private:
  struct Entry {
    uint64_t episode = 0;
    int failures = 0;
    int64_t failed_ns = 0;
    int64_t free_ns = 0;  // when the next attempt may be looked at
  };
  void MakeRoom(int64_t now_ns);

  const size_t entries_max_;
  uint64_t episodes_ = 0;
  std::map<std::string, Entry, std::less<>> entries_;
};

}  // namespace steno::auth
