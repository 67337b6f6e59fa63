# What makes the compiler faster and leaves its output alone: a cache, and more memory where the machine has it.
block(PROPAGATE CMAKE_CXX_COMPILER_LAUNCHER)
  set(launcher "")
  execute_process(COMMAND bash ${PROJECT_SOURCE_DIR}/tools/memory.sh OUTPUT_VARIABLE megabytes
                  OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  cmake_host_system_information(RESULT cores QUERY NUMBER_OF_LOGICAL_CORES)
  math(EXPR megabytes_a_core "${megabytes} / ${cores}")
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND megabytes_a_core GREATER 3000)
    # GCC collects no garbage until its heap has this size.
    set(kilobytes 1000000)
    if(megabytes_a_core GREATER 10000)
      set(kilobytes 3000000)
    endif()
    target_compile_options(parley_options INTERFACE --param=ggc-min-heapsize=${kilobytes})

    list(APPEND launcher
         GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=16777216:glibc.malloc.tcache_count=200)
    set(source ${PROJECT_SOURCE_DIR}/tools/huge_pages.cpp)
    set(library ${PROJECT_BINARY_DIR}/huge_pages.so)
    if(NOT CMAKE_CROSSCOMPILING AND CMAKE_SIZEOF_VOID_P EQUAL 8 AND ${source} IS_NEWER_THAN ${library})
      separate_arguments(words UNIX_COMMAND "${CMAKE_CXX_COMPILER_ARG1}")
      execute_process(COMMAND ${CMAKE_CXX_COMPILER} ${words} -O1 -shared -fPIC -Wl,--as-needed ${source} -o ${library})
    endif()
    if(EXISTS ${library} AND NOT library MATCHES "[ :]")  # these separate the items of LD_PRELOAD
      list(APPEND launcher --modify LD_PRELOAD=path_list_append:${library})
    endif()
  endif()

  find_program(PARLEY_CCACHE ccache)
  if(PARLEY_CCACHE)  # paths below the project are hashed as relative ones, so that clones share the cache
    # ccache does not recognise GCC behind a script, and then drops a precompiled header whose files have new dates.
    if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
      list(APPEND launcher CCACHE_COMPILERTYPE=gcc)
    endif()
    list(APPEND launcher CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_DEPEND=1 CCACHE_INODECACHE=1
         CCACHE_SLOPPINESS=pch_defines,time_macros ${PARLEY_CCACHE})
  endif()
  if(launcher AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
    set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env ${launcher})
  endif()
endblock()
