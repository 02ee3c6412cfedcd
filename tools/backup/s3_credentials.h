// S3 credentials from the first source that the environment configures, as in Amazon's SDKs:
//
//   keys           AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN
//   web identity   AWS_WEB_IDENTITY_TOKEN_FILE, AWS_ROLE_ARN: a Kubernetes service account
//   container      AWS_CONTAINER_CREDENTIALS_FULL_URI, and its token: EKS Pod Identity
//
// Temporary credentials are renewed before they expire. Thread-safe.
#pragma once

#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/time.h"

namespace steno::backup {

struct S3Keys {
  std::string id;
  std::string secret;
  std::string token;
  absl::Time expires = absl::InfinitePast();
};

class S3Credentials {
 public:
  explicit S3Credentials(std::string region) : region_(std::move(region)) {}

  // Returns Unavailable if asking again may help, and InvalidArgument or PermissionDenied if not.
  absl::StatusOr<S3Keys> Get() ABSL_LOCKS_EXCLUDED(mu_);
  // Makes the next Get fetch new keys.
  void Expire() ABSL_LOCKS_EXCLUDED(mu_);

 private:
  const std::string region_;
  absl::Mutex mu_;
  S3Keys keys_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::backup
