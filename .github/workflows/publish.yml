name: publish

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  publish:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # The tests compare the API with that of the last release.
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "17"
      - run: mvn -B -ntp verify
      - run: .ci/assets "${GITHUB_REF_NAME#v}"
      - run: >
          gh release create "$GITHUB_REF_NAME" target/assets/* --verify-tag --title "Raft Lite ${GITHUB_REF_NAME#v}"
          --notes "[What has changed, and how to upgrade]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/raft-node/docs/reference/upgrading.md)"
        env:
          GH_TOKEN: ${{ github.token }}
