#include "net/tls/wire.h"

#include <algorithm>
#include <cstring>

#include "base/check.h"

namespace steno::tls {
namespace {

constexpr size_t kInputBytesMin = 2048;  // a short statement fits
constexpr size_t kInputBytesMax = size_t{32} << 10;

Wire& WireOf(BIO* bio) {
  return *static_cast<Wire*>(BIO_get_data(bio));
}

int ReadBio(BIO* bio, char* data, int size) {
  const std::span<char> input = WireOf(bio).input();
  BIO_clear_retry_flags(bio);
  if (input.empty()) {
    BIO_set_retry_read(bio);
    return -1;
  }
  const size_t taken = std::min(static_cast<size_t>(size), input.size());
  std::memcpy(data, input.data(), taken);
  WireOf(bio).Take(taken);
  return static_cast<int>(taken);
}

int WriteBio(BIO* bio, const char* data, int size) {
  WireOf(bio).output().append(data, static_cast<size_t>(size));
  return size;
}

long ControlBio(BIO*, int command, long, void*) {
  return command == BIO_CTRL_FLUSH ? 1 : 0;
}

}  // namespace

void Wire::Connect(SSL* ssl) {
  static BIO_METHOD* const method = [] {
    BIO_METHOD* made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "steno");
    CHECK(made != nullptr);
    BIO_meth_set_read(made, &ReadBio);
    BIO_meth_set_write(made, &WriteBio);
    BIO_meth_set_ctrl(made, &ControlBio);
    return made;
  }();
  BIO* const bio = BIO_new(method);
  CHECK(bio != nullptr);
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  SSL_set_bio(ssl, bio, bio);  // takes it
}

std::span<char> Wire::Room(size_t bytes) {
  const std::span<char> held = input();
  // Where a read has filled the buffer, there is more where that came from.
  const size_t wished = end_ == capacity_ ? std::min(2 * capacity_, kInputBytesMax) : 0;
  const size_t capacity = std::max({kInputBytesMin, wished, held.size() + bytes});
  if (capacity > capacity_) {
    std::unique_ptr<char[]> larger(new char[capacity]);
    std::ranges::copy(held, larger.get());
    buffer_ = std::move(larger);
    capacity_ = capacity;
  } else if (begin_ > 0) {
    std::ranges::copy(held, buffer_.get());
  }
  begin_ = 0;
  end_ = held.size();
  return {buffer_.get() + end_, capacity_ - end_};
}

void Wire::Shrink() {
  if (output_.empty() && output_.capacity() > kInputBytesMin) std::string().swap(output_);
  if (begin_ != end_ || capacity_ <= kInputBytesMin) return;
  buffer_.reset();
  capacity_ = begin_ = end_ = 0;
}

}  // namespace steno::tls
