// MadeChanges: which changes of keys were made for one other process, and what it was to hear of
// them. Goes with them in the same transaction, so that whoever gets no answer finds out what has
// become of his changes, whatever became of the node that made them.
//
// A process numbers the messages by which it has changes made, and says with each from which one on
// it still waits for answers: what was before is forgotten. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "coord/request.h"
#include "kv/api/types.h"

namespace steno::coord {

// Who has a change made, by which message, and at which place in it.
struct Origin {
  uint64_t process = 0;  // 0: this one
  uint64_t message = 0;
  uint64_t place = 0;
  uint64_t waits_from = 0;  // message
};

// The answers to a message.
using AnswersByPlace = std::map<uint64_t, KeysResult<TxnAnswer>>;

struct MadeChanges {
  // What the messages up to this one wanted is not made any more: they were asked about.
  uint64_t closed = 0;
  int64_t written_at_us = 0;  // since 1970
  // By message and place: the answer (keys_codec.h); empty where it was too large to be kept.
  std::map<std::pair<uint64_t, uint64_t>, std::string> answers;

  void ForgetBefore(uint64_t message) {
    answers.erase(answers.begin(), answers.lower_bound({message, 0}));
  }
};

kv::Key MadeChangesKey(uint64_t process);
kv::Span AllMadeChanges();
std::string Encode(const MadeChanges& changes);
// nullopt: damaged.
std::optional<MadeChanges> DecodeMadeChanges(std::string_view bytes);

}  // namespace steno::coord
