#include "coord/directory.h"

#include <utility>
#include <vector>

namespace steno::coord {
namespace {

constexpr char kUrlQuestion[] = {kPeerMessage, 'u', '\0'};

}  // namespace

std::string Directory::own_url() const {
  absl::MutexLock lock(&mu_);
  return url_;
}

void Directory::set_own_url(std::string url) {
  absl::MutexLock lock(&mu_);
  url_ = std::move(url);
}

bool Directory::IsFor(std::string_view message) {
  return message == kUrlQuestion;
}

Task<std::map<kv::NodeId, std::string>> Directory::OtherUrls() {
  std::map<kv::NodeId, std::string> urls;
  if (peers_ == nullptr) co_return urls;
  const std::vector<PeerAnswer> answers = co_await peers_->AskAll(kUrlQuestion);
  for (const PeerAnswer& answer : answers) {
    if (answer.text.has_value() && !answer.text->empty()) urls[answer.node] = *answer.text;
  }
  co_return urls;
}

}  // namespace steno::coord
