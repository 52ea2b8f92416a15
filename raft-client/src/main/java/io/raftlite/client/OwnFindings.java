package io.raftlite.client;

import io.raftlite.client.Examination.Finding;
import java.util.ArrayList;
import java.util.List;

/** Finds the problems that a node reports about its own machine and tasks, whatever the rest of the cluster does. */
final class OwnFindings {
    /** A write to a disk that works takes a few milliseconds, or 100 if the machine is busy. */
    private static final long SLOW_FLUSH_MILLIS = 1_000;

    private OwnFindings() {}

    static List<Finding> of(NodeReport report) {
        NodeReport.Own own = report.own();
        String name = report.name();
        List<Finding> findings = new ArrayList<>();
        if (own.fastestFlushMillis() >= SLOW_FLUSH_MILLIS) {
            findings.add(problem(
                    "the disk of " + name + " is slow: a write takes at least " + own.fastestFlushMillis() + " ms",
                    "look at what else uses it, and measure it: raft-node bench-disk " + own.directory()));
        }
        if (!own.failingTask().isEmpty()) {
            findings.add(problem(
                    "a task that runs at the leader keeps failing at " + name + ": " + own.failingTask(),
                    "fix its cause; the log of " + name + " has where it failed"));
        }
        if (!own.failingBackup().isEmpty()) {
            findings.add(problem(
                    "the scheduled backups of " + name + " fail: " + own.failingBackup(),
                    "check the directory of --backups at " + name + ": its mount, its permissions and its free space"));
        }
        if (!report.slow().isEmpty()) {
            findings.add(Finding.of(
                    false,
                    "commands were slow at " + name + " within the last minute: " + report.slow(),
                    Advice.of("fix this cause; the metrics of the nodes show more")));
        }
        return findings;
    }

    private static Finding problem(String what, String advice) {
        return Finding.of(true, what, Advice.of(advice));
    }
}
