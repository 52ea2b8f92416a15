package io.raftlite.client.cli;

import io.raftlite.client.ClusterStatus;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code status}: shows every node and the health of the cluster. */
@Command(
        name = "status",
        description = "Shows every node and the health of the cluster.",
        footer = "raft-client status --watch")
final class StatusCommand extends Subcommand {
    private static final long POLL_MILLIS = 1_000;

    @Option(
            names = {"-w", "--watch"},
            description = "repeat every second, until Ctrl-C")
    private boolean watch;

    @Override
    public Integer call() throws InterruptedException {
        CommandContext context = root().asSurvey().open();
        ClusterStatus status = context.admin().status();
        if (watch && status.needsGroup()) {
            AllGroups.requireSingleGroup(context);
        } else if (status.needsGroup()) {
            return GroupsCommand.show(context);
        }
        if (!watch || context.isJson() || !root().terminal().isScreen()) {
            return repeat(status, now -> show(context, now));
        }
        LiveStatusView view = new LiveStatusView();
        try (AlternateScreen screen = new AlternateScreen(context.out())) {
            return repeat(status, now -> screen.draw(lines(view, now)));
        }
    }

    /** Shows the status; with {@code --watch} again and again, until the output is gone or the process ends. */
    private int repeat(ClusterStatus first, Predicate<ClusterStatus> show) throws InterruptedException {
        ClusterStatus status = first;
        while (show.test(status) && watch) {
            Thread.sleep(POLL_MILLIS);
            status = context().admin().status();
        }
        return status.health() == ClusterStatus.Health.UNAVAILABLE ? ExitCode.UNAVAILABLE : ExitCode.DONE;
    }

    private List<String> lines(LiveStatusView view, ClusterStatus status) {
        List<String> protection = context().admin().protection(status);
        var now =
                new LiveStatusView.Sample(status, protection, System.nanoTime(), LocalTime.now(ZoneId.systemDefault()));
        return view.lines(
                now,
                AlternateScreen.Size.now(root().terminal().environment()),
                context().coloured());
    }

    private boolean show(CommandContext context, ClusterStatus status) {
        List<String> protection = context.admin().protection(status);
        if (context.isJson()) {
            return context.printJson(StatusView.json(status, protection));
        }
        StatusView.lines(status, protection, context.coloured()).forEach(context::printRaw);
        return !context.out().checkError();
    }
}
