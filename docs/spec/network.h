// Network: loses, delays, reorders and duplicates the messages of a model.
//
// A message is lost, delivered within the step that sends it, or put into one of a few slots. A
// message in a slot can be delivered at any later time, any number of times, until another one
// replaces it. Only delayed messages are part of the state, which keeps the search small.
//
// Besides what explorer.h needs, a model provides
//   Message                    `kind` is zero in an empty slot; ordered by operator<
//   State::delayed             an array of slots, of which the first `delayed_max` are used
//   MayDelay(message)          whether the scenario lets the message into a slot
//   Receive(&state, message)   handles a message and returns the reply, if any
//   Finish(&state)             makes the state canonical at the end of a step
//   Describe(Message)          a few words for a trace
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <vector>

// An action of one store, and the fate of the request and the reply that it causes.
template <typename Message>
struct NetworkStep {
  struct Hop {
    Message message;
    const char* fate;
  };
  const char* what;
  int store = -1;  // -1: the action belongs to no store
  Hop hops[2] = {};
  int hop_count = 0;
};

template <typename Model>
class Network {
 public:
  using State = typename Model::State;
  using Message = typename Model::Message;
  using Step = NetworkStep<Message>;

  Network(const Model& model, typename Model::Successors* out) : model_(model), out_(out) {}

  // Adds `state` as a successor.
  void Add(const Step& step, State state) const {
    model_.Finish(&state);
    std::sort(std::begin(state.delayed), std::begin(state.delayed) + model_.delayed_max);
    out_->push_back({step, state});
  }

  // Adds a successor of `state` for each fate of the message and of its reply.
  void Send(const Step& step, const State& state, const Message& message) const {
    Add(With(step, message, "lost"), state);
    Deliver(With(step, message, "delivered"), state, message);
    if (!model_.MayDelay(message)) return;
    for (int slot = 0; slot < model_.delayed_max; ++slot) {
      State next = state;
      next.delayed[slot] = message;
      Add(With(step, message, "delayed"), next);
    }
  }

  void DeliverDelayed(const State& state) const {
    for (const Message& message : state.delayed) {
      if (message.kind == 0) continue;
      Deliver(With({"a delayed message arrives"}, message, "delivered"), state, message);
    }
  }

  static std::string Describe(const Step& step) {
    std::string line = step.store < 0 ? "" : "store " + std::to_string(step.store) + " ";
    line += step.what;
    for (int i = 0; i < step.hop_count; ++i) {
      line += "; " + Model::Describe(step.hops[i].message) + " " + step.hops[i].fate;
    }
    return line;
  }

 private:
  static Step With(Step step, const Message& message, const char* fate) {
    step.hops[step.hop_count++] = {message, fate};
    return step;
  }

  void Deliver(const Step& step, State state, const Message& message) const {
    const std::optional<Message> reply = model_.Receive(&state, message);
    reply.has_value() ? Send(step, state, *reply) : Add(step, state);
  }

  const Model& model_;
  typename Model::Successors* const out_;
};

// Models keep the time that is left instead of deadlines, so a run may take any number of ticks.
inline void CountDown(uint8_t* ticks) {
  if (*ticks > 0) --*ticks;
}

inline void Raise(uint8_t* value, uint8_t to) {
  *value = std::max(*value, to);
}
