// steno demo: a temporary cluster with a small bank in it, and a shell that can break it.
#pragma once

#include <string>
#include <vector>

namespace steno::playground {

struct DemoOptions {
  int nodes = 3;
  bool regions = false;            // spread the nodes over distant regions
  std::string defaults = "steno";  // see steno.defaults
  bool sample = false;             // load the bank
  bool load = false;               // run transfers from the start; needs `sample`
  // Run these and exit. Empty: read standard input.
  std::vector<std::string> commands;
  std::string version;
};

// Returns the exit code.
int RunDemo(const DemoOptions& options);

}  // namespace steno::playground
