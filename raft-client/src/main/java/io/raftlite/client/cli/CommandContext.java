package io.raftlite.client.cli;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.common.Invisible;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The client, the output and its format, for a subcommand.
 *
 * @param coloured whether the output is a terminal with colours
 * @param isRaw whether control characters are printed unescaped, because no terminal shows them
 */
record CommandContext(
        RaftClient client, PrintWriter out, PrintWriter err, Format format, boolean coloured, boolean isRaw)
        implements AutoCloseable {
    /** Writes the components of records as fields. */
    static final Gson JSON =
            new GsonBuilder().serializeNulls().disableHtmlEscaping().create();

    /** The format of the output. */
    enum Format {
        text,
        table,
        json
    }

    /** Waits for a result, and throws the exception if there is none, usually a {@link RaftClientException}. */
    static <T> T await(CompletableFuture<T> future) {
        try {
            return Objects.requireNonNull(future.join());
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof RuntimeException reason) {
                throw reason;
            }
            throw failure;
        }
    }

    ClusterAdmin admin() {
        return client.admin();
    }

    /** Returns this context with another output. */
    CommandContext to(PrintWriter other) {
        return new CommandContext(client, other, err, format, coloured, isRaw);
    }

    boolean isJson() {
        return format == Format.json;
    }

    /** Prints a text, or JSON; returns false if the reader has closed the output. */
    boolean print(String text) {
        return printRaw(isRaw ? text : isJson() ? Invisible.inJson(text) : Invisible.inText(text));
    }

    /** Prints a result in the chosen format: a record as JSON, or its text. */
    boolean print(Object result, String text) {
        return isJson() ? printJson(result) : print(text);
    }

    /** Prints a result in the chosen format: a record as JSON, or its lines of text. */
    void print(Object result, List<String> lines) {
        if (isJson()) {
            printJson(result);
        } else {
            lines.forEach(this::print);
        }
    }

    void print(Table table) {
        table.lines().forEach(this::printRaw);
    }

    boolean printJson(Object result) {
        return printRaw(json(result));
    }

    String json(@Nullable Object result) {
        return isRaw ? JSON.toJson(result) : Invisible.inJson(JSON.toJson(result));
    }

    /** Prints a text as one line: on a terminal, its line breaks are escaped. */
    boolean printLine(String line) {
        return printRaw(oneLine(line));
    }

    String oneLine(String line) {
        return isRaw ? line : Invisible.inLine(line);
    }

    boolean printRaw(String line) {
        out.print(line);
        out.print('\n');
        return !out.checkError();
    }

    /** Prints a message to standard error. */
    void note(String line) {
        err.println(Invisible.inLine(line));
    }

    void printError(RaftClientException error) {
        ClientProgram.printError(err, String.valueOf(error.getMessage()), error.hintForShell());
    }

    @Override
    public void close() {
        client.close();
    }
}
