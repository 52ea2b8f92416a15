package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DoctorCommandTest {
    @Test
    void doctor_asks_the_members_that_it_learns_of() {
        StringWriter out = new StringWriter();
        try (FakeNode first = new FakeNode();
                FakeNode second = new FakeNode();
                FakeNode third = new FakeNode()) {
            List<URI> members = List.of(first.url(), second.url(), third.url());
            first.status("A", "leader", 3, 9, members);
            second.status("B", "follower", 3, 9, members);
            third.status("C", "follower", 3, 9, members);

            assertThat(doctor(out, first.url())).isEqualTo(0);
            assertThat(doctor(out, FakeNode.dead(), "-o", "json")).isEqualTo(1);
        }

        assertThat(out.toString())
                .startsWith("healthy: 3 nodes examined\n{\"healthy\":false,\"findings\":[")
                .contains("give other addresses: --endpoints");
    }

    private static int doctor(StringWriter out, URI endpoint, String... options) {
        List<String> arguments = new ArrayList<>(List.of("doctor", "-e", endpoint.toString()));
        arguments.addAll(List.of(options));
        return CliRunner.run(new Terminal(
                arguments,
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                new PrintWriter(out),
                new PrintWriter(new StringWriter()),
                Map.of(),
                false,
                false,
                () -> false));
    }
}
