// Makes ICU look like another version to the process that it is preloaded into: it has another
// number, and every sort key is another one. The order of texts stays the same.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <string.h>
#include <unicode/ucol.h>

// ICU's headers add its version to these names.
#define QUOTED(name) #name
#define NAME_OF(function) QUOTED(function)

void ucol_getVersion(const UCollator* collator, UVersionInfo version) {
  (void)collator;
  const UVersionInfo other = {199, 1};
  memcpy(version, other, sizeof other);
}

int32_t ucol_getSortKey(const UCollator* collator, const UChar* text, int32_t length, uint8_t* key,
                        int32_t room) {
  __typeof__(&ucol_getSortKey) real = dlsym(RTLD_NEXT, NAME_OF(ucol_getSortKey));
  key[0] = 7;
  return 1 + real(collator, text, length, key + 1, room - 1);
}
