package io.raftlite.node.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import java.net.URI;
import org.junit.jupiter.api.Test;

class MemberAdviceTest {
    private static MemberAdvice at(String path) {
        return new MemberAdvice(NodeId.of("D"), URI.create("http://d:1" + path));
    }

    @Test
    void a_member_of_a_group_advises_nothing_that_touches_other_groups() {
        MemberAdvice advice = at("/groups/orders");

        assertThat(advice.afterRemoval())
                .endsWith("raft-client --group orders members add D --url http://d:1/groups/orders")
                .doesNotContain("stop");
        assertThat(advice.repair()).isEqualTo("raft-client members repair D");
    }

    @Test
    void a_member_of_the_catalog_is_added_to_it() {
        MemberAdvice advice = at("/groups/_catalog");

        assertThat(advice.afterRemoval()).contains("stop it", "raft-client --group _catalog members add D");
    }

    @Test
    void a_node_without_groups_names_none() {
        assertThat(at("").afterRemoval())
                .endsWith("stop it, or add it again: raft-client members add D --url http://d:1");
    }

    @Test
    void ids_and_addresses_are_quoted_for_the_shell() {
        MemberAdvice advice = new MemberAdvice(NodeId.of("a;b"), URI.create("http://[::1]:1"));

        assertThat(advice.afterRemoval()).endsWith("members add 'a;b' --url 'http://[::1]:1'");
        assertThat(advice.repair()).endsWith("members repair 'a;b'");
    }
}
