# This workflow looks for bugs every night. `ordeal init` writes it to .github/workflows/ordeal-explore.yml.
# The analysis is index.html in its artifact.
name: ordeal-explore
on:
  workflow_dispatch:
  schedule:
    - cron: "47 2 * * *"
permissions:
  contents: read
jobs:
  explore:
    runs-on: ubuntu-26.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with: { node-version: 24 }
      - run: npm ci
      - run: npx --no-install ordeal suite explore.yaml --out analysis
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: analysis-${{ github.run_attempt }}
          path: analysis
