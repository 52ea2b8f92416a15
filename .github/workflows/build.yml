name: build

on: [push, pull_request]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The tests of upgrades build the previous release.
      - uses: ./.github/actions/setup-maven
        with:
          cache: maven
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache: false # There is no go.mod to derive a key from.
      - run: .ci/run
      - run: docker build --file raft-node/deploy/Dockerfile raft-node/target
