# Copy to .github/workflows/ of a project that has ordeal in its package.json, and a suite.yaml.
name: ordeal
on:
  workflow_dispatch:
  schedule:
    - cron: "17 2 * * *"
permissions:
  contents: read
jobs:
  shard:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    env:
      ORDEAL_JOB_INDEX: ${{ strategy.job-index }}
      ORDEAL_SHARDS: ${{ strategy.job-total }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with: { node-version: 24 }
      - run: npm ci
      - run: npx ordeal suite suite.yaml --out shards --exit-zero
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: shard-${{ matrix.shard }}-${{ github.run_attempt }}
          path: shards
  merge:
    needs: shard
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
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
      - run: npx ordeal merge shards --out result --baseline result
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: result/result.json
          key: ordeal-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: result-${{ github.run_attempt }}
          path: result
