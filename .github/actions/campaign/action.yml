name: Parley campaign
description: Runs `parley attack`, fails unless it holds, and keeps its findings as an artifact.
inputs:
  archive:
    description: The path or the URL of Parley's archive.
    required: true
  arguments:
    description: What follows `parley attack`, without --out and --junit. Quotes group words, and nothing is expanded.
    required: true
  name:
    description: The name of the artifact.
    default: parley-findings
runs:
  using: composite
  steps:
    - shell: bash
      env:
        ARCHIVE: ${{ inputs.archive }}
        ARGUMENTS: ${{ inputs.arguments }}
        FINDINGS: ${{ runner.temp }}/${{ inputs.name }}
      run: '"$GITHUB_ACTION_PATH/run.sh"'
    - uses: actions/upload-artifact@v4
      if: ${{ always() }} # a cancelled campaign has saved its findings too
      with:
        name: ${{ inputs.name }}
        path: ${{ runner.temp }}/${{ inputs.name }}
