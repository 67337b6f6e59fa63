# All that ./run and ./test need, from conda-forge: for any Linux, and without root (docs/install.md).
name: parley
channels:
  - conda-forge
dependencies:
  # Tools. Node.js brings npm, which fetches the grammar of TLA+.
  - gxx >=16
  - binutils
  - cmake >=4.4
  - ninja
  - ccache
  - pkg-config
  - nodejs >=26
  - python >=3.11
  # Libraries
  - libboost-headers >=1.81
  - cadical
  - cli11
  - fmt
  - isa-l
  - libprotobuf
  - libseccomp
  - libsodium
  - libtree-sitter
  - nlohmann_json
  - openssl
  - pugixml
  - spdlog
  - yaml
  - z3-solver
  - zlib
  # For the tests and the benchmarks
  - benchmark
  - gmp
  - gtest
  - jsonschema
  - rapidcheck
