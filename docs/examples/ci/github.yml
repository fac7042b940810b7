# This workflow runs suite.yaml in shards, and merges their results. `ordeal init` writes it to .github/workflows/ordeal.yml.
# The job `merge` has the verdict, and its artifact has index.html and junit.xml.
name: ordeal
on:
  pull_request:
  workflow_dispatch:
  # A pull request fails only on what the last of these nightly results lacks.
  schedule:
    - cron: "17 2 * * *"
permissions:
  contents: read
# A test that needs containers fails without an engine, and is not skipped.
env:
  ORDEAL_CONTAINERS: required
jobs:
  shard:
    runs-on: ubuntu-26.04
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2]
    env:
      ORDEAL_JOB_INDEX: ${{ strategy.job-index }}
      ORDEAL_SHARDS: ${{ strategy.job-total }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with: { node-version: 24 }
      - run: npm ci
      - run: npx --no-install ordeal suite suite.yaml --out shards --exit-zero
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: shard-${{ matrix.shard }}-${{ github.run_attempt }}
          path: shards
  merge:
    needs: shard
    if: ${{ !cancelled() }}
    runs-on: ubuntu-26.04
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with: { node-version: 24 }
      - run: npm ci
      - uses: actions/download-artifact@v7
        with: { pattern: shard-*, path: shards }
      - uses: actions/cache/restore@v5
        with:
          path: result/result.json
          key: ordeal-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: ordeal-
      - run: npx --no-install ordeal merge shards --out result --baseline result ${GATE:+"$GATE"}
        env:
          GATE: ${{ github.event_name == 'pull_request' && '--fail-on-new' || '' }}
      # A pull request saves no baseline, or its own failure would be an old one at its next push.
      - uses: actions/cache/save@v5
        if: always() && github.event_name != 'pull_request'
        with:
          path: result/result.json
          key: ordeal-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: result-${{ github.run_attempt }}
          path: result
