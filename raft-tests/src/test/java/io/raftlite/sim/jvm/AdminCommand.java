package io.raftlite.sim.jvm;

import io.raftlite.client.ClusterAdmin;
import java.io.IOException;

/** What an operator does with the shipped client. */
public interface AdminCommand {
    void run(ClusterAdmin admin) throws IOException, InterruptedException;
}
