// Runs testdata/scram/*.td, as scripts. Commands:
//   server password=P salt=S [nonce=N] [iterations=I] [channel=C] [binds] [refuses]
//                      a new server, for a role with this password
//   first MESSAGE      the client's first message; prints the answer
//   final MESSAGE      the last one
//   login password=P   what a client sends as its last message that has this password
//   verifier password=P salt=S           the text in the catalog
//   prepare P          the password as it is reckoned with
//   enter WHO at=MS    what the brake says;  fail WHO at=MS;  succeed WHO at=MS
//   check WHO at=MS times=N [salt=S]     how many checks it allows
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <memory>

#include "absl/strings/escaping.h"
#include "auth/brake.h"
#include "auth/scram_server.h"
#include "testing/datadriven.h"

namespace steno::auth {
namespace {

constexpr int64_t kNsPerMs = 1'000'000;

class ScramRunner : public datadriven::Runner {
 public:
  std::string Run(const datadriven::Command& c) override {
    if (c.name == "server") return Start(c);
    if (c.name == "first") return Answer(server_->First(first_ = c.Word(0)), &challenge_);
    if (c.name == "final") return Answer(server_->Final(c.Word(0)), nullptr);
    if (c.name == "login") return Login(c.Arg("password"));
    if (c.name == "verifier") {
      return MakeVerifier(c.Arg("password"), c.Arg("salt")).ToText() + "\n";
    }
    if (c.name == "prepare") return absl::Utf8SafeCHexEscape(Prepare(c.Word(0))) + "\n";
    if (c.name == "enter") {
      const Brake::Pause pause = brake_.Enter(c.Word(0), c.IntArg("at") * kNsPerMs);
      const std::string more =
          fmt::format(", {} ms more if wrong", pause.before_refusal_ns / kNsPerMs);
      return fmt::format("{} ms{}\n", pause.before_check_ns / kNsPerMs,
                         pause.before_refusal_ns > 0 ? more : "");
    }
    if (c.name == "check") return CountChecks(c);
    if (c.name == "fail") {
      brake_.Fail(c.Word(0), c.IntArg("at") * kNsPerMs);
      return "";
    }
    if (c.name == "succeed") {
      brake_.Succeed(c.Word(0), c.IntArg("at") * kNsPerMs);
      return "";
    }
    return c.Unknown();
  }

 private:
  std::string Start(const datadriven::Command& c) {
    ScramServer::Options options;
    options.verifier = MakeVerifier(c.Arg("password"), c.Arg("salt"),
                                    static_cast<int>(c.IntArg("iterations", kIterations)));
    options.nonce = c.Arg("nonce", "server");
    options.channel = c.Arg("channel", "");
    options.binds = c.Flag("binds");
    options.accepts = !c.Flag("refuses");
    channel_ = options.channel;
    salt_ = options.verifier.salt;
    iterations_ = options.verifier.iterations;
    server_ = std::make_unique<ScramServer>(std::move(options));
    return "";
  }

  std::string CountChecks(const datadriven::Command& c) {
    int allowed = 0;
    for (int64_t i = 0; i < c.IntArg("times"); ++i) {
      if (brake_.TryCheck(c.Word(0), c.Arg("salt", ""), c.IntArg("at") * kNsPerMs)) ++allowed;
    }
    return fmt::format("{} allowed\n", allowed);
  }

  static std::string Answer(const ScramAnswer& answer, std::string* text) {
    if (const auto* refusal = std::get_if<ScramRefusal>(&answer)) {
      static constexpr const char* kKinds[] = {"malformed", "unsupported", "channel", "proof"};
      return fmt::format("{}: {}{}\n", kKinds[static_cast<int>(refusal->kind)], refusal->message,
                         refusal->detail.empty() ? "" : " | " + refusal->detail);
    }
    if (text != nullptr) *text = std::get<std::string>(answer);
    return std::get<std::string>(answer) + "\n";
  }

  // The client's half.
  std::string Login(const std::string& password) {
    const size_t header = first_.find(',', first_.find(',') + 1) + 1;
    const bool binds = first_.starts_with("p=");
    const std::string nonces = challenge_.substr(2, challenge_.find(',') - 2);
    const std::string bare =
        "c=" + absl::Base64Escape(first_.substr(0, header) + (binds ? channel_ : "")) +
        ",r=" + nonces;
    const std::string conversation = first_.substr(header) + "," + challenge_ + "," + bare;
    // The client's key is what the stored one is the digest of, so it is made from the password.
    const std::string client_key = ClientKey(password);
    std::string proof = HmacSha256(Sha256(client_key), conversation);
    for (size_t i = 0; i < proof.size(); ++i) {
      proof[i] = static_cast<char>(proof[i] ^ client_key[i]);
    }
    return Answer(server_->Final(bare + ",p=" + absl::Base64Escape(proof)), nullptr);
  }

  std::string ClientKey(const std::string& password) const {
    // PBKDF2 with one block, as RFC 5802 defines Hi().
    const std::string prepared = Prepare(password);
    std::string u = HmacSha256(prepared, salt_ + std::string("\0\0\0\1", 4));
    std::string salted = u;
    for (int i = 1; i < iterations_; ++i) {
      u = HmacSha256(prepared, u);
      for (size_t k = 0; k < u.size(); ++k) salted[k] = static_cast<char>(salted[k] ^ u[k]);
    }
    return HmacSha256(salted, "Client Key");
  }

  std::unique_ptr<ScramServer> server_;
  Brake brake_{3};
  std::string first_;
  std::string challenge_;
  std::string channel_;
  std::string salt_;
  int iterations_ = kIterations;
};

STENO_REGISTER_DATA_TESTS(Scram, "testdata/scram", ScramRunner);

// The exchange of RFC 7677, section 3.
TEST(ScramServerTest, AnswersAsTheStandardHasIt) {
  std::string salt;
  ASSERT_TRUE(absl::Base64Unescape("W22ZaJ0SNY7soEsUEjb6gQ==", &salt));
  ScramServer server(
      {.verifier = MakeVerifier("pencil", salt), .nonce = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0"});
  const std::string nonces = "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
  EXPECT_EQ(server.First("n,,n=user,r=rOprNGfwEbeRWgbNEkqO"),
            ScramAnswer(nonces + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096"));
  EXPECT_EQ(server.Final("c=biws," + nonces + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ="),
            ScramAnswer("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
}

TEST(VerifierTest, ReadsBackAndRefusesWhatIsNone) {
  const Verifier verifier = MakeVerifier("secret", "salt", 10);
  EXPECT_EQ(ParseVerifier(verifier.ToText()), verifier);
  for (const char* text :
       {"", "secret", "md5aaaa", "SCRAM-SHA-256$", "SCRAM-SHA-256$0:c2FsdA==$a:b",
        "SCRAM-SHA-256$4096:c2FsdA==$AAAA:AAAA"}) {
    EXPECT_FALSE(ParseVerifier(text).has_value()) << text;
  }
  EXPECT_NE(VerifierFor("secret"), VerifierFor("secret"));
  EXPECT_EQ(RandomPassword().size(), 19u);
}

}  // namespace
}  // namespace steno::auth
