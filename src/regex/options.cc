#include "regex/options.h"

namespace steno::regex {

bool Options::Set(char letter) {
  switch (letter) {
    case 'i':
    case 'c':
      ignore_case = letter == 'i';
      return true;
    case 'n':
    case 'm':
    case 'p':
    case 'w':
    case 's':
      newline_stops_dot = letter != 'w' && letter != 's';
      line_anchors = letter != 'p' && letter != 's';
      return true;
    case 'q':
      literal = true;
      return true;
    case 'x':
    case 't':
      expanded = letter == 'x';
      return true;
    default:
      return false;
  }
}

}  // namespace steno::regex
