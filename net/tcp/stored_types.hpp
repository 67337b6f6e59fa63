// Keeps a log's records and the layout of their types together. The first record of a log, so also every snapshot, is
//   0x90 | length u32 | the layout (layout.hpp) | length u32 | the settings | the record itself
// and all records of the log have that layout. This holds in any runtime::Storage, since it lies within the records.
// A log with another layout is converted as it is read, and then replaced by a snapshot. So is a log of release 0.8 or
// earlier, which has none and is taken to have the present one.
#pragma once

#include <expected>
#include <map>
#include <memory>
#include <string>

#include "net/tcp/layout_change.hpp"

namespace parley::tcp {

class StoredTypes {
 public:
  enum class Root : std::uint8_t { kSnapshot, kEntry };

  // Those on which the meaning of the records depends, by name. Stored in the canonical codec.
  using Settings = std::map<std::string, std::string>;

  // `erased` as for decode().
  StoredTypes(const reflect::Type& snapshot, const reflect::Type& entry, const reflect::ValueOps* erased,
              Settings settings);

  // For the first record of a log: returns it without the layout.
  std::expected<ByteView, std::string> read_layout(ByteView record);
  // A value of that log, as the present types encode it. It lasts until the next call. `has_maps`: some were detached.
  std::expected<ByteView, std::string> read_value(Root root, ByteView value, bool has_maps);
  // Names one of the present settings that had another value; empty if there is none.
  const std::string& changed_setting() const { return changed_setting_; }
  // Whether the log must be replaced before an entry is added.
  bool is_outdated() const { return is_outdated_; }

  // The record as it is to be written. That is either `record`, or lies in `buffer`.
  ByteView for_writing(Root root, ByteView record, Bytes& buffer);

 private:
  Bytes layout_;  // the present one, encoded
  Settings settings_;
  std::string changed_setting_;
  std::unique_ptr<LayoutChange> change_;
  Bytes converted_;
  bool is_empty_ = true;  // the log
  bool is_outdated_ = false;
};

}  // namespace parley::tcp
