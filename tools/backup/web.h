// What the S3 store and its credentials share: HTTP requests by libcurl, and the environment.
#pragma once

#include <curl/curl.h>

#include <string>
#include <string_view>

#include <boost/property_tree/ptree.hpp>

#include "absl/status/statusor.h"

namespace steno::backup {

// Returns the environment variable, or `otherwise` if it is unset or empty.
std::string Setting(const char* name, const std::string& otherwise = "");
std::string Escape(std::string_view text, bool keep_slashes);
// Returns an empty tree if the text is not XML.
boost::property_tree::ptree ParseXml(const std::string& text);

struct Response {
  long status = 0;
  std::string body;
  std::string bucket_region;  // the header x-amz-bucket-region
};

// A thread has one request at a time. Its requests share connections and the parsed CA bundle.
class Request {
 public:
  explicit Request(const std::string& url);
  ~Request();
  Request(const Request&) = delete;

  template <typename Value>
  void Set(CURLoption option, Value value) {
    curl_easy_setopt(curl_, option, value);
  }
  void AddHeader(const std::string& header) {
    headers_ = curl_slist_append(headers_, header.c_str());
  }
  // `body` outlives the request.
  void SetBody(std::string_view body);
  // Returns Unavailable if there is no response.
  absl::StatusOr<Response> Send();

 private:
  CURL* const curl_;
  curl_slist* headers_ = nullptr;
};

}  // namespace steno::backup
