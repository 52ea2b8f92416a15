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
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      - run: .ci/run
      - run: docker build --file raft-node/deploy/Dockerfile raft-node/target
