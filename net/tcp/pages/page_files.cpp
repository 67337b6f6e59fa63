#include "net/tcp/pages/page_files.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <fcntl.h>
#include <filesystem>
#include <system_error>
#include <unistd.h>

#include "net/tcp/pages/large_maps.hpp"
#include "support/error.hpp"

namespace parley::tcp {
namespace {

constexpr std::string_view kFilePrefix = "pages-";
constexpr std::size_t kRecordHead = 4 + sizeof(pages::Digest);
constexpr std::uint64_t kFileBytes = std::uint64_t{32} << 20U;  // a file that has reached it is closed

[[noreturn]] void cannot_read(const std::string& path) {
  throw EnvironmentError(path + ": cannot read the log's pages: " + std::generic_category().message(errno));
}

}  // namespace

struct PageFiles::Appender {
  Bytes buffer;
  std::vector<pages::Digest> added;
  std::uint64_t written = 0;

  bool flush(const File& file, std::uint64_t start) {
    if (!file.write_at(start + written, buffer)) return false;
    written += buffer.size();
    buffer.clear();
    return true;
  }
};

PageFiles::PageFiles(std::string folder) : folder_(std::move(folder)) {
  for (const auto& entry : std::filesystem::directory_iterator(folder_)) {
    const std::string name = entry.path().filename();
    if (!name.starts_with(kFilePrefix)) continue;
    std::uint32_t file = 0;
    std::from_chars(name.data() + kFilePrefix.size(), name.data() + name.size(), file);
    if (std::filesystem::path(path_of(file)).filename() == name) scan(file);
  }
}

std::string PageFiles::path_of(std::uint32_t file) const {
  return folder_ + "/" + std::string(kFilePrefix) + std::to_string(file) + ".dat";
}

void PageFiles::scan(std::uint32_t file) {
  const File& reader = readers_[file] = File(::open(path_of(file).c_str(), O_RDWR | O_CLOEXEC));
  // A killed process may have left pages that can be read and are not durable.
  const std::optional<std::uint64_t> size = reader.is_open() && reader.sync() ? reader.size() : std::nullopt;
  if (!size) cannot_read(path_of(file));
  // After a sync that failed, the cache has pages that the disk lacks.
  static_cast<void>(::posix_fadvise(reader.descriptor(), 0, 0, POSIX_FADV_DONTNEED));
  sizes_[file] = *size;
  std::array<std::byte, kRecordHead> head{};
  for (std::uint64_t offset = 0; *size - offset >= kRecordHead;) {
    if (reader.read_at(offset, head) != head.size()) cannot_read(path_of(file));
    const Place place{file, load_le<std::uint32_t>(head.data()), offset + kRecordHead};
    if (place.length == 0 || place.length > *size - place.offset) return;
    found_.emplace(load_digest(ByteView(head).subspan(4)), place);
    offset = place.offset + place.length;
  }
}

pages::PagePtr PageFiles::load_page(const pages::Digest& digest, int height) {
  if (pages::PagePtr page = loaded_[digest].lock(); page && page->height == height) return page;
  for (auto [copy, end] = found_.equal_range(digest); copy != end; ++copy) {
    const Place& place = copy->second;
    Bytes bytes(place.length);
    if (readers_.at(place.file).read_at(place.offset, bytes) != bytes.size()) cannot_read(path_of(place.file));
    if (pages::digest_of_bytes(bytes) != digest) continue;
    std::optional<pages::PageBody> body = pages::decode_page(bytes);
    if (!body || body->height != height) break;
    std::vector<pages::PagePtr> children;
    children.reserve(body->children.size());
    for (const pages::Digest& child : body->children) children.push_back(load_page(child, height - 1));
    pages::PagePtr page = pages::make_page(*std::move(body), std::move(children), digest);
    if (!page) break;
    loaded_[digest] = page;
    stored_[digest] = place;
    return page;
  }
  throw InputError(folder_, "pages-*.dat",
                   "expected every page that wal.log refers to, found one missing or damaged; keep this node stopped "
                   "and see docs/deploy.md, \"A lost log\"");
}

PagedMap PageFiles::load(const pages::Digest& root) {
  return PagedMap(load_page(root, pages::kRootHeight));
}

void PageFiles::end_recovery() {
  readers_.clear();
  found_ = decltype(found_)();
  loaded_ = decltype(loaded_)();
  for (const auto& [digest, place] : stored_) cleaned_bytes_ += kRecordHead + place.length;
}

std::uint64_t PageFiles::total_bytes() const {
  std::uint64_t total = 0;
  for (const auto& [file, size] : sizes_) total += size;
  return total;
}

bool PageFiles::has_much_garbage() const {
  return total_bytes() > cleaned_bytes_ + std::max(2 * kFileBytes, cleaned_bytes_ / 2);
}

void PageFiles::mark(const pages::Page& page, pages::ByDigest<Place>& live) const {
  const auto known = stored_.find(page.digest());
  if (known != stored_.end() && !live.insert(*known).second) return;
  for (const pages::PagePtr& child : page.children) mark(*child, live);
}

// Afterwards a stored page may lack pages below it, until write() has visited all.
void PageFiles::forget_garbage(std::span<const PagedMap> maps) {
  pages::ByDigest<Place> live;
  for (const PagedMap& map : maps) mark(*map.root(), live);
  std::map<std::uint32_t, std::uint64_t> live_bytes;
  for (const auto& [digest, place] : live) live_bytes[place.file] += kRecordHead + place.length;
  garbage_.clear();
  for (const auto& [file, size] : sizes_)
    if (2 * live_bytes[file] <= size) garbage_.push_back(file);
  std::erase_if(live, [&](const auto& page) { return std::ranges::binary_search(garbage_, page.second.file); });
  stored_ = std::move(live);
  current_ = File();
  is_cleaning_ = true;
}

bool PageFiles::open_file() {
  if (current_.is_open() && sizes_.rbegin()->second < kFileBytes) return true;
  const std::uint32_t file = sizes_.empty() ? 1 : sizes_.rbegin()->first + 1;
  File created(::open(path_of(file).c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!created.is_open() || !sync_folder(folder_)) return false;
  current_ = std::move(created);
  sizes_[file] = 0;
  return true;
}

bool PageFiles::append_page(const pages::Page& page, Appender& appender) {
  constexpr std::size_t kBufferBytes = std::size_t{1} << 20U;
  const bool is_stored = stored_.contains(page.digest());
  if (is_stored && !is_cleaning_) return true;
  for (const pages::PagePtr& child : page.children)
    if (!append_page(*child, appender)) return false;
  if (is_stored) return true;
  const Bytes bytes = pages::encode_page(page);
  const auto& [file, size] = *sizes_.rbegin();
  append_le(appender.buffer, static_cast<std::uint32_t>(bytes.size()));
  append_digest(appender.buffer, page.digest());
  stored_[page.digest()] = {file, static_cast<std::uint32_t>(bytes.size()),
                            size + appender.written + appender.buffer.size()};
  appender.added.push_back(page.digest());
  append(appender.buffer, bytes);
  return appender.buffer.size() < kBufferBytes || appender.flush(current_, size);
}

int PageFiles::write(std::span<const PagedMap> maps, bool is_snapshot) {
  if (is_snapshot && !is_cleaning_ && (maps.empty() || has_much_garbage())) forget_garbage(maps);
  if (maps.empty()) return 0;
  if (!open_file()) return errno;
  std::uint64_t& size = sizes_.rbegin()->second;
  Appender appender;
  if (!std::ranges::all_of(maps, [&](const PagedMap& map) { return append_page(*map.root(), appender); }) ||
      !appender.flush(current_, size)) {
    const int error = errno;
    for (const pages::Digest& digest : appender.added) stored_.erase(digest);
    return current_.truncate(size) ? error : EIO;
  }
  if (appender.written > 0 && !current_.sync()) return EIO;
  size += appender.written;
  if (!is_cleaning_ && has_much_garbage()) wants_snapshot_ = true;
  return 0;
}

// A file that survives a crash here is garbage again at the next cleaning.
void PageFiles::drop_garbage() {
  if (!std::exchange(is_cleaning_, false)) return;
  for (const std::uint32_t file : std::exchange(garbage_, {})) {
    ::unlink(path_of(file).c_str());
    sizes_.erase(file);
  }
  cleaned_bytes_ = total_bytes();
  wants_snapshot_ = false;
}

}  // namespace parley::tcp
