#include "net/tcp/name_lookup.h"

#include <gtest/gtest.h>

#include <atomic>
#include <memory>
#include <string>

#include "runtime/event.h"

namespace steno::tcp {
namespace {

// Returns the first address, or the error.
std::string AwaitLookup(const NameLookup& lookup) {
  std::optional<NameLookup::Answer> answer;
  while (!(answer = lookup.Poll()).has_value()) Event().WaitMs(NameLookup::kPollMs);
  return answer->ok() ? (*answer)->addresses[0] : std::string(answer->status().message());
}

NameLookup::Resolver Answering(const NameLookup::Answer& answer) {
  return [answer](const std::string&) { return answer; };
}

TEST(NameLookup, ASlowNameDelaysNoOtherAndIsAskedOnce) {
  const auto released = std::make_shared<Event>();
  const auto calls = std::make_shared<std::atomic<int>>(0);
  const auto slow = [released, calls](const std::string&) -> NameLookup::Answer {
    ++*calls;
    released->WaitMs(600'000);
    return absl::NotFoundError("unknown");
  };
  const NameLookup first("slow.test", slow);
  const NameLookup second("slow.test", slow);
  const NameLookup other("fast.test", Answering(Resolved{.addresses = {"127.0.0.2"}}));
  EXPECT_EQ(AwaitLookup(other), "127.0.0.2");
  EXPECT_TRUE(absl::IsUnavailable(first.Wait().status()));
  released->Set();
  EXPECT_EQ(AwaitLookup(second), "unknown");
  EXPECT_EQ(calls->load(), 1);
}

TEST(NameLookup, KeepsTheLastAddressWhileTheResolverFails) {
  const auto ask = [](const NameLookup::Resolver& resolver) {
    return AwaitLookup(NameLookup("peer.test", resolver));
  };
  EXPECT_EQ(ask(Answering(Resolved{.addresses = {"127.0.0.2"}})), "127.0.0.2");
  EXPECT_EQ(ask(Answering(absl::UnavailableError("no server"))), "127.0.0.2");
  const auto released = std::make_shared<Event>();
  const auto slow = [released](const std::string&) -> NameLookup::Answer {
    released->WaitMs(600'000);
    return absl::NotFoundError("unknown");
  };
  EXPECT_EQ(ask(slow), "127.0.0.2");
  released->Set();
  while (ask(slow) != "unknown") Event().WaitMs(NameLookup::kPollMs);
}

}  // namespace
}  // namespace steno::tcp
