#include "regex/re2_program.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/allocation_meter.h"

namespace steno::regex {
namespace {

class Re2Writer {
 public:
  explicit Re2Writer(const Syntax& syntax) : syntax_(syntax) {}

  Re2Source Run() && {
    Write(syntax_.root);
    return std::move(out_);
  }

 private:
  void WriteCharacter(uint32_t c) {
    if (c < 0x80 && absl::ascii_isalnum(static_cast<unsigned char>(c))) {
      out_.text.push_back(static_cast<char>(c));
    } else {
      absl::StrAppend(&out_.text, "\\x{", absl::Hex(c), "}");
    }
  }

  void WriteSet(const CharSet& set) {
    const std::span<const CharRange> ranges = set.ranges();
    if (ranges.size() == 1 && ranges[0].first == ranges[0].last) {
      return WriteCharacter(ranges[0].first);
    }
    out_.text += '[';
    for (const CharRange& range : ranges) {
      WriteCharacter(range.first);
      if (range.last == range.first) continue;
      out_.text += '-';
      WriteCharacter(range.last);
    }
    // RE2 turns [Aa] into a letter without case, and merges that wrongly with its alternatives:
    // a|[Aa] loses A. A surrogate, which no text has, keeps it a class.
    const bool may_be_letter = choices_ > 0 && ranges.size() == 2 &&
                               ranges[0].first == ranges[0].last &&
                               ranges[1].last == LowerOf(ranges[0].first);
    if (ranges.empty() || may_be_letter) out_.text += "\\x{D800}";
    out_.text += ']';
  }

  // Whether the item has word characters, and no others.
  bool IsOfWord(const Node* item) const {
    if (item == nullptr) return false;
    if (item->kind == Node::Kind::kGroup || item->kind == Node::Kind::kSequence) {
      return !item->children.empty() &&
             std::ranges::all_of(item->children,
                                 [this](const Node& child) { return IsOfWord(&child); });
    }
    if (item->kind == Node::Kind::kRepeat) return item->min > 0 && IsOfWord(item->children.data());
    return item->kind == Node::Kind::kSet &&
           !syntax_.sets[item->number].Overlaps(FindClass("word", Alphabet::kAscii)->Complement());
  }

  // The neighbours in the sequence may be null.
  void WriteConstraint(Constraint constraint, const Node* before, const Node* after) {
    constexpr std::string_view kTexts[] = {"\\A", "\\z", "(?m:^)", "(?m:$)",
                                           "\\b", "\\b", "\\b",    "\\B"};
    // RE2's \b knows only ASCII, and has no direction. Its \B also matches inside a character.
    const Options& options = syntax_.options;
    const bool text_is_ascii = options.alphabet == Alphabet::kAscii && !options.only_ascii_has_case;
    if (constraint >= Constraint::kWordBegin && !text_is_ascii) {
      out_.is_exact = false;
      return;
    }
    if ((constraint == Constraint::kWordBegin && !IsOfWord(after)) ||
        (constraint == Constraint::kWordEnd && !IsOfWord(before))) {
      out_.is_exact = false;
    }
    out_.text += kTexts[static_cast<size_t>(constraint)];
  }

  void WriteSequence(const std::vector<Node>& items) {
    for (size_t i = 0; i < items.size(); ++i) {
      if (items[i].kind == Node::Kind::kConstraint) {
        WriteConstraint(items[i].constraint, i > 0 ? &items[i - 1] : nullptr,
                        i + 1 < items.size() ? &items[i + 1] : nullptr);
      } else {
        Write(items[i]);
      }
    }
  }

  void WriteChoice(const std::vector<Node>& branches) {
    ++choices_;
    out_.text += "(?:";
    for (const Node& branch : branches) {
      Write(branch);
      out_.text += &branch == &branches.back() ? ')' : '|';
    }
    --choices_;
  }

  void WriteRepeat(const Node& node) {
    out_.text += "(?:";
    Write(node.children[0]);
    out_.text += ')';
    if (node.max != kUnbounded) {
      absl::StrAppend(&out_.text, "{", node.min, ",", node.max, "}");
    } else if (node.min > 1) {
      absl::StrAppend(&out_.text, "{", node.min, ",}");
    } else {
      out_.text += node.min == 0 ? '*' : '+';
    }
    if (node.lazy) out_.text += '?';
  }

  void Write(const Node& node) {
    switch (node.kind) {
      case Node::Kind::kSet:
        return WriteSet(syntax_.sets[node.number]);
      case Node::Kind::kConstraint:
        return WriteConstraint(node.constraint, nullptr, nullptr);
      case Node::Kind::kReference:
        out_.text += "(?s:.*)";
        [[fallthrough]];
      case Node::Kind::kLook:
        out_.is_exact = false;
        return;
      case Node::Kind::kGroup:
        out_.text += '(';
        Write(node.children[0]);
        out_.text += ')';
        return;
      case Node::Kind::kSequence:
        return WriteSequence(node.children);
      case Node::Kind::kChoice:
        return WriteChoice(node.children);
      case Node::Kind::kRepeat:
        return WriteRepeat(node);
    }
  }

  const Syntax& syntax_;
  Re2Source out_;
  int choices_ = 0;  // that are open
};

}  // namespace

Re2Source WriteForRe2(const Syntax& syntax) {
  return Re2Writer(syntax).Run();
}

// RE2 limits its program, but not its syntax tree.
void ReserveForRe2(size_t source_bytes) {
  constexpr size_t kTreeBytesPerByte = 64;
  AllocationMeter* const meter = AllocationMeter::Current();
  if (meter == nullptr) return;
  meter->Allocate(source_bytes * kTreeBytesPerByte);
  meter->Free(source_bytes * kTreeBytesPerByte);
}

std::unique_ptr<const Re2Program> Re2Program::Compile(const std::string& source, bool longest) {
  constexpr size_t kSourceBytesMax = 2 << 20;
  if (source.size() > kSourceBytesMax) return nullptr;
  ReserveForRe2(source.size());
  auto program = std::make_unique<const Re2Program>(source, longest);
  if (!program->re2_->ok()) return nullptr;
  return program;
}

Re2Program::Re2Program(const std::string& source, bool longest) {
  constexpr int64_t kProgramBytesMax = 16 << 20;  // with the states that it caches
  const AllocationMeter::NoThrow no_throw;
  RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(kProgramBytesMax);
  options.set_longest_match(longest);
  re2_ = std::make_unique<const RE2>(source, options);
}

Re2Program::~Re2Program() {
  const AllocationMeter::NoThrow no_throw;
  re2_.reset();
}

bool Re2Program::Match(std::string_view text, size_t begin, size_t end, Anchor anchor,
                       std::span<std::string_view> groups) const {
  constexpr RE2::Anchor kAnchors[] = {RE2::UNANCHORED, RE2::ANCHOR_START, RE2::ANCHOR_BOTH};
  const AllocationMeter::NoThrow no_throw;
  absl::InlinedVector<re2::StringPiece, 8> pieces(groups.size());
  if (!re2_->Match({text.data(), text.size()}, begin, end, kAnchors[static_cast<size_t>(anchor)],
                   pieces.data(), static_cast<int>(pieces.size()))) {
    return false;
  }
  for (size_t i = 0; i < groups.size(); ++i) groups[i] = {pieces[i].data(), pieces[i].size()};
  return true;
}

}  // namespace steno::regex
