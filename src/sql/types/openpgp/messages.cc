#include "sql/types/openpgp/messages.h"

#include <algorithm>
#include <vector>

#include "sql/types/errors.h"
#include "sql/types/openpgp/library.h"

namespace steno::sql::openpgp {
namespace {

constexpr std::string_view kCorrupt = "Wrong key or corrupt data";
// RNP's buffer for decryption has no more room, though it encrypts with any password.
constexpr size_t kPasswordBytesMax = 255;
// These limit the work of a call, which cannot be cancelled.
constexpr size_t kKeyBytesMax = 1 << 20;
constexpr size_t kRecipientsMax = 100;
constexpr size_t kPasswordsMax = 4;

using Decryption = Handle<rnp_op_verify_t, rnp_op_verify_destroy>;

SqlStatus CheckPassword(std::string_view password) {
  if (password.empty()) return Failure("Illegal argument to function");
  if (password.size() <= kPasswordBytesMax) return {};
  return errors::FeatureNotSupported("OpenPGP passwords of more than 255 bytes are not supported");
}

bool Holds(rnp_result_t (*property)(rnp_key_handle_t, bool*), const Key& key) {
  bool holds = false;
  return property(key.get(), &holds) == RNP_SUCCESS && holds;
}

// Loads the key into the context, and returns its subkey for encryption.
SqlResult<Key> LoadSubkey(const Context& context, std::string_view bytes) {
  if (bytes.size() > kKeyBytesMax) {
    return errors::Make(sqlstate::kProgramLimitExceeded, "OpenPGP key exceeds 1 MiB");
  }
  // The caller vouches for the key, so the digest of its self-signatures does not matter.
  RETURN_IF_ERROR(Check(rnp_remove_security_rule(context.get(), RNP_FEATURE_HASH_ALG, "SHA1", 0,
                                                 RNP_SECURITY_REMOVE_ALL, 0, nullptr)));
  const Input input(bytes);
  if (rnp_load_keys(context.get(), RNP_KEYSTORE_GPG, input.get(),
                    RNP_LOAD_SAVE_PUBLIC_KEYS | RNP_LOAD_SAVE_SECRET_KEYS) != RNP_SUCCESS) {
    return Failure(kCorrupt);
  }
  Handle<rnp_identifier_iterator_t, rnp_identifier_iterator_destroy> ids;
  RETURN_IF_ERROR(Check(rnp_identifier_iterator_create(context.get(), ids.out(), "keyid")));
  std::vector<Key> found;
  const char* id = nullptr;
  while (rnp_identifier_iterator_next(ids.get(), &id) == RNP_SUCCESS && id != nullptr) {
    Key key;
    bool encrypts = false;
    RETURN_IF_ERROR(Check(rnp_locate_key(context.get(), "keyid", id, key.out())));
    RETURN_IF_ERROR(Check(rnp_key_allows_usage(key.get(), "encrypt", &encrypts)));
    if (encrypts && Holds(rnp_key_is_sub, key)) found.push_back(std::move(key));
  }
  if (found.size() == 1) return std::move(found[0]);
  return Failure(found.empty() ? "No encryption key found" : "Several subkeys not supported");
}

struct Recipients {
  std::vector<std::string> keys;
  size_t passwords = 0;
};

// Returns none for anything but an encrypted message.
SqlResult<Recipients> RecipientsOf(std::string_view message) {
  ASSIGN_OR_RETURN(const Context context, NewContext());
  const Input input(message);
  OutputHandle output;
  RETURN_IF_ERROR(Check(rnp_output_to_memory(output.out(), /*max_alloc=*/1)));
  Decryption op;
  RETURN_IF_ERROR(Check(rnp_op_verify_create(op.out(), context.get(), input.get(), output.get())));
  // Without a key this fails, after it has read the recipients.
  rnp_op_verify_execute(op.get());
  Recipients recipients;
  size_t keys = 0;
  RETURN_IF_ERROR(Check(rnp_op_verify_get_symenc_count(op.get(), &recipients.passwords)));
  RETURN_IF_ERROR(Check(rnp_op_verify_get_recipient_count(op.get(), &keys)));
  if (keys > kRecipientsMax || recipients.passwords > kPasswordsMax) {
    return errors::Make(sqlstate::kProgramLimitExceeded, "OpenPGP message has too many recipients");
  }
  for (size_t i = 0; i < keys; ++i) {
    rnp_recipient_handle_t recipient = nullptr;
    Text id;
    RETURN_IF_ERROR(Check(rnp_op_verify_get_recipient_at(op.get(), i, &recipient)));
    RETURN_IF_ERROR(Check(rnp_recipient_get_keyid(recipient, id.out())));
    recipients.keys.emplace_back(id.get());
  }
  return recipients;
}

SqlResult<std::string> IdOf(const Key& key) {
  Text id;
  RETURN_IF_ERROR(Check(rnp_key_get_keyid(key.get(), id.out())));
  return std::string(id.get());
}

// REQUIRES: the message has a recipient. RNP also returns the data of one that is not encrypted.
SqlResult<std::string> Decrypt(const Context& context, std::string_view message) {
  const Input input(message);
  Output output;
  const rnp_result_t result = rnp_decrypt(context.get(), input.get(), output.get());
  if (result == RNP_ERROR_BAD_STATE) {
    return Failure(kCorrupt).WithDetail(
        "The integrity of the message could not be verified. This also happens to an intact "
        "message whose encrypted content is an exact multiple of 32 KiB.");
  }
  return output.Take(result, kCorrupt);
}

struct Layout {
  Options options;
  std::string_view file_name = {};
};

// Frames the data as in RFC 4880, 5.9. RNP would mark it as binary, which PostgreSQL does not
// decrypt as text.
std::string LiteralPacket(std::string_view data, const Layout& layout) {
  constexpr char kTag = '\xcb';
  constexpr char kFullChunk = '\xf0';  // pgcrypto refuses a length above 16 MiB
  constexpr size_t kChunkBytes = 1 << 16;
  constexpr char kLastChunk = '\xff';  // followed by a length of four bytes
  const char text_format = layout.options.is_unicode ? 'u' : 't';
  std::string header = {layout.options.is_text ? text_format : 'b',
                        static_cast<char>(layout.file_name.size())};
  header.append(layout.file_name).append(4, '\0');  // no timestamp
  std::string packet = {kTag};
  while (header.size() + data.size() > kChunkBytes) {
    const size_t taken = kChunkBytes - header.size();
    packet.append(1, kFullChunk).append(header).append(data.substr(0, taken));
    data.remove_prefix(taken);
    header.clear();
  }
  const size_t rest = header.size() + data.size();
  packet += kLastChunk;
  for (const int shift : {24, 16, 8, 0}) packet += static_cast<char>(rest >> shift);
  packet.append(header).append(data);
  return packet;
}

// Encrypts to `key`, or with `password` if that is null.
SqlResult<std::string> Encrypt(const Context& context, std::string_view data, const Layout& layout,
                               rnp_key_handle_t key, const std::string& password) {
  const Options& options = layout.options;
  const std::string packet = LiteralPacket(data, layout);
  const Input input(packet);
  Output output;
  Handle<rnp_op_encrypt_t, rnp_op_encrypt_destroy> op;
  RETURN_IF_ERROR(Check(rnp_op_encrypt_create(op.out(), context.get(), input.get(), output.get())));
  RETURN_IF_ERROR(Check(rnp_op_encrypt_set_cipher(op.get(), options.cipher)));
  RETURN_IF_ERROR(Check(rnp_op_encrypt_set_aead(op.get(), "None")));  // pgcrypto cannot read it
  RETURN_IF_ERROR(Check(rnp_op_encrypt_set_flags(op.get(), RNP_ENCRYPT_NOWRAP)));
  const bool compresses = options.compression != nullptr;
  RETURN_IF_ERROR(Check(
      rnp_op_encrypt_set_compression(op.get(), compresses ? options.compression : "Uncompressed",
                                     compresses ? options.compression_level : 0)));
  RETURN_IF_ERROR(Check(
      key != nullptr
          ? rnp_op_encrypt_add_recipient(op.get(), key)
          : rnp_op_encrypt_add_password(op.get(), password.c_str(), options.s2k_digest,
                                        static_cast<size_t>(options.s2k_count), options.cipher)));
  const rnp_result_t result = rnp_op_encrypt_execute(op.get());
  return output.Take(result, rnp_result_to_string(result));
}

// RNP 0.16 cannot decrypt a message whose content ends where its buffer of 32 KiB does. That does
// not depend on the key, so a trial finds a layout that is readable: a file name moves the end.
SqlResult<Layout> ReadableLayout(const Context& context, std::string_view data,
                                 const Options& options) {
  constexpr size_t kAlwaysReadableBytes = 30'000;
  if (data.size() <= kAlwaysReadableBytes) return Layout{options};
  Options uncompressed = options;
  uncompressed.compression = nullptr;
  for (const Layout& layout :
       {Layout{options}, Layout{options, "-"}, Layout{uncompressed}, Layout{uncompressed, "-"}}) {
    ASSIGN_OR_RETURN(const std::string trial, Encrypt(context, data, layout, nullptr, "trial"));
    if (DecryptWithPassword(trial, "trial").has_value()) return layout;
  }
  return Failure("the encrypted message could not be read back");
}

}  // namespace

SqlResult<std::string> EncryptWithPassword(std::string_view data, std::string_view password,
                                           const Options& options) {
  RETURN_IF_ERROR(CheckPassword(password));
  const LibraryCall call;
  ASSIGN_OR_RETURN(const Context context, NewContext());
  ASSIGN_OR_RETURN(const Layout layout, ReadableLayout(context, data, options));
  return Encrypt(context, data, layout, nullptr, std::string(password));
}

SqlResult<std::string> DecryptWithPassword(std::string_view message, std::string_view password) {
  RETURN_IF_ERROR(CheckPassword(password));
  const LibraryCall call;
  ASSIGN_OR_RETURN(const Recipients recipients, RecipientsOf(message));
  if (recipients.passwords == 0) return Failure(kCorrupt);
  // It answers once, so that nested messages cannot multiply the work.
  const auto provide = [](rnp_ffi_t, void* pending, rnp_key_handle_t, const char*, char* buffer,
                          size_t size) {
    const std::string_view answer = std::exchange(*static_cast<std::string_view*>(pending), {});
    if (answer.empty() || answer.size() >= size) return false;
    buffer[answer.copy(buffer, size)] = '\0';
    return true;
  };
  ASSIGN_OR_RETURN(const Context context, NewContext());
  RETURN_IF_ERROR(Check(rnp_ffi_set_pass_provider(context.get(), provide, &password)));
  return Decrypt(context, message);
}

SqlResult<std::string> EncryptWithKey(std::string_view data, std::string_view public_key,
                                      const Options& options) {
  const LibraryCall call;
  ASSIGN_OR_RETURN(const Context context, NewContext());
  ASSIGN_OR_RETURN(const Key key, LoadSubkey(context, public_key));
  if (Holds(rnp_key_have_secret, key)) return Failure("Refusing to encrypt with secret key");
  ASSIGN_OR_RETURN(const Layout layout, ReadableLayout(context, data, options));
  if (Holds(rnp_key_is_valid, key)) return Encrypt(context, data, layout, key.get(), "");
  // RNP checks the expiry when it loads a key.
  uint64_t valid_until = 0;
  RETURN_IF_ERROR(Check(rnp_key_valid_till64(key.get(), &valid_until)));
  ASSIGN_OR_RETURN(const Context earlier, NewContext());
  RETURN_IF_ERROR(Check(rnp_set_timestamp(earlier.get(), valid_until)));
  ASSIGN_OR_RETURN(const Key unexpired, LoadSubkey(earlier, public_key));
  return Encrypt(earlier, data, layout, unexpired.get(), "");
}

SqlResult<std::string> DecryptWithKey(std::string_view message, std::string_view secret_key,
                                      std::string_view password) {
  const LibraryCall call;
  ASSIGN_OR_RETURN(const Context context, NewContext());
  ASSIGN_OR_RETURN(const Key key, LoadSubkey(context, secret_key));
  if (!Holds(rnp_key_have_secret, key)) return Failure("Cannot decrypt with public key");
  if (Holds(rnp_key_is_protected, key)) {
    if (password.empty()) return Failure("Need password for secret key");
    RETURN_IF_ERROR(CheckPassword(password));
    if (rnp_key_unlock(key.get(), std::string(password).c_str()) != RNP_SUCCESS) {
      return Failure(kCorrupt);
    }
  }
  ASSIGN_OR_RETURN(const Recipients recipients, RecipientsOf(message));
  if (recipients.keys.empty()) return Failure(kCorrupt);
  ASSIGN_OR_RETURN(const std::string id, IdOf(key));
  if (std::ranges::count(recipients.keys, id) == 0) return Failure("Wrong key");
  return Decrypt(context, message);
}

SqlResult<std::string> KeyId(std::string_view key_or_message) {
  const LibraryCall call;
  ASSIGN_OR_RETURN(const Recipients recipients, RecipientsOf(key_or_message));
  if (recipients.keys.size() > 1) return Failure("The message has several recipients");
  if (!recipients.keys.empty()) {
    const std::string& id = recipients.keys[0];
    return id.find_first_not_of('0') == std::string::npos ? std::string("ANYKEY") : id;
  }
  if (recipients.passwords > 0) return std::string("SYMKEY");
  ASSIGN_OR_RETURN(const Context context, NewContext());
  ASSIGN_OR_RETURN(const Key key, LoadSubkey(context, key_or_message));
  return IdOf(key);
}

}  // namespace steno::sql::openpgp
