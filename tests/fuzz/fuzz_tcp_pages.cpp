// Any bytes as a page, or as payloads of a transfer: no crash, and a page that is accepted encodes to the same bytes.
#include "net/tcp/pages/page_transfer.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {

using namespace parley;
using namespace parley::tcp;

LargeMaps sample_maps() {
  PagedMap map;
  for (const char* key : {"a", "b", "c"}) map.insert_or_assign(key, "value");
  return {{0, map}};
}

}  // namespace

std::vector<fuzz::Input> fuzz::fuzz_seeds() {
  const LargeMaps maps = sample_maps();
  Input request{static_cast<std::byte>(PageTag::kRequest)};
  Input reply{static_cast<std::byte>(PageTag::kPages)};
  std::vector<Input> seeds{encode_reference(maps, as_bytes("rest"))};
  for (pages::PagePtr page = maps[0].map.root(); page; page = page->height == 0 ? nullptr : page->children.front()) {
    seeds.push_back(pages::encode_page(*page));
    append_digest(request, page->digest());
    append_le(reply, static_cast<std::uint32_t>(seeds.back().size()));
    append(reply, seeds.back());
  }
  seeds.insert(seeds.end(), {request, reply});
  return seeds;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const ByteView input = fuzz::view(data, size);
  if (const auto body = pages::decode_page(input))
    if (const pages::PagePtr page = pages::make_page(*body, {}, pages::digest_of_bytes(input)))
      check(std::ranges::equal(pages::encode_page(*page), input), "a page has one encoding");
  if (!has_page_tag(input)) return 0;
  const LargeMaps maps = sample_maps();
  const auto deliver = [](world::MessageKey, ByteView, const LargeMaps& received) {
    for (const LargeMap& large : received) check(large.map.size() == 3, "only the offered map can be completed");
  };
  PageTransfer transfer({1024, 1U << 20U}, {[](ProcessId, ByteView) {}, deliver, [](ProcessId) {}, [] {}});
  check(transfer.offer({1}, maps), "the first offer is made");
  transfer.receive({{1}, 0}, encode_reference(maps, {}));
  for (int round = 0; round < 2; ++round) {
    transfer.receive({{1}, 0}, input);
    transfer.tick();
  }
  return 0;
}
