#include "protocols/core/pages/paged_map.hpp"

#include <algorithm>

namespace parley {
namespace pages {
namespace {

template <class List>
auto position(List& list, std::size_t index) {
  return list.begin() + static_cast<std::ptrdiff_t>(index);
}

PagePtr new_page(int height) {
  auto page = std::make_shared<Page>();
  page->height = static_cast<std::uint8_t>(height);
  return page;
}

// Copies the page first if anybody else may see it. The caller summarizes it afterwards.
Page& writable(PagePtr& page) {
  if (page.use_count() == 1 && !page->has_digest()) return *page;
  PagePtr copy = new_page(page->height);
  copy->entries = page->entries;
  copy->children = page->children;
  page = std::move(copy);
  return *page;
}

// Of the entry that has the key or would follow it, or of the child that has it or would get it.
std::size_t index_of(const Page& page, const std::string& key) {
  if (page.height == 0)
    return static_cast<std::size_t>(std::ranges::lower_bound(page.entries, key, {}, &Entry::first) -
                                    page.entries.begin());
  const auto child = std::partition_point(page.children.begin(), page.children.end() - 1,
                                          [&](const PagePtr& each) { return each->last_key() < key; });
  return static_cast<std::size_t>(child - page.children.begin());
}

template <class List>
void move_tail(List& from, std::size_t index, List& to) {
  if (from.empty()) return;
  to.insert(to.end(), std::make_move_iterator(position(from, index)), std::make_move_iterator(from.end()));
  from.erase(position(from, index), from.end());
}

// A child that its last entry does not end absorbs the next one.
void join_next(Page& parent, std::size_t index) {
  if (index + 1 >= parent.children.size() || parent.children[index]->rank >= parent.height) return;
  Page& left = writable(parent.children[index]);
  Page& right = writable(parent.children[index + 1]);
  const std::size_t seam = left.width() - 1;
  move_tail(right.entries, 0, left.entries);
  move_tail(right.children, 0, left.children);
  parent.children.erase(position(parent.children, index + 1));
  join_next(left, seam);
  left.summarize();
}

// Cuts a writable child after each entry that ends it. Returns the index of the last piece.
std::size_t split(Page& parent, std::size_t index) {
  Page& child = *parent.children[index];
  std::size_t last = index;
  for (std::size_t cut = child.width() - 1; cut > 0; --cut) {
    if (child.rank_at(cut - 1) <= child.height) continue;
    PagePtr piece = new_page(child.height);
    move_tail(child.entries, cut, piece->entries);
    move_tail(child.children, cut, piece->children);
    child.entries.shrink_to_fit();
    piece->summarize();
    child.summarize();
    parent.children.insert(position(parent.children, index + 1), std::move(piece));
    ++last;
  }
  return last;
}

struct Write {
  const std::string& key;
  std::string* value;  // moved from; null erases the key, which must be there
  bool may_split;
};

void write_leaf(Page& leaf, const Write& write) {
  const auto place = position(leaf.entries, index_of(leaf, write.key));
  if (write.value == nullptr) {
    leaf.entries.erase(place);
  } else if (place != leaf.entries.end() && place->first == write.key) {
    place->second.swap(*write.value);  // an assignment could keep the buffer of a longer value
  } else {
    leaf.entries.emplace(place, write.key, std::move(*write.value));
  }
}

void write_page(PagePtr& slot, const Write& write) {
  Page& page = writable(slot);
  if (page.height == 0) {
    write_leaf(page, write);
  } else {
    if (page.children.empty()) page.children.push_back(new_page(page.height - 1));
    const std::size_t index = index_of(page, write.key);
    write_page(page.children[index], write);
    if (page.children[index]->count == 0) {
      page.children.erase(position(page.children, index));
    } else {
      join_next(page, write.may_split ? split(page, index) : index);
    }
  }
  page.summarize();
}

}  // namespace
}  // namespace pages

void PagedMap::const_iterator::descend_from(std::size_t height) {
  for (; height > 0; --height) {
    pages_[height - 1] = pages_[height]->children[indexes_[height]].get();
    indexes_[height - 1] = 0;
  }
}

PagedMap::const_iterator& PagedMap::const_iterator::operator++() {
  for (std::size_t height = 0; height <= pages::kRootHeight; ++height) {
    if (++indexes_[height] == pages_[height]->width()) continue;
    descend_from(height);
    return *this;
  }
  return *this = {};
}

PagedMap::const_iterator PagedMap::first() const {
  const_iterator place;
  place.pages_.back() = root_.get();
  place.descend_from(pages::kRootHeight);
  return place;
}

PagedMap::const_iterator PagedMap::find(const std::string& key) const {
  if (!root_) return end();
  const_iterator place;
  for (const pages::Page* page = root_.get();;) {
    const std::size_t index = pages::index_of(*page, key);
    place.pages_[page->height] = page;
    place.indexes_[page->height] = index;
    if (page->height == 0) return index < page->width() && place->first == key ? place : end();
    page = page->children[index].get();
  }
}

void PagedMap::insert_or_assign(const std::string& key, std::string value) {
  const bool may_split = pages::rank_of(key, value) > 0 || (root_ && root_->rank > 0 && root_->last_key() < key);
  if (!root_) root_ = pages::new_page(pages::kRootHeight);
  pages::write_page(root_, {key, &value, may_split});
}

void PagedMap::erase(const std::string& key) {
  if (!contains(key)) return;
  pages::write_page(root_, {key, nullptr, false});
  if (root_->count == 0) root_.reset();
}

namespace reflect::detail {

template <>
void OrderedAccess<PagedMap>::rewrite(void* value, WriteEntry visit) {
  PagedMap& map = *static_cast<PagedMap*>(value);
  PagedMap rewritten;
  for (pages::Entry entry : map) {
    visit(&entry.first, &entry.second);
    if (!rewritten.contains(entry.first)) rewritten.insert_or_assign(entry.first, std::move(entry.second));
  }
  map = std::move(rewritten);
}

template <>
bool OrderedAccess<PagedMap>::insert(void* value, WriteEntry fill) {
  PagedMap& map = *static_cast<PagedMap*>(value);
  pages::Entry entry;
  fill(&entry.first, &entry.second);
  const bool is_last = map.empty() || map.root()->last_key() < entry.first;
  if (is_last || !map.contains(entry.first)) map.insert_or_assign(entry.first, std::move(entry.second));
  return is_last;
}

}  // namespace reflect::detail
}  // namespace parley
