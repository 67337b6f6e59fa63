# The compiler, warnings, linker and sanitizers for every target of the project.
if((CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16) OR
   (CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 22))
  message(FATAL_ERROR "Parley needs GCC 16 or Clang 22, but ${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_VERSION}. "
                      "Name another compiler in CXX, and configure with --fresh.")
endif()

add_library(parley_options INTERFACE)
target_include_directories(parley_options INTERFACE ${PROJECT_SOURCE_DIR})
target_compile_definitions(parley_options INTERFACE PARLEY_VERSION="${PROJECT_VERSION}")
target_link_libraries(parley_options INTERFACE Boost::headers nlohmann_json::nlohmann_json fmt::fmt PkgConfig::sodium
                                               pugixml::pugixml PkgConfig::yaml PkgConfig::zlib parley_z3
                                               Threads::Threads ${CMAKE_DL_LIBS})
if(NOT PARLEY_SANITIZE)  # the program brings the sanitizers' runtimes for the library, even if it calls none itself
  target_link_options(parley_options INTERFACE -Wl,--as-needed)
endif()
# Nobody interposes Parley's functions, so code in a shared library can be as fast as in a program.
target_compile_options(parley_options INTERFACE -fPIC -fno-semantic-interposition -fvisibility-inlines-hidden)
target_compile_options(parley_options INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wold-style-cast -Wnon-virtual-dtor
  -Woverloaded-virtual $<$<BOOL:${PARLEY_WERROR}>:-Werror>)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # GCC reports false positives inside the standard library and Boost at -O2 and above.
  target_compile_options(parley_options INTERFACE
    -Wno-maybe-uninitialized -Wno-stringop-overflow -Wno-array-bounds -Wno-restrict -Wno-dangling-pointer
    -Wno-free-nonheap-object -Wno-error=null-dereference)
endif()

find_program(PARLEY_MOLD mold)
find_program(PARLEY_LLD ld.lld)
if(PARLEY_MOLD)
  target_link_options(parley_options INTERFACE -fuse-ld=mold)
elseif(PARLEY_LLD)
  target_link_options(parley_options INTERFACE -fuse-ld=lld)
endif()

if(PARLEY_SANITIZE)
  add_compile_options(-fsanitize=${PARLEY_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${PARLEY_SANITIZE})
  if(PARLEY_SANITIZE MATCHES "thread" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    add_compile_options(-Wno-tsan)  # Asio's fences are not understood; each io_context here has one thread
  endif()
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")  # the code tests for GCC's macros
    if(PARLEY_SANITIZE MATCHES "address")
      add_compile_definitions(__SANITIZE_ADDRESS__)
    elseif(PARLEY_SANITIZE MATCHES "thread")
      add_compile_definitions(__SANITIZE_THREAD__)
    endif()
  endif()
endif()
if(PARLEY_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)  # coverage of the libraries, which is what guides the fuzzer
endif()
