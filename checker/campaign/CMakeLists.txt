file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
parley_library(parley_campaign SOURCES ${sources} DEPS parley_faults parley_world Threads::Threads)
