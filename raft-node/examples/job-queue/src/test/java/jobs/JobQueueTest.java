package jobs;

import io.raftlite.sim.ClusterSimulation;
import io.raftlite.sim.CommandResult;
import io.raftlite.sim.Lots;
import io.raftlite.sim.StateMachineContract;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobQueueTest {

    private final JobQueue codecs = new JobQueue();

    private ByteBuffer command(Lots random, List<CommandResult> earlier) {
        List<JobQueue.Command> choices = new ArrayList<>();
        choices.add(new JobQueue.Put("job " + random.between(1, 9), (int) random.between(0, 5_000)));
        choices.add(new JobQueue.Take((int) random.between(1, 5_000)));
        earlier.stream()
                .flatMap(one -> codecs.results().decode(one.result()).stream())
                .findFirst()
                .ifPresent(job -> choices.add(new JobQueue.Ack(job)));
        return codecs.commands().encode(random.oneOf(choices));
    }

    private boolean hidesNoDueJob(JobQueue queue, long nowMillis) {
        return queue.state().hidden().stream().allMatch(job -> job.deadline() > nowMillis);
    }

    @Test
    void the_queue_is_a_sound_state_machine() {
        StateMachineContract.of(JobQueue::new)
                .commandsFromResults(this::command)
                .timedInvariant("no due job is hidden", JobQueue.class, this::hidesNoDueJob)
                .seeds(1, 30)
                .check();
    }

    @Test
    void the_queue_works_in_a_cluster_under_faults() {
        ClusterSimulation.of(JobQueue::new)
                .commandsFromResults(this::command)
                .seeds(1, 3)
                .run();
    }
}
