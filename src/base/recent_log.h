// The last log lines of this process, for who has no log at hand.
#pragma once

#include <string>
#include <vector>

namespace steno {

// Lines in the text format, the newest first; so many at most.
inline constexpr int kRecentLinesMax = 50;
std::vector<std::string> RecentWarnings();
// The end of the log, as text: its last MiB if it is a text file, which includes earlier runs, and
// otherwise the last 2,000 lines. May block.
std::string LogTail();

}  // namespace steno
