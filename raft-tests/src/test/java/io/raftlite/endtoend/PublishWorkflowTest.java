package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a tag runs the workflow, and {@link CentralBundleTest} stops before the upload. So this reads their text. */
class PublishWorkflowTest {
    private static final String WORKFLOW = ".github/workflows/publish.yml";

    @Test
    void a_failed_upload_can_run_again_although_the_release_exists() throws IOException {
        assertThat(uploadJob()).contains("needs: publish").doesNotContain("gh release create");
    }

    @Test
    void the_upload_runs_the_documented_command_with_the_token() throws IOException {
        assertThat(uploadJob().replace(" -B -ntp", ""))
                .contains(CentralBundleTest.documentedCommand())
                .contains("server-id: central ")
                .contains("server-username: CENTRAL_USERNAME")
                .contains("server-password: CENTRAL_PASSWORD");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CENTRAL_USERNAME", "CENTRAL_PASSWORD", "MAVEN_GPG_KEY", "MAVEN_GPG_PASSPHRASE"})
    void the_upload_gets_each_secret(String name) throws IOException {
        assertThat(uploadJob()).contains(name + ": ${{ secrets." + name + " }}");
    }

    @Test
    void one_missing_secret_does_not_skip_the_upload_in_silence() throws IOException {
        assertThat(uploadJob()).containsPattern("HAS_CENTRAL: .*\\|\\|").doesNotContainPattern("HAS_CENTRAL: .*&&");
    }

    @ParameterizedTest
    @ValueSource(strings = {WORKFLOW, "pom.xml", "raft-core/bom/pom.xml", ".mvn/maven.config"})
    void only_the_owner_makes_an_upload_public(String file) throws IOException {
        assertThat(read(file)).doesNotContain("autoPublish");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pom.xml", "raft-core/bom/pom.xml"})
    void the_profile_refuses_maven_4_which_would_upload_nothing(String pom) throws IOException {
        assertThat(read(pom)).containsPattern("<requireMavenVersion>\\s*<version>\\(,3\\.99]<");
    }

    private static String uploadJob() throws IOException {
        return Stream.of(read(WORKFLOW).split("\\n  (?=\\w+:)"))
                .filter(job -> job.contains("-Pcentral"))
                .findFirst()
                .orElseThrow();
    }

    private static String read(String file) throws IOException {
        return Files.readString(Jars.root().resolve(file));
    }
}
