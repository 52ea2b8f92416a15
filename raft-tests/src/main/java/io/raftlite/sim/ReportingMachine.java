package io.raftlite.sim;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.wrapper.ForwardingMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reports each violation within a state machine before its replica catches the exception. A replica only logs a failed snapshot, and only
 * refuses a request whose query or validation throws. Even a halt may go unseen, if the process crashes first.
 */
final class ReportingMachine extends ForwardingMachine {
    private final StateMachine machine;
    private final Consumer<SimulationException> violations;

    ReportingMachine(StateMachine machine, Consumer<SimulationException> violations) {
        super(machine);
        this.machine = machine;
        this.violations = violations;
    }

    @Override
    public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
        return call(() -> machine.apply(entry, command));
    }

    @Override
    public void migrate(ApplyContext entry) {
        run(() -> machine.migrate(entry));
    }

    @Override
    public ByteBuffer query(long timeMillis, ByteBuffer query) {
        return call(() -> machine.query(timeMillis, query));
    }

    @Override
    public Optional<ScheduledCommand<ByteBuffer>> scheduledCommand(ApplyContext last) {
        return call(() -> machine.scheduledCommand(last));
    }

    @Override
    public void validate(ByteBuffer command) {
        run(() -> machine.validate(command));
    }

    @Override
    public void validateSubmittedBytes(ByteBuffer command) {
        run(() -> machine.validateSubmittedBytes(command));
    }

    @Override
    public Optional<String> describeForLog(ByteBuffer command) {
        return call(() -> machine.describeForLog(command));
    }

    @Override
    public ByteBuffer identity(ApplyContext entry, ByteBuffer command) {
        return call(() -> machine.identity(entry, command));
    }

    @Override
    public int versionNeededBy(ByteBuffer command) {
        return call(() -> machine.versionNeededBy(command));
    }

    @Override
    public Snapshot snapshot() {
        return call(() -> machine.snapshot());
    }

    @Override
    public void restore(ApplyContext last, InputStream snapshot) throws IOException {
        try {
            machine.restore(last, snapshot);
        } catch (SimulationException violation) {
            violations.accept(violation);
            throw violation;
        }
    }

    private void run(Runnable method) {
        var _ = call(() -> {
            method.run();
            return true;
        });
    }

    private <T> T call(Supplier<T> method) {
        try {
            return method.get();
        } catch (SimulationException violation) {
            violations.accept(violation);
            throw violation;
        }
    }
}
