#include "sql/types/number_template.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <vector>

#include "base/check.h"
#include "base/utf8.h"
#include "sql/types/datetime_template.h"
#include "sql/types/errors.h"
#include "sql/types/numeric.h"
#include "sql/types/text_util.h"

namespace steno::sql {
namespace {

enum class Part {
  kDigit,  // 9
  kZero,   // 0
  kPoint,
  kComma,
  kCurrency,
  kMinus,  // MI: the sign of a negative number
  kPlus,   // PL: of a positive one
  kSign,   // SG: of both
  kOrdinal,
  kRoman,
  kText,
  kNothing
};

struct Item {
  Part part;
  std::string text;
};

// Where the sign stands.
enum class SignPlace {
  kDefault,  // before the first digit: a blank or a minus
  kBefore,   // S: before the first digit
  kBehind,   // S: behind the last one
  kBrackets,
  kApart,  // MI, SG
};

struct NumberTemplate {
  std::vector<Item> items;
  int whole = 0;        // digits before the point
  int fraction = 0;     // and behind it
  int shift = 0;        // digits behind V
  int first_zero = -1;  // the place of the first 0 before the point; -1: there is none
  int last_zero = 0;    // so many digits end with the last 0
  SignPlace sign = SignPlace::kDefault;
  bool fill = false;
  bool point = false;
  bool scientific = false;
  bool roman = false;
};

class PatternSplitter {
 public:
  explicit PatternSplitter(std::string_view text) : rest_(text) {}

  SqlResult<NumberTemplate> Split() {
    while (!rest_.empty()) {
      if (rest_[0] == '"') {
        Quoted();
        continue;
      }
      if (rest_.starts_with("\\\"")) rest_.remove_prefix(1);
      ASSIGN_OR_RETURN(const bool keyword, Keyword());
      if (keyword) continue;
      const std::string_view character = utf8::FirstCharacter(rest_);
      Add(Part::kText, character);
      rest_.remove_prefix(character.size());
    }
    // S behind all digits, where no point comes.
    if (out_.sign == SignPlace::kBefore && digits_before_sign_ == out_.whole) {
      out_.sign = SignPlace::kBehind;
    }
    return std::move(out_);
  }

 private:
  void Quoted() {
    rest_.remove_prefix(1);
    while (!rest_.empty() && rest_[0] != '"') {
      if (rest_[0] == '\\' && rest_.size() > 1) rest_.remove_prefix(1);
      const std::string_view character = utf8::FirstCharacter(rest_);
      Add(Part::kText, character);
      rest_.remove_prefix(character.size());
    }
    rest_.remove_prefix(rest_.empty() ? 0 : 1);
  }

  void Add(Part part, std::string_view text = {}) {
    out_.items.push_back({part, std::string(text)});
  }

  bool Take(std::string_view word) {
    const std::string_view written = rest_.substr(0, word.size());
    if (written != word && written != AsciiLower(word)) return false;
    small_ = written != word;
    rest_.remove_prefix(word.size());
    return true;
  }

  static SqlError Error(std::string message) {
    return errors::Make(sqlstate::kSyntaxError, std::move(message));
  }

  SqlResult<bool> Keyword() {
    if (out_.scientific) return Error("\"EEEE\" must be the last pattern used");
    if (Take("9")) return Digit(Part::kDigit, "9");
    if (Take("0")) return Digit(Part::kZero, "0");
    if (Take(".") || Take("D")) return Point();
    if (Take(",") || Take("G")) return Plain(Part::kComma);
    if (Take("L")) return Plain(Part::kCurrency);
    if (Take("EEEE")) return Scientific();
    if (Take("FM")) {
      out_.fill = true;
      return true;
    }
    if (Take("MI")) return Apart(Part::kMinus, "MI");
    if (Take("PL")) return Apart(Part::kPlus, "PL");
    if (Take("SG")) return Apart(Part::kSign, "SG");
    if (Take("PR")) {
      if (has_s_ || apart_)
        return Error("cannot use \"PR\" and \"S\"/\"PL\"/\"MI\"/\"SG\" together");
      out_.sign = SignPlace::kBrackets;
      return true;
    }
    if (Take("RN")) {
      out_.roman = true;
      Add(Part::kRoman, small_ ? "rn" : "RN");
      return true;
    }
    if (Take("SP") || Take("B") || Take("C")) return Plain(Part::kNothing);
    if (Take("S")) return Sign();
    if (Take("TH")) {
      Add(Part::kOrdinal, small_ ? "th" : "TH");
      return true;
    }
    if (Take("V")) {
      if (out_.point) return Error("cannot use \"V\" and decimal point together");
      shifting_ = true;
      return true;
    }
    return false;
  }

  bool Plain(Part part) {
    Add(part);
    return true;
  }

  SqlResult<bool> Digit(Part part, const char* name) {
    if (out_.sign == SignPlace::kBrackets) {
      return Error(StrCat("\"", std::string_view(name), "\" must be ahead of \"PR\""));
    }
    Add(part);
    if (shifting_) {
      ++out_.shift;
    } else {
      ++(out_.point ? out_.fraction : out_.whole);
    }
    if (part != Part::kZero || shifting_) return true;
    if (!out_.point && out_.first_zero < 0) out_.first_zero = out_.whole - 1;
    out_.last_zero = out_.whole + out_.fraction;
    return true;
  }

  SqlResult<bool> Point() {
    if (out_.point) return Error("multiple decimal points");
    if (shifting_) return Error("cannot use \"V\" and decimal point together");
    out_.point = true;
    return Plain(Part::kPoint);
  }

  SqlResult<bool> Sign() {
    if (has_s_) return Error("cannot use \"S\" twice");
    if (apart_ || out_.sign == SignPlace::kBrackets) {
      return Error("cannot use \"S\" and \"PL\"/\"MI\"/\"SG\"/\"PR\" together");
    }
    has_s_ = true;
    out_.sign = out_.point ? SignPlace::kBehind : SignPlace::kBefore;
    digits_before_sign_ = out_.whole;
    return true;
  }

  SqlResult<bool> Apart(Part part, const char* name) {
    if (has_s_) {
      return Error(StrCat("cannot use \"S\" and \"", std::string_view(name), "\" together"));
    }
    apart_ = true;
    if (part != Part::kPlus) out_.sign = SignPlace::kApart;
    return Plain(part);
  }

  SqlResult<bool> Scientific() {
    const bool digits_only = std::ranges::all_of(out_.items, [](const Item& item) {
      return item.part == Part::kDigit || item.part == Part::kZero || item.part == Part::kPoint;
    });
    if (!digits_only || out_.fill || shifting_ || out_.sign != SignPlace::kDefault) {
      return Error("\"EEEE\" is incompatible with other formats")
          .WithDetail("\"EEEE\" may only be used together with digit and decimal point patterns.");
    }
    out_.scientific = true;
    return true;
  }

  std::string_view rest_;
  NumberTemplate out_;
  bool small_ = false;  // the last keyword was written in small letters
  bool shifting_ = false;
  bool has_s_ = false;
  bool apart_ = false;
  int digits_before_sign_ = -1;
};

// A number's text in parts, rounded to what the template shows.
struct Digits {
  bool negative = false;
  std::string whole;
  std::string fraction;

  explicit Digits(std::string_view text) {
    negative = text.starts_with('-');
    if (negative) text.remove_prefix(1);
    const size_t point = text.find('.');
    whole = text.substr(0, point);
    if (point != std::string_view::npos) fraction = text.substr(point + 1);
    if (text.find_first_not_of("0.") == std::string_view::npos) negative = false;
  }
};

class NumberPrinter {
 public:
  NumberPrinter(const NumberTemplate& pattern, Digits digits)
      : pattern_(pattern), digits_(std::move(digits)), places_(pattern.whole + pattern.shift) {
    too_long_ = !pattern.roman && static_cast<int>(digits_.whole.size()) > places_;
    if (too_long_) {
      digits_.whole.assign(static_cast<size_t>(places_), '#');
      digits_.fraction.assign(digits_.fraction.size(), '#');
    }
    // "0.5" by 9.9 has no zero before the point.
    bare_point_ = pattern.first_zero < 0 && digits_.whole == "0" && !digits_.fraction.empty();
    shown_fraction_ = static_cast<int>(digits_.fraction.size());
    if (pattern.fill) {
      const size_t last = digits_.fraction.find_last_not_of('0');
      shown_fraction_ = std::max(last == std::string::npos ? 0 : static_cast<int>(last) + 1,
                                 pattern.last_zero - pattern.whole);
    }
    positive_brackets_ = pattern.sign == SignPlace::kBrackets && !digits_.negative;
  }

  std::string Print() {
    for (const Item& item : pattern_.items) Print(item);
    const bool signed_behind = pattern_.sign == SignPlace::kBehind;
    const bool closes = pattern_.sign == SignPlace::kBrackets && !(positive_brackets_ && fill());
    if (signed_behind) out_.insert(end_, 1, SignCharacter());
    if (closes) out_.insert(end_, 1, digits_.negative ? '>' : ' ');
    return std::move(out_);
  }

 private:
  bool fill() const { return pattern_.fill; }
  char SignCharacter() const { return digits_.negative ? '-' : '+'; }

  void Blank() {
    if (!fill()) out_ += ' ';
  }

  // A character of the number; the sign comes before the first one.
  void Emit(char c) {
    if (!std::exchange(begun_, true)) {
      if (pattern_.sign == SignPlace::kBefore) {
        out_ += SignCharacter();
      } else if (pattern_.sign == SignPlace::kBrackets && digits_.negative) {
        out_ += '<';
      } else if (pattern_.sign == SignPlace::kDefault && digits_.negative) {
        out_ += '-';
      } else if (pattern_.sign == SignPlace::kDefault || pattern_.sign == SignPlace::kBrackets) {
        Blank();
      }
    }
    out_ += c;
    end_ = out_.size();
  }

  void Print(const Item& item) {
    switch (item.part) {
      case Part::kDigit:
      case Part::kZero:
        if (pattern_.roman) return;
        in_number_ =
            place_ < places_ ? WholeDigit(place_) : FractionDigit(item.part == Part::kZero);
        ++place_;
        return;
      case Part::kPoint:
        if (!digits_.fraction.empty()) Emit('.');
        return;
      case Part::kComma:
        if (in_number_) {
          out_ += ',';
        } else {
          Blank();
        }
        return;
      case Part::kCurrency:
        out_ += ' ';
        return;
      case Part::kMinus:
        if (digits_.negative) {
          out_ += '-';
        } else {
          Blank();
        }
        return;
      case Part::kPlus:
        if (!digits_.negative) {
          out_ += '+';
        } else {
          Blank();
        }
        return;
      case Part::kSign:
        out_ += SignCharacter();
        return;
      case Part::kOrdinal:
        return Ordinal(item.text == "th");
      case Part::kRoman:
        return Roman(item.text == "rn");
      case Part::kText:
        out_ += item.text;
        return;
      case Part::kNothing:
        return;
    }
  }

  // Whether it has printed one.
  bool WholeDigit(int place) {
    const int digit = place - (places_ - static_cast<int>(digits_.whole.size()));
    if (digit < 0) {
      const bool zero = pattern_.first_zero >= 0 && place >= pattern_.first_zero;
      if (zero) {
        Emit('0');
      } else {
        Blank();
      }
      return zero;
    }
    if (!bare_point_) {
      Emit(digits_.whole[static_cast<size_t>(digit)]);
      return true;
    }
    if (!fill()) {
      out_ += ' ';
    } else if (shown_fraction_ == 0) {
      Emit('0');
    }
    return false;
  }

  bool FractionDigit(bool zero) {
    const int digit = place_ - places_;
    const bool there = digit < static_cast<int>(digits_.fraction.size());
    if (!there || (digit >= shown_fraction_ && !zero)) return false;
    Emit(digits_.fraction[static_cast<size_t>(digit)]);
    return true;
  }

  void Ordinal(bool small) {
    int64_t number = 0;
    const bool plain = !pattern_.roman && !pattern_.point && !digits_.negative && !too_long_;
    if (!plain) return;
    const std::string_view whole = digits_.whole;
    if (!ParseInteger(whole.substr(whole.size() - std::min<size_t>(whole.size(), 2)), &number))
      return;
    const std::string_view suffix = OrdinalSuffix(number);
    out_ += small ? std::string(suffix) : AsciiUpper(suffix);
  }

  void Roman(bool small) {
    int number = 0;
    constexpr int kRomanMax = 3999;
    constexpr int kWidth = 15;
    const bool valid = ParseInteger(digits_.whole, &number) && !digits_.negative && number > 0 &&
                       number <= kRomanMax;
    const std::string numeral = valid ? RomanNumeral(number) : std::string(kWidth, '#');
    out_ += fmt::format("{:>{}}", small ? AsciiLower(numeral) : numeral, fill() ? 0 : kWidth);
  }

  const NumberTemplate& pattern_;
  Digits digits_;
  const int places_;  // for digits before the point
  bool too_long_ = false;
  bool bare_point_ = false;
  int shown_fraction_ = 0;
  bool positive_brackets_ = false;
  std::string out_;
  int place_ = 0;
  bool begun_ = false;      // some of the number is there
  bool in_number_ = false;  // the last place had a digit
  size_t end_ = 0;          // of the number, in out_
};

// REQUIRES: `text` is a number.
Numeric Known(std::string_view text) {
  const SqlResult<Numeric> number = Numeric::Parse(text);
  CHECK(number.has_value()) << text;
  return *number;
}
Numeric ShiftFactor(int exponent) {
  return Known("1e" + std::to_string(exponent));
}

// "1.23e-04": the first digit that counts, then `places` more.
std::string Scientific(const Numeric& value, int places) {
  const std::string text = value.Abs().ToString();
  const size_t point = std::min(text.find('.'), text.size());
  const size_t first = text.find_first_not_of("0.");
  int exponent = 0;
  std::string digits = "0";
  if (first != std::string::npos) {
    exponent = static_cast<int>(point) - static_cast<int>(first) - (first < point ? 1 : 0);
    digits = text.substr(first);
    std::erase(digits, '.');
  }
  const std::string mantissa = digits.substr(0, 1) + "." + digits.substr(1) + "0";
  Numeric rounded = Known(mantissa).Round(places);
  if (Numeric::Compare(rounded, Numeric(10)) == 0) {
    rounded = Numeric(1).Round(places);
    ++exponent;
  }
  return fmt::format("{}{}e{}{:02}", value.sign() < 0 ? "-" : " ", rounded.ToString(),
                     exponent < 0 ? '-' : '+', std::abs(exponent));
}

// As many digits as a double or a float has for certain.
std::string FloatText(double value, int digits, const NumberTemplate& pattern) {
  if (pattern.shift > 0) value *= std::pow(10, pattern.shift);
  if (!std::isfinite(value))
    return std::isnan(value) ? "NaN" : value < 0 ? "-Infinity" : "Infinity";
  const std::string whole = fmt::format("{:.0f}", std::fabs(value));
  const int places = std::clamp(digits - static_cast<int>(whole.size()), 0, pattern.fraction);
  return fmt::format("{:.{}f}", value, places);
}

}  // namespace

SqlResult<Datum> kernels::NumberToChar(TypeId type, const Datum& value, const Datum& pattern) {
  ASSIGN_OR_RETURN(const NumberTemplate parsed, PatternSplitter(pattern.as_string()).Split());
  if (parsed.items.empty()) return Datum::String("");
  const bool is_float = type == TypeId::kFloat8 || type == TypeId::kFloat4;
  Numeric number;
  if (!is_float) number = type == TypeId::kNumeric ? value.as_numeric() : Numeric(value.as_int());
  if (parsed.scientific) {
    const bool finite = is_float ? std::isfinite(value.as_double()) : number.is_finite();
    if (!finite) {
      std::string text(static_cast<size_t>(parsed.whole + parsed.fraction) + 6, '#');
      text[0] = ' ';
      text[static_cast<size_t>(parsed.whole) + 1] = '.';
      return Datum::String(text);
    }
    if (!is_float) return Datum::String(Scientific(number, parsed.fraction));
    std::string text = fmt::format("{:+.{}e}", value.as_double(), parsed.fraction);
    if (text[0] == '+') text[0] = ' ';
    return Datum::String(text);
  }
  if (is_float) {
    constexpr int kDoubleDigits = 15;
    constexpr int kFloatDigits = 6;
    const int digits = type == TypeId::kFloat8 ? kDoubleDigits : kFloatDigits;
    return Datum::String(
        NumberPrinter(parsed, Digits(FloatText(value.as_double(), digits, parsed))).Print());
  }
  if (parsed.shift > 0 && number.is_finite()) {
    ASSIGN_OR_RETURN(number, Numeric::Multiply(number, ShiftFactor(parsed.shift)));
  }
  if (number.is_finite()) number = number.Round(parsed.fraction);
  return Datum::String(NumberPrinter(parsed, Digits(number.ToString())).Print());
}

SqlResult<Datum> kernels::TextToNumber(const Datum& text, const Datum& pattern) {
  ASSIGN_OR_RETURN(const NumberTemplate parsed, PatternSplitter(pattern.as_string()).Split());
  if (parsed.scientific) return errors::FeatureNotSupported("\"EEEE\" not supported for input");
  if (parsed.roman) return errors::FeatureNotSupported("\"RN\" not supported for input");
  if (pattern.as_string().empty()) return Datum::Null();
  std::string_view rest = text.as_string();
  const auto peek = [&] { return rest.empty() ? '\0' : rest[0]; };
  const auto skip = [&](size_t bytes) { rest.remove_prefix(std::min(bytes, rest.size())); };
  std::string number;
  char sign = ' ';
  bool point = false;
  int fraction = 0;
  const auto take_sign = [&] {
    const char c = peek();
    if (sign != ' ' || (c != '-' && c != '+' && c != '<')) return;
    sign = c == '<' ? '-' : c;
    skip(1);
  };
  for (const Item& item : parsed.items) {
    if (rest.empty()) break;
    switch (item.part) {
      case Part::kDigit:
      case Part::kZero:
      case Part::kPoint: {
        // Each takes one character, whether it is a digit or not.
        if (peek() == ' ') skip(1);
        if (number.empty()) take_sign();
        const char c = peek();
        if (absl::ascii_isdigit(c) && (!point || fraction < parsed.fraction)) {
          number += c;
          fraction += point ? 1 : 0;
        } else if (c == '.' && parsed.point && !point) {
          number += c;
          point = true;
        }
        skip(1);
        break;
      }
      case Part::kComma:
        if (peek() == ',') skip(1);
        break;
      case Part::kMinus:
      case Part::kPlus:
      case Part::kSign:
        take_sign();
        break;
      case Part::kOrdinal:
        skip(2);
        break;
      case Part::kCurrency:
      case Part::kText:
        // What may belong to the number stays.
        if (std::string_view("0123456789.,+-").find(peek()) == std::string_view::npos) {
          skip(utf8::FirstCharacter(rest).size());
        }
        break;
      case Part::kRoman:
      case Part::kNothing:
        break;
    }
  }
  if (!number.empty()) take_sign();  // S behind the last digit
  ASSIGN_OR_RETURN(Numeric value, Numeric::Parse((sign == '-' ? "-" : " ") + number));
  ASSIGN_OR_RETURN(value, value.ApplyTypmod(NumericTypmod(
                              std::max(parsed.whole + parsed.fraction, 1), parsed.fraction)));
  if (parsed.shift > 0) {
    ASSIGN_OR_RETURN(value, Numeric::Divide(value, ShiftFactor(parsed.shift)));
  }
  return Datum::FromNumeric(value);
}

}  // namespace steno::sql
