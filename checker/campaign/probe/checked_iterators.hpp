// For probes only, before any other header: dereferencing end() of a std::map or std::set fails a check. An unchecked
// find() otherwise reads the container's neighbours in memory, which neither _GLIBCXX_ASSERTIONS nor a sanitizer
// notices. _GLIBCXX_DEBUG would, but it changes the layout of the states that a probe shares with its module.
#pragma once

#include <map>
#include <utility>

#include "support/check.hpp"

// The specialisations below rely on private names that libstdc++ has since GCC 15. Its ABI fixes them, so there is no
// upper bound, which would turn the check off in silence.
#if !defined(_GLIBCXX_RELEASE) || _GLIBCXX_RELEASE < 15
#error "Parley needs the C++ library of GCC 16"
#endif

#define PARLEY_CHECKS_ITERATORS

// NOLINTBEGIN(*-reserved-identifier,cert-dcl*,readability-identifier-naming,*-explicit-*,*-downcast)
namespace parley::faults {

template <class Self, class Element>
struct CheckedTreeIterator {
  using Node = std::_Rb_tree_node_base;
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
    return static_cast<std::_Rb_tree_node<value_type>*>(_M_node)->_M_valptr();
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
struct std::_Rb_tree_iterator<T> : parley::faults::CheckedTreeIterator<_Rb_tree_iterator<T>, T> {
  _Rb_tree_iterator() = default;
  explicit _Rb_tree_iterator(_Rb_tree_node_base* node) noexcept { this->_M_node = node; }
};

template <class T>
requires std::is_object_v<T>
struct std::_Rb_tree_const_iterator<T> : parley::faults::CheckedTreeIterator<_Rb_tree_const_iterator<T>, const T> {
  _Rb_tree_const_iterator() = default;
  explicit _Rb_tree_const_iterator(_Rb_tree_node_base* node) noexcept { this->_M_node = node; }
  _Rb_tree_const_iterator(const _Rb_tree_iterator<T>& other) noexcept { this->_M_node = other._M_node; }
};
// NOLINTEND(*-reserved-identifier,cert-dcl*,readability-identifier-naming,*-explicit-*,*-downcast)
