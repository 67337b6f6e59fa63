# Only the property test needs CMake; `parley VERB .` compiles the protocol by itself.
#   cmake -B build && cmake --build build && ctest --test-dir build
cmake_minimum_required(VERSION 4.4)
project(starter LANGUAGES CXX)

find_package(Parley REQUIRED)

enable_testing()
parley_add_protocol(starter HEADER starter.hpp TESTS starter_test.cpp)
