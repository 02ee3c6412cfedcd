#include "sql/catalog/upgrade/old_descriptors.h"

#include <cstdint>

#include "sql/catalog/record_bytes.h"

namespace steno::sql {
namespace {

// Copies the fields that a version has, and writes the defaults of the others. The reader of
// version 7 checks their values.
class DescriptorUpgrader {
 public:
  explicit DescriptorUpgrader(std::string_view bytes) : in_(bytes), version_(in_.U8()) {}

  std::optional<std::string> Run() {
    constexpr uint8_t kTargetVersion = 7;
    struct Kind {
      uint8_t first_version;
      void (DescriptorUpgrader::*copy)();
    };
    // By the second byte of a descriptor.
    using Self = DescriptorUpgrader;
    static constexpr Kind kKinds[] = {{1, &Self::Database}, {1, &Self::Schema}, {1, &Self::Table},
                                      {2, &Self::Sequence}, {3, &Self::View},   {4, &Self::OwnType},
                                      {5, &Self::Routines}};
    const uint8_t kind = in_.U8();
    if (kind >= std::size(kKinds) || version_ < kKinds[kind].first_version ||
        version_ >= kTargetVersion) {
      return std::nullopt;
    }
    out_.U8(kTargetVersion);
    out_.U8(kind);
    (this->*kKinds[kind].copy)();
    if (!in_.AtEnd()) return std::nullopt;
    return out_.Take();
  }

 private:
  // Each letter is a field: a byte, an id, a signed number, a text, or a list of ids.
  void Copy(std::string_view fields) {
    for (const char field : fields) {
      if (field == 'b') out_.U8(in_.U8());
      if (field == 'i') out_.Varint(in_.Id());
      if (field == 'n') out_.SignedVarint(in_.Signed());
      if (field == 't') out_.String(in_.String());
      if (field == 'l') out_.Ids(in_.Ids());
    }
  }
  // Zero, false, an empty text and an empty list are all one zero byte.
  void AddEmpty(size_t fields) {
    for (size_t i = 0; i < fields; ++i) out_.U8(0);
  }
  void CopySince(uint8_t version, std::string_view fields) {
    if (version_ < version) return AddEmpty(fields.size());
    Copy(fields);
  }
  template <typename CopyElement>
  void ListSince(uint8_t version, CopyElement copy) {
    uint32_t count = version_ < version ? 0 : in_.Id();
    out_.Varint(count);
    for (; count > 0 && in_.ok(); --count) copy();
  }

  void Head() { Copy("iiitii"); }
  void Database() {
    Copy("iti");
    if (!in_.AtEnd()) Copy("b");  // flags
    if (!in_.AtEnd()) Copy("i");  // tablespace
  }
  void Schema() { Copy("iiti"); }

  void Column() {
    Copy("itinbbtb");
    CopySince(2, "bi");  // identity
    CopySince(3, "b");   // computed
    CopySince(4, "i");   // domain
    CopySince(6, "it");  // collation
  }
  void Index() {
    Copy("iitbbb");
    ListSince(1, [&] {
      Copy("ib");
      CopySince(3, "bt");  // NULLS FIRST, operator class
    });
    CopySince(2, "b");   // hidden
    CopySince(3, "li");  // INCLUDE, predicate
    AddEmpty(3);         // inverted, NULLS NOT DISTINCT, inherited from
  }
  void Constraint() {
    Copy("ibtlitilbbb");
    CopySince(2, "lbbb");              // options of a foreign key
    ListSince(6, [&] { Copy("t"); });  // exclusion operators
    AddEmpty(1);                       // inherited from
  }
  void Query() {
    CopySince(3, "t");
    ListSince(3, [&] { Copy("il"); });
  }
  void Triggers() {
    ListSince(5, [&] {
      Copy("itiibbbbbbbbblt");
      ListSince(5, [&] { Copy("t"); });  // arguments
      Copy("ttb");
      AddEmpty(1);  // inherited from
    });
  }
  void Table() {
    Head();
    Copy("ii");
    ListSince(1, [&] { Column(); });
    ListSince(1, [&] { Index(); });
    ListSince(1, [&] { Constraint(); });
    ListSince(1, [&] { Copy("tt"); });  // options
    CopySince(2, "l");                  // referencing tables
    Query();
    out_.Bool(version_ < 3 || in_.Bool());  // populated
    Triggers();
    AddEmpty(4);   // partitioning
    out_.U8('d');  // replica identity
    AddEmpty(2);   // its index, truncations
  }

  void Sequence() {
    Head();
    Copy("innnnnbiniib");
  }
  void View() {
    Head();
    ListSince(3, [&] {
      Copy("tin");
      AddEmpty(1);  // default
    });
    Query();
    Copy("bb");
    Triggers();
  }
  void OwnType() {
    Head();
    ListSince(4, [&] { Copy("tt"); });  // labels
    Copy("inbt");
    ListSince(4, [&] { Copy("ittb"); });  // checks
    CopySince(5, "b");                    // composite
    ListSince(5, [&] {
      Copy("tin");
      AddEmpty(1);  // domain
    });
    // Some composite types of version 6 lack the fields of a collation.
    if (version_ < 6 || in_.AtEnd()) {
      AddEmpty(2);      // provider, locale
      out_.Bool(true);  // deterministic
      AddEmpty(1);      // version of the rules
    } else {
      Copy("btbt");
    }
    AddEmpty(1);  // base domain
  }
  void Routines() {
    Head();
    ListSince(5, [&] {
      Copy("iibbbbbbb");
      ListSince(5, [&] { Copy("tinibt"); });  // parameters
      Copy("inibbtt");
      ListSince(5, [&] { Copy("tt"); });  // settings
      Copy("t");
      AddEmpty(1);  // aggregate
    });
  }

  RecordReader in_;
  RecordWriter out_;
  const uint8_t version_;
};

}  // namespace

std::optional<std::string> UpgradeDescriptor(std::string_view bytes) {
  return DescriptorUpgrader(bytes).Run();
}

}  // namespace steno::sql
