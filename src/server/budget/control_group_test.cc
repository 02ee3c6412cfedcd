// Runs testdata/control_group/*.td over made-up directories:
//   member LINE          a line of /proc/self/cgroup
//   group PATH TEXT      the file PATH below the mount, holding TEXT
//   limits               what the process may use; the next command begins anew
#include "server/budget/control_group.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <stdlib.h>

#include <cmath>
#include <filesystem>
#include <fstream>

#include "testing/datadriven.h"

namespace steno::server {
namespace {

class ControlGroupRunner : public datadriven::Runner {
 public:
  ControlGroupRunner() {
    std::string name = (std::filesystem::temp_directory_path() / "steno-cgroup.XXXXXX").string();
    dir_ = mkdtemp(name.data());
  }
  ~ControlGroupRunner() override { std::filesystem::remove_all(dir_); }

  std::string Run(const datadriven::Command& command) override {
    if (command.name == "member") {
      std::ofstream(dir_ / "self", std::ios::app) << command.Word(0) << "\n";
      return "";
    }
    if (command.name == "group") {
      const std::filesystem::path path = dir_ / "mount" / command.Word(0);
      std::filesystem::create_directories(path.parent_path());
      std::ofstream(path) << command.Word(1) << "\n";
      return "";
    }
    if (command.name != "limits") return command.Unknown();
    const ControlGroupLimits limits = ReadControlGroups(dir_ / "self", dir_ / "mount");
    std::filesystem::remove_all(dir_ / "self");
    std::filesystem::remove_all(dir_ / "mount");
    const ControlGroupLimits none;
    return fmt::format(
        "memory={} cpus={}\n",
        limits.memory_bytes == none.memory_bytes ? "any" : std::to_string(limits.memory_bytes),
        std::isinf(limits.cpus) ? "any" : fmt::format("{}", limits.cpus));
  }

 private:
  std::filesystem::path dir_;
};

STENO_REGISTER_DATA_TESTS(ControlGroup, "testdata/control_group", ControlGroupRunner);

}  // namespace
}  // namespace steno::server
