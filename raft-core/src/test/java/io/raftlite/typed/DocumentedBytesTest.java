package io.raftlite.typed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Checks the example in the description of the format. */
class DocumentedBytesTest {
    private sealed interface Command {}

    private record Deposit(String to, long amount, String note) implements Command {}

    @Test
    void the_manual_has_the_bytes_of_its_typed_command() throws IOException {
        String page = Files.readString(Path.of("../raft-node/docs/internals/disk-format.md"));
        String block = page.substring(page.indexOf("`new Deposit(\"ann\", 100, \"\")`"))
                .split("```", 3)[1];
        ByteBuffer documented = ByteBuffer.wrap(HexFormat.of().parseHex(block.replaceAll("#.*|\\s", "")));
        Codec<Command> codec = Codec.of(Command.class);
        Deposit deposit = new Deposit("ann", 100, "");

        assertThat(codec.encode(deposit)).isEqualTo(documented);
        assertThat(codec.decode(documented)).isEqualTo(deposit);
    }
}
