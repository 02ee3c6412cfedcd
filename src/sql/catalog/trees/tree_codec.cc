#include "sql/catalog/trees/tree_codec.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

#include "sql/catalog/record_bytes.h"
#include "sql/catalog/trees/tree_layout.h"
#include "sql/parser/ast_print.h"
#include "sql/types/limits.h"

namespace steno::sql {
namespace {

// In structs, of which a level of an expression has at most three.
constexpr int kStoredDepthMax = 3 * kExpressionDepthMax;

enum TreeFlag : uint8_t { kHasOldRules = 1, kIsResolved = 2, kIsReturn = 4, kAllTreeFlags = 7 };

template <typename T>
concept HasKinds = std::has_virtual_destructor_v<T> && !std::is_final_v<T>;

// A struct is a bit for each field that follows. An empty field is left out, so that a later
// release can add fields.
class TreeWriter {
 public:
  explicit TreeWriter(const TreeResolutions* found) : found_(found) {}

  template <typename... T>
  void Fields(const T&... fields) {
    uint32_t present = 0;
    uint32_t bit = 1;
    ((present |= IsEmpty(fields) ? 0 : bit, bit <<= 1), ...);
    out_.Varint(present);
    ((IsEmpty(fields) ? void() : Put(fields)), ...);
  }
  void Require(bool holds) { is_storable_ = is_storable_ && holds; }

  SqlResult<StoredSql::Tree> Write(const TreeRoots& roots) {
    PutPointer(roots.expression);
    PutPointer(roots.query);
    out_.Varint(roots.statements.size());
    for (const ast::Statement* const statement : roots.statements) PutPointer(statement);
    if (is_too_deep_) return errors::StatementTooComplex();
    if (!is_storable_) return errors::FeatureNotSupported("a definition cannot have this syntax");
    const std::string nodes = std::exchange(out_, {}).Take();
    if (found_ != nullptr) answers_ = &found_->answers;
    out_.U8((has_old_rules_ ? kHasOldRules : 0) | (answers_ != nullptr ? kIsResolved : 0) |
            (roots.is_return ? kIsReturn : 0));
    const Answers none;
    const Answers& answers = answers_ == nullptr ? none : *answers_;
    out_.Varint(answers.size());
    for (const auto& [key, answer] : answers) {
      Put(key);
      Put(answer);
    }
    out_.Bytes(nodes);
    return StoredSql::Tree{{}, std::move(references_), out_.Take()};
  }

 private:
  const std::vector<Reference>* OwnOf(const ast::Resolution& node) {
    if (found_ != nullptr) {
      const auto own = found_->nodes.find(&node);
      return own == found_->nodes.end() ? nullptr : &own->second;
    }
    if (node == nullptr) return nullptr;
    answers_ = node->answers.get();
    return &node->own;
  }

  bool IsEmpty(const ast::Resolution& node) {
    const std::vector<Reference>* const own = OwnOf(node);
    return own == nullptr || own->empty();
  }
  template <typename T>
  bool IsEmpty(const T& value) {
    if constexpr (std::is_enum_v<T>) {
      return value == ast::EnumeratorsOf(value)[0];
    } else if constexpr (requires { value.empty(); }) {
      return value.empty();
    } else if constexpr (std::is_constructible_v<bool, const T&>) {
      return !value;
    } else {
      return false;
    }
  }

  void Put(bool /*value*/) {}
  void Put(int value) { out_.SignedVarint(value); }
  void Put(const std::string& value) { out_.String(value); }
  void Put(const ast::Resolution& node) { Put(*OwnOf(node)); }
  void Put(const Reference& reference) {
    const auto [place, is_new] = places_.emplace(reference, references_.size());
    if (is_new) references_.push_back(reference);
    out_.Varint(place->second);
  }
  template <typename T>
  void Put(const std::optional<T>& value) {
    Put(*value);
  }
  template <typename T>
  void Put(const std::vector<T>& list) {
    out_.Varint(list.size());
    for (const T& item : list) Put(item);
  }
  template <typename T>
  void Put(const std::unique_ptr<T>& pointer) {
    PutPointer(pointer.get());
  }
  template <typename T>
  [[gnu::noinline]] void Put(const T& value) {
    if constexpr (std::is_enum_v<T>) {
      constexpr auto kAll = ast::EnumeratorsOf(T());
      const auto found = std::ranges::find(kAll, value);
      Require(found != kAll.end());
      out_.Varint(static_cast<uint64_t>(found - kAll.begin()));
    } else {
      if constexpr (requires { value.is_stored; }) has_old_rules_ |= value.is_stored;
      is_too_deep_ |= ++depth_ > kStoredDepthMax;
      // One layout serves both directions, and the writer changes nothing.
      if (!is_too_deep_) ast::Layout(const_cast<T&>(value), *this);
      --depth_;
    }
  }

  // The number of its kind, from 1; 0 for null.
  template <typename T>
  void PutPointer(const T* node) {
    if (node == nullptr) return out_.Varint(0);
    if constexpr (HasKinds<T>) {
      PutKind(*node, decltype(ast::KindsOf(node))());
    } else {
      out_.Varint(1);
      Put(*node);
    }
  }
  template <typename Base, typename... T>
  void PutKind(const Base& node, ast::Kinds<T...> /*all*/) {
    uint32_t number = 0;
    Require(
        ((++number, node.kind == T::kKind && (out_.Varint(number), Put(ast::As<T>(node)), true)) ||
         ...));
  }

  const TreeResolutions* const found_;
  const Answers* answers_ = nullptr;
  RecordWriter out_;
  std::vector<Reference> references_;
  std::map<Reference, size_t> places_;
  int depth_ = 0;
  bool has_old_rules_ = false;
  bool is_too_deep_ = false;
  bool is_storable_ = true;
};

class TreeReader {
 public:
  explicit TreeReader(const StoredSql::Tree* tree)
      : references_(tree->references), in_(tree->nodes) {}

  template <typename... T>
  void Fields(T&... fields) {
    uint32_t present = in_.Id();
    (((present & 1U) != 0 ? Get(fields) : Clear(fields), present >>= 1), ...);
    Require(present == 0);
  }
  void Require(bool holds) { in_.Require(holds); }

  std::optional<SyntaxTree> Read() {
    flags_ = in_.U8();
    Require(flags_ <= kAllTreeFlags);
    auto answers = std::make_shared<Answers>();
    for (uint32_t count = in_.Id(); count > 0 && in_.ok(); --count) {
      Reference key;
      Get(key);
      Get((*answers)[key]);
    }
    if ((flags_ & kIsResolved) != 0) plain_ = std::make_shared<Resolved>(Resolved{answers});
    SyntaxTree tree;
    tree.is_return = (flags_ & kIsReturn) != 0;
    GetPointer(tree.expression);
    GetPointer(tree.query);
    Get(tree.statements);
    if (!in_.AtEnd()) return std::nullopt;
    return tree;
  }

 private:
  void Clear(ast::Resolution& node) { node = plain_; }
  template <typename T>
  void Clear(T& value) {
    if constexpr (std::is_enum_v<T>) {
      value = ast::EnumeratorsOf(value)[0];
    } else {
      value = T();
    }
  }

  void Get(bool& value) { value = true; }
  void Get(int& value) { value = static_cast<int>(in_.Signed()); }
  void Get(std::string& value) { value = in_.String(); }
  void Get(ast::Resolution& node) {
    auto own = std::make_shared<Resolved>();
    Get(own->own);
    Require(plain_ != nullptr);
    if (plain_ != nullptr) own->answers = plain_->answers;
    node = std::move(own);
  }
  void Get(Reference& reference) {
    const uint32_t place = in_.Id();
    Require(place < references_.size());
    if (in_.ok()) reference = references_[place];
  }
  template <typename T>
  void Get(std::optional<T>& value) {
    Get(value.emplace());
  }
  template <typename T>
  void Get(std::vector<T>& list) {
    for (uint32_t count = in_.Id(); count > 0 && in_.ok(); --count) Get(list.emplace_back());
  }
  template <typename T>
  void Get(std::unique_ptr<T>& pointer) {
    GetPointer(pointer);
    Require(pointer != nullptr);
  }
  template <typename T>
  [[gnu::noinline]] void Get(T& value) {
    if constexpr (std::is_enum_v<T>) {
      constexpr auto kAll = ast::EnumeratorsOf(T());
      const uint32_t number = in_.Id();
      Require(number < kAll.size());
      if (in_.ok()) value = kAll[number];
    } else {
      if constexpr (requires { value.is_stored; }) value.is_stored = (flags_ & kHasOldRules) != 0;
      // The binder takes position 0 for a node that was not written.
      if constexpr (requires { value.position; }) value.position = ++position_;
      Require(++depth_ <= kStoredDepthMax);
      if (in_.ok()) ast::Layout(value, *this);
      --depth_;
    }
  }

  // Leaves it null after a failure, so that no condition looks into an incomplete node.
  template <typename T>
  void GetPointer(std::unique_ptr<T>& pointer) {
    const uint32_t number = in_.Id();
    if (number == 0) return;
    if constexpr (HasKinds<T>) {
      GetKind(pointer, number, decltype(ast::KindsOf(pointer.get()))());
    } else {
      Require(number == 1);
      GetNew<T>(pointer);
    }
    if (!in_.ok()) pointer = nullptr;
  }
  template <typename Base, typename... T>
  void GetKind(std::unique_ptr<Base>& pointer, uint32_t number, ast::Kinds<T...> /*all*/) {
    Require(((--number == 0 && (GetNew<T>(pointer), true)) || ...));
  }
  template <typename T, typename Base>
  void GetNew(std::unique_ptr<Base>& pointer) {
    auto node = std::make_unique<T>();
    Get(*node);
    pointer = std::move(node);
  }

  const std::vector<Reference>& references_;
  RecordReader in_;
  uint8_t flags_ = 0;
  ast::Resolution plain_;  // of the nodes that have no references of their own
  int depth_ = 0;
  int position_ = 0;
};

SqlError DamagedTree() {
  return errors::DataCorrupted("a definition in the catalog cannot be read");
}

}  // namespace

SqlResult<StoredSql> EncodeTree(StoredSql::Form form, const TreeRoots& roots,
                                const TreeResolutions* found, std::string text) {
  ASSIGN_OR_RETURN(StoredSql::Tree tree, TreeWriter(found).Write(roots));
  tree.text = std::move(text);
  return StoredSql::OfTree(form, tree);
}

SqlResult<SyntaxTree> DecodeTree(const StoredSql& stored) {
  const std::optional<StoredSql::Tree> parts = stored.tree();
  if (!parts.has_value()) return DamagedTree();
  std::optional<SyntaxTree> tree = TreeReader(&*parts).Read();
  if (!tree.has_value()) return DamagedTree();
  return *std::move(tree);
}

std::string TreeAsWritten(const StoredSql& stored) {
  const SqlResult<SyntaxTree> tree = DecodeTree(stored);
  if (!tree.has_value()) return "?";
  std::string text;
  if (tree->expression != nullptr) text = ToSql(*tree->expression);
  if (tree->query != nullptr) text = ToSql(*tree->query);
  if (stored.form() == StoredSql::Form::kBody) {
    text = "BEGIN ATOMIC\n";
    for (const ast::StatementPtr& one : tree->statements) text += " " + ToSql(*one) + ";\n";
    text += "END";
  }
  // Converted text has the catalog's private names.
  std::erase(text, '\0');
  return text;
}

std::string SearchableTextOf(const StoredSql& stored) {
  const bool has_text = !stored.is_tree() || stored.form() == StoredSql::Form::kExpression;
  return has_text ? stored.text() : TreeAsWritten(stored);
}

SqlResult<ast::ExprPtr> CopyOfExpression(const ast::Expr& expression) {
  ASSIGN_OR_RETURN(const StoredSql stored,
                   EncodeTree(StoredSql::Form::kExpression, {.expression = &expression}, nullptr));
  ASSIGN_OR_RETURN(SyntaxTree tree, DecodeTree(stored));
  return std::move(tree.expression);
}

}  // namespace steno::sql
