// Any text as pg_hba.conf and pg_ident.conf: the views' cells are valid UTF-8, and an answer that
// needs no catalog is the same for every role's memberships.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "auth/rules/oauth_bearer.h"
#include "auth/rules/rule_rows.h"
#include "base/check.h"
#include "base/utf8.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace steno::auth;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const HbaFile hba = HbaFile::Parse(text);
  const IdentFile ident = IdentFile::Parse(text);
  CHECK(!hba.rules.empty() || !hba.errors.empty());
  for (const RuleRows& rows : {RowsOf(hba, "path"), RowsOf(ident, "path")}) {
    for (const auto& row : rows) {
      for (const std::string& cell : row) CHECK(steno::utf8::FindInvalid(cell).empty());
    }
  }
  for (const HbaRule& rule : hba.rules) {
    if (rule.takes_token()) CHECK(!BearerChallenge(rule.token).empty());
  }
  for (const RoleFacts& facts : {RoleFacts{{"ann"}, false}, RoleFacts{{"ann", "staff"}, true}}) {
    for (const char* const peer : {"10.0.0.1:1", "[::1]:1"}) {
      const HbaAttempt attempt{"ann", "shop", *IpAddress::OfPeer(peer)};
      const auto informed = hba.Match(attempt, &facts);
      CHECK(informed.has_value() && informed->size() <= 1);
      CHECK(hba.Match(attempt, nullptr).value_or(*informed) == *informed);
    }
    const Verdict informed = ident.AllowsToken("m", "ann@corp", "ann", &facts);
    const Verdict blind = ident.AllowsToken("m", "ann@corp", "ann", nullptr);
    CHECK(informed != Verdict::kNeedsRole && (blind == informed || blind == Verdict::kNeedsRole));
  }
  return 0;
}
