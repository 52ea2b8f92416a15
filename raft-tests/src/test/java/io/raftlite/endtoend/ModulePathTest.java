package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs an application as a named module, with the declaration and the module path of the manual. */
@Tag("jvm")
class ModulePathTest {
    private static final String PROGRAM = """
        package com.example.bank;

        import io.raftlite.client.RaftClient;
        import io.raftlite.node.*;
        import io.raftlite.typed.TypedMachine;
        import io.undertow.server.handlers.PathHandler;
        import java.net.URI;
        import java.util.Map;

        public class Bank extends TypedMachine<Bank.Deposit, Long, Long> {
            record Deposit(long amount) {}
            private long balance;

            protected Long apply(Deposit deposit) { return balance += deposit.amount(); }
            protected Long state() { return balance; }
            protected void restore(Long state) { balance = state; }

            public static void main(String[] args) throws Exception {
                URI url = URI.create(args[0]);
                Bank bank = new Bank();
                try (RaftNode node = RaftNode.start(NodeConfig.builder("bank", "A", Map.of("A", url)).build(), bank,
                        (self, api) -> new PathHandler(api).addPrefixPath("/bank", exchange -> exchange.dispatch(() ->
                                exchange.getResponseSender().send(exchange.getIoThread().getNumber() + " balance "
                                        + self.submit(bank, new Deposit(5)).join()))))) {
                    node.ready().join();
                    for (String path : new String[] {"/bank", "/metrics"}) {
                        url.resolve(path).toURL().openStream().transferTo(System.out);
                    }
                    try (RaftClient client = RaftClient.connect(args)) { System.out.println("leader " + client.admin().status().leader().isPresent()); }
                }
            }
        }
        """;

    @TempDir
    Path directory;

    @Test
    @Tag("packaging")
    void a_module_serves_routes_of_its_own() throws Exception {
        String output = run(without("client", declaration()), without("RaftClient", PROGRAM));

        assertThat(output).contains("balance 5", "jvm_memory");
    }

    @Test
    void a_module_has_a_node_and_a_client() throws Exception {
        assertThat(run(declaration(), PROGRAM)).contains("balance 5", "leader true");
    }

    @Test
    @Tag("packaging")
    void public_records_need_only_an_exported_package() throws Exception {
        assertThat(declaration()).contains("opens ");

        assertThat(run(declaration().replace("opens ", "exports "), PROGRAM.replace("record ", "public record ")))
                .contains("balance 5");
    }

    private static String declaration() throws Exception {
        return Readme.read("raft-node/docs/reference/platforms.md")
                .section("The module path")
                .blocks("java")
                .get(0);
    }

    private static String without(String word, String lines) {
        return lines.replaceAll(".*" + word + ".*\n", "");
    }

    private String run(String declaration, String source) throws Exception {
        List<Path> modules = new ArrayList<>(JavaPrograms.jars(Pattern.compile("; +// (.*)")
                .matcher(declaration)
                .results()
                .flatMap(comment -> Stream.of(comment.group(1).split(", ", -1)))
                .toArray(String[]::new)));
        List<Path> others = JavaPrograms.jars().stream()
                .filter(jar -> !modules.contains(jar))
                .toList();
        Path classes = directory.resolve("classes");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-p",
                                JavaPrograms.path(modules),
                                "-cp",
                                JavaPrograms.path(others),
                                "-d",
                                classes.toString(),
                                Files.writeString(directory.resolve("module-info.java"), declaration)
                                        .toString(),
                                Files.writeString(directory.resolve("Bank.java"), source)
                                        .toString()))
                .isZero();
        modules.add(classes);
        try (RunningProcess bank = RunningProcess.start(
                directory,
                List.of(
                        Jars.java(),
                        "-XX:TieredStopAtLevel=1",
                        "-p",
                        JavaPrograms.path(modules),
                        "-cp",
                        JavaPrograms.path(others),
                        "-m",
                        "com.example.bank/com.example.bank.Bank",
                        "http://localhost:" + FreePorts.next()))) {
            assertThat(bank.awaitExit(RunningProcess.LIMIT)).as(bank::text).isZero();
            return bank.text();
        }
    }
}
