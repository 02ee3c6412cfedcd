// Where the lines of the shell's input come from. COPY FROM STDIN goes on reading where the
// statement before it ended, so both take their lines from one source.
#pragma once

#include <istream>
#include <string>
#include <string_view>
#include <utility>

namespace steno::shell {

class LineSource {
 public:
  virtual ~LineSource() = default;
  // The next line without its newline; a carriage return before that stays. False at the end.
  bool Next(std::string* line);
  // Drops the data of `copies` COPY statements that did not read it, each up to its line `\.`.
  // That happens in the next call of Next, so that nobody waits for input that is never needed.
  void SkipCopyData(int copies) { copies_to_skip_ += copies; }
  // Returns how many lines have been dropped since the last call.
  int TakeSkippedLines() { return std::exchange(skipped_lines_, 0); }
  // Whether what is read before the end is all there was.
  virtual bool ok() const { return true; }

 private:
  virtual bool Read(std::string* line) = 0;

  int copies_to_skip_ = 0;
  int skipped_lines_ = 0;
};

bool IsEndOfCopyData(std::string_view line);

// A file, or standard input that is none of a terminal's. A byte-order mark is skipped.
class StreamLines final : public LineSource {
 public:
  explicit StreamLines(std::istream* in) : in_(in) {}
  bool ok() const override { return !in_->bad(); }

 private:
  bool Read(std::string* line) override;

  std::istream* const in_;
  bool first_ = true;
};

// A terminal between two lines of the editor. Takes nothing from it beyond the line, and gives up
// on Ctrl-C while a statement runs.
class TerminalLines final : public LineSource {
 private:
  bool Read(std::string* line) override;
};

// Standard input, of either kind.
LineSource* StandardInput();

}  // namespace steno::shell
