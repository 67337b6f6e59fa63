// This folder draws results as self-contained pages: page.hpp assembles that of a folder of results, with charts from
// plot.hpp and run_charts.hpp. This header has the page of a campaign: its findings by cause, and whether it still
// reaches anything new.
#pragma once

#include "cli/report/page.hpp"
#include "support/counted.hpp"
#include "verbs/driver/journal.hpp"

namespace parley::cli {

// `result` is as --json writes it. Until there is one, the page shows what the journal knows.
std::string campaign_page(const driver::Journal& journal, const nlohmann::json& result = {});

// One sentence, without a capital or a full stop.
std::string growth_text(const driver::Journal& journal);

// For `report`: the campaigns of a folder, and the findings that are no traces. Throws InputError.
void add_campaigns(const std::filesystem::path& folder, Page& page);

std::vector<std::filesystem::path> journals_in(const std::filesystem::path& folder);

// Clears the output folder of what campaigns have left, but for the command's own inputs. If that has findings, a run

// Such as "45 s", "12 min" and "7.5 h".
std::string rough_duration(double seconds);

}  // namespace parley::cli
