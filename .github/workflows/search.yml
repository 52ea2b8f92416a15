name: search

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  search:
    runs-on: ubuntu-latest
    timeout-minutes: 360 # The most that GitHub allows. The parts before the new seeds run to their end, which takes hours.
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The search in a cluster of two releases builds the previous release.
      - uses: ./.github/actions/setup-maven
        with:
          cache: maven
      - run: .ci/search 120
