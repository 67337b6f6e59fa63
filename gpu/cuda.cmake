# The CUDA backend is a library of its own, which the program loads where it is there (gpu/cuda_library.cpp): compiling
# it takes minutes, and nothing else waits for it. It is built with everything else where nvcc compiles a small kernel
# for all architectures; a missing nvcc, or one that does not work, is no error and no warning.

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
# The kernels use nothing that sm_75 lacks, so one PTX serves all devices.
set(nvcc ${CMAKE_CXX_COMPILER_LAUNCHER} ${PARLEY_NVCC} -ccbin ${CMAKE_CXX_COMPILER} -std=c++20 -O3
    --expt-relaxed-constexpr -Xcompiler -fPIC -gencode arch=compute_75,code=[sm_75,sm_80,sm_90,compute_75]
    -I${PROJECT_SOURCE_DIR})
if(NOT PARLEY_CUDART)
  return()
endif()
if(NOT "${PARLEY_NVCC_TRIED}" STREQUAL "${PARLEY_NVCC}")
  execute_process(
    COMMAND ${nvcc} -c ${PROJECT_SOURCE_DIR}/bench/gpu/field_cost.cu -o ${CMAKE_CURRENT_BINARY_DIR}/tried.o
    RESULT_VARIABLE status OUTPUT_QUIET ERROR_QUIET TIMEOUT 300)
  string(COMPARE EQUAL "${status}" 0 works)
  set(PARLEY_NVCC_WORKS ${works} CACHE INTERNAL "nvcc compiles a kernel for sm_75, sm_80 and sm_90")
  set(PARLEY_NVCC_TRIED ${PARLEY_NVCC} CACHE INTERNAL "The nvcc of which this is known")
endif()
if(NOT PARLEY_NVCC_WORKS)
  return()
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
  COMMENT "Compiling the CUDA kernels for sm_75, sm_80 and sm_90"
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
