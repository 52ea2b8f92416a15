package io.raftlite.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class GroupOpenerTest {
    @Test
    void a_group_that_gets_no_thread_fails_to_open_and_can_be_tried_again() {
        GroupOpener opener = new GroupOpener(
                task -> {
                    throw new OutOfMemoryError("unable to create native thread");
                },
                (group, failure) -> {});

        assertThatThrownBy(() -> opener.open("orders", () -> {})).isInstanceOf(IOException.class);

        assertThat(opener.busy()).isEmpty();
        assertThat(opener.ended()).isCompleted();
    }
}
