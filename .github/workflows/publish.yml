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
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The tests compare the API with that of the last release.
          persist-credentials: false
      - uses: ./.github/actions/setup-maven
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - run: mvn -B -ntp verify
      - run: .ci/assets "${GITHUB_REF_NAME#v}"
      - run: |
          version=${GITHUB_REF_NAME#v}
          registry=ghcr.io/${GITHUB_REPOSITORY,,}
          gh release create "$GITHUB_REF_NAME" target/assets/* --verify-tag --title "Raft Lite $version" --notes "
          [What has changed, and how to upgrade]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/raft-node/docs/reference/upgrading.md)

          The image is \`$registry:$version\`. For a trial on Kubernetes: \`helm install raft-lite oci://$registry/charts/raft-lite --version $version --set insecure=true\`"
        env:
          GH_TOKEN: ${{ github.token }}

  # A job of its own can be run again alone: the first one would fail, because the release exists.
  containers:
    needs: publish
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - uses: azure/setup-helm@v5
      - name: Publish the image and the chart
        run: |
          version=${GITHUB_REF_NAME#v}
          registry=ghcr.io/${GITHUB_REPOSITORY,,}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          # The image has the archive of the release, not that of a second build.
          gh release download "$GITHUB_REF_NAME" --pattern "raft-lite-$version.tar.gz" --dir target/image
          docker buildx build --platform linux/amd64,linux/arm64 --build-arg "VERSION=$version" --tag "$registry:$version" \
              --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
              --file raft-node/deploy/Dockerfile --push target/image
          .ci/chart "$registry" "$version"
          helm push "target/raft-lite-$version.tgz" "oci://$registry/charts"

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
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup-maven
        with:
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
