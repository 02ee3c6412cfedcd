// Runs testdata/advertise/*.td: each line is `tell [listen=A] [sql=A] [http=A] [advertise=A]
// [machine=NAME]` and prints what others are told.
#include "server/cluster/advertise.h"

#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "testing/datadriven.h"

namespace steno::server {
namespace {

class AdvertiseRunner : public datadriven::Runner {
 public:
  std::string Run(const datadriven::Command& command) override {
    if (command.name != "tell") return command.Unknown();
    const auto port = [&](const char* name, const char* otherwise) {
      const auto parsed = tcp::ParseHostPort(command.Arg(name, otherwise));
      if (!parsed.ok()) command.Fail(std::string(parsed.status().message()));
      return parsed.value_or(tcp::HostPort());
    };
    const Ports ports{.rpc = port("listen", "127.0.0.1:26257"),
                      .sql = port("sql", "127.0.0.1:5433"),
                      .http = port("http", "127.0.0.1:8080")};
    const auto told = Advertise(ports, command.Arg("advertise", ""), command.Arg("machine", "m"));
    if (!told.ok()) return absl::StrCat(std::string(told.status().message()), "\n");
    return absl::StrCat(told->rpc, " ", told->sql, " ", told->http, "\n");
  }
};

STENO_REGISTER_DATA_TESTS(Advertise, "testdata/advertise", AdvertiseRunner);

}  // namespace
}  // namespace steno::server
