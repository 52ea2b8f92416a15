package io.raftlite.endtoend;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the guide's pages about operation, for plain nodes and for groups. */
@Tag("manual")
class MaintenanceGuideTest {
    private static final String WRITE_TO_A_GROUP = """
        raft-client health --wait --all
        raft-client groups create orders
        raft-client --group orders set greeting hello
        """;
    private static final String READ = "raft-client get greeting # prints hello";
    private static final String READ_THE_GROUP = "raft-client --group orders get greeting # prints hello";

    @TempDir
    Path directory;

    private GuideTerminals terminals;

    @BeforeEach
    void open() throws Exception {
        terminals = new GuideTerminals(directory);
    }

    @AfterEach
    void close() {
        terminals.close();
    }

    @Test
    @Tag("smoke")
    void a_cluster_is_started_restarted_changed_and_restored() throws Exception {
        terminals.follow("guide/start.md", "guide/routine.md");

        terminals.type(READ);
        terminals.type("raft-client doctor");
    }

    @Test
    void a_cluster_is_secured() throws Exception {
        terminals.useTls();

        terminals.follow("guide/secure.md");

        terminals.export("RAFT_TLS_CA=certs/ca.pem RAFT_TOKEN_FILE=ops.token");
        terminals.awaitVoters(4);
    }

    @Test
    void a_cluster_survives_each_emergency() throws Exception {
        terminals.follow("guide/start.md");
        terminals.type("raft-client backup monday"); // with the one key that routine.md shows
        terminals.follow("guide/store.md");

        terminals.follow("guide/emergencies.md");

        terminals.type(READ);
        terminals.type("raft-client doctor");
        terminals.follow("reference/recovery.md");
    }

    @Test
    void routine_work_is_the_same_with_groups() throws Exception {
        terminals.startWithGroups();
        terminals.type(WRITE_TO_A_GROUP);

        terminals.follow("guide/routine.md");

        terminals.type(READ_THE_GROUP);
        terminals.type("raft-client doctor");
    }

    @Test
    void emergencies_are_the_same_with_groups() throws Exception {
        terminals.startWithGroups();
        terminals.type(WRITE_TO_A_GROUP + "raft-client backup monday");

        terminals.follow("guide/emergencies.md");

        terminals.type(READ_THE_GROUP);
    }
}
