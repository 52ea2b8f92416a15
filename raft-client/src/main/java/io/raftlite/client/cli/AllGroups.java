package io.raftlite.client.cli;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.client.Groups;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.admin.GroupRequests;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ErrorCodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;

/**
 * Runs a command for every Raft group when the user has chosen none, or asks for {@code --group}.
 *
 * <p>Each line of the output begins with its group; JSON is one object per group. A group that fails does not stop the others, and
 * the exit code is the highest of all groups.
 */
final class AllGroups {
    /** Groups processed in parallel. It stays below a node's limit of concurrent backups. */
    static final int CONCURRENCY = 4;

    /** A command for one group; returns the exit code. It runs concurrently with those for other groups. */
    interface GroupAction {
        int run(String group, CommandContext context) throws IOException, InterruptedException;
    }

    private record Result(String group, int exitCode, String out, String err) {}

    private AllGroups() {}

    /** Returns whether the nodes have groups and none is chosen. It waits for a node, and fails if none responds. */
    static boolean exist(CommandContext context) {
        return new GroupRequests(context.admin().requests()).awaitHasGroups();
    }

    /** Returns the groups, and warns if the list may lack some. */
    static Groups list(CommandContext context) {
        Groups groups = context.admin().listGroups();
        if (!groups.unreachable().isEmpty() && groups.all().stream().noneMatch(Groups.Group::isCatalog)) {
            context.note("note: a group is left out if only these nodes have it, which do not respond: "
                    + groups.unreachable());
        }
        return groups;
    }

    /** Runs an action for each matching group. Without groups, or with a chosen one, runs it once with an empty name. */
    static int run(CommandContext context, Predicate<Groups.Group> filter, int concurrency, GroupAction action)
            throws IOException, InterruptedException {
        return exist(context)
                ? run(
                        context,
                        list(context).all().stream()
                                .filter(filter)
                                .map(Groups.Group::name)
                                .toList(),
                        concurrency,
                        action)
                : action.run("", context);
    }

    /** Runs an action for each of these groups, and prints the results in their order. */
    static int run(CommandContext context, List<String> groups, int concurrency, GroupAction action) {
        if (groups.isEmpty()) {
            context.note("note: there are no groups");
        }
        ExecutorService threads = Executors.newFixedThreadPool(concurrency);
        try {
            List<CompletableFuture<Result>> results = groups.stream()
                    .map(group -> CompletableFuture.supplyAsync(() -> runOne(context, group, action), threads))
                    .toList();
            int exitCode = ExitCode.DONE;
            List<String> failed = new ArrayList<>();
            for (CompletableFuture<Result> pending : results) {
                Result result = CommandContext.await(pending);
                print(context, result);
                exitCode = Math.max(exitCode, result.exitCode);
                if (result.exitCode != ExitCode.DONE) {
                    failed.add(result.group);
                }
            }
            if (!failed.isEmpty()) {
                context.note("error: " + failed.size() + " of " + DisplayText.count(groups.size(), "group")
                        + " failed: " + DisplayText.abbreviate(failed));
            }
            return exitCode;
        } finally {
            threads.shutdownNow();
        }
    }

    private static Result runOne(CommandContext all, String group, GroupAction action) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode;
        try (RaftClient client = UsageException.checked(() -> all.client().group(group), "")) {
            exitCode = action.run(
                    group,
                    new CommandContext(
                            client,
                            new PrintWriter(out),
                            new PrintWriter(err),
                            all.format(),
                            all.coloured(),
                            all.isRaw()));
        } catch (IOException | RaftClientException | UsageException failure) {
            exitCode = ClientProgram.report(failure, new PrintWriter(err));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            exitCode = ExitCode.OUTCOME_UNKNOWN;
        }
        return new Result(group, exitCode, out.toString(), err.toString());
    }

    private static void print(CommandContext context, Result result) {
        if (context.isJson()) {
            JsonObject json = Json.of("group", result.group);
            json.addProperty("exitCode", result.exitCode);
            json.add("result", JsonParser.parseString(result.out));
            context.printJson(json);
        } else {
            result.out
                    .lines()
                    .filter(line -> !line.isEmpty())
                    .forEach(line -> context.printRaw(result.group + ": " + line));
        }
        result.err.lines().forEach(line -> context.note(result.group + ": " + line));
    }

    /** Fails if the nodes have groups and none is chosen. For commands that would otherwise retry after that error. */
    static void requireSingleGroup(CommandContext context) {
        if (context.admin().hasGroups()) {
            throw new RaftClientException.Refused("these nodes have groups", ErrorCodes.GROUP_REQUIRED, "");
        }
    }

    static boolean isGroupRequired(Exception failure) {
        return failure instanceof RaftClientException refusal && refusal.code().equals(ErrorCodes.GROUP_REQUIRED);
    }

    /** Adds a hint with group names to a {@code group-required} error; returns other failures unchanged. */
    static Exception withGroupHint(Exception failure, RaftClientCommand root) {
        if (!isGroupRequired(failure)) {
            return failure;
        }
        String hint = "list them: raft-client groups";
        // The command may have closed its own client.
        try (CommandContext context = root.reopen()) {
            List<String> names = List.copyOf(context.admin().groups());
            hint = names.isEmpty()
                    ? "there is none yet: raft-client groups create NAME"
                    : "add --group " + names.get(0) + ", or set RAFT_GROUP; the groups are "
                            + DisplayText.abbreviate(names);
        } catch (RaftClientException unlisted) {
            // Keep the default hint: "raft-client groups" reports why the listing fails.
        }
        return new RaftClientException.Refused(
                "these nodes have groups, so this command needs --group", ErrorCodes.GROUP_REQUIRED, hint);
    }
}
