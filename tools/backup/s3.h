// Stores that speak Amazon's S3. The environment configures them, as for other tools: AWS_REGION,
// AWS_ENDPOINT_URL for stores that are not Amazon's, AWS_CA_BUNDLE for their certificates, and the
// credentials of s3_credentials.h. AWS_S3_FORCE_PATH_STYLE=false moves the bucket to the host.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "backup/place.h"

namespace steno::backup {

struct S3Address {
  std::string url;     // of the bucket
  std::string prefix;  // of all names; ends with a slash, or is empty
  std::string region;
};

bool IsS3(std::string_view where);
// Reads `s3://BUCKET/PREFIX`, with what the environment says. REQUIRES: IsS3(where).
absl::StatusOr<S3Address> ParseS3Address(std::string_view where);
std::unique_ptr<Place> OpenS3(S3Address address);

}  // namespace steno::backup
