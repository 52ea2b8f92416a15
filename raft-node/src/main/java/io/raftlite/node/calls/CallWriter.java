package io.raftlite.node.calls;

import io.raftlite.ConfigurationChange;
import io.raftlite.RaftException;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import okio.Buffer;
import okio.ByteString;
import org.jspecify.annotations.Nullable;

/** Writes calls and their results in the format that {@link CallReader} describes. */
public final class CallWriter {
    private CallWriter() {}

    public static ByteBuffer calls(List<Call> calls) {
        return frames(calls, CallWriter::call);
    }

    /** Writes the results of calls; each future must be done. */
    public static ByteBuffer results(List<CompletableFuture<Applied>> results) {
        return frames(results, CallWriter::future);
    }

    private static <T> ByteBuffer frames(List<T> items, BiConsumer<Buffer, T> write) {
        Buffer all = new Buffer().writeByte(CallReader.FORMAT);
        Buffer frame = new Buffer();
        for (T item : items) {
            write.accept(frame, item);
            all.writeInt((int) frame.size()).write(frame, frame.size());
        }
        return ByteBuffer.wrap(all.readByteArray());
    }

    private static void call(Buffer out, Call call) {
        switch (call) {
            case Call.Submit submit -> {
                origin(out, submit);
                out.write(ByteString.of(submit.command().duplicate()));
            }
            case Call.Register register -> out.writeByte(CallReader.REGISTER).writeLong(register.owner());
            case Call.Change members -> {
                ConfigurationChange change = members.change();
                out.writeByte(CallReader.CHANGE)
                        .writeLong(change.expectedIndex())
                        .writeByte(change.force() ? 1 : 0);
                change.steps().forEach(step -> step(out, step));
            }
            case Call.Transfer transfer ->
                out.writeByte(CallReader.TRANSFER).writeUtf8(transfer.target().value());
            case Call.Raise raise -> out.writeByte(CallReader.RAISE).writeInt(raise.version());
            case Call.Jump jump ->
                out.writeByte(CallReader.JUMP).writeLong(jump.index()).writeLong(jump.timeMillis());
            default -> throw new IllegalArgumentException("no other node executes " + call);
        }
    }

    private static void origin(Buffer out, Call.Submit submit) {
        if (submit.origin() instanceof Origin.InSession inSession) {
            out.writeByte(CallReader.IN_SESSION);
            out.writeLong(inSession.session()).writeLong(inSession.sequence()).writeLong(inSession.seen());
        } else if (!(submit.origin() instanceof Origin.Keyed keyed)) {
            out.writeByte(CallReader.ANONYMOUS);
        } else if (submit.isOwned()) {
            text(out.writeByte(CallReader.OWNED_KEY).writeLong(submit.owner()), keyed.key());
        } else {
            text(out.writeByte(CallReader.KEYED), keyed.key());
        }
    }

    private static void step(Buffer out, ConfigurationChange.Step step) {
        String address = "";
        switch (step) {
            case ConfigurationChange.Add add -> {
                out.writeByte(add.voter() ? CallReader.ADD_VOTER : CallReader.ADD_LEARNER);
                address = add.address();
            }
            case ConfigurationChange.Move move -> {
                out.writeByte(CallReader.MOVE);
                address = move.address();
            }
            case ConfigurationChange.Remove _ -> out.writeByte(CallReader.REMOVE);
            case ConfigurationChange.Promote _ -> out.writeByte(CallReader.PROMOTE);
            case ConfigurationChange.Demote _ -> out.writeByte(CallReader.DEMOTE);
        }
        text(out, step.id().value());
        text(out, address);
    }

    private static void text(Buffer out, String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        if (utf8.length > CallReader.MAX_TEXT_BYTES) {
            throw new IllegalArgumentException(
                    "a text has " + utf8.length + " bytes, at most " + CallReader.MAX_TEXT_BYTES + " are allowed");
        }
        out.writeShort(utf8.length).write(utf8);
    }

    private static void future(Buffer out, CompletableFuture<Applied> future) {
        @Nullable Throwable failure = future.handle((applied, reason) -> reason).join();
        if (failure != null) {
            failure(out, Calls.reason(failure));
            return;
        }
        Applied applied = future.join();
        out.writeByte(applied.replayed() ? CallReader.REPLAYED : CallReader.DONE);
        out.writeLong(applied.index()).writeLong(applied.term());
        out.write(ByteString.of(applied.result().duplicate()));
    }

    private static void failure(Buffer out, RaftException failure) {
        String message = String.valueOf(failure.getMessage());
        switch (failure) {
            case RaftException.NotLeader other ->
                out.writeByte(CallReader.NOT_LEADER).writeUtf8(other.leader().value());
            case RaftException.Overloaded _ ->
                out.writeByte(CallReader.OVERLOADED).writeUtf8(message);
            case RaftException.Rejected rejected -> {
                String mark = rejected.isBeforeRestore() ? CallReader.BEFORE_RESTORE : "";
                out.writeByte(CallReader.REJECTED).writeUtf8(rejected.reason() + " " + mark + message);
            }
            case RaftException.NodeStopped _ ->
                out.writeByte(CallReader.NODE_STOPPED).writeUtf8(message);
            default -> out.writeByte(CallReader.OUTCOME_UNKNOWN).writeUtf8(message);
        }
    }
}
