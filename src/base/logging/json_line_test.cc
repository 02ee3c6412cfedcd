#include "base/logging/json_line.h"

#include <gtest/gtest.h>

#include <string>

namespace steno {
namespace {

std::string JsonLineOf(std::string_view message, std::span<const LogField> fields = {}) {
  const std::chrono::system_clock::time_point time(std::chrono::milliseconds(1'709'251'199'007));
  return fmt::to_string(
      FormatJsonLogLine({.severity = "LOG", .message = message, .fields = fields, .time = time}));
}

TEST(JsonLogLine, HasTheKeysOfPostgres) {
  EXPECT_EQ(JsonLineOf("hello", ClientLogFields("ann", "shop", 7, "[::1]:5000")),
            R"({"timestamp":"2024-02-29 23:59:59.007 UTC","error_severity":"LOG",)"
            R"("message":"hello","user":"ann","dbname":"shop","pid":7,"remote_host":"::1",)"
            R"("remote_port":5000})");
  EXPECT_TRUE(ClientLogFields("", "", 0, "").empty());
}

TEST(JsonLogLine, EscapesWhatWouldNotParse) {
  const std::pair<std::string_view, std::string_view> cases[] = {
      {"a\"b\\", R"(a\"b\\)"},
      {"\n\t\x1b\x7f", R"(\n\u0009\u001b\u007f)"},
      {std::string_view("\0", 1), R"(\u0000)"},
      {"é€😀", "é€😀"},
      {"\xc2\x85\xe2\x80\xa8", R"(\u0085\u2028)"},
      {"\xff\xc3\"", R"(\ufffd\ufffd\")"},
      {"\xed\xa0\x80", R"(\ufffd\ufffd\ufffd)"},
      {"\xe2\x82", R"(\ufffd\ufffd)"}};
  for (const auto& [text, escaped] : cases) {
    const std::string line = JsonLineOf(text);
    EXPECT_EQ(line.substr(line.find("\"message\"")), fmt::format(R"("message":"{}"}})", escaped));
  }
}

}  // namespace
}  // namespace steno
