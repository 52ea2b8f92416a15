package io.raftlite.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.junit.Values;
import io.raftlite.node.members.PeerReport;
import io.raftlite.protocol.RecordJson;
import io.raftlite.protocol.StatusResponse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** B has just started, and chooses the member whose catalog judges its copies. */
class CatalogProbeTest {
    private static final long CONFIGURATION = 10;
    private static final long LAST = 20;

    @Test
    void an_old_founder_that_has_continued_by_itself_is_not_believed_however_long_its_log_is() {
        assertThat(choose(member("A", 1, LAST - 1))).isEmpty();
        assertThat(choose(member("A", 1, LAST + 9), member("C", CONFIGURATION, LAST)))
                .contains("C");
    }

    @Test
    void a_member_that_replays_its_log_is_not_believed_before_the_present_members() {
        assertThat(choose(member("A", CONFIGURATION, CONFIGURATION - 1))).isEmpty();
    }

    @Test
    void a_member_with_the_same_or_later_members_is_believed_although_it_lacks_entries() {
        assertThat(choose(member("A", CONFIGURATION, LAST - 1))).contains("A");
        assertThat(choose(member("A", CONFIGURATION + 1, LAST - 1))).contains("A");
    }

    private static PeerReport member(String id, long configurationIndex, long appliedIndex) {
        JsonObject status = new JsonObject();
        status.addProperty("configurationIndex", configurationIndex);
        status.addProperty("appliedIndex", appliedIndex);
        return new PeerReport(id, true, RecordJson.read(StatusResponse.class, status), 0);
    }

    private static Optional<String> choose(PeerReport... members) {
        NodeId self = NodeId.of("B");
        Status own = Values.of(
                Status.class,
                self,
                Status.RoleName.FOLLOWER,
                1,
                NodeId.NONE,
                NodeId.NONE,
                0,
                0,
                LAST,
                LAST,
                Configuration.ofMembers(List.of(Member.of(self, "http://b:1", Member.Kind.VOTER))),
                CONFIGURATION,
                EntryId.ZERO,
                1,
                NodeId.NONE,
                false,
                0,
                List.of(),
                false,
                0);
        return CatalogProbe.choose(List.of(members), own).map(PeerReport::member);
    }
}
