#include "modules/plugin.hpp"

#include <dlfcn.h>

#include "modules/installation.hpp"
#include "support/error.hpp"

namespace parley::modules {

const Plugin& load_plugin(const char* name) {
  void* handle = dlopen(built_in_module(std::string("plugin_") + name).c_str(), RTLD_NOW | RTLD_LOCAL);
  void* table = handle == nullptr ? nullptr : dlsym(handle, "parley_plugin");
  if (table == nullptr)  // NOLINTNEXTLINE(concurrency-mt-unsafe): glibc keeps the message per thread
    throw EnvironmentError("cannot load a part of Parley: " + std::string(dlerror()));
  return *reinterpret_cast<const Plugin* (*)()>(table)();
}

}  // namespace parley::modules
