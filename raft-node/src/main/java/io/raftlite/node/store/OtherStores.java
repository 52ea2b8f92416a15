package io.raftlite.node.store;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.Status;
import io.raftlite.node.RaftNode;
import io.raftlite.node.api.MachineReport;
import io.raftlite.node.api.MemberStatuses;
import io.raftlite.node.kv.Kind;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which commands the other members of a store know, and how much they can hold. A member may come back with another version
 * or less memory, so it is asked again and again. If it is silent, its last answer counts.
 *
 * <p>Both are facts about a process. So the stores on one port share the answers, and a thousand of them ask no more than one.
 */
final class OtherStores {
    private static final Logger logger = LoggerFactory.getLogger(OtherStores.class);
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
    /** Short, because a new leader takes no transactions until all members have answered. */
    private static final long SILENT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long UNUSED_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** By the port that asks, and the port that answers. */
    private static final Map<List<String>, Question> QUESTIONS = new ConcurrentHashMap<>();

    private record Told(long level, long limitBytes) {
        private static final Told NOTHING = new Told(Kind.FIRST_LEVEL, Long.MAX_VALUE);
    }

    /** What one store of another process has said. */
    private record Answer(String member, Told told, long heldBytes, long askedNanos) {}

    /** The latest question to another process. */
    private static final class Question {
        private final ReentrantLock asking = new ReentrantLock();
        private volatile Optional<Answer> answer = Optional.empty();
        private volatile long askedNanos = System.nanoTime() - UNUSED_NANOS / 2;
    }

    private final RaftNode node;
    private final LongSupplier heldBytes;
    /** By the address of the member. Immutable. */
    private volatile Map<String, Told> told = Map.of();

    /** Answers to earlier questions do not count. */
    private long sinceNanos = System.nanoTime() - FRESH_NANOS;

    /** @param heldBytes returns the size of the store at this node */
    OtherStores(RaftNode node, LongSupplier heldBytes) {
        this.node = node;
        this.heldBytes = heldBytes;
    }

    /** Asks the members that have not just answered, and waits for them. */
    synchronized void ask() {
        Status status = node.status();
        Map<String, Told> now = new HashMap<>();
        for (Member member : status.configuration().members()) {
            String address = member.address();
            if (!member.id().equals(status.self())) {
                now.put(
                        address,
                        answer(address)
                                .map(answer -> forThisStore(answer, address))
                                .orElse(told.getOrDefault(address, Told.NOTHING)));
            }
        }
        told = Map.copyOf(now);
    }

    /** The room that is left for another store is left for this one, too. */
    private Told forThisStore(Answer answer, String member) {
        Told told = answer.told;
        return answer.member.equals(member) || told.limitBytes == Long.MAX_VALUE
                ? told
                : new Told(told.level, told.limitBytes - answer.heldBytes + heldBytes.getAsLong());
    }

    /** Only the store that asks waits. */
    private Optional<Answer> answer(String member) {
        List<String> ports = List.of(
                node.config().advertise().getRawAuthority(), URI.create(member).getRawAuthority());
        Question question = QUESTIONS.computeIfAbsent(ports, unused -> new Question());
        long now = System.nanoTime();
        long freshNanos = question.answer.isPresent() ? FRESH_NANOS : SILENT_NANOS;
        boolean isOld = now - question.askedNanos >= freshNanos || question.askedNanos - sinceNanos < 0;
        if (isOld && question.asking.tryLock()) {
            try {
                question.answer =
                        Optional.of(ask(question.answer.map(Answer::member).orElse(member), member, now));
            } catch (MemberStatuses.RefusedException refused) {
                // The process need not have started this store, so the next one asks for itself.
                return Optional.empty();
            } catch (IOException | RuntimeException silent) {
                logger.debug("[MEMBER] {} does not tell its status", member, silent);
                question.answer = Optional.empty();
            } finally {
                question.asking.unlock();
            }
            question.askedNanos = now;
            QUESTIONS.values().removeIf(other -> now - other.askedNanos > UNUSED_NANOS);
        }
        // An older answer may be that of a process which has been replaced.
        return question.answer.filter(
                answer -> now - answer.askedNanos < 3 * FRESH_NANOS && answer.askedNanos - sinceNanos >= 0);
    }

    /** Asks the store that answered last, if it still runs: each one that is asked needs memory for its HTTP API. */
    private Answer ask(String last, String member, long now) throws IOException {
        MemberStatuses statuses = node.served().others();
        try {
            JsonObject status = statuses.statusOf(last);
            // Another state machine may have its name now.
            if (last.equals(member) || status.has(StoreMachine.LIMIT_BYTES)) {
                return read(last, now, status);
            }
        } catch (MemberStatuses.RefusedException refused) {
            if (last.equals(member)) {
                throw refused;
            }
        }
        return read(member, now, statuses.statusOf(member));
    }

    private static Answer read(String member, long askedNanos, JsonObject status) {
        Told told = new Told(
                number(status, MachineReport.VERSION, Kind.FIRST_LEVEL),
                number(status, StoreMachine.LIMIT_BYTES, Long.MAX_VALUE));
        return new Answer(member, told, number(status, StoreMachine.HELD_BYTES, 0), askedNanos);
    }

    private static long number(JsonObject status, String field, long unknown) {
        return status.get(field) instanceof JsonPrimitive number ? number.getAsLong() : unknown;
    }

    /**
     * Forgets the version of whoever does not answer from now on, because it may come back with an older one. Its limit stays:
     * its memory must suffice for what the others do without it. A new leader begins with this.
     */
    synchronized void forgetVersions() {
        sinceNanos = System.nanoTime();
        Map<String, Told> rest = new HashMap<>(told);
        rest.replaceAll((member, known) -> new Told(Kind.FIRST_LEVEL, known.limitBytes));
        told = Map.copyOf(rest);
    }

    /** Returns the level of commands that all of them know. */
    long level() {
        return told.values().stream().mapToLong(Told::level).min().orElse(Long.MAX_VALUE);
    }

    /** Returns the limit of the smallest voter. The cluster does not need the other members, so they set no limit. */
    long limitBytes() {
        return limitBytes(node.status().configuration());
    }

    long limitBytes(Configuration configuration) {
        return configuration.members().stream()
                .filter(member -> configuration.isVoter(member.id()))
                .mapToLong(member -> told.getOrDefault(member.address(), Told.NOTHING).limitBytes)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
