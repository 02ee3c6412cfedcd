#include "net/tcp/proxy_protocol.h"

#include <gtest/gtest.h>

#include <string>

namespace steno::tcp {
namespace {

// Feeds the parser as ReadProxyHeader does. Returns the client, and the bytes that are left.
std::string FeedProxyHeader(const std::string& stream) {
  size_t held = 0;
  while (const auto header = ParseProxyHeader(stream.substr(0, held))) {
    if (header->missing_bytes == 0) return header->client + "|" + stream.substr(held);
    held += header->missing_bytes;
    if (held > stream.size()) return "incomplete";
  }
  return "invalid";
}

TEST(ProxyProtocol, ReadsVersion1) {
  EXPECT_EQ(FeedProxyHeader("PROXY TCP4 10.0.0.1 10.0.0.2 7 5433\r\nrest"), "10.0.0.1:7|rest");
  EXPECT_EQ(FeedProxyHeader("PROXY TCP6 fd00::1 fd00::2 77 5433\r\nrest"), "[fd00::1]:77|rest");
  EXPECT_EQ(FeedProxyHeader("PROXY UNKNOWN\r\nrest"), "|rest");
  for (const char* bad : {"GET / HTTP/1.1\r\n", "PROXY \r\n", "PROXY TCP4 a.example b 1 2\r\n",
                          "PROXY TCP4 10.0.0.1 10.0.0.2 65536 1\r\n"}) {
    EXPECT_EQ(FeedProxyHeader(bad), "invalid") << bad;
  }
  EXPECT_EQ(FeedProxyHeader("PROXY " + std::string(200, 'x')), "invalid");
}

TEST(ProxyProtocol, ReadsVersion2) {
  const auto block = [](char command, char protocol, const std::string& payload) {
    return std::string("\r\n\r\n\0\r\nQUIT\n", 12) + command + protocol + '\0' +
           static_cast<char>(payload.size()) + payload + "rest";
  };
  const std::string ends = "\1\2\3\4\5\6\7\7\1\1\2\2";
  EXPECT_EQ(FeedProxyHeader(block(0x21, 0x11, ends + "extension")), "1.2.3.4:257|rest");
  EXPECT_EQ(FeedProxyHeader(block(0x20, 0, "")), "|rest");
  EXPECT_EQ(FeedProxyHeader(block(0x21, 0x21, ends)), "invalid");
  EXPECT_EQ(FeedProxyHeader(block(0x31, 0x11, ends)), "invalid");
}

}  // namespace
}  // namespace steno::tcp
