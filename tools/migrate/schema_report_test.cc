#include "migrate/schema_report.h"

#include <gmock/gmock.h>

namespace steno::migrate {
namespace {

TEST(SplitScript, DropsCommentsAndCommandsButNotTextInBodies) {
  EXPECT_THAT(SplitScript("--\n-- a comment;\n\\restrict key\n\nSET a = 1;\n"
                          "CREATE FUNCTION f() AS $$\n-- kept;\n\\x\n$$;\n\\unrestrict key\n"),
              testing::ElementsAre("SET a = 1;", "CREATE FUNCTION f() AS $$\n-- kept;\n\\x\n$$;"));
}

}  // namespace
}  // namespace steno::migrate
