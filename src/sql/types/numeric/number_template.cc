#include "sql/types/numeric/number_template.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <vector>

#include "base/check.h"
#include "base/utf8.h"
#include "sql/types/datetime/datetime_template.h"
#include "sql/types/errors.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/numeric/numeric_math.h"
#include "sql/types/text/text_util.h"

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
  int shift = 0;        // the 9s behind V
  int first_zero = -1;  // the place of the first 0 before the point; -1: there is none
  int last_zero = 0;    // so many digits end with the last 0
  SignPlace sign = SignPlace::kDefault;
  bool sign_apart = false;  // it has MI, PL or SG
  bool has_v = false;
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
    // S behind all digits, where no point comes. The 9s behind V never count as before it.
    if (out_.sign == SignPlace::kBefore && digits_before_sign_ == out_.whole + out_.shift) {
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
      if (has_s_ || out_.sign_apart)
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
      out_.has_v = true;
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
    // As in PostgreSQL, a 0 behind V is an ordinary digit.
    if (out_.has_v && part == Part::kDigit) {
      ++out_.shift;
    } else {
      ++(out_.point ? out_.fraction : out_.whole);
    }
    if (part != Part::kZero) return true;
    if (!out_.point && out_.first_zero < 0) out_.first_zero = out_.whole - 1;
    out_.last_zero = out_.whole + out_.fraction;
    return true;
  }

  SqlResult<bool> Point() {
    if (out_.point) return Error("multiple decimal points");
    if (out_.has_v) return Error("cannot use \"V\" and decimal point together");
    out_.point = true;
    return Plain(Part::kPoint);
  }

  SqlResult<bool> Sign() {
    if (has_s_) return Error("cannot use \"S\" twice");
    if (out_.sign_apart || out_.sign == SignPlace::kBrackets) {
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
    out_.sign_apart = true;
    if (part != Part::kPlus) out_.sign = SignPlace::kApart;
    return Plain(part);
  }

  SqlResult<bool> Scientific() {
    const bool digits_only = std::ranges::all_of(out_.items, [](const Item& item) {
      return item.part == Part::kDigit || item.part == Part::kZero || item.part == Part::kPoint;
    });
    if (!digits_only || out_.fill || out_.has_v || out_.sign != SignPlace::kDefault) {
      return Error("\"EEEE\" is incompatible with other formats")
          .WithDetail("\"EEEE\" may only be used together with digit and decimal point patterns.");
    }
    out_.scientific = true;
    return true;
  }

  std::string_view rest_;
  NumberTemplate out_;
  bool small_ = false;  // the last keyword was written in small letters
  bool has_s_ = false;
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
    // S and PR attach to the digits, so they print nothing in a template without any.
    if (!begun_) return std::move(out_);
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
        if (too_long_ || !digits_.fraction.empty()) Emit('.');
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

SqlResult<Numeric> TenToThe(int exponent) {
  return Numeric::Parse("1e" + std::to_string(exponent));
}

// "1.23e-04": the first digit that counts, then `places` more.
SqlResult<Datum> Scientific(const Numeric& value, int places) {
  const std::string text = value.Abs().ToString();
  const size_t point = std::min(text.find('.'), text.size());
  const size_t first = text.find_first_not_of("0.");
  int exponent = 0;
  std::string digits = "0";
  if (first != std::string::npos) {
    exponent = static_cast<int>(point) - static_cast<int>(first) - (first < point ? 1 : 0);
    digits = text.substr(first);
    std::erase(digits, '.');
    // One digit beyond those that are shown decides the rounding.
    digits.resize(std::min(digits.size(), static_cast<size_t>(places) + 2));
  }
  const std::string mantissa = digits.substr(0, 1) + "." + digits.substr(1) + "0";
  ASSIGN_OR_RETURN(Numeric rounded, Numeric::Parse(mantissa));
  rounded = rounded.Round(places);
  if (Numeric::Compare(rounded, Numeric(10)) == 0) {
    rounded = Numeric(1).Round(places);
    ++exponent;
  }
  return Datum::String(fmt::format("{}{}e{}{:02}", value.sign() < 0 ? "-" : " ", rounded.ToString(),
                                   exponent < 0 ? '-' : '+', std::abs(exponent)));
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

// Each digit place of the template takes one character of the text, whether it is a digit or not.
class NumberReader {
 public:
  NumberReader(const NumberTemplate& pattern, std::string_view text)
      : pattern_(pattern), rest_(text) {}

  SqlResult<Datum> Read() {
    for (const Item& item : pattern_.items) {
      if (!rest_.empty()) Read(item);
    }
    if (digits_.ends_with('.')) digits_.pop_back();
    ASSIGN_OR_RETURN(Numeric value, Numeric::Parse(sign_ + digits_));
    const int precision = std::max(pattern_.whole + pattern_.shift + fraction_, 1);
    ASSIGN_OR_RETURN(value, value.ApplyTypmod(NumericTypmod(precision, fraction_)));
    if (pattern_.has_v) {
      ASSIGN_OR_RETURN(const Numeric factor, NumericPower(Numeric(10), Numeric(-pattern_.shift)));
      ASSIGN_OR_RETURN(value, Numeric::Multiply(value, factor));
    }
    return Datum::FromNumeric(value);
  }

 private:
  char Peek() const { return rest_.empty() ? '\0' : rest_[0]; }
  void Skip() { rest_.remove_prefix(utf8::PrefixBytes(rest_, 1)); }
  // What may belong to the number stays.
  void SkipOther() {
    if (std::string_view("0123456789.,+-").find(Peek()) == std::string_view::npos) Skip();
  }
  bool TakeSign(std::string_view signs) {
    if (signs.find(Peek()) == std::string_view::npos) return false;
    sign_ = Peek() == '+' ? '+' : '-';
    Skip();
    return true;
  }

  void Read(const Item& item) {
    switch (item.part) {
      case Part::kDigit:
      case Part::kZero:
      case Part::kPoint:
        return ReadPlace(item.part != Part::kPoint);
      case Part::kComma:
        if (Peek() == ',') Skip();
        return;
      case Part::kMinus:
      case Part::kPlus:
      case Part::kSign:
        if (!TakeSign(item.part == Part::kMinus ? "-" : item.part == Part::kPlus ? "+" : "+-")) {
          SkipOther();
        }
        return;
      case Part::kOrdinal:
        if (pattern_.point) return;
        SkipOther();
        return SkipOther();
      case Part::kCurrency:
        return SkipOther();
      case Part::kText:
        return Skip();
      case Part::kRoman:
      case Part::kNothing:
        return;
    }
  }

  void ReadPlace(bool is_digit) {
    if (Peek() == ' ') Skip();
    const auto has_digits = [this] { return digits_.size() > (point_ ? 1U : 0U); };
    if (sign_ == ' ' && is_digit && !has_digits()) {
      TakeSign(pattern_.sign == SignPlace::kBrackets ? "+-<" : "+-");
    }
    const char c = Peek();
    const bool digit = absl::ascii_isdigit(c);
    if (digit && point_ && fraction_ == pattern_.fraction) return Skip();
    const bool taken = digit || (c == '.' && pattern_.point && !point_);
    if (taken) {
      digits_ += c;
      fraction_ += digit && point_ ? 1 : 0;
      point_ = point_ || !digit;
      Skip();
    }
    // A sign may follow the last digit, also where the template has more places.
    const bool has_s = pattern_.sign == SignPlace::kBefore || pattern_.sign == SignPlace::kBehind;
    const bool sign_follows = sign_ == ' ' && has_digits() && (taken ? has_s : pattern_.sign_apart);
    if (sign_follows && TakeSign("+-")) return;
    if (!taken) Skip();
  }

  const NumberTemplate& pattern_;
  std::string_view rest_;
  std::string digits_;
  char sign_ = ' ';
  bool point_ = false;
  int fraction_ = 0;
};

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
    if (!is_float) return Scientific(number, parsed.fraction);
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
    ASSIGN_OR_RETURN(const Numeric factor, TenToThe(parsed.shift));
    ASSIGN_OR_RETURN(number, Numeric::Multiply(number, factor));
  }
  if (number.is_finite()) number = number.Round(parsed.fraction);
  Digits digits(number.ToString());
  if (!number.is_finite() && std::ssize(digits.whole) > parsed.whole + parsed.shift) {
    digits.fraction.assign(static_cast<size_t>(parsed.fraction), '#');
  }
  // Only floats have a negative zero.
  if ((digits.whole + digits.fraction).find_first_not_of('0') == std::string::npos)
    digits.negative = false;
  return Datum::String(NumberPrinter(parsed, std::move(digits)).Print());
}

SqlResult<Datum> kernels::TextToNumber(const Datum& text, const Datum& pattern) {
  ASSIGN_OR_RETURN(const NumberTemplate parsed, PatternSplitter(pattern.as_string()).Split());
  if (parsed.scientific) return errors::FeatureNotSupported("\"EEEE\" not supported for input");
  if (parsed.roman) return errors::FeatureNotSupported("\"RN\" not supported for input");
  if (pattern.as_string().empty()) return Datum::Null();
  return NumberReader(parsed, text.as_string()).Read();
}

}  // namespace steno::sql
