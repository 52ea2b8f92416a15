package io.raftlite;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Handshake.Verdict;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandshakeTest {
    private static final long RECEIVER = 3;
    private static final long SENDER = 5;

    /** Odd log ids are original, even ones derived. The receiver's configuration has the index 10. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # receiver: binds the sender to, log id; sender: binds the receiver to, log id, configuration index
            two empty servers                                   | 0 | 0  | 0 | 0  | 0  | ADMITTED
            a leader calls a server that joins                  | 0 | 0  | 0 | 11 | 20 | ADMITTED
            members of one log                                  | 5 | 11 | 3 | 11 | 10 | ADMITTED
            a stream from before the first entry                | 5 | 11 | 0 | 0  | 0  | ADMITTED
            a leader that joined while the receiver was away    | 0 | 11 | 0 | 11 | 20 | ADMITTED
            a leader that was added again with a new disk       | 4 | 11 | 0 | 11 | 20 | ADMITTED
            the same, of release 1.1                            | 4 | 11 | 3 | 0  | 20 | ADMITTED
            a member whose id was derived again after 1.1       | 0 | 11 | 3 | 12 | 20 | ADMITTED
            the disk of a member from before its replacement    | 4 | 11 | 3 | 11 | 9  | SENDER_WIPED
            a wiped member                                      | 4 | 11 | 0 | 0  | 0  | SENDER_WIPED
            a new cluster of release 1.1 with a higher index    | 4 | 11 | 0 | 0  | 20 | SENDER_WIPED
            a new cluster, and the receiver knows no commit     | 4 | 0  | 0 | 13 | 20 | SENDER_WIPED
            the receiver was wiped                              | 0 | 0  | 2 | 11 | 10 | RECEIVER_WIPED
            a new cluster with a higher index                   | 4 | 11 | 0 | 13 | 20 | OTHER_LOG
            the same, and the old log is from release 1.1       | 4 | 12 | 0 | 13 | 20 | OTHER_LOG
            a new member of a new cluster                       | 0 | 11 | 0 | 13 | 20 | OTHER_LOG
            the old log calls the new cluster                   | 0 | 13 | 2 | 11 | 20 | OTHER_LOG
            a disk that was bound while empty founded a cluster | 5 | 11 | 0 | 13 | 2  | OTHER_LOG
            a founder that never started before                 | 0 | 11 | 0 | 0  | 0  | PRE_VOTES_ONLY
            an unknown leader of release 1.1                    | 0 | 11 | 0 | 0  | 20 | PRE_VOTES_ONLY
            """)
    void a_sender_is_admitted_only_with_the_same_log_and_its_own_disk(
            String story, long bindsSender, long ownLog, long bindsReceiver, long itsLog, long index, Verdict verdict) {
        Handshake own = new Handshake(RECEIVER, bindsSender, ownLog, 10);

        assertThat(own.judge(new Handshake(SENDER, bindsReceiver, itsLog, index), 1))
                .as(story)
                .isEqualTo(verdict);
    }
}
