#include "migrate/schema_report.h"

#include <gmock/gmock.h>

namespace steno::migrate {
namespace {

TEST(SplitScript, DropsCommentsAndCommandsButNotTextInBodies) {
  EXPECT_THAT(SplitScript("--\n-- a comment;\n\\restrict key\n\nSET a = 1;\n"
                          "CREATE FUNCTION f() AS $$\n-- kept;\n\\x\n$$;\n\\unrestrict key\n"),
              testing::ElementsAre("SET a = 1;", "CREATE FUNCTION f() AS $$\n-- kept;\n\\x\n$$;"));
}

TEST(SplitScript, KeepsAtomicBodiesTogether) {
  const std::string body =
      "create or replace function f() returns int\nBEGIN /* */ ATOMIC\n SELECT t.end AS case;\n"
      " SELECT CASE WHEN a THEN (CASE b WHEN 1 THEN 'end' END) END;\nEND;";
  const std::string plain = "CREATE FUNCTION begin(atomic int) RETURNS int RETURN 1;";
  EXPECT_THAT(SplitScript(body + plain + "BEGIN; SELECT begin atomic; END;"),
              testing::ElementsAre(body, plain, "BEGIN;", "SELECT begin atomic;", "END;"));
}

}  // namespace
}  // namespace steno::migrate
