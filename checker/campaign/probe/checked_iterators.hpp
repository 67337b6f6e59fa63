// For probes only, before any other header: dereferencing end() of a std::map or std::set fails a check. An unchecked
// find() otherwise reads the container's neighbours in memory, which neither _GLIBCXX_ASSERTIONS nor a sanitizer
// notices. _GLIBCXX_DEBUG would, but it changes the layout of the states that a probe shares with its module.
#pragma once

#include <map>
#include <utility>

#include "support/check.hpp"

// The specialisations below rely on the library's private names, which change in GCC 15.
#if defined(_GLIBCXX_RELEASE) && _GLIBCXX_RELEASE <= 14

// NOLINTBEGIN(*-reserved-identifier,cert-dcl*,readability-identifier-naming,*-explicit-*,*-downcast)
namespace parley::faults {

// `Element` and `Node` are both const, or neither.
template <class Self, class Element, class Node>
struct CheckedTreeIterator {
  using iterator_category = std::bidirectional_iterator_tag;
  using difference_type = std::ptrdiff_t;
  using value_type = std::remove_const_t<Element>;
  using reference = Element&;
  using pointer = Element*;
  using _Base_ptr = Node*;

  Node* _M_node = nullptr;

  // end() is the tree's header: a red node without a parent, or the parent of its own parent, the root.
  [[gnu::no_profile_instrument_function]] Element* operator->() const noexcept {
    const Node* parent = _M_node->_M_parent;
    check(_M_node->_M_color != std::_S_red || (parent != nullptr && parent->_M_parent != _M_node),
          "end() of a map or set is dereferenced, as after a find() that found nothing");
    using Full = std::_Rb_tree_node<value_type>;
    return static_cast<std::conditional_t<std::is_const_v<Node>, const Full, Full>*>(_M_node)->_M_valptr();
  }
  Element& operator*() const noexcept { return *operator->(); }

  Self& operator++() noexcept { return move_to(std::_Rb_tree_increment(_M_node)); }
  Self& operator--() noexcept { return move_to(std::_Rb_tree_decrement(_M_node)); }
  Self operator++(int) noexcept { return Self(std::exchange(_M_node, std::_Rb_tree_increment(_M_node))); }
  Self operator--(int) noexcept { return Self(std::exchange(_M_node, std::_Rb_tree_decrement(_M_node))); }
  friend bool operator==(const Self& first, const Self& second) noexcept { return first._M_node == second._M_node; }

 private:
  Self& move_to(Node* node) noexcept {
    _M_node = node;
    return static_cast<Self&>(*this);
  }
};

}  // namespace parley::faults

template <class T>
requires std::is_object_v<T>
struct std::_Rb_tree_iterator<T> : parley::faults::CheckedTreeIterator<_Rb_tree_iterator<T>, T, _Rb_tree_node_base> {
  _Rb_tree_iterator() = default;
  explicit _Rb_tree_iterator(_Rb_tree_node_base* node) noexcept { this->_M_node = node; }
};

template <class T>
requires std::is_object_v<T>
struct std::_Rb_tree_const_iterator<T>
    : parley::faults::CheckedTreeIterator<_Rb_tree_const_iterator<T>, const T, const _Rb_tree_node_base> {
  _Rb_tree_const_iterator() = default;
  explicit _Rb_tree_const_iterator(const _Rb_tree_node_base* node) noexcept { this->_M_node = node; }
  _Rb_tree_const_iterator(const _Rb_tree_iterator<T>& other) noexcept { this->_M_node = other._M_node; }

  _Rb_tree_iterator<T> _M_const_cast() const noexcept {
    using Unspecialised = _Rb_tree_const_iterator<void()>;
    return _Rb_tree_iterator<T>(Unspecialised(this->_M_node)._M_const_cast()._M_node);
  }
};
// NOLINTEND(*-reserved-identifier,cert-dcl*,readability-identifier-naming,*-explicit-*,*-downcast)

#endif
