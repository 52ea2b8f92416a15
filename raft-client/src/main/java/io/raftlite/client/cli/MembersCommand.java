package io.raftlite.client.cli;

import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.Members;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.Repair;
import io.raftlite.client.admin.VersionChanges;
import io.raftlite.client.doctor.GroupVersions;
import io.raftlite.client.doctor.Survey;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Endpoint;
import io.raftlite.protocol.OverviewResponse;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code members}: shows the members of the cluster, and changes them one at a time. */
@Command(
        name = "members",
        description = "Shows the members of the cluster; its subcommands change them.",
        footer = "raft-client members")
final class MembersCommand extends Subcommand {
    /** The options shared by the subcommands that change the membership. */
    static final class ChangeOptions {
        @Option(names = "--index", paramLabel = "N", description = "only if the configuration still has this index")
        private long index;

        @Option(names = "--force", description = "even if the cluster might lose its majority; asks first")
        private boolean force;
    }

    @Override
    public Integer call() {
        CommandContext context = context();
        Members members = context.admin().members();
        if (members.leader().isEmpty()) {
            context.note("note: there is no leader now; this is the member list of one node");
        }
        Survey survey = new VersionChanges(context.admin().requests()).survey();
        MembersView.print(context, members, survey.status(), survey.versions());
        return ExitCode.DONE;
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "Shows the members.",
            footer = "raft-client members list")
    int list() {
        return call();
    }

    @Command(
            name = "add",
            mixinStandardHelpOptions = true,
            description =
                    "Adds a member: a voter once it has caught up. A node that is started with --join does this by itself.",
            footer = "raft-client members add D --url http://localhost:5004")
    int add(
            @Parameters(paramLabel = "ID|URL", description = "its id, which may be its address") String id,
            @Option(names = "--url", paramLabel = "URL", description = "its address, unless the id is the address")
                    @Nullable
                    String url,
            @Option(names = "--learner", description = "it receives entries, but does not vote") boolean learner,
            @Option(
                            names = "--groups",
                            split = ",",
                            paramLabel = "NAME",
                            description = "add it to each of these groups")
                    @Nullable
                    List<String> groups,
            @Mixin ChangeOptions options)
            throws IOException {
        if (url == null && Endpoint.member(id).isEmpty()) {
            throw new UsageException(
                    "the address of '" + id + "' is missing",
                    "raft-client members add " + DisplayText.shellQuoted(id) + " --url http://HOST:PORT");
        }
        URI address = address(url == null ? id : url);
        String known = url == null ? address.toString() : id;
        Function<ClusterAdmin, Members> change =
                admin -> learner ? admin.addLearner(known, address) : admin.add(known, address);
        if (groups == null) {
            return execute("add", known, options, change);
        }
        if (options.force || options.index != 0) {
            throw new UsageException("--force and --index are for one group", "give --group NAME instead of --groups");
        }
        requireId(known);
        return AllGroups.run(root().openWithoutGroup(), groups, AllGroups.CONCURRENCY, (group, context) -> {
            context.print(change.apply(context.admin()), List.of("added " + known));
            return ExitCode.DONE;
        });
    }

    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description =
                    "Removes a member; on nodes with several groups, from each of them, after moving its groups to other nodes. Asks first.",
            footer = "raft-client members remove D")
    int remove(
            @Parameters(paramLabel = "ID", description = "the member, as raft-client members lists it") String id,
            @Option(
                            names = "--wait",
                            paramLabel = "DURATION",
                            defaultValue = "10m",
                            description = "how long the move of each group may take [10m]")
                    Duration wait,
            @Mixin ChangeOptions options)
            throws IOException, InterruptedException {
        try {
            return execute("remove", id, options, admin -> admin.remove(id));
        } catch (RaftClientException refusal) {
            // Each group has its own configuration index, so --index cannot apply to all groups.
            if (!AllGroups.isGroupRequired(refusal) || options.index != 0) {
                throw refusal;
            }
            (options.force ? context().admin().forced() : context().admin()).removeNode(id, wait, context()::note);
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "promote",
            mixinStandardHelpOptions = true,
            description = "Makes a learner a voter.",
            footer = "raft-client members promote D")
    int promote(
            @Parameters(paramLabel = "ID", description = "the member, as raft-client members lists it") String id,
            @Mixin ChangeOptions options)
            throws IOException {
        return execute("promote", id, options, admin -> admin.promote(id));
    }

    @Command(
            name = "demote",
            mixinStandardHelpOptions = true,
            description = "Makes a voter a learner.",
            footer = "raft-client members demote D")
    int demote(
            @Parameters(paramLabel = "ID", description = "the member, as raft-client members lists it") String id,
            @Mixin ChangeOptions options)
            throws IOException {
        return execute("demote", id, options, admin -> admin.demote(id));
    }

    @Command(
            name = "move",
            mixinStandardHelpOptions = true,
            description = "Changes the address of a member.",
            footer = "raft-client members move D http://localhost:5005")
    int move(
            @Parameters(paramLabel = "ID", description = "the member, as raft-client members lists it") String id,
            @Parameters(paramLabel = "URL", description = "its new address") String url,
            @Mixin ChangeOptions options)
            throws IOException {
        URI address = address(url);
        return execute("move", id, options, admin -> admin.move(id, address));
    }

    private int execute(String verb, String id, ChangeOptions options, Function<ClusterAdmin, Members> change)
            throws IOException {
        requireId(id);
        if (options.force) {
            String scope = verb.equals("remove") ? scope("from") : "";
            confirm("Really " + verb + " " + id + scope + ", even if the cluster may lose its majority?");
        } else if (verb.equals("remove")) {
            confirm("Remove the member " + id + scope("from") + "?");
        }
        CommandContext context = context();
        ClusterAdmin admin = options.force ? context.admin().forced() : context.admin();
        MembersView.print(context, change.apply(options.index == 0 ? admin : admin.onlyAt(options.index)));
        return ExitCode.DONE;
    }

    @Command(
            name = "replace",
            mixinStandardHelpOptions = true,
            description = "Adds a member, and gives it the vote of another; on nodes with several groups, in each of"
                    + " them. Asks first.",
            footer = "raft-client members replace C D http://localhost:5004")
    int replace(
            @Parameters(paramLabel = "OLD", description = "the member that leaves") String old,
            @Parameters(paramLabel = "NEW-ID", description = "the id of the new member") String id,
            @Parameters(paramLabel = "NEW-URL", description = "the address of the new member") String url,
            @Option(
                            names = "--wait",
                            paramLabel = "DURATION",
                            defaultValue = "10m",
                            description = "how long the new member may take to catch up [10m]")
                    Duration wait)
            throws IOException, InterruptedException {
        requireId(old);
        requireId(id);
        URI address = address(url);
        confirm("Replace the member " + old + " with " + id + scope("in") + "?");
        CommandContext context = context();
        try {
            return new MemberReplacement(context, root().group(), old, id, address)
                    .execute(context.admin(), wait, root().terminal());
        } catch (RaftClientException groupRequired) {
            try (ProgressLine line = ProgressLine.of(root().terminal())) {
                context.admin().reportingTo(line).replaceNode(old, id, address, wait, step -> {
                    line.erase();
                    context.note(step);
                });
            }
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "repair",
            mixinStandardHelpOptions = true,
            description =
                    "Brings back a member whose disk was wiped, damaged or rolled back, in every group that needs it. Asks first.",
            footer = "raft-client members repair B")
    int repair(
            @Parameters(paramLabel = "ID", description = "the member, as raft-client members lists it") String id,
            @Option(
                            names = "--wait",
                            paramLabel = "DURATION",
                            defaultValue = "10m",
                            description = "how long the member may take to catch up in one group [10m]")
                    Duration wait)
            throws IOException, InterruptedException {
        requireId(id);
        CommandContext context = context();
        Repair plan = context.admin().planRepair(id);
        plan.describe().forEach(context::note);
        if (plan.sound() > 0) {
            context.note(id + " is left alone in " + DisplayText.count(plan.sound(), "other group"));
        }
        confirm("Repair " + id + " with the data of the other members?");
        Repair done;
        try (ProgressLine line = ProgressLine.of(root().terminal())) {
            done = context.admin().reportingTo(line).repair(id, wait, step -> {
                line.erase();
                context.note(step);
            });
        }
        String groups = done.groups().containsKey("")
                ? ""
                : " in " + DisplayText.count(done.groups().size(), "group");
        String whole = done.groups().containsKey("")
                ? root().group().isEmpty() ? "the cluster" : "the group"
                : "each of its groups";
        context.print(
                done,
                List.of("repaired " + id + groups + "; " + whole + " tolerates "
                        + (done.tolerates() == 0 ? "no failure" : DisplayText.count(done.tolerates(), "failure"))));
        return ExitCode.DONE;
    }

    @Command(
            name = "upgrade",
            mixinStandardHelpOptions = true,
            description =
                    "Enables the commands of a new release, once every member runs it. On nodes with several groups, it does so in each of them. This ends the way back to releases that do not know the version. Asks first.",
            footer = "raft-client members upgrade")
    int upgrade(
            @Option(names = "--to", paramLabel = "N", description = "the version [the highest that any member knows]")
                    @Nullable
                    Integer to)
            throws IOException, InterruptedException {
        if (to != null && to < 1) {
            throw new UsageException("--to " + to + " is no version", "give 1 or more, or leave it out");
        }
        confirm("Raise " + (root().group().isEmpty() ? "the whole cluster" : "the group " + root().group()) + " to "
                + (to == null ? "the latest version" : "version " + to)
                + "? This ends the way back to releases that do not know it.");
        OptionalInt wanted = to == null ? OptionalInt.empty() : OptionalInt.of(to);
        return AllGroups.run(context(), _ -> true, AllGroups.CONCURRENCY, (group, one) -> raise(one, wanted, group));
    }

    private static int raise(CommandContext context, OptionalInt wanted, String group) {
        record Raised(long before, long inForce) {}
        VersionChanges changes = new VersionChanges(context.admin().requests());
        GroupVersions versions = changes.read();
        if (versions.latest() == 0 && (!group.isEmpty() || wanted.isEmpty())) {
            context.print(new Raised(1, 1), List.of("no member that responds declares versions; nothing was done"));
            return ExitCode.DONE;
        }
        // The catalog has versions of its own, and --to may mean a higher one of another machine.
        boolean isBeyondCatalog = group.equals(OverviewResponse.CATALOG) && wanted.orElse(0) > versions.latest();
        Raised raised = new Raised(
                Math.max(1, versions.inForce()),
                changes.raise(versions, isBeyondCatalog ? OptionalInt.empty() : wanted));
        context.print(
                raised,
                List.of(
                        raised.inForce == raised.before
                                ? "version " + raised.inForce + " is in force already"
                                : "raised the version from " + raised.before + " to " + raised.inForce
                                        + "; there is no way back to a release that does not know it"));
        return ExitCode.DONE;
    }

    /** Returns which groups a removal concerns, for a question. The nodes are asked only if a person will read it. */
    private String scope(String preposition) {
        if (!root().group().isEmpty()) {
            return " " + preposition + " the group " + root().group();
        }
        boolean asks = !root().skipsConfirmation() && root().terminal().interactive();
        return asks && AllGroups.exist(context()) ? " " + preposition + " all its groups" : "";
    }

    private static URI address(String text) {
        return Endpoint.member(text)
                .map(url -> URI.create(url.toString().toLowerCase(Locale.ROOT)))
                .orElseThrow(() -> new UsageException(
                        "'" + text + "' is not the address of a node", "write it like http://host:5000"));
    }

    /** Refuses an empty id, which is usually an unset variable of the shell. */
    static void requireId(String id) {
        if (id.isBlank()) {
            throw new UsageException("the id is empty", "list the members: raft-client members");
        }
    }
}
