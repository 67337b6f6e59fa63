// What Ansible reads besides an inventory in INI form. All throw InputError.
#pragma once

#include "deploy/fleet/inventory.hpp"

namespace parley::deploy::hosts {

Inventory parse_yaml_inventory(std::string_view text, const std::string& file);

// Of the file or folder `stem`, or else of the file with a YAML extension. There may be none.
Variables read_ansible_variables(const std::filesystem::path& stem, const Warn& warn);

// The user, port and key in the text of an ansible.cfg.
Variables parse_ansible_config(std::string_view text, const std::filesystem::path& file, const Warn& warn);
// Those of the file that Ansible would find, and of its environment variables.
Variables ansible_defaults(const Warn& warn);

}  // namespace parley::deploy::hosts
