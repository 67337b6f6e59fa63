// The CPU's kernels against libsodium and OpenSSL, on one thread. Pairs are measured in turns, a slice of processor
// time each, and the median of the ratios is printed: other programs then disturb both alike.
//   build/gpu_bench [SECONDS A PAIR]
#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <ctime>
#include <fmt/format.h>
#include <functional>
#include <isa-l/erasure_code.h>
#include <memory>
#include <openssl/evp.h>
#include <sodium.h>
#include <string_view>
#include <vector>

#include "gpu/arith/modular.hpp"
#include "gpu/cpu/codes.hpp"
#include "gpu/cpu/kernels.hpp"
#include "gpu/workload.hpp"

namespace parley::gpu {
namespace {

// Of this thread alone, which is what a core does for it.
double processor_seconds() {
  return static_cast<double>(std::clock()) / CLOCKS_PER_SEC;
}

struct Side {
  std::string_view name;
  std::function<void()> once;
};

double seconds_of(const Side& side, int times) {
  const double begin = processor_seconds();
  for (int i = 0; i < times; ++i) side.once();
  return processor_seconds() - begin;
}

int times_for(const Side& side, double slice) {
  side.once();
  int times = 1;
  while (seconds_of(side, times) < slice) times *= 2;
  return times;
}

double median(std::vector<double> values) {
  std::sort(values.begin(), values.end());
  return values[values.size() / 2];
}

// `items` of `unit` in one turn of either side.
void compare(std::string_view what, const Side& ours, const Side& theirs, double items, std::string_view unit,
             double seconds) {
  constexpr double kSlice = 0.005;
  const int our_times = times_for(ours, kSlice);
  const int their_times = times_for(theirs, kSlice);
  std::vector<double> our_rates;
  std::vector<double> their_rates;
  std::vector<double> ratios;
  const double end = processor_seconds() + seconds;
  while (processor_seconds() < end || ratios.size() < 5) {
    our_rates.push_back(items * our_times / seconds_of(ours, our_times));
    their_rates.push_back(items * their_times / seconds_of(theirs, their_times));
    ratios.push_back(our_rates.back() / their_rates.back());
  }
  fmt::print("{:<34} {:>9.4g} {}/s; {} {:>9.4g}; ratio {:.2f} (median of {} pairs)\n", what, median(our_rates), unit,
             theirs.name, median(their_rates), median(ratios), ratios.size());
}

// The library as its own benchmark calls it, on the columns of a batch.
class IsalCode {
 public:
  explicit IsalCode(const CodeBatch& batch)
      : length_(static_cast<int>(batch.length)),
        columns_(static_cast<int>(batch.columns)),
        rows_(static_cast<int>(batch.rows())),
        input_(batch.input.begin(), batch.input.end()),
        output_(batch.output.size()),
        tables_(32 * batch.coefficients.size()) {
    std::vector<std::uint8_t> matrix(batch.coefficients.begin(), batch.coefficients.end());
    ec_init_tables(columns_, rows_, matrix.data(), tables_.data());
    for (std::size_t at = 0; at < input_.size(); at += batch.length) in_.push_back(input_.data() + at);
    for (std::size_t at = 0; at < output_.size(); at += batch.length) out_.push_back(output_.data() + at);
  }
  void run() { ec_encode_data(length_, columns_, rows_, tables_.data(), in_.data(), out_.data()); }

 private:
  int length_;
  int columns_;
  int rows_;
  std::vector<std::uint8_t> input_;
  std::vector<std::uint8_t> output_;
  std::vector<std::uint8_t> tables_;
  std::vector<std::uint8_t*> in_;
  std::vector<std::uint8_t*> out_;
};

#if defined(__x86_64__)
[[gnu::target_clones("avx2", "default")]]
#endif
void add_words(Group group, std::span<std::uint64_t> sum, std::span<const std::uint64_t> words) {
  const auto add = [&]<class G>(G) __attribute__((always_inline)) {
    for (std::size_t i = 0; i < sum.size(); ++i) sum[i] = G::add(sum[i], G::from_word(words[i]));
  };
  if (group == Group::kModulo64) add(Modulo64{});
  if (group == Group::kModulo61) add(Modulo61{});
  if (group == Group::kModulo32) add(Modulo32{});
}

class Bench {
 public:
  Bench(double seconds, cpu::Features features) : seconds_(seconds), context_(features) {}

  void signatures() {
    for (const std::size_t size : {1U, 4U, 64U, 512U}) signatures("ZIP 215", size, 0, Rule::kZip215);
    for (const std::size_t size : {1U, 64U}) signatures("libsodium's rule", size, 0, Rule::kLibsodium);
    signatures("one in 61 bad", 512, 61, Rule::kZip215);
    for (const std::size_t size : {1U, 3U, 8U, 64U}) signatures("all bad", size, 1, Rule::kZip215);
  }

  // Batches differ from turn to turn, or the processor would learn their branches. A bad signature decodes, and so
  // costs all the work.
  void signatures(std::string_view what, std::size_t size, std::size_t bad_every, Rule rule) {
    const std::size_t count = std::max<std::size_t>(size, 192);
    const Workload workload(Operation::kVerify, count, {.rule = rule, .keys = count});
    auto batch = std::get<VerifyBatch>(workload.batch());
    std::vector<Bytes64> spoilt(batch.signatures.begin(), batch.signatures.end());
    for (std::size_t i = 0; bad_every > 0 && i < count; i += bad_every) spoilt[i][32] ^= 1;
    batch.signatures = spoilt;
    const auto in_batches = [&] {
      for (std::size_t at = 0; at < count; at += size) cpu::run(context_, batch, at, at + size);
    };
    const auto by_sodium = [&] {
      for (std::size_t i = 0; i < count; ++i) {
        const auto message = batch.messages.message(i);
        const int status =
            crypto_sign_verify_detached(spoilt[i].data(), message.data(), message.size(), batch.keys[i].data());
        if ((status == 0) != (batch.verdicts[i] == 1)) std::abort();
      }
    };
    compare(fmt::format("Ed25519 x {}, {}", size, what), {"ours", in_batches}, {"libsodium single", by_sodium},
            static_cast<double>(count), "sig", seconds_);
  }

  // As a node checks them: of n replicas, 2t + 1 different ones have signed the same.
  void certificates() {
    for (const std::size_t size : {1U, 3U, 67U}) {
      const Workload workload(Operation::kVerifyRegistered, size, {.keys = size});
      const auto& batch = std::get<RegisteredVerifyBatch>(workload.batch());
      const Side sodium{"libsodium single", [&] {
                          for (std::size_t i = 0; i < size; ++i) {
                            const auto message = batch.messages.message(i);
                            if (crypto_sign_verify_detached(batch.signatures[i].data(), message.data(), message.size(),
                                                            batch.registry->key(batch.keys[i]).data()) != 0)
                              std::abort();
                          }
                        }};
      compare(fmt::format("certificate of {} signatures", size), ours(batch), sodium, static_cast<double>(size), "sig",
              seconds_);
    }
  }

  // libsodium has no VRF. Its side is only the group operations of a verification, without the hashes and the search
  // for H, for which the key stands in.
  void proofs() {
    constexpr std::size_t kSize = 512;
    const Workload workload(Operation::kVrf, kSize, {.keys = kSize});
    const auto& batch = std::get<VrfBatch>(workload.batch());
    const auto by_sodium = [&] {
      for (std::size_t i = 0; i < kSize; ++i) {
        const std::uint8_t* key = batch.keys[i].data();
        const std::uint8_t* gamma = batch.proofs[i].data();
        const std::uint8_t* s = gamma + 48;
        Bytes32 c{}, left{}, right{}, difference{};
        std::copy_n(gamma + 32, 16, c.begin());
        if (crypto_scalarmult_ed25519_base_noclamp(left.data(), s) != 0 ||
            crypto_scalarmult_ed25519_noclamp(right.data(), c.data(), key) != 0 ||
            crypto_core_ed25519_sub(difference.data(), left.data(), right.data()) != 0 ||
            crypto_scalarmult_ed25519_noclamp(left.data(), s, key) != 0 ||
            crypto_scalarmult_ed25519_noclamp(right.data(), c.data(), gamma) != 0 ||
            crypto_core_ed25519_sub(difference.data(), left.data(), right.data()) != 0)
          std::abort();
      }
    };
    compare("VRF x 512", ours(batch), {"libsodium single", by_sodium}, kSize, "proof", seconds_);
  }

  void hashes(std::size_t count, std::size_t message_bytes) {
    for (const Hash hash : kHashes) {
      WorkloadOptions options;
      options.hash = hash;
      options.message_bytes = message_bytes;
      const Workload workload(Operation::kDigest, count, options);
      const auto& batch = std::get<DigestBatch>(workload.batch());
      const auto bytes = static_cast<double>(count * message_bytes);
      const std::string what = fmt::format("{}, {} x {} bytes", to_string(hash), count, message_bytes);
      compare(what, ours(batch), by_library(batch), bytes, "B", seconds_);
    }
  }

  void masks(std::size_t count) {
    const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> cipher(EVP_CIPHER_CTX_new(),
                                                                                 EVP_CIPHER_CTX_free);
    EVP_EncryptInit_ex(cipher.get(), EVP_chacha20(), nullptr, nullptr, nullptr);
    for (const Group group : {Group::kModulo64, Group::kModulo61, Group::kModulo32}) {
      const Workload workload(Operation::kMask, 1 << 17, {.group = group, .masks = count});
      const auto& batch = std::get<MaskBatch>(workload.batch());
      std::vector<std::uint64_t> words(batch.size());
      const std::span stream(reinterpret_cast<unsigned char*>(words.data()), 8 * words.size());
      const auto keystream = [&](bool is_added) {
        if (is_added) std::ranges::copy(batch.start, batch.sum.begin());
        const std::array<unsigned char, 16> start{};
        int size = static_cast<int>(stream.size());
        for (const Mask& mask : batch.masks) {
          EVP_EncryptInit_ex(cipher.get(), nullptr, nullptr, mask.key.data(), start.data());
          EVP_EncryptUpdate(cipher.get(), stream.data(), &size, stream.data(), size);
          if (is_added) add_words(group, batch.sum, words);
        }
      };
      const char* names[] = {"2^64", "2^61-1", "2^32-5"};
      for (const bool is_added : {true, false})
        compare(fmt::format("{} fused masks, {}", count, names[static_cast<int>(group)]), ours(batch),
                {is_added ? "OpenSSL ChaCha20, then added" : "OpenSSL ChaCha20 alone", [&] { keystream(is_added); }},
                static_cast<double>(stream.size() * count), "B", seconds_);
    }
  }

  void codes() {
    for (const auto& [data, parity] : {std::pair{10, 4}, {22, 42}, {34, 66}}) {
      WorkloadOptions options;
      options.data_blocks = static_cast<std::size_t>(data);
      options.parity_blocks = static_cast<std::size_t>(parity);
      const Workload workload(Operation::kCode, 1 << 14, options);
      const auto& batch = std::get<CodeBatch>(workload.batch());
      const auto bytes = static_cast<double>(batch.input.size());
      const Side portable{"without instruction sets", [&] { cpu::code_portable(batch, 0, batch.size()); }};
      compare(fmt::format("Reed-Solomon ({},{}), 2^8", data, parity), ours(batch), portable, bytes, "B", seconds_);
      IsalCode isal(batch);
      compare(fmt::format("Reed-Solomon ({},{}), itself", data, parity), ours(batch),
              {"ISA-L, tables made before", [&] { isal.run(); }}, bytes, "B", seconds_);
    }
  }

 private:
  template <class Each>
  Side ours(const Each& batch) {
    return {"ours", [this, &batch] { cpu::run(context_, batch, 0, batch.size()); }};
  }

  static Side by_library(const DigestBatch& batch) {
    if (batch.hash == Hash::kBlake2b256)
      return {"libsodium", [&batch] {
                for (std::size_t i = 0; i < batch.size(); ++i) {
                  const auto message = batch.messages.message(i);
                  crypto_generichash(batch.digests.data() + 32 * i, 32, message.data(), message.size(), nullptr, 0);
                }
              }};
    const EVP_MD* method = batch.hash == Hash::kSha256 ? EVP_sha256() : EVP_sha512();
    return {"OpenSSL", [&batch, method, context = EVP_MD_CTX_new()] {
              for (std::size_t i = 0; i < batch.size(); ++i) {
                const auto message = batch.messages.message(i);
                EVP_DigestInit_ex(context, method, nullptr);
                EVP_DigestUpdate(context, message.data(), message.size());
                EVP_DigestFinal_ex(context, batch.digests.data() + digest_bytes(batch.hash) * i, nullptr);
              }
            }};
  }

  double seconds_;
  cpu::Context context_;
};

}  // namespace
}  // namespace parley::gpu

int main(int argc, char** argv) {
  double seconds = 1;
  if (argc > 1) {
    const std::string_view text(argv[1]);
    std::from_chars(text.data(), text.data() + text.size(), seconds);
  }
  if (sodium_init() < 0) return 1;
  parley::gpu::Bench bench(seconds, parley::gpu::cpu::detect_features());
  bench.signatures();
  bench.certificates();
  bench.proofs();
  for (const std::size_t bytes : {100U, 65536U})
    for (const std::size_t count : {1U, 2U, 3U, 4U, 5U, 32U}) bench.hashes(count, bytes);
  for (const std::size_t count : {1U, 4U, 16U}) bench.masks(count);
  bench.codes();
}
