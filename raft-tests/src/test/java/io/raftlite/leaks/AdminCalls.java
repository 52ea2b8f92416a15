package io.raftlite.leaks;

import static io.raftlite.leaks.Nodes.WAIT;
import static io.raftlite.leaks.Nodes.unique;

import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.MovePlan;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.Recovery;
import io.raftlite.client.isolation.ClientApi;
import io.raftlite.node.kv.CommandKind;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Every public call of {@link ClusterAdmin}. A method without parameters needs no case. */
final class AdminCalls {
    /** These reset state, which would hide the leaks of other calls. */
    private static final Pattern OPERATIONS =
            Pattern.compile("(add|promote|demote|remove|move|replace|transfer|drain|restore|create|delete|snapshot).*");

    /** These go to the nodes and not to one group. Nodes without groups may refuse them. */
    private static final Pattern OF_GROUPS = Pattern.compile(".*([gG]roup|Node|Rebalance|Removal|zone).*");

    /** Each of these waits for the election in a new group, so they run side by side. */
    private static final Pattern WITH_NEW_GROUP = Pattern.compile("(create|delete|move).*Groups?");

    private static final List<String> ON_A = List.of("A");

    private final Nodes nodes;
    private final ClusterAdmin admin;
    private final ClusterAdmin cluster;

    AdminCalls(Nodes nodes) {
        this.nodes = nodes;
        this.admin = nodes.store.admin().forced();
        this.cluster = nodes.client.admin();
    }

    /** Returns the calls that change members, leaders, groups or the whole state. */
    Map<String, Call> operations() throws IOException {
        Map<String, Call> calls = calls(OPERATIONS
                .asMatchPredicate()
                .and(WITH_NEW_GROUP.asMatchPredicate().negate()));
        List<Call> slow = List.copyOf(calls(WITH_NEW_GROUP.asMatchPredicate()).values());
        calls.put("the calls that create, move and delete a group", () -> runTogether(slow));
        return calls;
    }

    private static void runTogether(List<Call> calls) throws Exception {
        List<FutureTask<?>> tasks = new ArrayList<>();
        for (Call call : calls) {
            tasks.add(new FutureTask<>(() -> {
                call.run();
                return call;
            }));
        }
        tasks.forEach(task -> new Thread(task).start());
        for (FutureTask<?> task : tasks) {
            task.get();
        }
    }

    Map<String, Call> others() throws IOException {
        return calls(OPERATIONS.asMatchPredicate().negate());
    }

    private Map<String, Call> calls(Predicate<String> isWanted) throws IOException {
        Map<String, Call> calls = new LinkedHashMap<>();
        for (Executable member : ClientApi.all().toList()) {
            if (member instanceof Method method
                    && method.getDeclaringClass() == ClusterAdmin.class
                    && isWanted.test(method.getName())) {
                boolean isOfGroups = OF_GROUPS.matcher(method.getName()).matches();
                Call call = isOfGroups ? () -> callOnGroups(method) : () -> callOnStore(method);
                calls.put(ClientApi.name(method), isOfGroups && !nodes.hasGroups ? () -> mayBeRefused(call) : call);
            }
        }
        return calls;
    }

    private void callOnStore(Method method) throws Exception {
        String name = unique();
        Path file = nodes.directory.resolve(name);
        switch (signature(method)) {
            case "add(String,URI)" -> withMember(name, admin::add, () -> {});
            case "addLearner(String,URI)", "remove(String)", "move(String,URI)" ->
                withMember(name, admin::addLearner, () -> admin.move(name, Nodes.unusedUrl()));
            case "promote(String)", "demote(String)" -> {
                String follower = follower();
                admin.demote(follower);
                admin.promote(follower);
            }
            case "transfer(String)" -> admin.transfer(follower());
            case "drain(String,Duration)" -> {
                cluster.drain("A", Duration.ZERO);
                cluster.undrain("A");
            }
            case "undrain(String)" -> cluster.undrain("A");
            case "backup(OutputStream)" -> admin.backup(OutputStream.nullOutputStream());
            case "backup(Path,CopyOption[])", "reportingTo(Consumer)" ->
                admin.reportingTo(progress -> {}).backup(file);
            case "restore(Path)" -> admin.restore(nodes.backup);
            case "snapshot(String)" -> admin.snapshot("B");
            case "writeBugReport(Path,CopyOption[])" -> cluster.writeBugReport(file);
            case "countChanges(Duration)" -> admin.countChanges(Duration.ofMillis(1));
            case "diskBytes(URI)" ->
                admin.diskBytes(admin.members().all().get(0).url());
            case "locks(String)" -> admin.locks("");
            case "onlyAt(long)" -> admin.onlyAt(1).members();
            case "protection(ClusterStatus)" -> admin.protection(admin.status());
            case "raiseVersion(int)" -> admin.raiseVersion(CommandKind.VERSIONS.latest());
            // To succeed, each of these would need a damaged, a new or a lost node.
            case "planRepair(String)" -> mayBeRefused(() -> admin.planRepair("B"));
            case "repair(String,Duration,Consumer)" -> mayBeRefused(() -> admin.repair("B", WAIT, step -> {}));
            case "replace(String,String,URI,Duration)" ->
                mayBeRefused(() -> admin.replace(name, unique(), Nodes.unusedUrl(), WAIT));
            case "replace(String,String,URI,Duration,Consumer)" ->
                mayBeRefused(() -> admin.replace(name, unique(), Nodes.unusedUrl(), WAIT, members -> {}));
            case "planRecovery(Collection)" -> mayBeRefused(() -> cluster.planRecovery(List.of("C")));
            case "recover(Recovery)" ->
                mayBeRefused(() -> cluster.recover(new Recovery(name, false, List.of("C"), ON_A, ON_A, 0, List.of())));
            default -> invoke(method, admin);
        }
    }

    private void callOnGroups(Method method) throws Exception {
        String name = unique();
        Path file = nodes.directory.resolve(name);
        switch (signature(method)) {
            case "createGroup(String,String,Collection,Duration)", "deleteGroup(String,Duration)" ->
                withGroup(name, () -> nodes.client.group(name).set("k", "v").join());
            case "createGroup(String,String,int,Duration)", "deleteExistingGroup(String,Duration)" -> {
                cluster.createGroup(name, "store", 1, WAIT);
                cluster.deleteExistingGroup(name, WAIT);
            }
            case "createGroup(String,String,Collection,Path,Duration)" -> {
                cluster.createGroup(name, "store", ON_A, nodes.backup, WAIT);
                cluster.deleteGroup(name, WAIT);
            }
            case "moveGroup(String,String,String,Duration)" ->
                withGroup(name, () -> cluster.moveGroup(name, "A", "B", WAIT));
            case "moveGroups(MovePlan,int,Duration,Consumer)" ->
                withGroup(name, () -> {
                    List<MovePlan.Move> moves = cluster.planRemoval("A").moves().stream()
                            .filter(move -> move.group().equals(name))
                            .toList();
                    cluster.moveGroups(new MovePlan(moves, List.of()), 1, WAIT, move -> {});
                });
            case "backupGroups(Path,CopyOption[])" -> cluster.backupGroups(file);
            case "restoreGroups(List)" -> {
                cluster.backupGroups(file);
                cluster.forced().restoreGroups(List.of(file));
            }
            case "chooseNodes(String,String,int)" -> cluster.chooseNodes(name, "store", 1);
            case "planRemoval(String)" -> cluster.planRemoval("A");
            case "pruneGroup(String,String)" -> cluster.pruneGroup(name, "A");
            case "purgeGroup(String)" -> cluster.purgeGroup(name);
            // To succeed, each of these would need a new node.
            case "removeNode(String,Duration,Consumer)" ->
                mayBeRefused(() -> cluster.removeNode(name, WAIT, step -> {}));
            case "replaceNode(String,String,URI,Duration,Consumer)" ->
                mayBeRefused(() -> cluster.replaceNode(name, unique(), Nodes.unusedUrl(), WAIT, step -> {}));
            default -> invoke(method, cluster);
        }
    }

    private static String signature(Method method) {
        return ClientApi.name(method).replace("ClusterAdmin.", "");
    }

    private static void invoke(Method method, ClusterAdmin receiver) throws Exception {
        if (method.getParameterCount() > 0) {
            throw new IllegalArgumentException("give AdminCalls a case for " + signature(method));
        }
        try {
            method.invoke(receiver);
        } catch (InvocationTargetException failure) {
            throw failure.getCause() instanceof RaftClientException cause ? cause : failure;
        }
    }

    private String follower() {
        return admin.members().find("A").orElseThrow().leader() ? "B" : "A";
    }

    private void withMember(String id, BiConsumer<String, URI> add, Call call) throws Exception {
        add.accept(id, Nodes.unusedUrl());
        try {
            call.run();
        } finally {
            admin.remove(id);
        }
    }

    private void withGroup(String name, Call call) throws Exception {
        cluster.createGroup(name, "store", ON_A, WAIT);
        try {
            call.run();
        } finally {
            cluster.deleteGroup(name, WAIT);
        }
    }

    private static void mayBeRefused(Call call) throws Exception {
        try {
            call.run();
        } catch (RaftClientException.Refused | RaftClientException.InvalidCommand expected) {
            // A refusal must leave nothing behind either.
        }
    }
}
