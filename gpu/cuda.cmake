# The CUDA backend is a library of its own, which the program loads where it is there (gpu/cuda_library.cpp): compiling
# it takes minutes, and nothing else waits for it. It is built with everything else where nvcc compiles a small kernel
# for all architectures. A missing nvcc is no error and no warning; one that does not work is a warning.

# What both sides must agree on; a library that was built from other headers is not used.
file(GLOB interface CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.hpp ${CMAKE_CURRENT_SOURCE_DIR}/arith/*.hpp
     ${CMAKE_CURRENT_SOURCE_DIR}/ed25519/*.hpp ${CMAKE_CURRENT_SOURCE_DIR}/cuda/*.hpp)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${interface})
set(texts)
foreach(header ${interface})
  file(SHA256 ${header} hash)
  string(APPEND texts ${hash})
endforeach()
string(SHA256 fingerprint "${texts}")
string(SUBSTRING ${fingerprint} 0 15 fingerprint)
target_compile_definitions(parley_part_gpu PRIVATE PARLEY_CUDA_INTERFACE=0x${fingerprint}ULL)

find_program(PARLEY_NVCC nvcc HINTS $ENV{CUDA_HOME}/bin /usr/local/cuda/bin)
if(NOT PARLEY_CUDA OR NOT PARLEY_NVCC)
  return()
endif()
get_filename_component(cuda_root ${PARLEY_NVCC} DIRECTORY)
find_library(PARLEY_CUDART cudart_static HINTS ${cuda_root}/../lib64 ${cuda_root}/../targets/x86_64-linux/lib)
if(NOT PARLEY_CUDART)
  message(WARNING "No CUDA backend: ${PARLEY_NVCC} has no libcudart_static.a beside it. Name that file in "
                  "PARLEY_CUDART, or set PARLEY_CUDA to OFF.")
  return()
endif()
# The kernels use nothing that sm_75 lacks, so one PTX serves all devices. But a device without its own code compiles
# that at first use, and needs a driver as new as the toolkit.
set(architectures sm_75,sm_80,sm_90)
execute_process(COMMAND ${PARLEY_NVCC} --list-gpu-code OUTPUT_VARIABLE known ERROR_QUIET)
foreach(newer sm_100 sm_120)
  if(known MATCHES "${newer}\n")
    string(APPEND architectures ,${newer})
  endif()
endforeach()
# nvcc refuses a GCC that is newer than it knows, and has no C++23. So the kernels, and the headers that they include,
# are C++20 and go through the newest GCC that it accepts. They link with the rest, since the ABI is the same.
set(PARLEY_CUDA_HOST_COMPILER "" CACHE FILEPATH "The compiler for nvcc; empty: the newest GCC that it accepts")
set(host ${PARLEY_CUDA_HOST_COMPILER})
if(NOT host)
  set(host ${CMAKE_CXX_COMPILER})  # if it accepts none, the trial below shows its reason
  foreach(candidate ${CMAKE_CXX_COMPILER} g++-15 g++-14 g++-13 g++-12)
    execute_process(COMMAND ${PARLEY_NVCC} -ccbin ${candidate} -E -x cu /dev/null RESULT_VARIABLE status
                    OUTPUT_QUIET ERROR_QUIET)
    if(status STREQUAL 0)
      set(host ${candidate})
      break()
    endif()
  endforeach()
endif()
# ccache takes the short form -gencode for a request of debug information, and then misses in every other folder.
set(nvcc ${CMAKE_CXX_COMPILER_LAUNCHER} ${PARLEY_NVCC} -ccbin ${host} -std=c++20 -O3
    --expt-relaxed-constexpr -Xcompiler -fPIC --generate-code=arch=compute_75,code=[${architectures},compute_75]
    -I${PROJECT_SOURCE_DIR})
list(REMOVE_ITEM nvcc CCACHE_COMPILERTYPE=gcc)
# Only a success is remembered, so that a repair takes effect.
if(NOT "${PARLEY_WORKING_NVCC}" STREQUAL "${PARLEY_NVCC} ${host} ${architectures}")
  execute_process(
    COMMAND ${nvcc} -c ${PROJECT_SOURCE_DIR}/bench/gpu/field_cost.cu -o ${CMAKE_CURRENT_BINARY_DIR}/tried.o
    RESULT_VARIABLE status OUTPUT_VARIABLE output ERROR_VARIABLE output TIMEOUT 300)
  if(NOT status STREQUAL 0)
    message(WARNING "No CUDA backend: ${PARLEY_NVCC} does not compile a small kernel (${status}). Repair it and "
                    "configure again, or set PARLEY_CUDA to OFF.\n${output}")
    return()
  endif()
  set(PARLEY_WORKING_NVCC "${PARLEY_NVCC} ${host} ${architectures}" CACHE INTERNAL "What has compiled a kernel")
endif()

# What ptxas says of registers is kept for tests/gpu/cuda_budget_test.cpp. The PTX stays uncompressed, so that the tests
# can execute the very text that the library holds.
set(object ${CMAKE_CURRENT_BINARY_DIR}/cuda_backend.o)
set(ptxas_log ${CMAKE_CURRENT_BINARY_DIR}/cuda_backend.ptxas.log)
file(GLOB device_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/cuda/*)
add_custom_command(
  OUTPUT ${object} ${ptxas_log}
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cuda/compile.sh ${ptxas_log} ${nvcc} --default-stream per-thread -Xptxas -v
          -Xfatbin -compress=false
          -DPARLEY_CUDA_INTERFACE=0x${fingerprint}ULL -MD -MF ${object}.d -c cuda/cuda_backend.cu -o ${object}
  # The list from -MD is for ccache. As a DEPFILE, its relative paths would be sought in the build folder.
  DEPENDS ${device_sources} ${interface} cpu/worker_pool.hpp
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  COMMENT "Compiling the CUDA kernels for ${architectures}"
  VERBATIM)
add_library(parley_cuda SHARED ${object} batch.cpp ed25519/key_registry.cpp)
set_target_properties(parley_cuda PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR} LINKER_LANGUAGE CXX
                                             PARLEY_PTXAS_LOG ${ptxas_log} PARLEY_OBJECT ${object}
                                             PARLEY_INCLUDE ${cuda_root}/../include)
target_link_libraries(parley_cuda PRIVATE parley_options PkgConfig::sodium ${PARLEY_CUDART} Threads::Threads
                                          ${CMAKE_DL_LIBS} rt -Wl,--no-undefined)
# Where there is a device, the program is to have it.
if(EXISTS /dev/nvidiactl)
  set_property(GLOBAL PROPERTY PARLEY_ACCELERATOR parley_cuda)
endif()
