# Runs `npm test` and `npm start` as a new user would: without root, and with the vendors' images.
name: test
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
permissions:
  contents: read
env:
  # A missing engine or image fails the job, and no server is built in place of the vendor's.
  ORDEAL_CONTAINERS: required
  ORDEAL_GET_IMAGES: pull
jobs:
  npm:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
        script: [test, start]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v6
        with: { node-version: 24 }
      - run: npm ci
      - run: npm ${{ matrix.script }}
      - uses: actions/upload-artifact@v6
        if: always() && matrix.script == 'start'
        with:
          name: runs-${{ matrix.runner }}-${{ github.run_attempt }}
          path: runs/start
