// Keeps the diagnostics of the OpenPGP library out of the node's log. RNP prints them to stderr for
// any client's bad input, and Debian's build of it has no switch for that.
#pragma once

namespace steno::server {

// Replaces the stream `stderr` with one that passes on everything else, as JSON lines if the log
// has that format. Call it after InitLog.
// REQUIRES: called once, before other threads use the stream.
void DiscardLibraryOutput();

}  // namespace steno::server
