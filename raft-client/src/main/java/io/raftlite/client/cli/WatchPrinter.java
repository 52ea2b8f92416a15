package io.raftlite.client.cli;

import com.google.gson.JsonObject;
import io.raftlite.client.KeyChange;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.Watch;
import io.raftlite.client.admin.AdminRequests;
import io.raftlite.client.http.NodeResponse.Problem;
import io.raftlite.protocol.Content;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Prints the changes of keys, a line each, until the reader closes the output or the process ends. */
final class WatchPrinter {
    /** Linux limits an environment variable to 128 KiB, including its name. */
    private static final int MAX_VALUE_BYTES = (128 << 10) - 16;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    /** Refusals that follow each other within this time get one note. */
    private static final Duration REFUSAL_GAP = Duration.ofSeconds(30);

    private final CommandContext context;
    private final KeyLines lines;
    private final Function<KeyChange, Optional<String>> text;
    private final @Nullable Supplier<ChildProcess> program;
    private final String start;
    private final CompletableFuture<Integer> end = new CompletableFuture<>();

    /** Null while the watch delivers the initial keys. */
    private volatile @Nullable Watch watch;

    /** The value at which the watch ends, if there is one. */
    private Optional<byte[]> awaited = Optional.empty();

    /**
     * @param text returns the line for a change, if there is one; JSON has one for every change
     * @param program creates the command to run for each change
     * @param start the position after which the watch begins
     */
    WatchPrinter(
            CommandContext context,
            KeyLines lines,
            Function<KeyChange, Optional<String>> text,
            @Nullable Supplier<ChildProcess> program,
            String start) {
        this.context = context;
        this.lines = lines;
        this.text = text;
        this.program = program;
        this.start = start;
    }

    /** Makes {@link #run} return at this value, and not before, even if the reader closes the output. */
    void endAt(byte[] value) {
        awaited = Optional.of(value);
    }

    /** @param begin starts the watch, such as a method of {@link RaftClient} */
    int run(Function<Consumer<KeyChange>, Watch> begin) {
        // Another thread waits for the first keys, so that this one returns as soon as the output is closed.
        var _ = CompletableFuture.supplyAsync(() -> begin.apply(this::changed))
                .thenCompose(open -> {
                    watch = open;
                    noteRefusal(false);
                    return open.failure();
                })
                .whenComplete((reason, notBegun) -> end.completeExceptionally(reason != null ? reason : notBegun));
        return CommandContext.await(end);
    }

    /** Says once why the watch is refused, and checks again later. The client's warning goes to a log, which this program lacks. */
    private void noteRefusal(boolean wasNoted) {
        if (end.isDone()) {
            return;
        }
        AdminRequests cluster = context.admin().requests();
        Optional<Problem> last = cluster.endpoints().lastRefusal(REFUSAL_GAP);
        Optional<Problem> news = last.filter(problem -> !wasNoted && !problem.retryable() && problem.isNotApplied());
        news.ifPresent(problem -> context.note("note: the watch was refused, and keeps trying: " + problem.detail()
                + (problem.hint().isEmpty() ? "" : "; " + problem.hint().forShell())));
        cluster.after(CHECK_INTERVAL).execute(() -> noteRefusal(wasNoted ? last.isPresent() : news.isPresent()));
    }

    private void changed(KeyChange change) {
        try {
            print(change);
        } catch (RaftClientException notText) {
            end.completeExceptionally(notText);
        }
    }

    private void print(KeyChange change) {
        JsonObject json = lines.json(change.key(), change.bytes());
        json.addProperty("index", change.index());
        json.addProperty("position", position());
        Optional<String> line = text.apply(change);
        boolean isClosed =
                (context.isJson() || line.isPresent()) && !end.isDone() && !context.print(json, line.orElse(""));
        if (awaited.map(value -> Arrays.equals(value, change.bytes().orElse(null)))
                .orElse(isClosed)) {
            end.complete(ExitCode.DONE);
        }
        if (program != null && !end.isDone()) {
            run(change, program.get());
        }
    }

    /** Returns the position up to which all changes are printed. A watch resumed there repeats the current change. */
    private String position() {
        Watch open = watch;
        return open == null ? start : open.position();
    }

    /** Returns a text for a variable, and refuses one that does not fit: the command would act on something else. */
    private static String inVariable(String variable, String key, String text) {
        if (text.indexOf('\0') < 0 && text.getBytes(StandardCharsets.UTF_8).length <= MAX_VALUE_BYTES) {
            return text;
        }
        throw new UsageException(
                "the command was not run for the key " + KeyLines.key(key) + ", because " + variable
                        + " holds at most 128 KiB, and no NUL",
                "leave out --exec, and read the output of -o json, which has every value whole");
    }

    /** Runs the {@code --exec} command and waits for it, so that changes are handled one at a time. */
    private void run(KeyChange change, ChildProcess command) {
        Map<String, String> variables = new HashMap<>();
        variables.put("RAFT_INDEX", String.valueOf(change.index()));
        variables.put("RAFT_POSITION", position());
        try {
            variables.put("RAFT_KEY", inVariable("RAFT_KEY", change.key(), change.key()));
            change.bytes().map(Content::of).ifPresent(value -> {
                variables.put("RAFT_VALUE", inVariable("RAFT_VALUE", change.key(), value.toString()));
                variables.put("RAFT_ENCODING", value.isBinary() ? "base64" : "text");
            });
            int exitCode = command.run(variables);
            if (exitCode != 0) {
                context.note("note: the command for '" + change.key() + "' has ended with " + exitCode);
            }
        } catch (UsageException failure) {
            end.completeExceptionally(failure);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }
}
