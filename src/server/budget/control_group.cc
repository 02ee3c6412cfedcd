#include "server/budget/control_group.h"

#include <algorithm>
#include <fstream>
#include <functional>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

namespace steno::server {
namespace {

// The numbers on a file's first line, up to the first word that is none, such as "max".
std::vector<int64_t> NumbersIn(const std::string& path) {
  std::ifstream file(path);
  std::string line;
  std::getline(file, line);
  std::vector<int64_t> out;
  for (const absl::string_view word : absl::StrSplit(line, ' ', absl::SkipEmpty())) {
    int64_t number = 0;
    if (!absl::SimpleAtoi(word, &number)) break;
    out.push_back(number);
  }
  return out;
}

void LimitMemory(const std::string& file, ControlGroupLimits* limits) {
  const std::vector<int64_t> bytes = NumbersIn(file);
  if (!bytes.empty() && bytes[0] > 0)
    limits->memory_bytes = std::min(limits->memory_bytes, bytes[0]);
}

// `time` is what the group gets of each `period`.
void LimitCpus(const std::vector<int64_t>& time, const std::vector<int64_t>& period,
               ControlGroupLimits* limits) {
  if (time.empty() || period.empty() || time[0] <= 0 || period[0] <= 0) return;
  limits->cpus =
      std::min(limits->cpus, static_cast<double>(time[0]) / static_cast<double>(period[0]));
}

// Calls `read` for the directory of `group` below `root`, and for each one above it. A group that
// is not visible from here, as in a container that has no name space of its own for groups, is
// skipped.
void ForEachParent(const std::string& root, std::string group,
                   const std::function<void(const std::string&)>& read) {
  while (group.size() > 1) {
    read(root + group);
    group.erase(group.rfind('/'));
  }
  read(root);
}

}  // namespace

ControlGroupLimits ReadControlGroups(const std::string& membership, const std::string& mount) {
  ControlGroupLimits limits;
  const auto version2 = [&](const std::string& dir) {
    LimitMemory(dir + "/memory.max", &limits);
    LimitMemory(dir + "/memory.high", &limits);
    const std::vector<int64_t> cpu = NumbersIn(dir + "/cpu.max");
    if (cpu.size() == 2) LimitCpus({cpu[0]}, {cpu[1]}, &limits);
  };
  std::ifstream file(membership);
  for (std::string line; std::getline(file, line);) {
    // HIERARCHY:CONTROLLERS:GROUP
    const std::vector<std::string> parts = absl::StrSplit(line, absl::MaxSplits(':', 2));
    if (parts.size() != 3 || !parts[2].starts_with('/')) continue;
    const std::string& group = parts[2];
    if (parts[1].empty()) ForEachParent(mount, group, version2);
    for (const absl::string_view controller : absl::StrSplit(parts[1], ',')) {
      if (controller == "memory") {
        ForEachParent(mount + "/memory", group, [&](const std::string& dir) {
          LimitMemory(dir + "/memory.limit_in_bytes", &limits);
        });
      } else if (controller == "cpu") {
        ForEachParent(mount + "/cpu", group, [&](const std::string& dir) {
          LimitCpus(NumbersIn(dir + "/cpu.cfs_quota_us"), NumbersIn(dir + "/cpu.cfs_period_us"),
                    &limits);
        });
      }
    }
  }
  return limits;
}

}  // namespace steno::server
