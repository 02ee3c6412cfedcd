// The requests of Txn::MultiScan.
#pragma once

#include <string>
#include <vector>

#include "kv/api/messages.h"
#include "kv/api/txn.h"

namespace steno::txn {

struct TxnContext;

// Returns one request per span. Without a program their pages together are as large as one. Gives
// point spans an end, and sets `options->max_rows` to the limit of each page.
std::vector<kv::Request> ScanRequests(std::vector<kv::Span>* spans, kv::ScanOptions* options);

// Returns the program to send with them; empty if there is none, or if it would save nothing.
std::string ProgramToSend(const TxnContext& context, const std::vector<kv::Span>& spans,
                          const kv::ScanOptions& options);

// Whether the page shows that its scan is a long one, rather than a short one across two ranges.
bool IsLongPage(const kv::ScanReply& page);

}  // namespace steno::txn
