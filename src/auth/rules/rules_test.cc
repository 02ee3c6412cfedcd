// hba | ident                                        the input is the file; prints the view's rows
// match ROLE ADDRESS [db=NAME] [of=(ROLE ..)]        prints the lines of the rules that match
// map IDENTITY ROLE [map=NAME] [of=(ROLE ..)] [token] [superuser]
// Without `of`, the role's memberships are unknown.
#include <gtest/gtest.h>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "auth/rules/oauth_bearer.h"
#include "auth/rules/rule_rows.h"
#include "testing/datadriven.h"

namespace steno::auth {
namespace {

class RulesRunner : public datadriven::Runner {
 public:
  Mode mode() const override { return Mode::kInput; }

  std::string Run(const datadriven::Command& command) override {
    if (command.name == "hba") return Print(RowsOf(hba_ = HbaFile::Parse(command.input), ""));
    if (command.name == "ident") return Print(RowsOf(ident_ = IdentFile::Parse(command.input), ""));
    const std::vector<std::string> groups = command.ListArg("of");
    const RoleFacts known{{groups.begin(), groups.end()}, command.Flag("superuser")};
    const RoleFacts* const facts = groups.empty() ? nullptr : &known;
    if (command.name == "match") return Match(command, facts);
    if (command.name != "map") return command.Unknown();
    const auto allows = command.Flag("token") ? &IdentFile::AllowsToken : &IdentFile::Allows;
    const Verdict verdict =
        (ident_.*allows)(command.Arg("map", ""), command.Word(0), command.Word(1), facts);
    return verdict == Verdict::kYes  ? "yes\n"
           : verdict == Verdict::kNo ? "no\n"
                                     : "needs the role\n";
  }

 private:
  // Leaves out empty cells, the entry's number and the path.
  static std::string Print(RuleRows rows) {
    std::string out;
    for (std::vector<std::string>& row : rows) {
      row.resize(row.size() - 2);
      std::erase(row, "");
      out += absl::StrReplaceAll(absl::StrJoin(row, " | "), {{"\n", ";"}}) + "\n";
    }
    return out;
  }

  std::string Match(const datadriven::Command& command, const RoleFacts* facts) const {
    const std::string role = command.Word(0);
    const std::string database = command.Arg("db", "");
    HbaAttempt attempt{role, std::nullopt, IpAddress::OfPeer(command.Word(1) + ":5000").value()};
    if (!database.empty()) attempt.database = database;
    const auto rules = hba_.Match(attempt, facts);
    if (!rules.has_value()) return "needs the role\n";
    std::string out = rules->empty() ? "none" : "line";
    for (const HbaRule* const rule : *rules) out += " " + std::to_string(rule->line);
    return out + "\n";
  }

  HbaFile hba_;
  IdentFile ident_;
};

STENO_REGISTER_DATA_TESTS(Rules, "testdata/rules", RulesRunner);

uint64_t ChecksumOfRules(std::string_view text) {
  const HbaFile file = HbaFile::Parse(text);
  EXPECT_TRUE(file.errors.empty()) << text;
  return ChecksumOf(file, {});
}

TEST(HbaFile, MeansTheSameHoweverItIsSaved) {
  const uint64_t plain = ChecksumOfRules("host all a,b ::1/128 reject\n");
  for (const char* const text :
       {"host all a,b ::1/128 reject", "\xEF\xBB\xBFhost\tall a, b ::1/128 reject\r\n",
        "# caf\xE9\r\n\r\nhost all \\\r\n a,b 0::1/128 reject#x\r\n"}) {
    EXPECT_EQ(ChecksumOfRules(text), plain) << text;
  }
  EXPECT_NE(ChecksumOfRules("host \"all\" a,b ::1/128 reject"), plain);
  EXPECT_NE(ChecksumOfRules("host all a,b ::1/127 reject"), plain);
}

TEST(HbaFile, RefusesWhatIsNoText) {
  for (const std::string& text :
       {std::string("\xFF\xFEh\0o\0s\0t\0", 10), std::string("host all r\xE9 all reject"),
        std::string("# first\rhost all all all reject\r\nhost all all all scram-sha-256"),
        "host all all all reject\n" + std::string(kConfigBytesMax, '\n')}) {
    EXPECT_EQ(HbaFile::Parse(text).errors.size(), 1U);
  }
}

TEST(OAuthBearer, FindsTheToken) {
  EXPECT_EQ(ParseBearerMessage("n,,\1auth=Bearer a.b.c\1\1").value(), "a.b.c");
  EXPECT_EQ(ParseBearerMessage("y,,\1host=h\1auth=bearer  t\1\1").value(), "t");
  EXPECT_EQ(ParseBearerMessage("n,,\1auth=\1\1").value(), "");
  for (const char* const message :
       {"", "n,,\1", "n,,\1\1", "n,,\1auth=Bearer t\1", "n,,\1auth=Bearer t\1\1x",
        "n,a=root,\1auth=Bearer t\1\1", "p=x,,\1auth=Bearer t\1\1", "n,,\1auth=Basic t\1\1",
        "n,,\1auth=Bearer \1\1", "n,,\1auth=\1auth=Bearer t\1\1", "n,,\1auth\1\1"}) {
    EXPECT_FALSE(ParseBearerMessage(message).ok()) << message;
  }
}

TEST(OAuthBearer, EscapesTheChallenge) {
  EXPECT_EQ(BearerChallenge({.issuers = {"https://i"}, .requested_scopes = {"a", "\""}}),
            R"({"status": "invalid_token", "openid-configuration": )"
            R"("https://i/.well-known/openid-configuration", "scope": "a \""})");
}

}  // namespace
}  // namespace steno::auth
