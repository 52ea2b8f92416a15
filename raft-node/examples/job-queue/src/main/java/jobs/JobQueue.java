package jobs;

import io.raftlite.replica.ScheduledCommand;
import io.raftlite.typed.TypedMachine;
import java.util.*;

public class JobQueue extends TypedMachine<JobQueue.Command, Optional<JobQueue.Job>, JobQueue.State> {
    sealed interface Command {}

    record Put(String text, int delayMillis) implements Command {}

    record Take(int timeoutMillis) implements Command {}

    record Ack(Job job) implements Command {}

    record Release() implements Command {} // the command of the timer

    record Published(long index) implements Command {}

    /** The receipt is the index of the command that has hidden the job, so it differs for each attempt. */
    record Job(String text, long deadline, long receipt) implements Comparable<Job> {
        public int compareTo(Job other) {
            return Comparator.comparingLong(Job::deadline)
                    .thenComparingLong(Job::receipt)
                    .compare(this, other);
        }
    }

    record State(NavigableSet<Job> hidden, NavigableSet<Job> ready, NavigableMap<Long, String> outbox) {}

    private State state = new State(new TreeSet<>(), new TreeSet<>(), new TreeMap<>());

    protected Optional<Job> apply(Command command) {
        if (command instanceof Put put) {
            return changed("put", hide(put.text(), put.delayMillis()));
        } else if (command instanceof Take take && hasReadyJob()) {
            return changed("taken", hide(state.ready().pollFirst().text(), take.timeoutMillis()));
        } else if (command instanceof Ack ack && state.hidden().remove(ack.job())) {
            return changed("done", ack.job());
        } else if (command instanceof Release && isDue()) { // an Ack may have come first
            release();
        } else if (command instanceof Published published) {
            state.outbox().remove(published.index());
        }
        return Optional.empty();
    }

    protected Optional<ScheduledCommand<Command>> nextTimer() {
        return state.hidden().stream().findFirst().map(job -> new ScheduledCommand<>(job.deadline(), new Release()));
    }

    private boolean isDue() {
        return !state.hidden().isEmpty() && state.hidden().first().deadline() <= timeMillis();
    }

    /** Handles all that is due: the commands of one batch have the same time, so many jobs may have one deadline. */
    private void release() {
        StringJoiner changes = new StringJoiner("\n");
        while (isDue()) {
            Job job = state.hidden().pollFirst();
            state.ready().add(job);
            changes.add("ready " + job.text());
        }
        state.outbox().put(index(), changes.toString());
    }

    private Job hide(String text, int millis) {
        Job job = new Job(text, timeMillis() + millis, index());
        state.hidden().add(job);
        return job;
    }

    private Optional<Job> changed(String change, Job job) {
        state.outbox().put(index(), change + " " + job.text());
        return Optional.of(job);
    }

    boolean hasReadyJob() {
        return !state.ready().isEmpty();
    }

    Optional<Map.Entry<Long, String>> oldestChange() {
        return Optional.ofNullable(state.outbox().firstEntry());
    }

    protected State state() {
        return state;
    }

    protected void restore(State restored) {
        state = restored;
    }
}
