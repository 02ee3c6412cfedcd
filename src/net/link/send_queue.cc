#include "net/link/send_queue.h"

#include <algorithm>
#include <utility>

namespace steno::link {
namespace {

// What one system call takes.
constexpr size_t kPartsMax = 64;
// Whoever sends is not kept for longer than this by what others send.
constexpr int kBatchesMax = 4;
// What is larger than that gains nothing by company.
constexpr int64_t kTogetherBytesMax = 64 << 10;

}  // namespace

bool SendQueue::Send(std::string frame) {
  kv::SendTogether* const together = kv::SendTogether::current();
  bool waits = false;
  {
    absl::MutexLock lock(&mu_);
    const auto size = static_cast<int64_t>(frame.size());
    // A frame of any size fits into a queue that is not full yet.
    if (closed_ || size > static_cast<int64_t>(kFrameBytesMax) || bytes_ >= bytes_max_) {
      return false;
    }
    bytes_ += size;
    waiting_.push_back({.header = {}, .bytes = std::move(frame)});
    if (writing_ || socket_ == nullptr) return true;
    waits = together != nullptr && bytes_ <= kTogetherBytesMax;
    writing_ = !waits;
  }
  if (waits) {
    together->Add(shared_from_this());
  } else {
    Write();
  }
  return true;
}

void SendQueue::SendWaiting() {
  {
    absl::MutexLock lock(&mu_);
    if (writing_ || socket_ == nullptr || waiting_.empty()) return;
    writing_ = true;
  }
  Write();
}

void SendQueue::Open(std::shared_ptr<tcp::Socket> socket, std::shared_ptr<tls::Stream> stream) {
  {
    absl::MutexLock lock(&mu_);
    if (closed_) return;
    socket_ = std::move(socket);
    stream_ = std::move(stream);
    writing_ = true;
  }
  Write();
}

void SendQueue::Close() {
  absl::MutexLock lock(&mu_);
  closed_ = true;
  waiting_.clear();
}

void SendQueue::Write() {
  for (int i = 0; i < kBatchesMax; ++i) {
    if (written_frames_ == batch_.size() && !TakeBatch()) return;
    if (!WriteBatch()) break;
  }
  // A broken queue stays as it is: its owner finds the socket at its end, and closes it.
  if (broken_) {
    out_->Shutdown();
    return;
  }
  scope_->Spawn(executor_, WriteLater(shared_from_this()));
}

bool SendQueue::TakeBatch() {
  {
    absl::MutexLock lock(&mu_);
    for (const Frame& frame : batch_) bytes_ -= static_cast<int64_t>(frame.bytes.size());
    batch_.clear();
    written_frames_ = 0;
    if (waiting_.empty()) {
      writing_ = false;
      return false;
    }
    batch_.swap(waiting_);
    out_ = socket_;
    encrypted_ = stream_;
  }
  // Checksums of large frames keep nobody else waiting.
  for (Frame& frame : batch_) frame.header = HeaderOf(frame.bytes, next_number_++);
  return true;
}

Task<void> SendQueue::WriteLater(std::shared_ptr<SendQueue> self) {
  const std::shared_ptr<SendQueue> queue = std::move(self);
  co_await queue->out_->Writable();
  queue->Write();
}

bool SendQueue::WriteBatch() {
  while (written_frames_ < batch_.size()) {
    std::array<iovec, kPartsMax> parts;
    size_t count = 0;
    size_t skip = written_bytes_;
    for (size_t i = written_frames_; i < batch_.size() && count + 2 <= kPartsMax; ++i) {
      Frame& frame = batch_[i];
      const size_t of_header = std::min(skip, kFrameHeaderBytes);
      const size_t of_bytes = skip - of_header;
      if (of_header < kFrameHeaderBytes) {
        parts[count++] = {frame.header.bytes + of_header, kFrameHeaderBytes - of_header};
      }
      parts[count++] = {frame.bytes.data() + of_bytes, frame.bytes.size() - of_bytes};
      skip = 0;
    }
    const ssize_t n = encrypted_ == nullptr ? out_->SendSome(parts.data(), count)
                                            : encrypted_->SendSome(parts.data(), count);
    broken_ = n < 0;
    if (n <= 0) return false;
    written_bytes_ += static_cast<size_t>(n);
    while (written_frames_ < batch_.size()) {
      const size_t size = kFrameHeaderBytes + batch_[written_frames_].bytes.size();
      if (written_bytes_ < size) break;
      written_bytes_ -= size;
      ++written_frames_;
    }
  }
  return true;
}

}  // namespace steno::link
