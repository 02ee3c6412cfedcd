// What a client says about itself when it connects.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "sql/catalog/replication/subscription_work.h"

namespace steno::sql {

class JobLease;

// How a connection is encrypted; without a version it is not.
struct Encryption {
  std::string version;  // "TLSv1.3"
  std::string cipher;
  int bits = 0;
  std::string certificate_of;  // whom the client's certificate names
};

// Ties a session to a scheduled job.
struct JobBinding {
  // The session opens only if its user and its database still have these OIDs.
  uint32_t role = 0;
  uint32_t database = 0;
  // Every commit with writes fails with ST001 once it is lost.
  std::shared_ptr<const JobLease> lease;
};

struct SessionOptions {
  std::string user;
  std::string database;
  // The other startup parameters: application_name, client_encoding, options, settings.
  std::map<std::string, std::string> settings;
  int32_t process_id = 0;              // as in BackendKeyData
  std::optional<uint32_t> cancel_key;  // likewise; none without a client
  std::string client_address;          // with the port
  std::string server_address;          // likewise
  std::string system_user;             // "method:identity"; empty without authentication
  Encryption encryption;
  bool replication = false;  // replication=database: Query also takes replication commands
  SubscriptionWork subscription = SubscriptionWork::kNone;
  std::optional<JobBinding> job;
  // Tells the client 57P01 and disconnects it. Thread-safe; not called once the session is gone.
  std::function<void()> terminate = [] {};
  // There is something for TakeNotifications. Likewise.
  std::function<void()> wake = [] {};
};

}  // namespace steno::sql
