#include "net/pgwire/message_decoder.h"

#include <string_view>
#include <variant>

namespace steno::pgwire {
namespace {

std::array<std::string_view*, 2> TextsOf(FrontendMessage* message) {
  if (auto* query = std::get_if<Query>(message)) return {&query->sql};
  if (auto* parse = std::get_if<Parse>(message)) return {&parse->statement, &parse->sql};
  if (auto* bind = std::get_if<Bind>(message)) return {&bind->portal, &bind->statement};
  if (auto* describe = std::get_if<Describe>(message)) return {&describe->name};
  if (auto* execute = std::get_if<Execute>(message)) return {&execute->portal};
  if (auto* close = std::get_if<Close>(message)) return {&close->name};
  return {};
}

}  // namespace

sql::SqlStatus MessageDecoder::Decode(const sql::TextEncoding& encoding, FrontendMessage* message) {
  const std::array<std::string_view*, 2> texts = TextsOf(message);
  for (size_t i = 0; i < texts.size() && texts[i] != nullptr; ++i) {
    ASSIGN_OR_RETURN(texts_[i], sql::DecodeText(encoding, *texts[i]));
    *texts[i] = texts_[i];
  }
  return {};
}

void MessageDecoder::Shrink() {
  for (std::string& text : texts_) {
    if (!text.empty()) std::string().swap(text);
  }
}

}  // namespace steno::pgwire
