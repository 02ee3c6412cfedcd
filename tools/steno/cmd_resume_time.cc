// steno debug resume-time: ends the outage after clocks that were ahead together (ADR 31).
#include <fmt/format.h>

#include <cstdint>
#include <cstdio>
#include <memory>
#include <string>

#include "kv/hlc/leading_clock.h"
#include "net/rpc/rpc.h"
#include "steno/command.h"

namespace steno::tool {
namespace {

int ResumeTime(const HostFlags& flags) {
  constexpr int64_t kTimeoutMs = 10'000;
  const auto lead_us = rpc::AdminClient(flags.host, kTimeoutMs, flags.certificates()).ResumeTime();
  if (!lead_us.ok()) {
    fmt::print(stderr, "steno debug resume-time: {}\n", std::string(lead_us.status().message()));
    return kExitFailed;
  }
  constexpr double kUsPerHour = 3600e6;
  fmt::print(
      "The cluster's timestamps now lead the clocks by {} s. The lead shrinks, and ends in {:.1f} "
      "hours.\n",
      *lead_us / 1'000'000,
      static_cast<double>(*lead_us * hlc::LeadingClock::kDurationFactor) / kUsPerHour);
  return 0;
}

}  // namespace

void AddDebugResumeTimeCommand(CLI::App& debug, int* exit_code) {
  CLI::App* command = debug.add_subcommand(
      "resume-time", "Serve again after the clocks were ahead together, and have been corrected");
  auto flags = std::make_shared<HostFlags>();
  flags->AddTo(command);
  command->callback([flags, exit_code] {
    *exit_code = flags->Resolve();
    if (*exit_code == 0) *exit_code = ResumeTime(*flags);
  });
}

}  // namespace steno::tool
