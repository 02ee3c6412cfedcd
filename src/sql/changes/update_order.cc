#include "sql/changes/update_order.h"

#include <map>
#include <utility>

namespace steno::sql {

// A depth-first search from each update to those that free the keys that it takes. It is iterative,
// because a chain can be as long as the transaction.
std::vector<UpdateStep> OrderUpdates(std::vector<MovedKeys> updates) {
  enum class State : uint8_t { kWaiting, kOnPath, kCut, kDone };
  std::map<kv::Key, size_t> freed_by;
  for (size_t i = 0; i < updates.size(); ++i) {
    for (kv::Key& key : updates[i].freed) freed_by[std::move(key)] = i;
  }
  for (MovedKeys& update : updates) {
    for (const kv::Key& key : update.taken) {
      const auto holder = freed_by.find(key);
      if (holder != freed_by.end()) update.follows.push_back(holder->second);
    }
  }
  std::vector<State> states(updates.size(), State::kWaiting);
  std::vector<UpdateStep> steps;
  std::vector<size_t> path;
  for (size_t root = 0; root < updates.size(); ++root) {
    if (states[root] == State::kWaiting) path.push_back(root);
    while (!path.empty()) {
      const size_t at = path.back();
      std::vector<size_t>& needs = updates[at].follows;
      if (states[at] == State::kWaiting) states[at] = State::kOnPath;
      if (needs.empty()) {
        steps.push_back({at, states[at] == State::kCut ? UpdatePart::kNewRow : UpdatePart::kWhole});
        states[at] = State::kDone;
        path.pop_back();
        continue;
      }
      const size_t holder = needs.back();
      needs.pop_back();
      if (holder == at) continue;
      State& other = states[holder];
      if (other == State::kWaiting) path.push_back(holder);
      if (other != State::kOnPath) continue;
      steps.push_back({holder, UpdatePart::kOldRow});
      other = State::kCut;
    }
  }
  return steps;
}

}  // namespace steno::sql
