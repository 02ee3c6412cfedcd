// StreamSender: START_REPLICATION. Sends a slot's ChangeFeed and keepalives to the client, and
// passes its confirmations on to the slot. Thread-compatible.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sql/changes/confirmations.h"
#include "sql/replication/change_feed.h"
#include "sql/replication/slots.h"

namespace steno::sql {

// The client of a replication connection.
class ReplicationClient {
 public:
  struct Input {
    std::optional<std::string> message;  // nullopt: nothing has arrived
    bool done = false;                   // the client has ended the stream
  };

  virtual ~ReplicationClient() = default;
  virtual Task<SqlStatus> SendRow(std::vector<std::string> names,
                                  std::vector<std::optional<std::string>> values) = 0;
  virtual void Complete(std::string_view tag) = 0;
  virtual void BeginStream() = 0;
  // `bytes` holds the messages, and `ends` the end of each.
  virtual Task<SqlStatus> SendStream(std::string bytes, std::vector<size_t> ends) = 0;
  // Does not wait for the client.
  virtual Task<SqlResult<Input>> Poll() = 0;
  virtual void EndStream() = 0;
};

class StreamSender final : private FeedConsumer {
 public:
  // The pointers outlive it. A client that is silent for `timeout_us` is dropped, unless that is 0.
  StreamSender(const ReplicationEnv& env, SlotUse* slot, ReplicationClient* client,
               PauseFunction pause, int64_t timeout_us)
      : env_(env),
        slot_(slot),
        client_(client),
        pause_(std::move(pause)),
        timeout_us_(timeout_us) {}

  // Succeeds when the client ends the stream.
  Task<SqlStatus> Run(FeedOptions options, std::unique_ptr<OutputPlugin> plugin);

 private:
  Task<SqlStatus> Stream(ChangeFeed* feed);
  Task<SqlStatus> Send(std::vector<StreamMessage> messages) override;
  Task<SqlStatus> Idle() override;
  Task<SqlStatus> ReadFeedback();
  void ReportProgress();

  const ReplicationEnv env_;
  SlotUse* const slot_;
  ReplicationClient* const client_;
  const PauseFunction pause_;
  const int64_t timeout_us_;
  Slot::Stream stream_;
  Confirmations confirmations_;
  int64_t heard_us_ = 0;
  int64_t keepalive_us_ = 0;
  bool reply_wanted_ = false;
  bool done_ = false;
};

}  // namespace steno::sql
