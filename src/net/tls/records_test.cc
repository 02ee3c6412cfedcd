#include "net/tls/records.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/rng.h"
#include "net/tls/issue.h"
#include "net/tls/traffic_key.h"
#include "net/tls/wire.h"

namespace steno::tls {
namespace {

using Kind = Records::Opened::Kind;
using std::string_literals::operator""s;

constexpr int64_t kIssuedAtS = 1'700'000'000;

// Opens all that is whole, and leaves the rest. Gives why it has stopped.
Kind OpenAll(Records* records, std::string* input, std::string* data) {
  for (;;) {
    const Records::Opened opened = records->Open(*input);
    if (opened.kind != Kind::kData) return opened.kind;
    *data += opened.data;
    input->erase(0, opened.bytes);
  }
}

std::string RandomBytes(Rng* rng, size_t size) {
  std::string bytes(size, '\0');
  // Zeros at the end of data are no padding.
  if (!rng->Chance(1, 5)) std::ranges::generate(bytes, [rng] { return rng->Next(); });
  return bytes;
}

// One end of a connection in memory.
struct End {
  explicit End(bool serves) : context(SSL_CTX_new(TLS_method())) {
    static const auto& issued = *new Issued(
        IssueForNode(IssueAuthority(kIssuedAtS).value(), {"localhost"}, kIssuedAtS).value());
    const OwnedCertificate certificate(
        PEM_read_bio_X509(BioOf(issued.certificate).get(), nullptr, nullptr, nullptr));
    const OwnedKey key(PEM_read_bio_PrivateKey(BioOf(issued.key).get(), nullptr, nullptr, nullptr));
    CHECK_EQ(SSL_CTX_use_cert_and_key(context.get(), certificate.get(), key.get(), nullptr, 1), 1);
    SSL_CTX_set_num_tickets(context.get(), 0);
    SSL_CTX_set_keylog_callback(context.get(), Wire::NoteSecret);
    ssl.reset(SSL_new(context.get()));
    wire.Connect(ssl.get());
    (serves ? SSL_set_accept_state : SSL_set_connect_state)(ssl.get());
  }
  void Give(const std::string& bytes) {
    std::ranges::copy(bytes, wire.Room(bytes.size()).begin());
    wire.Filled(bytes.size());
  }
  std::string Said() { return std::exchange(wire.output(), {}); }
  // By OpenSSL.
  std::string Read() {
    std::string data;
    std::string part(Records::kPlainBytesMax, '\0');
    size_t n = 0;
    while (SSL_read_ex(ssl.get(), part.data(), part.size(), &n) == 1) data.append(part, 0, n);
    return data;
  }
  void Write(const std::string& data) const {
    size_t n = 0;
    CHECK_EQ(SSL_write_ex(ssl.get(), data.data(), data.size(), &n), 1);
  }

  std::unique_ptr<SSL_CTX, Freed<SSL_CTX_free>> context;
  Wire wire;
  std::unique_ptr<SSL, Freed<SSL_free>> ssl;
};

// What `own` goes on with; its peer stays with OpenSSL.
std::unique_ptr<Records> ShakeHands(End* own, End* peer) {
  for (int flight = 0; flight < 3; ++flight) {
    SSL_do_handshake(peer->ssl.get());
    own->Give(peer->Said());
    SSL_do_handshake(own->ssl.get());
    peer->Give(own->Said());
  }
  CHECK(SSL_is_init_finished(own->ssl.get()) && SSL_is_init_finished(peer->ssl.get()))
      << TakeReason();
  return own->wire.TakeOver(own->ssl.get());
}

void Converse(Records* records, End* peer, Rng* rng) {
  const auto some = [rng] {
    const size_t sizes[] = {1, 1 + rng->Below(100), 1 + rng->Below(5000), Records::kPlainBytesMax};
    return RandomBytes(rng, sizes[rng->Below(4)]);
  };
  for (int turn = 0; turn < 300; ++turn) {
    const bool asks = rng->Chance(1, 10);
    if (asks || rng->Chance(1, 10)) {
      SSL_key_update(peer->ssl.get(),
                     asks ? SSL_KEY_UPDATE_REQUESTED : SSL_KEY_UPDATE_NOT_REQUESTED);
    }
    SSL_set_block_padding(peer->ssl.get(), rng->Chance(1, 3) ? 512 : 0);
    const std::string question = some() + some();
    peer->Write(question);
    std::string input;
    std::string data;
    for (std::string said = peer->Said(); !said.empty();) {
      const size_t piece = 1 + rng->Below(said.size());
      input += said.substr(0, piece);
      said.erase(0, piece);
      ASSERT_EQ(OpenAll(records, &input, &data), Kind::kIncomplete);
    }
    ASSERT_EQ(data, question);
    const std::string answer = some();
    std::string output;
    ASSERT_TRUE(records->Seal(answer, &output));
    EXPECT_EQ(output.size() > kHeadBytes + answer.size() + 1 + kTagBytes, asks) << "a new key";
    peer->Give(output);
    ASSERT_EQ(peer->Read(), answer);
  }
}

TEST(Records, ConverseWithOpenSslInEverySuiteAndRole) {
  Rng rng(1);
  for (const char* suite :
       {"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256"}) {
    for (const bool serves : {true, false}) {
      SCOPED_TRACE(suite + (serves ? " as server"s : " as client"s));
      End own(serves);
      End peer(!serves);
      SSL_set_ciphersuites(peer.ssl.get(), suite);
      const std::unique_ptr<Records> records = ShakeHands(&own, &peer);
      ASSERT_NE(records, nullptr);
      Converse(records.get(), &peer, &rng);
      SSL_shutdown(peer.ssl.get());
      std::string said = peer.Said();
      EXPECT_EQ(records->Open(said).kind, Kind::kEnd);
      std::string output;
      EXPECT_TRUE(records->Seal("writing goes on", &output));
      records->Close(&output);
      EXPECT_FALSE(records->Seal("but not behind the end", &output));
      peer.Give(output);
      EXPECT_EQ(peer.Read(), "writing goes on");
      EXPECT_NE(SSL_get_shutdown(peer.ssl.get()) & SSL_RECEIVED_SHUTDOWN, 0);
    }
  }
}

// As a client does that only reads, and asks for a new key after so many bytes.
TEST(Records, TakeAnyNumberOfUpdatesInARow) {
  End own(/*serves=*/true);
  End peer(/*serves=*/false);
  const std::unique_ptr<Records> records = ShakeHands(&own, &peer);
  for (int i = 0; i < 100; ++i) {
    SSL_key_update(peer.ssl.get(), SSL_KEY_UPDATE_REQUESTED);
    SSL_do_handshake(peer.ssl.get());
  }
  peer.Write("hello");
  std::string input = peer.Said();
  std::string data;
  EXPECT_EQ(OpenAll(records.get(), &input, &data), Kind::kIncomplete);
  EXPECT_EQ(data, "hello");
}

TEST(Records, LeaveToOpenSslWhatTheyDoNotKnow) {
  const std::vector<void (*)(SSL*, SSL*)> others = {
      [](SSL*, SSL* client) { SSL_set_max_proto_version(client, TLS1_2_VERSION); },
      [](SSL*, SSL* client) {
        SSL_set_tlsext_max_fragment_length(client, TLSEXT_max_fragment_length_512);
      },
      [](SSL* server, SSL*) { SSL_set_num_tickets(server, 1); },
      [](SSL* server, SSL* client) {
        for (SSL* ssl : {server, client}) SSL_set_ciphersuites(ssl, "TLS_AES_128_CCM_SHA256");
      }};
  for (size_t i = 0; i < others.size(); ++i) {
    End own(/*serves=*/true);
    End peer(/*serves=*/false);
    others[i](own.ssl.get(), peer.ssl.get());
    EXPECT_EQ(ShakeHands(&own, &peer), nullptr) << i;
    peer.Write("hello");
    own.Give(peer.Said());
    EXPECT_EQ(own.Read(), "hello") << i;
  }
}

TEST(Records, TellOpenSslWhyTheyAreBroken) {
  End own(/*serves=*/true);
  End peer(/*serves=*/false);
  const std::unique_ptr<Records> records = ShakeHands(&own, &peer);
  peer.Write("hello");
  std::string said = peer.Said();
  said.back() ^= 1;
  EXPECT_EQ(records->Open(said).kind, Kind::kBroken);
  std::string output;
  EXPECT_FALSE(records->Seal("nothing more", &output));
  records->Close(&output);
  peer.Give(output);
  EXPECT_EQ(peer.Read(), "");
  EXPECT_EQ(TakeReason(), "sslv3 alert bad record mac");
}

constexpr uint16_t kSuite = 0x1301;
constexpr std::string_view kSecret = "the same for both ways, 32 bytes";

std::unique_ptr<Records> NewRecords(uint64_t blocks_of_key = Records::kBlocksOfKey) {
  return Records::Make({kSuite, kSecret, kSecret}, blocks_of_key);
}

TEST(Records, GiveNothingThatWasChangedOnItsWay) {
  std::string first;
  std::string second;
  const std::unique_ptr<Records> sender = NewRecords();
  ASSERT_TRUE(sender->Seal("first", &first) && sender->Seal("second", &second));
  const auto opened = [](std::string input) {
    std::string data;
    // So that a length that has grown is not waited for.
    input.append(2 * Records::kPlainBytesMax, '\0');
    EXPECT_EQ(OpenAll(NewRecords().get(), &input, &data), Kind::kBroken);
    return data;
  };
  EXPECT_EQ(opened(first + second), "firstsecond");
  EXPECT_EQ(opened(first + first), "first");
  EXPECT_EQ(opened(second + first), "");
  for (size_t bit = 0; bit < 8 * first.size(); ++bit) {
    std::string changed = first + second;
    changed[bit / 8] ^= 1 << bit % 8;
    EXPECT_EQ(opened(changed), "") << bit;
  }
}

TEST(Records, ChangeAKeyThatHasSealedMuch) {
  const std::unique_ptr<Records> sender = NewRecords(/*blocks_of_key=*/100);
  const std::string data(1000, 'x');
  std::string sent;
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(sender->Seal(data, &sent));
  constexpr size_t kAround = kHeadBytes + 1 + kTagBytes;
  EXPECT_EQ(sent.size(), 3 * (data.size() + kAround) + 5 + kAround) << "one KeyUpdate";
  std::string received;
  EXPECT_EQ(OpenAll(NewRecords().get(), &sent, &received), Kind::kIncomplete);
  EXPECT_EQ(received, data + data + data);
}

TEST(Records, JudgeWhatAPeerWithTheKeySays) {
  using Said = std::vector<std::pair<uint8_t, std::string>>;
  struct Case {
    const char* what;
    Said said;
    Kind kind;
  };
  const std::vector<Case> cases = {
      {"no data", Said(100, {kApplicationData, ""}), Kind::kIncomplete},
      {"too much",
       {{kApplicationData, std::string(Records::kPlainBytesMax + 1, 'x')}},
       Kind::kBroken},
      {"only padding", {{0, "\0\0"s}}, Kind::kBroken},
      {"a kind of TLS 1.2", {{20, "\1"}}, Kind::kBroken},
      {"a cancellation and the end", {{kAlert, "\1\x5a"}, {kAlert, "\1\0"s}}, Kind::kEnd},
      {"another alert", {{kAlert, "\1\x28"}}, Kind::kBroken},
      {"half an alert", {{kAlert, "\1"}}, Kind::kBroken},
      {"two alerts in one", {{kAlert, "\1\0\1\0"s}}, Kind::kBroken},
      {"an update in parts", {{kHandshake, "\x18\0"s}, {kHandshake, "\0\1\0"s}}, Kind::kIncomplete},
      {"data within an update", {{kHandshake, "\x18"}, {kApplicationData, "x"}}, Kind::kBroken},
      {"more behind an update", {{kHandshake, "\x18\0\0\1\0\x18"s}}, Kind::kBroken},
      {"an update that asks nonsense", {{kHandshake, "\x18\0\0\1\2"s}}, Kind::kBroken},
      {"the old key after an update",
       {{kHandshake, "\x18\0\0\1\0"s}, {kApplicationData, "x"}},
       Kind::kBroken},
      {"an empty handshake", {{kHandshake, ""}}, Kind::kBroken},
      {"another hello", {{kHandshake, "\1\0\0\0"s}}, Kind::kBroken},
  };
  for (const Case& one : cases) {
    const std::unique_ptr<TrafficKey> key = TrafficKey::Make(kSuite, kSecret, /*encrypts=*/true);
    std::string input;
    for (const auto& [kind, content] : one.said) key->Seal(kind, content, &input);
    std::string data;
    EXPECT_EQ(OpenAll(NewRecords().get(), &input, &data), one.kind) << one.what;
    EXPECT_EQ(data, "") << one.what;
  }
}

}  // namespace
}  // namespace steno::tls
