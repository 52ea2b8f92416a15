package io.raftlite.callbacks;

import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.typed.Adapter;
import io.raftlite.typed.TypedMachine;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The other kinds of state machine, with the marks of a {@link Fault}. */
final class Machines {
    private Machines() {}

    static final class Typed extends TypedMachine<Long, Long, URI> {
        private final Fault fault;
        private URI state = URI.create("a:b");

        Typed(Fault fault) {
            super(new Adapter<>(
                    URI.class,
                    String.class,
                    uri -> fault.at("Adapter", uri.toString()),
                    text -> fault.at("Adapter", URI.create(text))));
            this.fault = fault;
        }

        @Override
        protected void checkBeforeLog(Long command) {
            fault.at("TypedMachine.checkBeforeLog");
        }

        @Override
        protected Long apply(Long command) {
            return fault.at("TypedMachine.apply", command);
        }

        @Override
        protected Long query(Long query) {
            return fault.at("TypedMachine.query", query);
        }

        @Override
        protected Optional<ScheduledCommand<Long>> nextTimer() {
            return fault.at("TypedMachine.nextTimer", Optional.empty());
        }

        @Override
        protected URI state() {
            return fault.at("TypedMachine.state", state);
        }

        @Override
        protected boolean stateNeedsNoCopy() {
            return fault.at("TypedMachine.stateNeedsNoCopy", false);
        }

        @Override
        protected void restore(URI restored) {
            state = fault.at("TypedMachine.restore", restored);
        }
    }

    /** Its database is a map that outlives it. */
    static final class Durable extends Counter implements DurableStateMachine {
        private final Map<Long, byte[]> records;

        Durable(Fault fault, Map<Long, byte[]> records) {
            super(fault);
            this.records = records;
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return DurableStateMachine.super.query(query);
        }

        @Override
        public void open(Path directory) {}

        @Override
        public void records(BiConsumer<Long, byte[]> receiver) {
            records.forEach(receiver);
        }

        @Override
        public void commit(long index, byte[] record, List<Long> obsolete) {
            obsolete.forEach(records::remove);
            records.put(index, record);
        }

        @Override
        public void sync() {}

        @Override
        public View view() {
            return fault.around(View.class, new View() {
                @Override
                public ByteBuffer query(ByteBuffer query) {
                    return query;
                }

                @Override
                public byte[] digest() {
                    return new byte[1];
                }

                @Override
                public void close() {}
            });
        }

        @Override
        public void close() {}
    }
}
