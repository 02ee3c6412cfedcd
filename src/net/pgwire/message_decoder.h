// Converts the statements and names in a client's message to UTF-8, before anything parses them.
// Parameters and COPY data are converted by the session, which knows their types. Pure.
#pragma once

#include <array>
#include <string>

#include "net/pgwire/frontend.h"
#include "sql/types/sql_error.h"
#include "sql/types/text/encoding.h"

namespace steno::pgwire {

class MessageDecoder {
 public:
  // The message's views then point into the decoder, until its next call. 22021, 22P05.
  sql::SqlStatus Decode(const sql::TextEncoding& encoding, FrontendMessage* message);
  // Gives back the memory of the last message.
  void Shrink();

 private:
  std::array<std::string, 2> texts_;
};

}  // namespace steno::pgwire
