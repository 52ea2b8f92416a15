name: Set up Java and Maven
description: Puts the JDK and the Maven that pom.xml requires on the PATH. The Maven of GitHub's runners is too old, and setup-java installs none.

# These go to setup-java, and have its defaults.
inputs:
  cache:
    description: With "maven", the dependencies are kept between runs. A job that publishes must not trust that cache.
    default: ""
  server-id:
    description: The server in settings.xml.
    default: github
  server-username:
    description: The name of the environment variable with the user of that server.
    default: GITHUB_ACTOR
  server-password:
    description: The name of the environment variable with the password of that server.
    default: GITHUB_TOKEN

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: "25"
        cache: ${{ inputs.cache }}
        server-id: ${{ inputs.server-id }}
        server-username-env-var: ${{ inputs.server-username }}
        server-password-env-var: ${{ inputs.server-password }}
    - name: Install Maven
      shell: bash
      env:
        MAVEN_VERSION: "3.10.3"
        # Maven Central has the checksum at the address of the archive, followed by .sha512.
        MAVEN_SHA512: 7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff
      run: |
        cd "$RUNNER_TEMP"
        archive=apache-maven-$MAVEN_VERSION-bin.tar.gz
        curl --fail --silent --show-error --location --retry 5 --max-time 120 --output "$archive" \
            "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$MAVEN_VERSION/$archive"
        sha512sum --check <<<"$MAVEN_SHA512  $archive"
        tar -xzf "$archive"
        home=$PWD/apache-maven-$MAVEN_VERSION
        echo "$home/bin" >>"$GITHUB_PATH"
        # mvn itself ignores these variables, but other programs find Maven by them.
        printf '%s\n' "MAVEN_HOME=$home" "M2_HOME=$home" >>"$GITHUB_ENV"
        "$home/bin/mvn" --batch-mode --version
