package io.raftlite.replica;

import io.raftlite.Clock;
import io.raftlite.Raft;
import io.raftlite.RaftException;
import io.raftlite.version.AddedCommands;
import io.raftlite.version.AddedCommands.Command;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a new command that lacks its {@code @Since} out of the log while a member would halt at it. It never causes a rise, which the
 * program has not asked for. A group may never rise, so a minority that is down must not block the command either.
 */
final class AddedCommandGate {
    private final Raft raft;
    private final Clock clock;
    private final VersionGate versions;
    private AddedCommands added = AddedCommands.NONE;

    /** The highest version whose command has passed. The log may have that command, so a member that was down must upgrade anyway. */
    private int passed;

    private boolean isAsking;
    private @Nullable MemberVersions responses;
    private long validUntilNanos;

    AddedCommandGate(Raft raft, Clock clock, VersionGate versions) {
        this.raft = raft;
        this.clock = clock;
        this.versions = versions;
    }

    void use(AddedCommands ofProgram) {
        added = ofProgram;
    }

    /** Returns the record of a command, if it is newer than the version that the command declares, and a member may lack it. */
    Optional<Command> find(ByteBuffer command, int declaredVersion) {
        return versions.canAsk()
                ? added.find(command, Math.max(passed, declaredVersion)).filter(this::mayBeUnknown)
                : Optional.empty();
    }

    private boolean mayBeUnknown(Command command) {
        return command.version() > passed && !versions.isInForce(command.version());
    }

    /** Returns whether a command can be decided now. If not, the members are asked, and their responses wake the loop. */
    boolean tryDecide(Command command) {
        if (!mayBeUnknown(command)
                || !raft.status().isLeader()
                || (responses != null && clock.nanoTime() < validUntilNanos)) {
            return true;
        }
        if (!isAsking) {
            isAsking = true;
            long sinceNanos = clock.nanoTime();
            versions.ask(known -> {
                isAsking = false;
                responses = known;
                validUntilNanos = clock.nanoTime() + versions.refusalNanos(clock.nanoTime() - sinceNanos);
            });
        }
        return false;
    }

    /** Returns why a command is refused, after {@link #tryDecide}; empty if it passes. */
    Optional<RaftException> refusal(Command command) {
        MemberVersions known = responses;
        if (!mayBeUnknown(command)) {
            return Optional.empty();
        }
        if (known == null || !raft.status().isLeader()) {
            return Optional.of(new RaftException.NotLeader(raft.status().leader()));
        }
        if (versions.hasMajority(known)
                && known.known().values().stream().allMatch(member -> member.latest() >= command.version())) {
            passed = command.version();
            return Optional.empty();
        }
        return Optional.of(
                VersionGate.conflict("the command " + command.name() + " is new, and lacks @Since(" + command.version()
                        + "): " + String.join(", and ", known.objections(command.version(), true, versions::name))
                        + "; upgrade every member first"));
    }
}
