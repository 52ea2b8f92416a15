package io.raftlite.mutants;

import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Faults in founding logs, in creating, moving and deleting groups, and in restoring and recovering them. */
final class LifecycleMutants {
    private static final String CATALOG = "node/catalog/";

    /** Plans that detect the rare faults, from {@code target/mutants.md}. An outdated one only costs time; see {@link #plans}. */
    private static final Map<String, String> KNOWN_SEEDS = Map.ofEntries(
            Map.entry("a recovered node asks only before it listens", "3737258"),
            Map.entry("a move removes the old voter before it promotes the new one", "8"),
            Map.entry("a removed member keeps its data", "9"),
            Map.entry("a node moves its copy aside without a bar", "38"),
            Map.entry("a node that must wait for all founders takes a majority", "38"),
            Map.entry("a wiped founder ignores the calls of its members", "3271"),
            Map.entry("a wiped sole founder keeps its second cluster", "3271"),
            Map.entry("a late founder founds its group again with a joiner's vote", "323+12"),
            Map.entry("a founder that is added again founds its group again", "29+2"),
            Map.entry("a delete ignores the id of its target", "103+2"),
            Map.entry("a create ignores later deletes", "224"),
            Map.entry("the catalog ignores the names of fixed groups", "167+1"),
            Map.entry("a removed node keeps its deleted groups", "59+1"),
            Map.entry("a name is used again while its deleted group may serve", "37"),
            Map.entry("a report brings a deleted group back", "221"),
            Map.entry("a lost majority returns without asking", "335"),
            Map.entry("a stored plan does not isolate its survivor", "1459"),
            Map.entry("a survivor does not ask the lost nodes again", "22+2"),
            Map.entry("a majority of the survivors elects the first leader", "249088"),
            Map.entry("a recovery ignores a move that only the catalog knows", "95297"),
            Map.entry("wiped founders of several voters go on", "15890"),
            Map.entry("a wiped founder takes its recovered cluster for another one", "1049"),
            Map.entry("a log file that was cut passes for a crash", "14"),
            Map.entry("a missing last log file passes for a shorter log", "4285"),
            Map.entry("a copy of a group that has moved stays open", "92749"),
            Map.entry("an old copy keeps the name of a later group", "29"),
            Map.entry("an old copy of a deleted group stays open", "43229"),
            Map.entry("a restart opens a copy that the catalog has excluded", "34+2"),
            Map.entry("a node forgets at a restart that its copy is outdated", "265"),
            Map.entry("the keys of a backup get the time 0", "1+2"),
            Map.entry("two logs from one backup begin at one index", "13"),
            Map.entry("a command that a restore has undone gets its first result", "88"),
            Map.entry("a delete is done while a quorum has its data", "18"),
            Map.entry("a repair keeps what the leader knew of the old disk", "22+1"),
            Map.entry("a recovered directory does not ask the members that it left out", "89+10"),
            Map.entry("a restart lifts the hold of a recovery", "316037"),
            Map.entry("a lost majority with a leader overrules every proof", "16"),
            Map.entry("old members do not forward a proof", "16"),
            Map.entry("a restart makes a stored proof overrulable", "294436"),
            Map.entry("a reinstatement outranks later recoveries", "154"),
            Map.entry("two recoveries of one image give the same proof", "294436"),
            Map.entry("a marked drill keeps the addresses of the old members", "898237"),
            Map.entry("a second plan keeps the orders of the first", "64+2"));

    private LifecycleMutants() {}

    static List<Mutant> all() {
        return List.of(
                of(
                        "a wiped founder ignores the calls of its members",
                        "node/engine/EngineBootstrap.java",
                        "loop.execute(() -> member().onCall(caller, evidence));",
                        "",
                        "one log"),
                of(
                        "a wiped sole founder keeps its second cluster",
                        "bootstrap/BootstrapRule.java",
                        "case ALONE -> rule.ofLogBegunAlone();",
                        "case ALONE -> Decision.of(Reason.MEMBER);",
                        "one log"),
                of(
                        "a node that must wait for all founders takes a majority",
                        "node/host/NodeHost.java",
                        ": config.settings().bootstrap();",
                        ": Bootstrap.MAJORITY;",
                        "one log"),
                of(
                        "a delete ignores the id of its target",
                        CATALOG + "GroupTarget.java",
                        "id.isEmpty() || id.get().equals(group.id())",
                        "true",
                        "a request hits only its target"),
                of(
                        "a create ignores later deletes",
                        CATALOG + "GroupTarget.java",
                        "index < state.deleteIndex() || ",
                        "",
                        "a request hits only its target"),
                of(
                                "a late founder founds its group again with a joiner's vote",
                                CATALOG + "FoundingPlanner.java",
                                "(!group.isFounded() && state",
                                "(state",
                                "one log")
                        .and("ElectionEligibility.java", "if (isMemberIn(latest)) {", "if (latest != null) {"),
                of(
                                "the catalog ignores the names of fixed groups",
                                CATALOG + "Catalog.java",
                                ".filter(node -> node.hasFixed(group))",
                                ".filter(node -> false)",
                                "one group for a name")
                        .and(
                                CATALOG + "FoundingPlanner.java",
                                "if (state.isTaken(name)) {",
                                "if (!founder.mayFound()) { return Optional.of(new Permit(name, true)); } else if (state.isTaken(name)) {"),
                of(
                        "a removed node keeps its deleted groups",
                        "node/cluster/CatalogProbe.java",
                        ".flatMap(report -> list(",
                        ".filter(report -> !showsRemoval(report, own)).flatMap(report -> list(",
                        "a deleted group stays deleted"),
                of(
                        "a deleted copy is destroyed at once",
                        "node/storage/Trash.java",
                        "track(name, RETENTION);",
                        "track(name, Duration.ZERO);",
                        "nothing is destroyed at once"),
                of(
                                "a founder that is added again founds its group again",
                                CATALOG + "GroupEntry.java",
                                "still.retainAll(earlier.unbound);",
                                "",
                                "one log")
                        .and(CATALOG + "FoundingPlanner.java", "(!group.isFounded() && state", "(state"),
                of(
                        "a name is used again while its deleted group may serve",
                        CATALOG + "Catalog.java",
                        "if (next.mayServeDeleted(group.name())) {",
                        "if (false) {",
                        "one group for a name"),
                of(
                        "a delete is done while a quorum has its data",
                        CATALOG + "Catalog.java",
                        ">= one.quorum()",
                        "> one.quorum()",
                        "a deleted group stays deleted"),
                of(
                        "a report brings a deleted group back",
                        CATALOG + "Catalog.java",
                        "if (readIndex >= next.deleteIndex\n",
                        "if (true || readIndex >= next.deleteIndex\n",
                        "a deleted group stays deleted"),
                of(
                        "the catalog takes a stale report",
                        CATALOG + "Catalog.java",
                        " || group.members().isAfter(members)",
                        "",
                        "an old command changes nothing"),
                of(
                        "a removed member keeps its data",
                        CATALOG + "Catalog.java",
                        "if (!members.has(node)) {",
                        "if (false) {",
                        "no leftovers"),
                of(
                        "a move removes the old voter before it promotes the new one",
                        CATALOG + "ReconcilePlanner.java",
                        "if (!group.members().voters().contains(move.to())) {",
                        "if (steps.isEmpty()) {",
                        "a move keeps the number of voters"),
                of(
                        "a majority of the survivors elects the first leader",
                        "Recovery.java",
                        "server.configuration().voters().stream().allMatch(granted)",
                        "server.quorum().isHeldBy(granted)",
                        "a recovery keeps what a survivor has"),
                of(
                        "a recovery ignores a move that only the catalog knows",
                        "node/recovery/GroupPlanner.java",
                        ".filter(listed -> isAfter(listed, best))",
                        ".filter(listed -> false)",
                        "an outdated copy is not revived"),
                of(
                        "a command that a restore has undone gets its first result",
                        "replica/Applier.java",
                        "sessions.lastRestore().requireAfter(entryId);",
                        "",
                        "an acknowledged command has its effect"),
                of(
                        "wiped founders of several voters go on",
                        "bootstrap/MemberBootstrap.java",
                        "markWiped(now);",
                        "",
                        "one log"),
                of(
                        "a wiped founder takes its recovered cluster for another one",
                        "node/engine/EngineBootstrap.java",
                        "transport.clusterName(birth.clusterName());",
                        "",
                        "one log"),
                of(
                        "a stored plan does not isolate its survivor",
                        "node/recovery/NodeRecovery.java",
                        "group.engine().transport().cutOff();",
                        "",
                        "a plan stays true"),
                of(
                        "a lost majority returns without asking",
                        "bootstrap/MemberBootstrap.java",
                        "recovery.askFirst();",
                        "",
                        "one log"),
                of(
                        "a survivor does not ask the lost nodes again",
                        "node/recovery/PlanApplier.java",
                        "isHeld(group, data, order.get(), staged.lost())",
                        "false",
                        "a plan stays true"),
                of(
                        "a recovered directory does not ask the members that it left out",
                        "node/recovery/PlanApplier.java",
                        "isHeld(group, data, applied, lost)",
                        "false",
                        "a drill never touches production"),
                of(
                        "a restart lifts the hold of a recovery",
                        "node/recovery/PlanApplier.java",
                        "HoldFile.write(group.data(), hold.get().reason());",
                        "",
                        "a drill never touches production"),
                of(
                        "a recovered node asks only before it listens",
                        "node/recovery/RecoveryCheck.java",
                        "rivals.isEmpty() || secondProbe.hasHadLeader(target)",
                        "true",
                        "of two recoveries that reach each other, one at most serves"),
                of(
                        "a marked drill keeps the addresses of the old members",
                        "node/recovery/NodeRecovery.java",
                        "drill.get().separate(group, data)",
                        "Optional.empty()",
                        "a drill never touches production"),
                of(
                        "a lost majority with a leader overrules every proof",
                        "bootstrap/RecoveryGuard.java",
                        "binding = binding.merge(proof);",
                        "",
                        "a split ends"),
                of(
                        "old members do not forward a proof",
                        "bootstrap/RecoveryGuard.java",
                        "public void onProof(BindingProof proof) {",
                        "public void onProof(BindingProof proof) { if (proof.binds()) { return; }",
                        "a split ends"),
                of(
                        "a restart makes a stored proof overrulable",
                        "bootstrap/RecoveryGuard.java",
                        "storedProof.binds() && !isLeftBehind()",
                        "storedProof.binds()",
                        "a split ends"),
                of(
                        "a reinstatement outranks later recoveries",
                        "bootstrap/BindingProof.java",
                        "binding().isPresent();",
                        "survivors.stream().noneMatch(Survivor::isOutranked);",
                        "a split ends"),
                of(
                        "two recoveries of one image give the same proof",
                        "node/storage/IdentityFile.java",
                        "asBinding(System.currentTimeMillis())",
                        "asBinding(1)",
                        "a split ends"),
                of(
                        "a second plan keeps the orders of the first",
                        "node/recovery/RecoveryCoordinator.java",
                        "|| staged.contains(order.group())",
                        "|| staged == null",
                        "a plan stays true"),
                of(
                        "a log file that was cut passes for a crash",
                        "node/storage/LogRecovery.java",
                        "if (last.sizeBytes() < reservedBytes && !showsEnd) {",
                        "if (false) {",
                        "a damaged node loses nothing, or does not vote"),
                of(
                        "a missing last log file passes for a shorter log",
                        "node/storage/LogRecovery.java",
                        "if (last.header().hasNext(last.file())) {",
                        "if (false) {",
                        "a damaged node loses nothing, or does not vote"),
                of(
                        "a repair keeps what the leader knew of the old disk",
                        "Replication.java",
                        " || isReadmitted(peer.id(), latest)",
                        "",
                        "repair"),
                of(
                                "a node moves its copy aside without a bar",
                                "node/cluster/DamagedCopies.java",
                                "requireBarred(group, self);",
                                "",
                                "repair")
                        .and(
                                "client/doctor/RepairState.java",
                                "!isBarred ? Next.BAR : isDamaged()",
                                "!isBarred && !isDamaged() ? Next.BAR : isDamaged()"),
                of(
                        "a copy of a group that has moved stays open",
                        CATALOG + "CatalogView.java",
                        "if (!group.id.equals(copy.file().id())) {",
                        "if (group.id.equals(copy.file().id()) && !group.hasNode) { return false; } else if (!group.id.equals(copy.file().id())) {",
                        "an outdated copy serves nobody"),
                of(
                        "an old copy keeps the name of a later group",
                        CATALOG + "CatalogView.java",
                        "if (!group.id.equals(copy.file().id())) {",
                        "if (!group.id.equals(copy.file().id())) { return false; } else if (group == null) {",
                        "repair"),
                of(
                        "an old copy of a deleted group stays open",
                        CATALOG + "CatalogView.java",
                        "return copy.listing().isPresent() && ",
                        "return false && ",
                        "a deleted group stays deleted"),
                of(
                        "a restart opens a copy that the catalog has excluded",
                        "node/cluster/ManagedGroups.java",
                        "listing.write(directory(group));",
                        "if (!listing.isOutdated()) { listing.write(directory(group)); }",
                        "an outdated copy serves nobody"),
                of(
                        "a node forgets at a restart that its copy is outdated",
                        "driver/MemberAssembly.java",
                        "outdated.current().ifPresent(replica::markOutdated);",
                        "",
                        "an outdated copy serves nobody"),
                of(
                        "the keys of a backup get the time 0",
                        "replica/Applier.java",
                        "inherited.addAll(keyHashes.duplicate(), startMillis);",
                        "inherited.addAll(keyHashes.duplicate(), 0);",
                        "a command is applied once"),
                of(
                        "two logs from one backup begin at one index",
                        "node/bootstrap/BackupBootstrap.java",
                        "resumeIndex(Instant.now())",
                        "resumeIndex()",
                        "an index is given out once"));
    }

    /**
     * Returns the plans to try when the known one has missed: in turn a variant of it, which has the settings that the fault needs,
     * and a seed from 1 on.
     */
    static Stream<String> plans(Mutant mutant, long seeds) {
        String known = mutant.scope().replaceFirst("\\+.*", "");
        return LongStream.rangeClosed(1, seeds)
                .mapToObj(Long::toString)
                .flatMap(seed -> known.isEmpty() ? Stream.of(seed) : Stream.of(known + "+" + seed, seed));
    }

    private static Mutant of(String name, String file, String old, String replacement, String breaks) {
        String seed = KNOWN_SEEDS.getOrDefault(name, "");
        return new Mutant(name, file, old, replacement, breaks, Mutant.Finder.LIFECYCLE, seed);
    }
}
