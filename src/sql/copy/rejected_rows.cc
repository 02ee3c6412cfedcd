#include "sql/copy/rejected_rows.h"

#include <fmt/format.h>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"

namespace steno::sql {

SqlResult<RejectedRows> RejectedRows::Of(const ast::CopyStatement& copy, bool binary,
                                         Notify notify) {
  RejectedRows out;
  out.notify_ = std::move(notify);
  for (const ast::Option& option : copy.options) {
    const std::string value = absl::AsciiStrToLower(option.text);
    bool known = true;
    if (option.name == "on_error") {
      if (!copy.from)
        return errors::InvalidParameterValue("COPY ON_ERROR cannot be used with COPY TO")
            .At(option.position);
      out.skips_ = value == "ignore";
      known = out.skips_ || value == "stop";
    } else if (option.name == "log_verbosity") {
      out.verbosity_ = value;
      known = value == "default" || value == "verbose" || value == "silent";
    } else if (option.name == "reject_limit") {
      if (absl::SimpleAtoi(value, &out.limit_) && out.limit_ > 0) continue;
      return errors::InvalidParameterValue(
          fmt::format("REJECT_LIMIT ({}) must be greater than zero", value));
    }
    if (known) continue;
    return errors::InvalidParameterValue(fmt::format("COPY {} \"{}\" not recognized",
                                                     absl::AsciiStrToUpper(option.name),
                                                     option.text))
        .At(option.position);
  }
  if (out.skips_ && binary)
    return errors::SyntaxError("only ON_ERROR STOP is allowed in BINARY mode", 0);
  if (out.limit_ > 0 && !out.skips_) {
    return errors::InvalidParameterValue("COPY REJECT_LIMIT requires ON_ERROR to be set to IGNORE");
  }
  return out;
}

SqlStatus RejectedRows::Reject(SqlError error, int64_t line, const std::string& column) {
  const bool of_value =
      error.sqlstate.starts_with("22") || error.sqlstate == sqlstate::kSyntaxError;
  if (!skips_ || !of_value) return error;
  if (verbosity_ == "verbose") {
    notify_(errors::Make("00000", fmt::format("skipping line {} for column \"{}\": {}", line,
                                              column, error.message)));
  }
  ++count_;
  if (limit_ == 0 || count_ <= limit_) return {};
  return errors::Make(
      "22P02",
      fmt::format("skipped more than REJECT_LIMIT ({}) rows due to data type incompatibility",
                  limit_));
}

void RejectedRows::Finish() const {
  if (count_ == 0 || verbosity_ == "silent") return;
  notify_(errors::Make("00000", fmt::format("{} {} skipped due to data type incompatibility",
                                            count_, count_ == 1 ? "row was" : "rows were")));
}

}  // namespace steno::sql
