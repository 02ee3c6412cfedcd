#include "console/html.h"

#include <gtest/gtest.h>

#include <string>

namespace steno::console {
namespace {

TEST(Html, MakesTextOfEverything) {
  const std::string evil = "<script>alert(\"1\" & '2')</script>";
  Page page(evil, evil);
  page.Heading(evil);
  page.Paragraph(evil, evil);
  page.Code(evil);
  page.Tiles({{evil, evil, evil, evil, evil, evil}});
  page.Tabs({{evil, evil}}, evil);
  page.AddTable({evil}, {{{evil, evil, evil, {{evil, evil}}, evil}}}, evil);
  const MenuItem menu[] = {{evil, evil, evil, evil}};
  const std::string html = page.Finish(menu, evil, evil);
  EXPECT_EQ(html.find("<script"), std::string::npos);
  EXPECT_EQ(html.find("alert(\"1\""), std::string::npos);
  EXPECT_NE(html.find("&lt;script&gt;alert(&quot;1&quot; &amp; &#39;2&#39;)&lt;/script&gt;"),
            std::string::npos);
}

TEST(Html, ReadsFields) {
  const std::string text = "user=a%20b+c&token=%3D%26&bad=%4&worse=%zz&none&last=%41";
  EXPECT_EQ(FieldOf(text, "user"), "a b c");
  EXPECT_EQ(FieldOf(text, "token"), "=&");
  EXPECT_EQ(FieldOf(text, "last"), "A");
  for (const char* name : {"bad", "worse", "none", "missing"}) EXPECT_EQ(FieldOf(text, name), "");
  const std::string odd = "a&=+%\x01ü";
  EXPECT_EQ(FieldOf("x=" + EscapeUrl(odd), "x"), odd);
}

}  // namespace
}  // namespace steno::console
