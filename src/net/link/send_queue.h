// SendQueue: the frames of one stream on their way to its socket.
//
// Whoever sends writes to the socket at once, which costs no hand-over; what others send meanwhile
// goes with the next write, and so does what one thread sends together (kv/api/transport.h). Where
// the kernel takes no more, the executor goes on once it does.
// Thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/transport.h"
#include "net/link/frame.h"
#include "net/tcp/socket.h"
#include "net/tls/stream.h"
#include "runtime/executor.h"
#include "runtime/task.h"

namespace steno::link {

class SendQueue : public kv::SendTogether::Sender, public std::enable_shared_from_this<SendQueue> {
 public:
  // What belongs to `scope` may outlive the queue's owner.
  SendQueue(Executor* executor, TaskScope* scope, int64_t bytes_max)
      : executor_(executor), scope_(scope), bytes_max_(bytes_max) {}

  // False: too much waits, or the queue is closed.
  bool Send(std::string frame);
  void SendWaiting() override;
  // The socket is ready for what waits, and what follows; `stream` encrypts that, if there is one.
  // Once.
  void Open(std::shared_ptr<tcp::Socket> socket, std::shared_ptr<tls::Stream> stream);
  // Drops what waits, and what comes.
  void Close();

 private:
  struct Frame {
    FrameHeader header;  // made by the writing thread
    std::string bytes;
  };

  // Writes until nothing waits. Of one thread at a time: the one that set writing_.
  void Write();
  // False where nothing waits: this thread writes no more.
  bool TakeBatch();
  // False where the kernel takes no more, or the peer is gone.
  bool WriteBatch();
  static Task<void> WriteLater(std::shared_ptr<SendQueue> self);

  Executor* const executor_;
  TaskScope* const scope_;
  const int64_t bytes_max_;

  absl::Mutex mu_;
  std::shared_ptr<tcp::Socket> socket_ ABSL_GUARDED_BY(mu_);
  std::shared_ptr<tls::Stream> stream_ ABSL_GUARDED_BY(mu_);
  std::vector<Frame> waiting_ ABSL_GUARDED_BY(mu_);
  int64_t bytes_ ABSL_GUARDED_BY(mu_) = 0;  // of all frames that are not written yet
  bool writing_ ABSL_GUARDED_BY(mu_) = false;
  bool closed_ ABSL_GUARDED_BY(mu_) = false;

  // The writing thread's.
  std::shared_ptr<tcp::Socket> out_;
  std::shared_ptr<tls::Stream> encrypted_;  // goes before `out_`, which it uses
  std::vector<Frame> batch_;
  uint64_t next_number_ = 0;  // of the first frame after the batch
  size_t written_frames_ = 0;
  size_t written_bytes_ = 0;  // of the frame after those
  bool broken_ = false;
};

}  // namespace steno::link
