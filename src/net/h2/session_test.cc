// Calls of a client in memory, by libnghttp2's other side.
#include "net/h2/session.h"

#include <gtest/gtest.h>
#include <malloc.h>
#include <nghttp2/nghttp2.h>

#include <algorithm>
#include <cstring>
#include <iterator>
#include <map>

#include "testing/virtual_time.h"

namespace steno::h2 {
namespace {

std::string Framed(std::string_view message) {
  std::string out(5, '\0');
  for (int i = 0; i < 4; ++i) out[4 - i] = static_cast<char>(message.size() >> (8 * i));
  return out.append(message);
}

class SessionTest : public testing::Test {
 protected:
  struct Answer {
    std::string body;
    std::string status;
    std::string message;
    bool ended = false;
  };

  SessionTest() {
    nghttp2_session_callbacks* callbacks = nullptr;
    nghttp2_session_callbacks_new(&callbacks);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, OnHeader);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, OnData);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, OnClose);
    nghttp2_session_client_new(&client_, callbacks, this);
    nghttp2_session_callbacks_del(callbacks);
    nghttp2_submit_settings(client_, NGHTTP2_FLAG_NONE, nullptr, 0);
    session_->Begin();
  }
  ~SessionTest() override {
    session_->End();
    nghttp2_session_del(client_);
  }

  // Begins a call with these bytes as its body.
  int32_t Ask(const std::string& path, std::string body) {
    const auto field = [](const char* name, const std::string& value) {
      return nghttp2_nv{reinterpret_cast<uint8_t*>(const_cast<char*>(name)),
                        reinterpret_cast<uint8_t*>(const_cast<char*>(value.data())),
                        std::strlen(name), value.size(), NGHTTP2_NV_FLAG_NONE};
    };
    const std::string post = "POST";
    const std::string http = "http";
    const nghttp2_nv fields[] = {field(":method", post), field(":scheme", http),
                                 field(":authority", http), field(":path", path)};
    bodies_.push_back(std::make_unique<std::string>(std::move(body)));
    const nghttp2_data_provider data{.source = {.ptr = bodies_.back().get()},
                                     .read_callback = ReadBody};
    return nghttp2_submit_request(client_, nullptr, fields, std::size(fields), &data, nullptr);
  }

  // Carries bytes between the two until both are silent.
  void Exchange() {
    for (bool any = true; any;) {
      any = false;
      const uint8_t* bytes = nullptr;
      for (ssize_t n; (n = nghttp2_session_mem_send(client_, &bytes)) > 0; any = true) {
        EXPECT_TRUE(session_->Receive({reinterpret_cast<const char*>(bytes),  //
                                       static_cast<size_t>(n)}));
      }
      std::string out;
      session_->Collect(&out);
      if (out.empty()) continue;
      any = true;
      EXPECT_GT(nghttp2_session_mem_recv(client_, reinterpret_cast<const uint8_t*>(out.data()),
                                         out.size()),
                0);
    }
  }
  // What is left of the bodies of calls.
  size_t unsent() const {
    size_t bytes = 0;
    for (const auto& body : bodies_) bytes += body->size();
    return bytes;
  }
  std::shared_ptr<Stream> Begun() {
    Exchange();
    std::vector<std::shared_ptr<Stream>> begun = session_->TakeBegun();
    return begun.empty() ? nullptr : begun[0];
  }

  const std::shared_ptr<Session> session_ = std::make_shared<Session>([this] { ++woken_; });
  int woken_ = 0;
  std::map<int32_t, Answer> answers_;
  nghttp2_session* client_ = nullptr;

 private:
  static ssize_t ReadBody(nghttp2_session*, int32_t, uint8_t* to, size_t room, uint32_t* flags,
                          nghttp2_data_source* source, void*) {
    auto* const body = static_cast<std::string*>(source->ptr);
    const size_t size = std::min(room, body->size());
    std::memcpy(to, body->data(), size);
    body->erase(0, size);
    if (body->empty()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(size);
  }
  static int OnHeader(nghttp2_session*, const nghttp2_frame* frame, const uint8_t* name,
                      size_t name_size, const uint8_t* value, size_t value_size, uint8_t,
                      void* self) {
    Answer& answer = static_cast<SessionTest*>(self)->answers_[frame->hd.stream_id];
    const std::string field(reinterpret_cast<const char*>(name), name_size);
    const std::string text(reinterpret_cast<const char*>(value), value_size);
    if (field == "grpc-status") answer.status = text;
    if (field == "grpc-message") answer.message = text;
    return 0;
  }
  static int OnData(nghttp2_session*, uint8_t, int32_t id, const uint8_t* data, size_t size,
                    void* self) {
    static_cast<SessionTest*>(self)->answers_[id].body.append(reinterpret_cast<const char*>(data),
                                                              size);
    return 0;
  }
  static int OnClose(nghttp2_session*, int32_t id, uint32_t, void* self) {
    static_cast<SessionTest*>(self)->answers_[id].ended = true;
    return 0;
  }

  std::vector<std::unique_ptr<std::string>> bodies_;
};

TEST_F(SessionTest, AnswersACall) {
  const int32_t id = Ask("/a.B/C", Framed("question"));
  const auto call = Begun();
  ASSERT_NE(call, nullptr);
  EXPECT_EQ(call->path(), "/a.B/C");
  EXPECT_EQ(call->TakeFirst(), "question");
  const int before = woken_;
  call->Finish(absl::OkStatus(), "answer");
  EXPECT_EQ(woken_, before + 1);
  Exchange();
  EXPECT_EQ(answers_[id].body, Framed("answer"));
  EXPECT_EQ(answers_[id].status, "0");
  EXPECT_TRUE(answers_[id].ended);
  EXPECT_TRUE(call->gone());
  EXPECT_FALSE(call->Send("late"));
}

TEST_F(SessionTest, KeepsNothingOfFinishedCalls) {
  constexpr size_t kCalls = 2'000;
  const auto allocated_after_calls = [this] {
    for (size_t i = 0; i < kCalls; ++i) {
      Ask("/a.B/C", Framed("question"));
      Begun()->Finish(absl::OkStatus(), "answer");
      Exchange();
      answers_.clear();
    }
    return mallinfo2().uordblks;
  };
  const size_t before = allocated_after_calls();
  // The test itself keeps some 60 bytes of each call, and a retained stream takes over 250.
  EXPECT_LT(allocated_after_calls(), before + kCalls * 160);
}

TEST_F(SessionTest, SaysWhyNot) {
  const int32_t id = Ask("/a.B/C", Framed(""));
  Begun()->Finish(absl::NotFoundError("100% gone\n"), std::nullopt);
  Exchange();
  EXPECT_EQ(answers_[id].status, "5");
  EXPECT_EQ(answers_[id].message, "100%25 gone%0a");
  EXPECT_EQ(answers_[id].body, "");
  EXPECT_TRUE(answers_[id].ended);
}

TEST_F(SessionTest, RefusesWhatIsTooLargeOrCompressed) {
  const int32_t large = Ask("/a.B/C", std::string("\0\x7f\0\0\0", 5) + "x");
  const int32_t compressed = Ask("/a.B/C", std::string("\1\0\0\0\1x", 6));
  EXPECT_EQ(Begun(), nullptr);
  EXPECT_EQ(answers_[large].status, "8");
  EXPECT_EQ(answers_[compressed].status, "12");
}

TEST_F(SessionTest, MessagesGoBothWays) {
  const int32_t id = Ask("/a.B/C", Framed("one") + Framed(std::string(100'000, 'x')));
  const auto call = Begun();
  EXPECT_EQ(call->TakeFirst(), "one");
  VirtualTime time;
  VirtualExecutor executor(&time);
  TaskScope scope;
  std::vector<size_t> sizes;
  const auto read = [](Stream* stream, std::vector<size_t>* out) -> Task<void> {
    while (const auto message = co_await stream->Read()) out->push_back(message->size());
    out->push_back(0);
  };
  scope.Spawn(&executor, read(call.get(), &sizes));
  time.Run(1);
  EXPECT_EQ(sizes, (std::vector<size_t>{100'000, 0}));
  EXPECT_TRUE(call->Send("a"));
  EXPECT_TRUE(call->Send("b"));
  Exchange();
  EXPECT_EQ(answers_[id].body, Framed("a") + Framed("b"));
  EXPECT_FALSE(answers_[id].ended);
  const Promise<bool> woken;
  call->WakeWhenGone(woken);
  nghttp2_submit_rst_stream(client_, NGHTTP2_FLAG_NONE, id, NGHTTP2_CANCEL);
  Exchange();
  EXPECT_TRUE(woken.is_set());
  EXPECT_TRUE(call->gone());
}

// Whoever reads slowly has the client wait, and not the server's memory grow.
TEST_F(SessionTest, TakesNoMoreThanIsRead) {
  constexpr size_t kMessages = 80;
  const std::string message(100'000, 'x');
  std::string body;
  for (size_t i = 0; i < kMessages; ++i) body += Framed(message);
  Ask("/a.B/C", std::move(body));
  const auto call = Begun();
  EXPECT_GT(unsent(), 50 * message.size());
  // Other calls go on.
  Ask("/a.B/D", Framed("question"));
  EXPECT_NE(Begun(), nullptr);
  VirtualTime time;
  VirtualExecutor executor(&time);
  TaskScope scope;
  size_t read = 0;
  const auto count = [](Stream* stream, size_t* out) -> Task<void> {
    while (co_await stream->Read()) ++*out;
  };
  scope.Spawn(&executor, count(call.get(), &read));
  for (int i = 0; i < 100 && read < kMessages; ++i) {
    time.Run(1);
    Exchange();
  }
  EXPECT_EQ(read, kMessages);
}

TEST_F(SessionTest, TellsWhatIsNoHttp2) {
  EXPECT_FALSE(session_->Receive("GET / HTTP/1.1\r\nHost: a\r\n\r\n"));
}

}  // namespace
}  // namespace steno::h2
