cmake_minimum_required(VERSION 4.4)
project(starter C CXX)
set(CMAKE_C_STANDARD 23)
set(CMAKE_CXX_STANDARD 23)
add_subdirectory(../../../kits/cpp parley)

# Your library goes here, as a static one. Its own CMake project can be added with add_subdirectory.
add_library(starter_library STATIC starter_library.c)
parley_instrument(starter_library)

parley_adapter(starter starter.cpp)
target_link_libraries(starter PRIVATE starter_library)

enable_testing()
set(PARLEY parley CACHE STRING "The program that the tests run")
add_test(NAME attack COMMAND ${PARLEY} attack ${PROJECT_SOURCE_DIR}/experiment.json --source $<TARGET_FILE:starter>
                             --budget 200)
add_test(NAME scenario COMMAND ${PARLEY} test ${PROJECT_SOURCE_DIR}/equivocation.scenario
                               --source $<TARGET_FILE:starter>)
