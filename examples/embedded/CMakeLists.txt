# A program that runs notary.hpp (docs/embedding.md).
#   cmake -B build && cmake --build build
cmake_minimum_required(VERSION 4.4)
project(embedded LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 23)

find_package(Parley REQUIRED)

add_executable(embedded main.cpp)
target_link_libraries(embedded PRIVATE Parley::runtime)
