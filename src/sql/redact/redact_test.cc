// Runs testdata/redact/*.td. The command `redact [results] [view]` prints each line of its input as
// the audit log or a view shows it, and its secret parameters.
#include "sql/redact/redact.h"

#include <gtest/gtest.h>

#include <string>

#include "absl/strings/str_split.h"
#include "testing/datadriven.h"

namespace steno::sql {
namespace {

class RedactRunner : public datadriven::Runner {
 public:
  Mode mode() const override { return Mode::kInput; }
  std::string Run(const datadriven::Command& command) override {
    if (command.name != "redact") return command.Unknown();
    const RedactOptions options{.keeps_other_values = !command.Flag("view"),
                                .hides_results = command.Flag("results")};
    std::string out;
    for (const auto line : absl::StrSplit(command.input, '\n', absl::SkipEmpty())) {
      const Redaction redaction = Redact(std::string(line), options);
      out += redaction.text;
      for (const int number : redaction.inputs.parameters) out += " | $" + std::to_string(number);
      out += '\n';
    }
    return out;
  }
};

STENO_REGISTER_DATA_TESTS(Redaction, "testdata/redact", RedactRunner);

TEST(Redact, CutsTextThatIsTooLongToParse) {
  EXPECT_EQ(Redact("SELECT 'key' AS k, 1, 2, 3", {.bytes_max = 20}).text, "SELECT <REDACTED>");
}

TEST(Redact, CutsRemarksOfTextWithoutConstants) {
  EXPECT_EQ(BeforeSecretRemarks("ALTER ROLE a PASSWORD $1 -- s"), "ALTER ROLE a PASSWORD $1 ");
  EXPECT_EQ(BeforeSecretRemarks("ALTER ROLE \"a\" PASSWORD \"s\""), "ALTER ROLE \"a\" PASSWORD");
  EXPECT_EQ(BeforeSecretRemarks("DROP ROLE a -- x"), "DROP ROLE a -- x");
}

TEST(RedactPlan, HidesAllStringsOrNone) {
  EXPECT_EQ(RedactPlan({"Filter: a = 'x'"}, false)[0], "Filter: a = 'x'");
  EXPECT_EQ(RedactPlan({"  Values: 'x'", "Filter: hmac(a, k)"}, false)[0], "  Values: <REDACTED>");
}

}  // namespace
}  // namespace steno::sql
