package io.raftlite.client;

import io.raftlite.client.text.Endpoint;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import okhttp3.Response;
import okio.Buffer;
import okio.BufferedSource;
import org.jspecify.annotations.Nullable;

/**
 * One request with the batches of several groups, {@code POST /api/v1/batches}, and its response, which has a part for each batch
 * in the order of their completion. Used by one thread at a time. A text is a u16 length, then UTF-8:
 *
 * <pre>
 *   u32       length of what follows in this part
 *   request   text path and query, text X-Raft-Life, the frames of a {@link Batch}
 *   response  u16 number of the batch, u16 status, text X-Raft-Life, text Location, text Content-Type, the body
 * </pre>
 */
final class GroupsRequest {
    static final String PATH = "/api/v1/batches";
    static final String TYPE = "application/vnd.raft-lite.batches";

    private final List<GroupBatch> batches;
    private final BitSet open = new BitSet();
    private @Nullable Response response;

    /** Once set, it is the outcome of all open batches, unless {@link #failure} is. */
    private @Nullable HttpAnswer common;

    private @Nullable Throwable failure;

    GroupsRequest(List<GroupBatch> batches) {
        this.batches = batches;
        open.set(0, batches.size());
    }

    List<GroupBatch> batches() {
        return batches;
    }

    /** Sends the request; returns false if it was refused as a whole, so that nothing was done. */
    boolean send() {
        GroupBatch first = batches.get(0);
        try {
            Duration limit = batches.stream()
                    .map(batch -> batch.deadline().left())
                    .min(Duration::compareTo)
                    .orElseThrow();
            Response begun = first.caller().postBatches(first.node(), body(), limit);
            response = begun;
            if (begun.code() != HttpAnswer.OK || !TYPE.equals(begun.header("Content-Type"))) {
                HttpAnswer whole = first.caller().read(first.node(), begun);
                begun.close();
                common = whole;
                return !whole.isRefusal();
            }
        } catch (Throwable reason) {
            fail(reason);
        }
        return true;
    }

    private byte[] body() {
        Buffer all = new Buffer();
        for (GroupBatch batch : batches) {
            Buffer part = new Buffer();
            writeText(part, Endpoint.groupPath(batch.node()) + batch.path());
            writeText(part, batch.request().life().map(ClusterLife::disks).orElse(""));
            part.write(batch.request().content().orElseThrow().bytes());
            all.writeInt((int) part.size()).write(part, part.size());
        }
        return all.readByteArray();
    }

    private static void writeText(Buffer out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeShort(bytes.length).write(bytes);
    }

    /** Waits for the outcome of another batch; null once each has had one. */
    GroupBatch.@Nullable Outcome next() {
        Response streaming = response;
        if (failure == null && common == null && streaming != null) {
            try {
                BufferedSource source = streaming.body().source();
                if (!open.isEmpty()) {
                    return read(source);
                }
                // The connection is reused only after the end of the body.
                var unused = source.exhausted();
                streaming.close();
            } catch (Throwable reason) {
                fail(reason);
            }
        }
        int number = open.nextSetBit(0);
        if (number < 0) {
            return null;
        }
        open.clear(number);
        GroupBatch batch = batches.get(number);
        HttpAnswer whole = common;
        return new GroupBatch.Outcome(batch, whole == null ? null : whole.from(batch.node()), failure);
    }

    private void fail(Throwable reason) {
        failure = reason instanceof IOException broken && !(reason instanceof HttpFailure)
                ? new HttpFailure(broken, true)
                : reason;
        if (response != null) {
            response.close();
        }
    }

    private GroupBatch.Outcome read(BufferedSource source) throws IOException {
        int length = source.readInt();
        if (length < 0 || length > HttpCaller.MAX_BODY_BYTES) {
            throw new ProtocolException("a part of its response has " + length + " bytes");
        }
        Buffer part = new Buffer();
        source.readFully(part, length);
        int number = Short.toUnsignedInt(part.readShort());
        if (!open.get(number)) {
            throw new ProtocolException("it did not respond to each batch once");
        }
        GroupBatch batch = batches.get(number);
        int status = Short.toUnsignedInt(part.readShort());
        String life = readText(part);
        String location = readText(part);
        HttpAnswer answer = readText(part).equals(Batch.TYPE) && status == HttpAnswer.OK
                ? HttpAnswer.batch(batch.node(), Batch.answers(batch.node(), part.readByteArray()))
                : new HttpAnswer(batch.node(), status, location, part.readUtf8());
        if (status == HttpAnswer.OK && !life.isEmpty()) {
            batch.request().life().ifPresent(own -> own.learn(life));
            batch.caller().life().learn(life);
        }
        open.clear(number);
        return new GroupBatch.Outcome(batch, answer, null);
    }

    private static String readText(Buffer part) throws IOException {
        return part.readUtf8(Short.toUnsignedInt(part.readShort()));
    }
}
