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

  # A job of its own can be run again alone: the other one would fail, because the release exists.
  central:
    needs: publish
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: read
    env:
      # With only some of the secrets, the upload fails, and is not skipped.
      HAS_CENTRAL: ${{ secrets.CENTRAL_USERNAME != '' || secrets.CENTRAL_PASSWORD != '' || secrets.MAVEN_GPG_KEY != '' }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "17"
          server-id: central # Writes a settings.xml that reads these two variables.
          server-username: CENTRAL_USERNAME
          server-password: CENTRAL_PASSWORD
      - name: Upload to Maven Central
        if: env.HAS_CENTRAL == 'true'
        run: >
          mvn -B -ntp -T1 -Pcentral -Dmaven.test.skip clean deploy
          -Dcentral.url="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" -Dcentral.developer="$CENTRAL_DEVELOPER"
        env:
          CENTRAL_DEVELOPER: ${{ vars.CENTRAL_DEVELOPER }}
          CENTRAL_USERNAME: ${{ secrets.CENTRAL_USERNAME }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}
          MAVEN_GPG_KEY: ${{ secrets.MAVEN_GPG_KEY }}
          MAVEN_GPG_PASSPHRASE: ${{ secrets.MAVEN_GPG_PASSPHRASE }}
