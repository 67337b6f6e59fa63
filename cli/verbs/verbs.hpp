// The verbs that test nothing: doctor, keygen, list, new and report, each in a file such as verb_doctor.cpp. Each
// prints, and returns its exit status; each throws InputError and EnvironmentError.
#pragma once

#include "verbs/command/command.hpp"

namespace parley::cli {

struct ListCommand {
  bool kinds = false;
  bool kernels = false;
};

int run_doctor(const Command& command);
int run_keygen(const Command& command);
int run_list(const Command& command, const std::atomic<bool>& stop);
int run_new(const Command& command);
int run_report(const Command& command, const std::atomic<bool>& stop);

// `new --language`.
int write_node_starter(const Command& command, const std::string& language);

}  // namespace parley::cli
