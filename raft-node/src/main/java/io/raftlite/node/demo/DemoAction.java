package io.raftlite.node.demo;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A fault or repair in the demo cluster. Each is a subcommand, and a route of the control server. */
public enum DemoAction {
    KILL(Target.NODE, "Kills a node, as kill -9 does."),
    START(Target.NODE, "Starts a killed node again, or a new member: D or E."),
    PAUSE(Target.NODE, "Stops the process of a node with SIGSTOP."),
    RESUME(Target.NODE, "Continues a paused node."),
    PARTITION(Target.NODE, "Cuts a node off from all others; clients still reach it."),
    CUT(Target.LINK, "Cuts the link between two nodes."),
    DELAY(
            Target.ANY,
            "millis",
            10_000,
            "Delays messages by up to 10000 ms. Name two nodes for their link, one for all of its links, or none for all links."),
    DROP(
            Target.ANY,
            "percent",
            100,
            "Drops messages: 0 to 100 %. Name two nodes for their link, one for all of its links, or none for all links."),
    SLOW_MOTION(
            Target.NONE,
            "factor",
            10,
            "Delays all links by 10 ms times a factor from 2 to 10. The factor 1 ends that."),
    HEAL(Target.ANY, "Repairs links. Name two nodes for their link, one for all of its links, or none for all links.");

    /** The nodes that an action needs. */
    private enum Target {
        NODE("NODE", 1, 1),
        LINK("NODE NODE", 2, 2),
        ANY("[NODE [NODE]]", 0, 2),
        NONE("", 0, 0);

        private final String usage;
        private final int least;
        private final int most;

        Target(String usage, int least, int most) {
            this.usage = usage;
            this.least = least;
            this.most = most;
        }
    }

    private final String word = name().toLowerCase(Locale.ROOT).replace('_', '-');
    private final Target target;
    private final String valueName;
    private final int maxValue;
    private final String description;

    DemoAction(Target target, String description) {
        this(target, "", 0, description);
    }

    DemoAction(Target target, String valueName, int maxValue, String description) {
        this.target = target;
        this.valueName = valueName;
        this.maxValue = maxValue;
        this.description = description;
    }

    /** Returns the name of the subcommand. */
    public String word() {
        return word;
    }

    public String description() {
        return description;
    }

    /** Returns the parameters of the subcommand, for its usage text. */
    public String parameters() {
        return (valueName.toUpperCase(Locale.ROOT) + " " + target.usage).strip();
    }

    /** Returns the name and the arguments of a call that the help shows. */
    public String example() {
        String nodes = target == Target.NONE ? "" : target == Target.LINK ? " A B" : " B";
        return word + (hasValue() ? " " + maxValue / 2 : "") + nodes;
    }

    /** Returns the whole command, as it is typed. */
    public String usage() {
        return "usage: raft-node demo " + word + " " + parameters();
    }

    /** Returns whether the action takes a number. */
    public boolean hasValue() {
        return !valueName.isEmpty();
    }

    /** Returns the JSON field of the action's number. */
    String valueName() {
        return valueName;
    }

    /** @throws IllegalArgumentException if these nodes or this value are invalid for the action */
    void require(List<String> nodes, int value) {
        if (nodes.size() < target.least || nodes.size() > target.most) {
            throw new IllegalArgumentException(usage());
        }
        if (nodes.size() == 2 && nodes.get(0).equalsIgnoreCase(nodes.get(1))) {
            throw new IllegalArgumentException("a link is between two different nodes");
        }
        if (value < 0 || value > maxValue) {
            throw new IllegalArgumentException(word + ": " + value + " is not in 0.." + maxValue);
        }
    }

    /** Returns the action with this name. */
    public static Optional<DemoAction> of(String word) {
        return Arrays.stream(values())
                .filter(action -> action.word.equals(word))
                .findFirst();
    }
}
