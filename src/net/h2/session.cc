#include "net/h2/session.h"

#include <nghttp2/nghttp2.h>

#include <algorithm>
#include <cstring>
#include <iterator>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "net/tcp/limits.h"

namespace steno::h2 {
namespace {

// Before each message: whether it is compressed, and its length.
constexpr size_t kPrefixBytes = 5;
// What one write to the socket takes about.
constexpr size_t kCollectBytes = 256 << 10;
// How much of a call's output its client may leave.
constexpr size_t kOutputBytesMax = 256 << 10;
// How much of a call's input may wait to be read before its client has to. What he was allowed to
// send by then comes still.
constexpr size_t kWaitingBytesMax = 64 << 10;
// Large requests need not wait for the server to say that it takes more.
constexpr uint32_t kStreamWindow = 1 << 20;
constexpr int32_t kConnectionWindow = 16 << 20;
constexpr uint32_t kStreamsMax = 1 << 16;

std::string_view View(const uint8_t* bytes, size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

// Both outlive the frame, or are copied where `copies` is set.
nghttp2_nv Field(std::string_view name, std::string_view value, bool copies = false) {
  auto* const n = reinterpret_cast<uint8_t*>(const_cast<char*>(name.data()));
  auto* const v = reinterpret_cast<uint8_t*>(const_cast<char*>(value.data()));
  const uint8_t flags =
      copies ? NGHTTP2_NV_FLAG_NONE : NGHTTP2_NV_FLAG_NO_COPY_NAME | NGHTTP2_NV_FLAG_NO_COPY_VALUE;
  return {n, v, name.size(), value.size(), flags};
}

const nghttp2_nv kHead[] = {Field(":status", "200"), Field("content-type", "application/grpc")};

// A message of gRPC travels as text in which all but plain characters are escaped.
std::string Escape(std::string_view message) {
  std::string out;
  for (const char c : message) {
    if (c >= ' ' && c <= '~' && c != '%') {
      out += c;
    } else {
      absl::StrAppend(&out, "%", absl::Hex(static_cast<unsigned char>(c), absl::kZeroPad2));
    }
  }
  return out;
}

// The fields that say how a call has ended.
class Trailer {
 public:
  explicit Trailer(const absl::Status& status)
      : code_(absl::StrCat(status.raw_code())), message_(Escape(std::string(status.message()))) {
    fields_.push_back(Field("grpc-status", code_, /*copies=*/true));
    if (!message_.empty()) fields_.push_back(Field("grpc-message", message_, /*copies=*/true));
  }
  std::vector<nghttp2_nv>& fields() { return fields_; }

 private:
  const std::string code_;
  const std::string message_;
  std::vector<nghttp2_nv> fields_;
};

}  // namespace

// What libnghttp2 calls, under the lock of the session.
struct Stream::Callbacks {
  static Stream* Find(nghttp2_session* session, int32_t id) {
    return static_cast<Stream*>(nghttp2_session_get_stream_user_data(session, id));
  }

  static int OnBeginHeaders(nghttp2_session* session, const nghttp2_frame* frame,
                            void* user_data) ABSL_NO_THREAD_SAFETY_ANALYSIS {
    if (frame->hd.type != NGHTTP2_HEADERS || frame->headers.cat != NGHTTP2_HCAT_REQUEST) return 0;
    auto* const self = static_cast<Session*>(user_data);
    const int32_t id = frame->hd.stream_id;
    auto stream = std::make_shared<Stream>(self->shared_from_this(), id);
    nghttp2_session_set_stream_user_data(session, id, stream.get());
    self->streams_.emplace(id, std::move(stream));
    return 0;
  }

  static int OnHeader(nghttp2_session* session, const nghttp2_frame* frame, const uint8_t* name,
                      size_t name_size, const uint8_t* value, size_t value_size, uint8_t, void*) {
    const std::string_view header = View(name, name_size);
    if (header != ":path" && header != "hasleader") return 0;
    Stream* const stream = Find(session, frame->hd.stream_id);
    if (stream == nullptr || stream->begun_) return 0;
    if (header == ":path") stream->path_ = View(value, value_size);
    if (header == "hasleader") stream->requires_leader_ = View(value, value_size) == "true";
    return 0;
  }

  static int OnData(nghttp2_session* session, uint8_t, int32_t id, const uint8_t* data, size_t size,
                    void*) {
    // One call does not hold up the others.
    nghttp2_session_consume_connection(session, size);
    Stream* const stream = Find(session, id);
    if (stream == nullptr) return 0;
    stream->Take(View(data, size));
    stream->owed_bytes_ += size;
    stream->Settle();
    return 0;
  }

  // A call begins with its first message, or where none will come.
  static int OnFrame(nghttp2_session* session, const nghttp2_frame* frame,
                     void* user_data) ABSL_NO_THREAD_SAFETY_ANALYSIS {
    if (frame->hd.type != NGHTTP2_HEADERS && frame->hd.type != NGHTTP2_DATA) return 0;
    Stream* const stream = Find(session, frame->hd.stream_id);
    if (stream == nullptr) return 0;
    if ((frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0) stream->all_read_ = true;
    if (stream->all_read_ && stream->reader_.has_value()) stream->reader_->Set(true);
    const bool begins =
        !stream->begun_ && !stream->end_ && (stream->all_read_ || !stream->messages_.empty());
    if (!begins) return 0;
    stream->begun_ = true;
    auto* const self = static_cast<Session*>(user_data);
    self->begun_.push_back(self->streams_.at(frame->hd.stream_id));
    return 0;
  }

  // Whoever was answered before he had said everything need not go on.
  static int OnSent(nghttp2_session* session, const nghttp2_frame* frame, void*) {
    const bool ends =
        frame->hd.type == NGHTTP2_HEADERS && (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0;
    if (!ends) return 0;
    Stream* const stream = Find(session, frame->hd.stream_id);
    if (stream == nullptr || stream->all_read_) return 0;
    nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, frame->hd.stream_id, NGHTTP2_NO_ERROR);
    return 0;
  }

  static int OnClose(nghttp2_session*, int32_t id, uint32_t,
                     void* user_data) ABSL_NO_THREAD_SAFETY_ANALYSIS {
    auto* const self = static_cast<Session*>(user_data);
    const auto found = self->streams_.find(id);
    if (found == self->streams_.end()) return 0;
    found->second->Leave();
    self->streams_.erase(found);
    return 0;
  }

  static ssize_t GiveOutput(nghttp2_session* session, int32_t id, uint8_t* to, size_t room,
                            uint32_t* flags, nghttp2_data_source* source, void*) {
    auto* const stream = static_cast<Stream*>(source->ptr);
    const size_t size = std::min(room, stream->output_.size() - stream->sent_);
    std::copy_n(stream->output_.data() + stream->sent_, size, to);
    stream->sent_ += size;
    const size_t left = stream->output_.size() - stream->sent_;
    if (left < kOutputBytesMax / 2 && stream->drained_.has_value()) stream->drained_->Set(true);
    if (left > 0) return static_cast<ssize_t>(size);
    stream->output_.clear();
    if (stream->output_.capacity() > kOutputBytesMax) stream->output_.shrink_to_fit();
    stream->sent_ = 0;
    if (stream->end_.has_value()) {
      *flags |= NGHTTP2_DATA_FLAG_EOF | NGHTTP2_DATA_FLAG_NO_END_STREAM;
      Trailer trailer(*stream->end_);
      nghttp2_submit_trailer(session, id, trailer.fields().data(), trailer.fields().size());
    } else if (size == 0) {
      stream->deferred_ = true;
      return NGHTTP2_ERR_DEFERRED;
    }
    return static_cast<ssize_t>(size);
  }
};

// --- Stream ---

std::string Stream::TakeFirst() {
  absl::MutexLock lock(&session_->mu_);
  return Next().value_or("");
}

std::optional<std::string> Stream::Next() {
  if (messages_.empty()) return std::nullopt;
  std::string message = std::move(messages_.front());
  messages_.pop_front();
  waiting_bytes_ -= message.size();
  return message;
}

bool Stream::Settle() {
  if (gone_ || owed_bytes_ == 0 || waiting_bytes_ > kWaitingBytesMax) return false;
  nghttp2_session_consume_stream(session_->session_, id_, std::exchange(owed_bytes_, 0));
  return true;
}

Task<std::optional<std::string>> Stream::Read() {
  for (;;) {
    const Promise<bool> come;
    std::optional<std::string> message;
    bool settled = false;
    {
      absl::MutexLock lock(&session_->mu_);
      message = Next();
      settled = Settle();
      if (!message.has_value() && (all_read_ || gone_)) co_return std::nullopt;
      if (!message.has_value()) reader_ = come;
    }
    if (settled) session_->Wake();
    if (message.has_value()) co_return message;
    co_await come.GetFuture();
  }
}

void Stream::Take(std::string_view bytes) {
  if (end_.has_value()) return;
  input_.append(bytes);
  size_t used = 0;
  while (input_.size() - used >= kPrefixBytes) {
    const auto* const prefix = reinterpret_cast<const unsigned char*>(input_.data()) + used;
    size_t size = 0;
    for (size_t i = 1; i < kPrefixBytes; ++i) size = size << 8 | prefix[i];
    if (prefix[0] != 0)
      return End(absl::UnimplementedError("grpc: messages may not be compressed"));
    if (size > kMessageBytesMax) {
      return End(absl::ResourceExhaustedError(absl::StrCat(
          "grpc: received message larger than max (", size, " vs. ", kMessageBytesMax, ")")));
    }
    if (input_.size() - used < kPrefixBytes + size) break;
    messages_.push_back(input_.substr(used + kPrefixBytes, size));
    waiting_bytes_ += size;
    used += kPrefixBytes + size;
  }
  input_.erase(0, used);
  if (!messages_.empty() && reader_.has_value()) reader_->Set(true);
}

void Stream::Append(std::string_view message) {
  // A slow client may never have all of it.
  if (sent_ > kOutputBytesMax && sent_ > output_.size() / 2) {
    output_.erase(0, std::exchange(sent_, 0));
  }
  char prefix[kPrefixBytes] = {};
  for (size_t i = 1; i < kPrefixBytes; ++i) {
    prefix[i] = static_cast<char>(message.size() >> (8 * (kPrefixBytes - 1 - i)));
  }
  output_.append(prefix, kPrefixBytes);
  output_.append(message);
}

// Has libnghttp2 take the output.
void Stream::Flow() {
  if (!responds_) {
    responds_ = true;
    const nghttp2_data_provider output{.source = {.ptr = this},
                                       .read_callback = &Callbacks::GiveOutput};
    nghttp2_submit_response(session_->session_, id_, kHead, std::size(kHead), &output);
  } else if (std::exchange(deferred_, false)) {
    nghttp2_session_resume_data(session_->session_, id_);
  }
}

void Stream::End(absl::Status status) {
  if (gone_ || end_.has_value()) return;
  end_ = std::move(status);
  messages_.clear();
  waiting_bytes_ = 0;
  if (responds_ || !output_.empty()) return Flow();
  // Head and end in one.
  responds_ = true;
  Trailer trailer(*end_);
  std::vector<nghttp2_nv> fields(std::begin(kHead), std::end(kHead));
  for (const nghttp2_nv& field : trailer.fields()) fields.push_back(field);
  nghttp2_submit_response(session_->session_, id_, fields.data(), fields.size(), nullptr);
}

void Stream::Leave() {
  gone_ = true;
  for (std::optional<Promise<bool>>* const one : {&reader_, &drained_, &waker_}) {
    if (one->has_value()) (*one)->Set(false);
  }
}

bool Stream::Send(std::string message) {
  {
    absl::MutexLock lock(&session_->mu_);
    if (gone_ || end_.has_value()) return false;
    Append(message);
    Flow();
  }
  session_->Wake();
  return true;
}

Task<bool> Stream::Drained() {
  const Promise<bool> drained;
  {
    absl::MutexLock lock(&session_->mu_);
    if (gone_) co_return false;
    if (output_.size() - sent_ <= kOutputBytesMax) co_return true;
    drained_ = drained;
  }
  co_return co_await drained.GetFuture();
}

void Stream::Finish(const absl::Status& status, std::optional<std::string> message) {
  {
    absl::MutexLock lock(&session_->mu_);
    if (gone_ || end_.has_value()) return;
    if (message.has_value()) Append(*message);
    End(status);
  }
  session_->Wake();
}

bool Stream::gone() const {
  absl::MutexLock lock(&session_->mu_);
  return gone_;
}

void Stream::WakeWhenGone(Promise<bool> woken) {
  absl::MutexLock lock(&session_->mu_);
  if (gone_) woken.Set(false);
  waker_ = std::move(woken);
}

// --- Session ---

Session::~Session() {
  End();
}

void Session::Begin() {
  nghttp2_session_callbacks* callbacks = nullptr;
  CHECK_EQ(nghttp2_session_callbacks_new(&callbacks), 0);
  using Of = Stream::Callbacks;
  nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks, &Of::OnBeginHeaders);
  nghttp2_session_callbacks_set_on_header_callback(callbacks, &Of::OnHeader);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, &Of::OnData);
  nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, &Of::OnFrame);
  nghttp2_session_callbacks_set_on_frame_send_callback(callbacks, &Of::OnSent);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, &Of::OnClose);
  nghttp2_option* option = nullptr;
  CHECK_EQ(nghttp2_option_new(&option), 0);
  nghttp2_option_set_no_auto_window_update(option, 1);
  // Otherwise up to kStreamsMax finished calls are kept for a priority tree that nothing uses.
  nghttp2_option_set_no_closed_streams(option, 1);
  absl::MutexLock lock(&mu_);
  CHECK_EQ(nghttp2_session_server_new2(&session_, callbacks, this, option), 0);
  nghttp2_session_callbacks_del(callbacks);
  nghttp2_option_del(option);
  const nghttp2_settings_entry settings[] = {{NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, kStreamsMax},
                                             {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, kStreamWindow}};
  nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, settings, std::size(settings));
  nghttp2_session_set_local_window_size(session_, NGHTTP2_FLAG_NONE, 0, kConnectionWindow);
}

bool Session::Receive(std::string_view bytes) {
  woken_.store(true);  // what is answered meanwhile is collected next
  absl::MutexLock lock(&mu_);
  const auto* const data = reinterpret_cast<const uint8_t*>(bytes.data());
  return nghttp2_session_mem_recv(session_, data, bytes.size()) >= 0;
}

std::vector<std::shared_ptr<Stream>> Session::TakeBegun() {
  absl::MutexLock lock(&mu_);
  return std::exchange(begun_, {});
}

bool Session::Collect(std::string* out) {
  woken_.store(false);
  absl::MutexLock lock(&mu_);
  while (out->size() < kCollectBytes) {
    const uint8_t* bytes = nullptr;
    const ssize_t size = nghttp2_session_mem_send(session_, &bytes);
    if (size < 0) return false;
    if (size == 0) break;
    out->append(View(bytes, static_cast<size_t>(size)));
  }
  return !out->empty() || nghttp2_session_want_read(session_) != 0 ||
         nghttp2_session_want_write(session_) != 0;
}

void Session::End() {
  // They may be the last to hold the session.
  absl::flat_hash_map<int32_t, std::shared_ptr<Stream>> streams;
  std::vector<std::shared_ptr<Stream>> begun;
  absl::MutexLock lock(&mu_);
  streams.swap(streams_);
  begun.swap(begun_);
  for (auto& [id, stream] : streams) stream->Leave();
  if (session_ != nullptr) nghttp2_session_del(std::exchange(session_, nullptr));
}

}  // namespace steno::h2
