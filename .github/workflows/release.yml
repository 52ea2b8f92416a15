name: release checks

on:
  schedule:
    - cron: "47 1 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The tests of upgrades build the previous release.
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - name: Install the generators of clients
        run: |
          pip install openapi-python-client openapi-generator-cli
          npm install --global openapi-typescript openapi-fetch typescript@5
      - uses: azure/setup-helm@v5
      - run: sudo apt-get update && sudo apt-get install --yes rclone
      - run: .ci/release
