package io.raftlite.node.store;

import io.raftlite.node.RaftNode;
import io.raftlite.node.api.BatchAnswers;
import io.raftlite.node.api.Gateway;
import io.raftlite.node.api.Members;
import io.raftlite.node.calls.Ask;
import io.raftlite.node.http.Answer;
import io.raftlite.node.http.ApiRequest;
import io.raftlite.node.http.MemoryBudgets;
import io.raftlite.node.http.Problem;
import io.raftlite.node.http.Rights;
import io.raftlite.node.http.Sender;
import io.raftlite.node.kv.Command;
import io.raftlite.node.kv.Query;
import io.raftlite.node.kv.Reply;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Many commands in one request, in either {@link BatchForm}, with an answer for each in the same order. They are
 * independent: an invalid one fails alone.
 */
final class SubmitBatch {
    /** One command; exactly one of the last three fields is set. */
    private record Item(
            ByteBuffer text,
            @Nullable Origin origin,
            @Nullable ByteBuffer query,
            @Nullable Answer refusal) {}

    private final StoreHandlers handlers;
    private final RaftNode node;
    private final Members members;
    private final Gateway gateway;
    private final StoreWrites writes;
    private final MemoryBudgets room;

    SubmitBatch(
            StoreHandlers handlers,
            RaftNode node,
            Members members,
            Gateway gateway,
            StoreWrites writes,
            MemoryBudgets room) {
        this.handlers = handlers;
        this.node = node;
        this.members = members;
        this.gateway = gateway;
        this.writes = writes;
        this.room = room;
    }

    CompletableFuture<Answer> submit(ApiRequest request) {
        if (!request.idempotencyKey().isEmpty()) {
            throw new IllegalArgumentException(
                    "a batch cannot have an Idempotency-Key: give each command \"session\", \"sequence\" and \"seen\"");
        }
        Consistency consistency = request.consistency();
        BatchForm form = BatchForm.of(request.contentType());
        List<Item> items =
                items(form.cut(request.body()), form, request.sender().rights());
        items.stream().flatMap(item -> Stream.ofNullable(item.refusal)).forEach(refusal -> members.refusals()
                .write(request.sender(), "a command of a batch", refusal));
        if (!room.isForBatch(items.size())) {
            return CompletableFuture.completedFuture(Problem.OVERLOADED.answer(MemoryBudgets.FULL, members));
        }
        Supplier<CompletableFuture<Answer>> submit = () -> carryOut(items, consistency, form, request.sender());
        return items.stream().anyMatch(item -> item.origin != null)
                ? gateway.write(request, submit)
                : gateway.read(submit);
    }

    private List<Item> items(List<ByteBuffer> commands, BatchForm form, Rights rights) {
        if (commands.isEmpty()) {
            throw new IllegalArgumentException(
                    "a batch needs at least one command, each a line of JSON like {\"command\":\"SET x=100\"}");
        }
        return commands.stream().map(command -> item(command, form, rights)).toList();
    }

    private Item item(ByteBuffer command, BatchForm form, Rights rights) {
        try {
            SubmitBody body = form.read(command);
            ByteBuffer data = body.data();
            Optional<Answer> tooLarge = writes.tooLarge(data);
            if (tooLarge.isPresent()) {
                return new Item(data, null, null, tooLarge.get());
            }
            Optional<Command> query = body.query();
            StoreHandlers.requireSubmittable(data);
            StoreRights.requireCommand(rights, data, query.isPresent());
            if (query.isPresent()) {
                return new Item(data, null, Query.of(query.get()), null);
            }
            return writes.refusal(rights, data)
                    .map(refusal -> new Item(data, null, null, refusal))
                    .orElseGet(() -> new Item(data, body.origin(), null, null));
        } catch (IllegalArgumentException wrong) {
            return new Item(command, null, null, Problem.ofWrong(wrong, members));
        }
    }

    /**
     * Returns the queries for keys that the batch may also change. They must be answered in order with its writes, so
     * they go through the log too.
     */
    private static Set<ByteBuffer> queriesAmongWrites(List<Item> items) {
        if (items.stream().noneMatch(item -> item.query != null)
                || items.stream().noneMatch(item -> item.origin != null)) {
            return Set.of();
        }
        // A batch has few queries, but its commands may name millions of keys.
        Set<ByteBuffer> queries =
                items.stream().flatMap(item -> Stream.ofNullable(item.query)).collect(Collectors.toSet());
        Set<ByteBuffer> changed = new HashSet<>();
        for (Item item : items) {
            if (item.origin != null) {
                changedKeys(item.text).stream()
                        .map(Query::get)
                        .filter(queries::contains)
                        .forEach(changed::add);
            }
        }
        return changed;
    }

    private static List<String> changedKeys(ByteBuffer command) {
        try {
            return Command.decode(command).changed();
        } catch (IllegalArgumentException refusedLater) {
            return List.of();
        }
    }

    private CompletableFuture<Answer> carryOut(
            List<Item> items, Consistency consistency, BatchForm form, Sender sender) {
        Set<ByteBuffer> logged = queriesAmongWrites(items);
        BatchAnswers answerRoom =
                new BatchAnswers(room.answers().open(sender.rights().client()));
        List<CompletableFuture<Applied>> answers = new ArrayList<>(items.size());
        List<Ask> together = new ArrayList<>(items.size());
        for (Item item : items) {
            if (item.refusal != null) {
                // It has its answer.
                answers.add(new CompletableFuture<>());
                continue;
            }
            CompletableFuture<Applied> answer =
                    answerRoom.answer(item.query != null ? BatchAnswers.ASK_AGAIN : StoreWrites::withoutText);
            answers.add(item.origin == null ? answer : writes.logged(sender, item.text, answer));
            if (item.origin != null) {
                together.add(Ask.command(item.text, item.origin, answer));
            } else if (item.query != null && logged.contains(item.query)) {
                together.add(Ask.command(item.text, new Origin.Anonymous(), answer));
            } else if (item.query != null) {
                together.add(Ask.query(item.query, consistency, answer));
            }
        }
        node.served().calls().ask(sender.rights().client(), together);
        return answerRoom.all().thenApply(done -> {
            try (answerRoom) {
                return answer(items, answers, form);
            }
        });
    }

    private Answer answer(List<Item> items, List<CompletableFuture<Applied>> answers, BatchForm form) {
        String leader = handlers.leaderName();
        for (int i = 0; i < items.size(); i++) {
            write(items.get(i), answers.get(i), leader, form);
        }
        return Answer.of(form.contentType(), form.answers());
    }

    private void write(Item item, CompletableFuture<Applied> answer, String leader, BatchForm out) {
        Answer problem = item.refusal;
        if (problem == null && answer.isCompletedExceptionally()) {
            problem =
                    Problem.answer(answer.handle((applied, failure) -> failure).join(), members);
        }
        if (problem == null && item.query != null && out.size() > BatchAnswers.MAX_ANSWER_BYTES) {
            problem = Problem.OVERLOADED.answer(BatchAnswers.TOO_LARGE, members);
        }
        if (problem == null) {
            Applied applied = answer.join();
            Reply reply = Reply.decode(applied.result());
            problem = handlers.refusal(reply, item.text).orElse(null);
            if (problem == null) {
                out.done(reply, applied, leader);
                return;
            }
        }
        out.problem(problem);
    }
}
