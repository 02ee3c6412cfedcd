// steno version: which build this is.
#include <cstdio>
#include <memory>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "steno/command.h"
#include "steno/version.h"

namespace steno::tool {
namespace {

std::string Compiler() {
#ifdef __clang__
  return absl::StrCat("clang ", __clang_major__, ".", __clang_minor__, ".", __clang_patchlevel__);
#else
  return absl::StrCat("gcc ", __GNUC__, ".", __GNUC_MINOR__, ".", __GNUC_PATCHLEVEL__);
#endif
}

// As Debian and container images call it.
constexpr char kArchitecture[] =
#if defined(__x86_64__)
    "amd64";
#elif defined(__aarch64__)
    "arm64";
#else
    "unknown";
#endif

std::string VersionJson() {
  return absl::StrCat(R"({"version":")", kVersionNumber, R"(","commit":")", kCommit,
                      R"(","date":")", kCommitDate, R"(","compiler":")", Compiler(),
                      R"(","architecture":")", kArchitecture, R"("})");
}

}  // namespace

std::string VersionLine() {
  std::vector<std::string> parts;
  if (kCommit[0] != '\0') parts = {kCommit, kCommitDate};
  parts.push_back(Compiler());
  parts.push_back(kArchitecture);
  return absl::StrCat("steno ", kVersionNumber, " (", absl::StrJoin(parts, ", "), ")");
}

void AddVersionCommand(CLI::App& app, int* exit_code) {
  CLI::App* command = app.add_subcommand("version", "Print the version, commit and commit date");
  auto json = std::make_shared<bool>(false);
  command->add_flag("--json", *json, "Print a JSON object");
  command->callback([json, exit_code] {
    std::printf("%s\n", (*json ? VersionJson() : VersionLine()).c_str());
    *exit_code = 0;
  });
}

}  // namespace steno::tool
