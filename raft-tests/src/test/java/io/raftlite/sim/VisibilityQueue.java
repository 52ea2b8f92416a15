package io.raftlite.sim;

import io.raftlite.replica.ScheduledCommand;
import io.raftlite.typed.TypedMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A queue that hides a received job until it is acknowledged or its timeout has passed, with one of several bugs. */
public class VisibilityQueue extends TypedMachine<VisibilityQueue.Command, Long, List<VisibilityQueue.Job>> {
    enum Bug {
        NONE,
        NEVER_SCHEDULED,
        SCHEDULED_LATE,
        SCHEDULED_EARLY,
        NOT_REMOVED,
        LOST_IN_RESTORE,
        EXPIRES_EARLY,
        EXPIRES_UNCHECKED,
        TIMER_CHANGES_STATE,
        TIMER_THROWS
    }

    /** A command. As a query, each returns the longest remaining timeout. */
    public sealed interface Command {}

    /** Adds a job. */
    public record Add() implements Command {}

    /** Returns a receipt, or 0 if no job is visible. */
    public record Receive(long timeoutMillis) implements Command {}

    /** Returns {@link #ACKNOWLEDGED} if the receipt is valid. */
    record Acknowledge(long receipt) implements Command {}

    record Expire() implements Command {}

    /** A job, which is hidden if it has a receipt. */
    public record Job(long receipt, long deadlineMillis) {}

    static final long ACKNOWLEDGED = -1;
    private static final int CAPACITY = 8;
    private static final VisibilityQueue CODECS = new VisibilityQueue(Bug.NONE);

    final Bug bug;
    List<Job> jobs = new ArrayList<>();
    boolean hasLostTimer;

    VisibilityQueue(Bug bug) {
        this.bug = bug;
    }

    static ByteBuffer command(Lots random, List<CommandResult> earlier) {
        List<Long> receipts = earlier.stream()
                .map(VisibilityQueue::result)
                .filter(result -> result > 0)
                .toList();
        return CODECS.commands()
                .encode(random.oneOf(List.of(
                        new Add(),
                        new Receive(random.oneOf(List.of(300_000L, 3 * 86_400_000L))),
                        new Acknowledge(receipts.isEmpty() ? -1 : random.oneOf(receipts)))));
    }

    static long result(CommandResult earlier) {
        return CODECS.results().decode(earlier.result());
    }

    boolean keepsTimeouts(long nowMillis) {
        return jobs.stream().allMatch(job -> (job.receipt > 0) == (nowMillis < job.deadlineMillis));
    }

    @Override
    protected Long apply(Command command) {
        if (command instanceof Add && jobs.size() < CAPACITY) {
            jobs.add(new Job(0, 0));
        } else if (command instanceof Acknowledge done) {
            return jobs.removeIf(job -> job.receipt == done.receipt) ? ACKNOWLEDGED : 0;
        } else if (command instanceof Receive receive) {
            Optional<Job> visible =
                    jobs.stream().filter(job -> job.receipt == 0).findFirst();
            visible.ifPresent(
                    job -> jobs.set(jobs.indexOf(job), new Job(index(), timeMillis() + receive.timeoutMillis)));
            return visible.isPresent() ? index() : 0;
        } else if (command instanceof Expire && bug != Bug.NOT_REMOVED) {
            long until = timeMillis() + (bug == Bug.EXPIRES_EARLY ? 60_000 : 0);
            long limit = bug == Bug.EXPIRES_UNCHECKED ? nextDeadline().orElse(0L) : until;
            jobs.replaceAll(job -> job.deadlineMillis <= limit ? new Job(0, job.deadlineMillis) : job);
        }
        return 0L;
    }

    @Override
    protected Long query(long nowMillis, Command any) {
        return remainingMillis(jobs, nowMillis);
    }

    static long remainingMillis(List<Job> jobs, long nowMillis) {
        return jobs.stream().mapToLong(Job::deadlineMillis).max().orElse(0) - nowMillis;
    }

    Optional<Long> nextDeadline() {
        return jobs.stream()
                .filter(job -> job.receipt > 0)
                .map(Job::deadlineMillis)
                .min(Long::compare);
    }

    @Override
    protected Optional<ScheduledCommand<Command>> nextTimer() {
        if (bug == Bug.TIMER_CHANGES_STATE) {
            jobs.sort(Comparator.comparingLong(Job::deadlineMillis));
        }
        long error = switch (bug) {
            case SCHEDULED_LATE -> 1;
            case SCHEDULED_EARLY -> -60_000;
            case TIMER_THROWS -> throw new IllegalStateException("no deadline");
            default -> 0;
        };
        return nextDeadline()
                .filter(deadline -> bug != Bug.NEVER_SCHEDULED && !hasLostTimer)
                .map(deadline -> new ScheduledCommand<>(deadline + error, new Expire()));
    }

    @Override
    protected List<Job> state() {
        return List.copyOf(jobs);
    }

    @Override
    protected void restore(List<Job> state) {
        jobs = state;
        hasLostTimer = bug == Bug.LOST_IN_RESTORE;
    }
}
