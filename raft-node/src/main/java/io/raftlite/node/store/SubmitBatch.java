package io.raftlite.node.store;

import io.raftlite.node.api.BatchRequest;
import io.raftlite.node.api.BatchResults;
import io.raftlite.node.api.FramedBatchFormat;
import io.raftlite.node.api.Gateway;
import io.raftlite.node.calls.Call;
import io.raftlite.node.calls.CallRequest;
import io.raftlite.node.http.ApiRequest;
import io.raftlite.node.http.ApiResponse;
import io.raftlite.node.http.Problem;
import io.raftlite.node.kv.Command;
import io.raftlite.node.kv.Query;
import io.raftlite.node.kv.Reply;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** A batch for the store, as {@link CommandFrames} or as {@link NdjsonBatchFormat}. The results are the texts of its replies. */
final class SubmitBatch extends BatchRequest {
    private final StoreHandlers handlers;
    private final StoreWrites writes;
    private final boolean isFrames;
    /** The text of the command at each position. */
    private final List<ByteBuffer> texts = new ArrayList<>();

    private final List<Read> reads = new ArrayList<>();
    private final BitSet isRead = new BitSet();

    /** A GET in the batch; {@code ask} is its position among the {@link #callRequests}. */
    private record Read(ByteBuffer text, ByteBuffer query, int ask) {}

    SubmitBatch(Gateway gateway, ApiRequest request, StoreHandlers handlers, StoreWrites writes) {
        super(
                gateway,
                request,
                isFrames(request) ? new FramedBatchFormat() : new NdjsonBatchFormat(writes::leaderName));
        this.handlers = handlers;
        this.writes = writes;
        this.isFrames = isFrames(request);
    }

    private static boolean isFrames(ApiRequest request) {
        return request.contentType().equals(CommandFrames.CONTENT_TYPE);
    }

    CompletableFuture<ApiResponse> submit() {
        Consistency consistency = request.consistency();
        texts.addAll(isFrames ? CommandFrames.split(request.body()) : NdjsonBatchFormat.cut(request.body()));
        if (texts.isEmpty()) {
            throw new IllegalArgumentException(
                    "a batch needs at least one command, each a line of JSON like {\"command\":\"SET x=100\"}");
        }
        for (int position = 0; position < texts.size(); position++) {
            try {
                SubmitBody body =
                        isFrames ? SubmitBody.ofFrame(texts.get(position)) : SubmitBody.parse(texts.get(position));
                texts.set(position, body.data());
                add(position, body, consistency);
            } catch (IllegalArgumentException wrong) {
                refuse(Problem.ofInvalid(wrong, gateway.members()));
            }
        }
        boolean hasWrites = callRequests.size() > reads.size();
        if (hasWrites && !reads.isEmpty()) {
            orderReadsAmongWrites();
        }
        return submit(hasWrites);
    }

    private void add(int position, SubmitBody body, Consistency consistency) {
        ByteBuffer text = body.data();
        Optional<ApiResponse> refusal = gateway.tooLarge(text);
        if (refusal.isEmpty()) {
            Optional<Command> get = body.admit(request.sender().rights());
            if (get.isPresent()) {
                ByteBuffer query = Query.of(get.get());
                isRead.set(position);
                reads.add(new Read(text, query, callRequests.size()));
                callRequests.add(CallRequest.query(query, consistency, addQuery()));
                return;
            }
            refusal = writes.refusal(request.sender().rights(), text);
        }
        if (refusal.isPresent()) {
            refuse(refusal.get());
        } else {
            CompletableFuture<Applied> result = writes.logged(request.sender(), text, new CompletableFuture<>());
            callRequests.add(CallRequest.command(text, body.origin(), add(result, StoreWrites::withoutText)));
        }
    }

    /** Sends the queries for keys that the batch may also change through the log, so that they see its writes in order. */
    private void orderReadsAmongWrites() {
        // A batch has few queries, but its commands may name millions of keys.
        Set<ByteBuffer> unchanged = reads.stream().map(Read::query).collect(Collectors.toCollection(HashSet::new));
        for (CallRequest ask : callRequests) {
            if (ask.call() instanceof Call.Submit write) {
                changedKeys(write.command()).forEach(key -> unchanged.remove(Query.get(key)));
            }
        }
        for (Read read : reads) {
            if (!unchanged.contains(read.query)) {
                callRequests.set(
                        read.ask,
                        CallRequest.command(
                                read.text,
                                new Origin.Anonymous(),
                                callRequests.get(read.ask).result()));
            }
        }
    }

    private static List<String> changedKeys(ByteBuffer command) {
        try {
            return Command.decode(command).changed();
        } catch (IllegalArgumentException refusedLater) {
            return List.of();
        }
    }

    @Override
    protected void write(int position, Applied applied) {
        if (isRead.get(position) && format.size() > BatchResults.MAX_RESULT_BYTES) {
            format.problem(Problem.OVERLOADED.response(BatchResults.TOO_LARGE, gateway.members()));
            return;
        }
        Reply reply = Reply.decode(applied.result());
        Optional<ApiResponse> refusal = handlers.refusal(reply, texts.get(position));
        if (refusal.isPresent()) {
            format.problem(refusal.get());
        } else {
            format.done(ByteBuffer.wrap(reply.text().getBytes(StandardCharsets.UTF_8)), applied);
        }
    }
}
