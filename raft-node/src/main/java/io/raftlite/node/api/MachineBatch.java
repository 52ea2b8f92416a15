package io.raftlite.node.api;

import io.raftlite.RaftException;
import io.raftlite.node.calls.Ask;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.http.Answer;
import io.raftlite.node.http.ApiRequest;
import io.raftlite.node.http.MemoryBudgets;
import io.raftlite.node.http.Problem;
import io.raftlite.node.http.Sender;
import io.raftlite.node.http.WriteLog;
import io.raftlite.replica.Applied;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Many commands, or many queries, for any state machine in one request, in the format of {@link CommandFrames}. They
 * are independent: one that is refused fails alone.
 */
final class MachineBatch {
    private final ServedNode node;
    private final Members members;
    private final Gateway gateway;
    private final Reads reads;
    private final MemoryBudgets room;
    private final Log log;

    /** Records who has sent a command. */
    @FunctionalInterface
    interface Log {
        void write(Sender sender, ByteBuffer command, Applied applied);
    }

    MachineBatch(ServedNode node, Members members, Gateway gateway, Reads reads, MemoryBudgets room, Log log) {
        this.node = node;
        this.members = members;
        this.gateway = gateway;
        this.reads = reads;
        this.room = room;
        this.log = log;
    }

    CompletableFuture<Answer> submit(ApiRequest request) {
        if (!request.idempotencyKey().isEmpty()) {
            throw new IllegalArgumentException(
                    "a batch cannot have an Idempotency-Key: number its commands in a session");
        }
        List<CommandFrames.Framed> commands = commands(request);
        if (!room.isForBatch(commands.size())) {
            return full();
        }
        return gateway.write(request, () -> carryOut(commands, request.sender()));
    }

    private static List<CommandFrames.Framed> commands(ApiRequest request) {
        List<CommandFrames.Framed> commands = CommandFrames.cut(request.body()).stream()
                .map(CommandFrames::read)
                .toList();
        if (commands.isEmpty()) {
            throw new IllegalArgumentException("a batch needs at least one frame");
        }
        return commands;
    }

    private CompletableFuture<Answer> full() {
        return CompletableFuture.completedFuture(Problem.OVERLOADED.answer(MemoryBudgets.FULL, members));
    }

    private CompletableFuture<Answer> carryOut(List<CommandFrames.Framed> commands, Sender sender) {
        BatchAnswers answerRoom =
                new BatchAnswers(room.answers().open(sender.rights().client()));
        List<CompletableFuture<Applied>> answers = new ArrayList<>(commands.size());
        List<Ask> together = new ArrayList<>(commands.size());
        for (CommandFrames.Framed command : commands) {
            CompletableFuture<Applied> answer = answerRoom.answer(MachineBatch::askByNumber);
            answers.add(answer);
            if (WriteLog.isOn()) {
                var unused = answer.thenAccept(applied -> log.write(sender, command.command(), applied));
            }
            Calls.tooLarge(command.command())
                    .ifPresentOrElse(
                            answer::completeExceptionally,
                            () -> together.add(Ask.command(command.command(), command.origin(), answer)));
        }
        node.calls().ask(sender.rights().client(), together);
        return answered(answerRoom, answers);
    }

    CompletableFuture<Answer> read(ApiRequest request) {
        List<CommandFrames.Framed> queries = commands(request);
        return room.isForBatch(queries.size()) ? reads.read(request, question -> ask(queries, question::ask)) : full();
    }

    private CompletableFuture<Answer> ask(
            List<CommandFrames.Framed> queries, Function<ByteBuffer, CompletableFuture<Applied>> ask) {
        BatchAnswers answerRoom = new BatchAnswers(room.answers().open());
        return answered(
                answerRoom,
                queries.stream()
                        .map(query -> answerRoom.relay(ask.apply(query.command()), BatchAnswers.ASK_AGAIN))
                        .toList());
    }

    private CompletableFuture<Answer> answered(BatchAnswers answerRoom, List<CompletableFuture<Applied>> answers) {
        return answerRoom.all().thenApply(done -> {
            try (answerRoom) {
                return answer(answers);
            }
        });
    }

    private Answer answer(List<CompletableFuture<Applied>> answers) {
        CommandFrames.Answers out = new CommandFrames.Answers();
        for (CompletableFuture<Applied> answer : answers) {
            if (answer.isCompletedExceptionally()) {
                Throwable reason = answer.handle((done, failure) -> failure).join();
                out.problem(Problem.answer(reason, members));
            } else {
                out.done(answer.join());
            }
        }
        return Answer.of(CommandFrames.CONTENT_TYPE, out.body());
    }

    /** A numbered command that was applied can be sent again for its answer. */
    private static Applied askByNumber(Applied answer) {
        throw new RaftException.OutcomeUnknown("the command was applied at index " + answer.index()
                + ", but there is no memory for its answer in this batch; send it again with its number in"
                + " the session");
    }
}
