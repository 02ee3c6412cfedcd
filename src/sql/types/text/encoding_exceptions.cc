#include "sql/types/text/encoding_exceptions.h"

namespace steno::sql {

namespace {

constexpr auto kOnlyRead = EncodingException::Direction::kRead;
constexpr auto kOnlyWritten = EncodingException::Direction::kWrite;

constexpr EncodingException kEucJis2004Exceptions[] = {{0xA1B1, 0x203E, 1}, {0xA1EF, 0x00A5, 1}};

constexpr EncodingException kSjisExceptions[] = {{0xFA4A, 0x2160, 10, kOnlyWritten},
                                                 {0xFA58, 0x3231, 1, kOnlyWritten},
                                                 {0xFA59, 0x2116, 1, kOnlyWritten},
                                                 {0xFA5A, 0x2121, 1, kOnlyWritten}};

constexpr EncodingException kBig5Exceptions[] = {{0xA145, 0x2022, 1},
                                                 {0xA14E, 0xFF64, 1},
                                                 {0xA15A, 0xFFFD, 1},
                                                 {0xA1C2, 0x203E, 1},
                                                 {0xA1C3, 0xFFFD, 1, kOnlyRead},
                                                 {0xA1C5, 0xFFFD, 1, kOnlyRead},
                                                 {0xA1E3, 0x223C, 1},
                                                 {0xA1F2, 0x2641, 1},
                                                 {0xA1F3, 0x2609, 1},
                                                 {0xA1FE, 0xFFFD, 1, kOnlyRead},
                                                 {0xA240, 0xFFFD, 1, kOnlyRead},
                                                 {0xA241, 0xFF0F, 1},
                                                 {0xA242, 0xFF3C, 1},
                                                 {0xA244, 0x00A5, 1},
                                                 {0xA246, 0x00A2, 2},
                                                 {0xA2CC, 0xFFFD, 1, kOnlyRead},
                                                 {0xA2CE, 0xFFFD, 1, kOnlyRead},
                                                 {0xC6A1, 0x30FE, 1},
                                                 {0xC6A2, 0x309D, 2},
                                                 {0xC6A4, 0x3005, 1},
                                                 {0xC6A5, 0x3041, 83},
                                                 {0xC6F8, 0x30A1, 7},
                                                 {0xC740, 0x30A8, 63},
                                                 {0xC7A1, 0x30E7, 16},
                                                 {0xC7B1, 0x0414, 2},
                                                 {0xC7B3, 0x0401, 1},
                                                 {0xC7B4, 0x0416, 7},
                                                 {0xC7BB, 0x0423, 19},
                                                 {0xC7CE, 0x0451, 1},
                                                 {0xC7CF, 0x0436, 26},
                                                 {0xC7E9, 0x2460, 10},
                                                 {0xC7F3, 0x2474, 10}};

constexpr EncodingException kUhcExceptions[] = {
    {0xA2E8, 0x327E, 1}, {0xC9A1, 0xE000, 94}, {0xFEA1, 0xE05E, 94}};

constexpr EncodingException kGb18030Exceptions[] = {{0xA6D9, 0xE78D, 7},
                                                    {0xA6EC, 0xE794, 2},
                                                    {0xA6F3, 0xE796, 1},
                                                    {0xA8BC, 0xE7C7, 1},
                                                    {0xFE51, 0xE816, 3},
                                                    {0xFE59, 0xE81E, 1},
                                                    {0xFE61, 0xE826, 1},
                                                    {0xFE66, 0xE82B, 2},
                                                    {0xFE6C, 0xE831, 2},
                                                    {0xFE76, 0xE83B, 1},
                                                    {0xFE7E, 0xE843, 1},
                                                    {0xFE90, 0xE854, 2},
                                                    {0xFEA0, 0xE864, 1},
                                                    {0x8135F437, 0x1E3F, 1},
                                                    {0x82359037, 0x9FB4, 3},
                                                    {0x82359130, 0x9FB7, 5},
                                                    {0x84318236, 0xFE10, 4},
                                                    {0x84318330, 0xFE14, 6},
                                                    {0x95329031, 0x20087, 1, kOnlyWritten},
                                                    {0x95329033, 0x20089, 1, kOnlyWritten},
                                                    {0x95329730, 0x200CC, 1, kOnlyWritten},
                                                    {0x9536B937, 0x215D7, 1, kOnlyWritten},
                                                    {0x9630BA35, 0x2298F, 1, kOnlyWritten},
                                                    {0x9635B630, 0x241FE, 1, kOnlyWritten}};

constexpr EncodingException kShiftJis2004Exceptions[] = {{0x815F, 0x0000, 1, kOnlyRead},
                                                         {0x81B0, 0x0000, 1, kOnlyRead}};

}  // namespace

std::span<const EncodingException> ExceptionsOfEncoding(std::string_view name) {
  if (name == "EUC_JIS_2004") return kEucJis2004Exceptions;
  if (name == "SJIS") return kSjisExceptions;
  if (name == "BIG5") return kBig5Exceptions;
  if (name == "UHC") return kUhcExceptions;
  if (name == "GB18030") return kGb18030Exceptions;
  if (name == "SHIFT_JIS_2004") return kShiftJis2004Exceptions;
  return {};
}

}  // namespace steno::sql
