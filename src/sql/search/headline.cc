#include "sql/search/headline.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "sql/search/match.h"
#include "sql/types/json/json.h"

namespace steno::sql {
namespace {

// A word of the text, or what stands between two. As in PostgreSQL, a word that answers several
// items of the query comes once for each, and every time takes its room.
struct Piece {
  Word word;
  std::optional<size_t> item = std::nullopt;  // of the query, that it answers
  int position = 0;
  bool again = false;  // the piece before it is the same word
  bool shown = false;
};

// What comes again in its parts, and is not printed itself.
bool IsWhole(WordKind kind) {
  return kind == WordKind::kUrl || kind == WordKind::kHyphenatedNumWord ||
         kind == WordKind::kHyphenatedAsciiWord || kind == WordKind::kHyphenatedWord;
}

bool CountsAsWord(WordKind kind) {
  return kind != WordKind::kBlank && kind != WordKind::kTag && !IsWhole(kind);
}

bool IsNumberOrSign(WordKind kind) {
  switch (kind) {
    case WordKind::kScientific:
    case WordKind::kVersion:
    case WordKind::kFloat:
    case WordKind::kInt:
    case WordKind::kUnsignedInt:
    case WordKind::kProtocol:
    case WordKind::kEntity:
      return true;
    default:
      return !CountsAsWord(kind);
  }
}

std::vector<Piece> PiecesOf(const SearchRules& config, std::string_view text,
                            const TsItems& query) {
  Lexizer lexizer(config);
  std::vector<Piece> pieces;
  WordScanner scanner(text);
  int position = 0;
  for (Word word; scanner.Next(&word);) {
    if (word.text.size() >= kLexemeBytesEnd) continue;
    Piece piece{word};
    const std::optional<std::string> lexeme = lexizer.Lexeme(word);
    if (lexeme.has_value()) piece.position = std::min(++position, kTsPositionMax);
    pieces.push_back(piece);
    if (!lexeme.has_value() || lexeme->empty()) continue;
    for (size_t i = query.size(); i-- > 0;) {  // in PostgreSQL's order
      if (!query[i].is_operand()) continue;
      const bool same =
          query[i].prefix ? lexeme->starts_with(query[i].text) : *lexeme == query[i].text;
      if (!same) continue;
      if (pieces.back().item.has_value()) {
        piece.again = true;
        pieces.push_back(piece);
      }
      pieces.back().item = i;
    }
  }
  return pieces;
}

// From `begin` to `end`, both included.
struct Stretch {
  int begin = 0;
  int end = -1;
  int words = 0;
  int hits = 0;
};

class HeadlineMaker {
 public:
  HeadlineMaker(std::vector<Piece> pieces, const TsItems& query, const HeadlineOptions& options)
      : pieces_(std::move(pieces)),
        query_(query),
        options_(options),
        size_(static_cast<int>(pieces_.size())) {}

  std::string Make() {
    if (options_.max_fragments > 0) {
      ShowFragments();
    } else if (options_.all) {
      Show(0, size_ - 1);
    } else {
      const Stretch best = BestStretch();
      Show(best.begin, best.end);
    }
    return Text();
  }

 private:
  const Piece& at(int i) const { return pieces_[static_cast<size_t>(i)]; }
  int WordsAt(int i) const { return CountsAsWord(at(i).word.kind) ? 1 : 0; }
  int HitsAt(int i) const { return at(i).item.has_value() && !at(i).again ? 1 : 0; }
  // A headline had better not begin or end here.
  bool IsBadEnd(int i) const {
    const bool dull = IsNumberOrSign(at(i).word.kind) ||
                      static_cast<int>(at(i).word.text.size()) <= options_.short_word;
    return dull && HitsAt(i) == 0;
  }
  void Show(int begin, int end) {
    for (int i = begin; i <= end; ++i) pieces_[static_cast<size_t>(i)].shown = true;
  }

  // The first stretch from `from` on that answers the query by itself.
  std::optional<Stretch> NextCover(int from) const;
  Stretch Fit(const Stretch& cover) const;
  void Extend(const Stretch& cover, Stretch* out) const;
  Stretch BestStretch() const;
  Stretch FirstWords() const;

  std::vector<Stretch> Fragments() const;
  void Widen(Stretch* fragment) const;
  void ShowFragments();
  std::string Text() const;

  std::vector<Piece> pieces_;
  const TsItems& query_;
  const HeadlineOptions& options_;
  const int size_;
};

std::optional<Stretch> HeadlineMaker::NextCover(int from) const {
  // Farther apart, words have little to do with each other.
  const int64_t usual = std::max<int64_t>(int64_t{options_.max_words} * 10, 100);
  const int64_t longest = usual * std::max(options_.max_fragments, 1);
  for (int begin = from; begin < size_; ++begin) {
    if (!at(begin).item.has_value()) continue;
    std::vector<TsHits> hits(query_.size());
    for (int end = begin; end < size_ && end - begin < longest; ++end) {
      if (!at(end).item.has_value()) continue;
      TsHits& found = hits[*at(end).item];
      found.found = true;
      if (found.positions.empty() || found.positions.back() < at(end).position) {
        found.positions.push_back(at(end).position);
      }
      const auto lookup = [&hits](size_t item, bool positions) {
        return positions ? hits[item] : TsHits{hits[item].found};
      };
      if (Matches(query_, lookup)) return Stretch{.begin = begin, .end = end};
    }
  }
  return std::nullopt;
}

// On to a good end, or, where the text is over, back to a good beginning.
void HeadlineMaker::Extend(const Stretch& cover, Stretch* out) const {
  for (int i = out->end; i < size_ && out->words < options_.max_words; ++i) {
    if (i > cover.end) {
      out->words += WordsAt(i);
      out->hits += HitsAt(i);
    }
    out->end = i;
    if (!IsBadEnd(i) && out->words >= options_.min_words) break;
  }
  if (out->words >= options_.min_words) return;
  int i = cover.begin - 1;
  for (; i >= 0; --i) {
    out->words += WordsAt(i);
    out->hits += HitsAt(i);
    if (out->words >= options_.max_words) break;
    if (!IsBadEnd(i) && out->words >= options_.min_words) break;
  }
  out->begin = std::max(i, 0);
}

// The headline that shows a cover, as much of it as there is room for.
Stretch HeadlineMaker::Fit(const Stretch& cover) const {
  Stretch out = {.begin = cover.begin, .end = cover.begin};
  for (int i = cover.begin; i <= cover.end && out.words < options_.max_words; ++i) {
    out.words += WordsAt(i);
    out.hits += HitsAt(i);
    out.end = i;
  }
  if (out.words < options_.max_words) {
    Extend(cover, &out);
    return out;
  }
  for (int i = std::min(out.end + 1, cover.end); out.words > options_.min_words; --i) {
    if (!IsBadEnd(i)) break;
    out.words -= WordsAt(i);
    out.hits -= HitsAt(i);
    out.end = i - 1;
  }
  return out;
}

Stretch HeadlineMaker::FirstWords() const {
  Stretch out;
  for (int i = 0; i < size_ && out.words < options_.min_words; ++i) {
    out.words += WordsAt(i);
    out.end = i;
  }
  return out;
}

Stretch HeadlineMaker::BestStretch() const {
  std::optional<Stretch> best;
  bool best_has_all = false;
  std::optional<Stretch> cover = NextCover(0);
  for (; cover.has_value(); cover = NextCover(cover->begin + 1)) {
    const Stretch fit = Fit(*cover);
    const bool has_all = fit.begin <= cover->begin && fit.end >= cover->end;
    bool better = !best.has_value();
    if (!better && has_all != best_has_all) {
      better = has_all;
    } else if (!better) {
      better = fit.hits > best->hits ||
               (fit.hits == best->hits && !IsBadEnd(fit.end) && IsBadEnd(best->end));
    }
    if (!better) continue;
    best = fit;
    best_has_all = has_all;
  }
  return best.has_value() ? *best : FirstWords();
}

// Covers, and where they are too long, parts of them that begin and end with what was found.
std::vector<Stretch> HeadlineMaker::Fragments() const {
  std::vector<Stretch> out;
  std::optional<Stretch> cover = NextCover(0);
  for (; cover.has_value(); cover = NextCover(cover->begin + 1)) {
    for (int begin = cover->begin; begin <= cover->end;) {
      while (begin < cover->end && HitsAt(begin) == 0) ++begin;
      Stretch part = {.begin = begin, .end = cover->end};
      int i = begin;
      for (; i <= cover->end && part.words < options_.max_words; ++i) {
        part.words += WordsAt(i);
        part.hits += HitsAt(i);
      }
      if (cover->end > i) {
        for (; i >= begin; --i) {
          part.end = i;
          if (HitsAt(i) > 0) break;
          part.words -= WordsAt(i);
        }
      }
      out.push_back(part);
      begin = part.end + 1;
    }
  }
  return out;
}

// As far to both sides as there is room and nothing is shown yet.
void HeadlineMaker::Widen(Stretch* fragment) const {
  if (fragment->words >= options_.max_words) return;
  const int most = (options_.max_words - fragment->words) / 2;
  int begin = fragment->begin;
  for (int added = 0; begin > 0 && added < most && !at(begin - 1).shown; --begin) {
    added += WordsAt(begin - 1);
    fragment->words += WordsAt(begin - 1);
  }
  for (; begin < fragment->begin && IsBadEnd(begin); ++begin) fragment->words -= WordsAt(begin);
  int end = fragment->end;
  while (end + 1 < size_ && fragment->words < options_.max_words && !at(end + 1).shown) {
    ++end;
    fragment->words += WordsAt(end);
  }
  for (; end > fragment->end && IsBadEnd(end); --end) fragment->words -= WordsAt(end);
  fragment->begin = begin;
  fragment->end = end;
}

void HeadlineMaker::ShowFragments() {
  std::vector<Stretch> left = Fragments();
  if (left.empty()) {
    const Stretch first = FirstWords();
    Show(first.begin, first.end);
  }
  for (int shown = 0; shown < options_.max_fragments && !left.empty(); ++shown) {
    // The most of what was found, in the fewest words.
    const auto best = std::ranges::min_element(left, [](const Stretch& a, const Stretch& b) {
      return a.hits != b.hits ? a.hits > b.hits : a.words < b.words;
    });
    Stretch fragment = *best;
    left.erase(best);
    Widen(&fragment);
    Show(fragment.begin, fragment.end);
    std::erase_if(left, [&](const Stretch& other) {
      return other.begin <= fragment.end && other.end >= fragment.begin;
    });
  }
}

std::string HeadlineMaker::Text() const {
  std::string out;
  bool any = false;
  bool within = false;
  for (const Piece& piece : pieces_) {
    if (piece.again) continue;
    if (piece.shown && !within && any) out += options_.between_fragments;
    any = any || piece.shown;
    within = piece.shown;
    if (!piece.shown || IsWhole(piece.word.kind)) continue;
    if (piece.word.kind == WordKind::kTag && !options_.all) {
      out += ' ';
    } else if (!piece.item.has_value()) {
      out += piece.word.text;
    } else {
      out.append(options_.begin_mark).append(piece.word.text).append(options_.end_mark);
    }
  }
  return out;
}

// Members stay in their order, and as often as they come.
void AppendJson(const JsonValue& value, std::string* out) {
  if (value.kind == JsonValue::Kind::kString) {
    AppendJsonString(value.string, out);
  } else if (value.kind == JsonValue::Kind::kArray) {
    out->push_back('[');
    for (const JsonValue& item : value.items) {
      if (&item != &value.items.front()) out->push_back(',');
      AppendJson(item, out);
    }
    out->push_back(']');
  } else if (value.kind == JsonValue::Kind::kObject) {
    out->push_back('{');
    for (const JsonMember& member : value.members) {
      if (&member != &value.members.front()) out->push_back(',');
      AppendJsonString(member.first, out);
      out->push_back(':');
      AppendJson(member.second, out);
    }
    out->push_back('}');
  } else {
    *out += value.source;
  }
}

}  // namespace

std::string Headline(const SearchRules& config, std::string_view text, const TsItems& query,
                     const HeadlineOptions& options) {
  return HeadlineMaker(PiecesOf(config, text, query), query, options).Make();
}

SqlResult<std::string> JsonHeadline(const SearchRules& config, std::string_view json, bool jsonb,
                                    const TsItems& query, const HeadlineOptions& options) {
  ASSIGN_OR_RETURN(JsonValue document, ParseJson(json));
  std::vector<JsonValue*> left = {&document};
  while (!left.empty()) {
    JsonValue* const value = left.back();
    left.pop_back();
    if (value->kind == JsonValue::Kind::kString) {
      value->string = Headline(config, value->string, query, options);
    }
    for (JsonValue& item : value->items) left.push_back(&item);
    for (JsonMember& member : value->members) left.push_back(&member.second);
  }
  std::string out;
  if (jsonb) {
    AppendJsonb(document, &out);
  } else {
    AppendJson(document, &out);
  }
  return out;
}

}  // namespace steno::sql
