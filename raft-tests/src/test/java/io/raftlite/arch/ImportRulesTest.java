package io.raftlite.arch;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.raftlite.node.RaftNode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Holds the import rules of the project.
 *
 * <p>The rules of the deterministic packages list what is allowed, so that a new import fails until somebody adds it
 * here. A package in a list does not include its subpackages.
 */
@AnalyzeClasses(packages = "io.raftlite", importOptions = DoNotIncludeTests.class)
@ArchTag("long")
final class ImportRulesTest {
    private static final String CORE = "io.raftlite";
    private static final String REPLICA = "io.raftlite.replica";
    private static final String TYPED = "io.raftlite.typed";
    private static final String SIM = "io.raftlite.sim";
    private static final String SCENARIO = "io.raftlite.sim.scenario";
    private static final String EXPLORE = "io.raftlite.sim.explore";
    private static final String TESTING = "io.raftlite.testing";
    private static final String HTTP = "io.raftlite.http";
    private static final String PEER = "io.raftlite.http.peer";
    private static final String SOCKET = "io.raftlite.http.socket";
    private static final String LINK = "io.raftlite.http.link";
    private static final String ADMISSION = "io.raftlite.http.admission";
    private static final String CODEC = "io.raftlite.http.codec";
    private static final String NODE = "io.raftlite.node";
    private static final String CALLS = "io.raftlite.node.calls";
    private static final String THREADS = "io.raftlite.node.threads";
    private static final String SERVER = "io.raftlite.node.http";
    private static final String ACCESS = "io.raftlite.node.access";
    private static final String BACKUP = "io.raftlite.node.backup";
    private static final String API = "io.raftlite.node.api";
    private static final String ENGINE = "io.raftlite.node.engine";
    private static final String MEMBERS = "io.raftlite.node.members";
    private static final String MEMORY = "io.raftlite.node.memory";
    private static final String STATE = "io.raftlite.node.state";
    private static final String CATALOG = "io.raftlite.node.catalog";
    private static final String RECOVERY = "io.raftlite.node.recovery";
    private static final String ROUTING = "io.raftlite.node.routing";
    private static final String METRICS = "io.raftlite.node.metrics";
    private static final String EVENTS = "io.raftlite.node.events";
    private static final String STORE = "io.raftlite.node.store";
    private static final String DEMO = "io.raftlite.node.demo";
    private static final String CLI = "io.raftlite.node.cli";
    private static final String KV = "io.raftlite.node.kv";
    private static final String DISK = "io.raftlite.node.storage";
    private static final String CLIENT = "io.raftlite.client";
    private static final String CLIENT_HTTP = "io.raftlite.client.http";
    private static final String CLIENT_BATCH = "io.raftlite.client.batch";
    private static final String CLIENT_TEXT = "io.raftlite.client.text";
    private static final String COMMON = "io.raftlite.common";
    private static final String PLACEMENT = "io.raftlite.placement";
    private static final String API_RECORDS = "io.raftlite.protocol";
    private static final String TLS = "io.raftlite.tls";
    private static final String CLIENT_RECIPES = "io.raftlite.client.recipes";
    private static final String CLIENT_CLI = "io.raftlite.client.cli";

    /**
     * The one exemption from the layers: each {@code Main} starts its command line, and {@code RaftNode} and {@code RaftGroups}
     * create the store. These entry points are released, so they cannot move to the packages that they start.
     */
    private static final DescribedPredicate<JavaClass> STARTED = areAmong(List.of(
            CLI + ".NodeProgram",
            CLIENT_CLI + ".ClientProgram",
            STORE + ".StoreBudgets",
            STORE + ".StoreBudgets$Store"));

    private static final DescribedPredicate<JavaClass> ENTRY_POINTS =
            areAmong(List.of(NODE + ".Main", CLIENT + ".Main", NODE + ".RaftNode", NODE + ".RaftGroups"));

    /** The allowed classes of the protocol: values, collections, buffers, a checksum, a logger. */
    private static final List<String> PROTOCOL = List.of(
            "java.lang",
            "java.util",
            "java.util.function",
            "java.util.stream.LongStream",
            "java.util.stream.Stream",
            "java.lang.invoke.MethodHandles",
            "java.lang.invoke.VarHandle",
            "java.time.Duration",
            "java.nio.ByteBuffer",
            "java.nio.ByteOrder",
            "java.nio.BufferUnderflowException",
            "java.nio.charset.Charset",
            "java.nio.charset.StandardCharsets",
            "java.util.zip.CRC32C",
            "org.slf4j",
            "org.jspecify.annotations");

    /** Additionally allowed for a replica: the streams of a snapshot, and futures. */
    private static final List<String> OF_A_REPLICA = with(
            PROTOCOL,
            "java.io",
            "java.nio.CharBuffer",
            "java.nio.charset",
            // A replica only forwards the path of a database's directory, and opens no file.
            "java.nio.file.Path",
            "java.util.concurrent.CompletableFuture",
            "java.util.concurrent.CopyOnWriteArrayList",
            "java.util.concurrent.Executor");

    @ArchTest
    static final ArchRule the_protocol_sees_only_itself_and_a_little_of_the_jdk =
            classes().that().resideInAPackage(CORE).should().onlyDependOnClassesThat(areAmong(with(PROTOCOL, CORE)));

    @ArchTest
    static final ArchRule a_replica_sees_the_protocol_and_adds_streams_and_futures = classes()
            .that()
            .resideInAPackage(REPLICA)
            .should()
            .onlyDependOnClassesThat(areAmong(with(OF_A_REPLICA, "java.security.MessageDigest", CORE, REPLICA)));

    /** Typed machines may use reflection, which they need for the records of a program. */
    @ArchTest
    static final ArchRule typed_machines_are_written_against_the_public_replica = classes()
            .that()
            .resideInAPackage(TYPED)
            .should()
            .onlyDependOnClassesThat(areAmong(with(
                    OF_A_REPLICA,
                    "java.lang.reflect",
                    "java.math",
                    "java.time",
                    "java.util.concurrent.CopyOnWriteArraySet",
                    REPLICA,
                    TYPED)));

    @ArchTest
    static final ArchRule the_simulator_sees_only_the_core = classes()
            .that()
            .resideInAPackage(SIM)
            .and()
            .doNotHaveFullyQualifiedName(SIM + ".TempDirectories")
            .should()
            .onlyDependOnClassesThat(areAmong(with(OF_A_REPLICA, "java.util.stream", CORE, REPLICA, TYPED, SIM)));

    /** Only TempDirectories may use files, because a user's database needs real ones. */
    @ArchTest
    static final ArchRule one_class_of_the_simulator_has_directories = classes()
            .that()
            .haveFullyQualifiedName(SIM + ".TempDirectories")
            .should()
            .onlyDependOnClassesThat(
                    areAmong(with(OF_A_REPLICA, "java.util.stream", "java.nio.file", "java.nio.file.attribute", SIM)));

    @ArchTest
    static final ArchRule the_scenarios_see_only_the_core_and_the_simulator = classes()
            .that()
            .resideInAPackage(SCENARIO)
            .should()
            .onlyDependOnClassesThat(
                    areAmong(with(OF_A_REPLICA, "java.util.stream", "java.util.regex", CORE, REPLICA, SIM, SCENARIO)));

    @ArchTest
    static final ArchRule the_exploration_sees_only_the_protocol = classes()
            .that()
            .resideInAPackage(EXPLORE)
            .should()
            .onlyDependOnClassesThat(areAmong(with(PROTOCOL, "java.util.stream", CORE, EXPLORE)));

    @ArchTest
    static final ArchRule what_tests_of_programs_need_is_a_program_like_any_other = classes()
            .that()
            .resideInAPackage(TESTING)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(TESTING, NODE, STORE, CLIENT, REPLICA));

    @ArchTest
    static final ArchRule the_key_value_machine_is_written_against_the_public_replica_alone =
            classes().that().resideInAPackage(KV).should().onlyDependOnClassesThat(areNotOursExcept(KV, REPLICA));

    @ArchTest
    static final ArchRule the_transport_sees_only_the_protocol = classes()
            .that()
            .resideInAPackage(HTTP)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(HTTP, PEER, SOCKET, LINK, ADMISSION, CODEC, CORE));

    @ArchTest
    static final ArchRule a_peer_sees_its_transport_through_its_own_interfaces = classes()
            .that()
            .resideInAPackage(PEER)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(PEER, SOCKET, LINK, ADMISSION, CODEC, CORE));

    @ArchTest
    static final ArchRule sockets_know_no_peer = classes()
            .that()
            .resideInAPackage(SOCKET)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(SOCKET, LINK, ADMISSION, CODEC, CORE));

    @ArchTest
    static final ArchRule links_see_a_group_through_their_own_interfaces = classes()
            .that()
            .resideInAPackage(LINK)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(LINK, ADMISSION, CODEC, CORE));

    /** Tests run the links in simulated time, on a network of their own. */
    @ArchTest
    static final ArchRule links_know_no_http = noClasses()
            .that()
            .resideInAPackage(LINK)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("okhttp3..", "io.undertow..", "org.xnio..");

    @ArchTest
    static final ArchRule the_admission_sees_only_headers = classes()
            .that()
            .resideInAPackage(ADMISSION)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(ADMISSION, CODEC, CORE));

    /** Allowed for the codec: what the protocol may use, and what JSON and headers need, but no network. */
    @ArchTest
    static final ArchRule the_codec_sees_only_the_protocol_and_json = classes()
            .that()
            .resideInAPackage(CODEC)
            .should()
            .onlyDependOnClassesThat(areAmong(with(
                    PROTOCOL,
                    "java.io",
                    "java.lang.ref",
                    "java.net.URI",
                    "java.net.URISyntaxException",
                    "java.net.URLDecoder",
                    "java.nio.CharBuffer",
                    "java.nio.charset",
                    "java.util.stream.IntStream",
                    "com.google.gson",
                    "com.google.gson.stream",
                    COMMON,
                    CORE,
                    CODEC)));

    @ArchTest
    static final ArchRule the_disk_sees_only_the_core_and_executors = classes()
            .that()
            .resideInAPackage(DISK)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(DISK, MEMORY, THREADS, CORE, REPLICA));

    @ArchTest
    static final ArchRule the_plan_for_memory_needs_no_node = classes()
            .that()
            .resideInAPackage(MEMORY)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(MEMORY, REPLICA));

    @ArchTest
    static final ArchRule a_database_needs_no_node = classes()
            .that()
            .resideInAPackage(STATE)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(STATE, DISK, THREADS, CORE, REPLICA));

    @ArchTest
    static final ArchRule the_catalog_sees_a_node_through_its_own_interfaces = classes()
            .that()
            .resideInAPackage(CATALOG)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(CATALOG, SERVER, DISK, CALLS, CORE, REPLICA, TYPED));

    @ArchTest
    static final ArchRule a_recovery_sees_a_node_through_its_reports = classes()
            .that()
            .resideInAPackage(RECOVERY)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(RECOVERY, CATALOG, MEMBERS, SERVER, DISK, CORE, TYPED));

    @ArchTest
    static final ArchRule routed_calls_see_a_node_as_its_api_does = classes()
            .that()
            .resideInAPackage(ROUTING)
            .should()
            .onlyDependOnClassesThat(
                    areNotOursExcept(ROUTING, API, ACCESS, MEMBERS, SERVER, CALLS, CORE, REPLICA, HTTP));

    @ArchTest
    static final ArchRule thread_pools_see_nothing_of_a_node =
            classes().that().resideInAPackage(THREADS).should().onlyDependOnClassesThat(areNotOursExcept(THREADS));

    @ArchTest
    static final ArchRule forwarding_sees_only_the_core = classes()
            .that()
            .resideInAPackage(CALLS)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(CALLS, THREADS, CORE, REPLICA));

    @ArchTest
    static final ArchRule requests_and_responses_see_no_node = classes()
            .that()
            .resideInAPackage(SERVER)
            .should()
            .onlyDependOnClassesThat(
                    areNotOursExcept(SERVER, THREADS, MEMORY, TLS, CALLS, CORE, REPLICA, HTTP, CODEC, DISK));

    @ArchTest
    static final ArchRule facts_about_peers_need_no_node = classes()
            .that()
            .resideInAPackage(MEMBERS)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(MEMBERS, THREADS, ACCESS, SERVER, CALLS, CORE, HTTP));

    @ArchTest
    static final ArchRule the_access_sees_only_requests = classes()
            .that()
            .resideInAPackage(ACCESS)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(ACCESS, SERVER, TLS));

    @ArchTest
    static final ArchRule backups_see_only_a_state_machine_and_forwarding = classes()
            .that()
            .resideInAPackage(BACKUP)
            .should()
            .onlyDependOnClassesThat(
                    areNotOursExcept(BACKUP, MEMORY, STATE, API, MEMBERS, CALLS, CORE, REPLICA, TYPED, DISK));

    @ArchTest
    static final ArchRule the_api_sees_the_node_through_its_own_interface = classes()
            .that()
            .resideInAPackage(API)
            .should()
            .onlyDependOnClassesThat(
                    areNotOursExcept(API, THREADS, MEMORY, MEMBERS, SERVER, CALLS, CORE, REPLICA, HTTP, DISK));

    @ArchTest
    static final ArchRule the_metrics_see_a_node_as_its_api_does = classes()
            .that()
            .resideInAPackage(METRICS)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(METRICS, API, SERVER, CALLS, CORE, REPLICA, HTTP, DISK));

    @ArchTest
    static final ArchRule the_engine_knows_no_node = classes()
            .that()
            .resideInAPackage(ENGINE)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(
                    ENGINE, CATALOG, EVENTS, THREADS, MEMORY, STATE, METRICS, API, BACKUP, SERVER, CALLS, CORE, REPLICA,
                    HTTP, DISK));

    /** The event feed may use the client's health diagnosis, so that nodes and clients agree about the cluster. */
    @ArchTest
    static final ArchRule the_feed_sees_a_node_as_its_api_does = classes()
            .that()
            .resideInAPackage(EVENTS)
            .should()
            .onlyDependOnClassesThat(
                    areNotOursExcept(EVENTS, THREADS, MEMBERS, METRICS, API, SERVER, CALLS, CORE, HTTP, CLIENT));

    /** The store and the command line have their own packages, so they can use only the node's public API. */
    @ArchTest
    static final ArchRule a_node_knows_neither_the_store_nor_the_command_line = classes()
            .that()
            .resideInAPackage(NODE)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(
                            NODE, THREADS, MEMORY, RECOVERY, ROUTING, CATALOG, STATE, ENGINE, CALLS, SERVER, ACCESS,
                            BACKUP, API, MEMBERS, METRICS, EVENTS, CORE, REPLICA, TYPED, HTTP, DISK, TLS)
                    .or(STARTED));

    @ArchTest
    static final ArchRule the_store_is_an_application_like_any_other = classes()
            .that()
            .resideInAPackage(STORE)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(
                    STORE, THREADS, MEMORY, KV, NODE, CALLS, SERVER, BACKUP, API, MEMBERS, CORE, REPLICA, HTTP));

    /** The demo starts nodes as processes, and uses their HTTP API. */
    @ArchTest
    static final ArchRule the_demo_uses_nodes_from_outside = classes()
            .that()
            .resideInAPackage(DEMO)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(DEMO, SERVER, API));

    /** Nodes and clients read the same files for TLS, so they share the classes that do it. */
    @ArchTest
    static final ArchRule what_reads_tls_files_sees_nothing_else_of_ours =
            classes().that().resideInAPackage(TLS).should().onlyDependOnClassesThat(areNotOursExcept(TLS));

    @ArchTest
    static final ArchRule the_client_shares_no_class_with_the_server = classes()
            .that()
            .resideInAnyPackage(CLIENT, CLIENT_TEXT, TLS)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(CLIENT, CLIENT_BATCH, CLIENT_HTTP, CLIENT_TEXT, TLS)
                    .or(STARTED));

    @ArchTest
    static final ArchRule a_request_to_one_node_knows_neither_batches_nor_the_public_client = classes()
            .that()
            .resideInAPackage(CLIENT_HTTP)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(CLIENT_HTTP, CLIENT_TEXT, TLS));

    @ArchTest
    static final ArchRule the_batches_of_a_client_see_only_its_requests = classes()
            .that()
            .resideInAPackage(CLIENT_BATCH)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(CLIENT_BATCH, CLIENT_HTTP, CLIENT_TEXT));

    /** The command line has a package of its own, so the compiler limits it to the client's public API. */
    @ArchTest
    static final ArchRule the_command_line_of_the_client_is_a_program_like_any_other = classes()
            .that()
            .resideInAPackage(CLIENT_CLI)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(CLIENT_CLI, CLIENT, CLIENT_TEXT, CLIENT_RECIPES, TLS));

    /** The public client suffices for locks, elections and the like, so that programs can write their own. */
    @ArchTest
    static final ArchRule recipes_are_programs_like_any_other = classes()
            .that()
            .resideInAPackage(CLIENT_RECIPES)
            .should()
            .onlyDependOnClassesThat(areNotOursExcept(CLIENT_RECIPES, CLIENT));

    @ArchTest
    static final ArchRule a_client_needs_nothing_that_only_command_lines_need = noClasses()
            .that()
            .resideInAnyPackage(CLIENT, CLIENT_BATCH, CLIENT_HTTP, CLIENT_TEXT, TLS, CLIENT_RECIPES)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("picocli..", "org.HdrHistogram..");

    @ArchTest
    static final ArchRule a_class_lives_in_one_of_the_listed_packages = classes()
            .should()
            .resideInAnyPackage(
                    CORE,
                    REPLICA,
                    TYPED,
                    SIM,
                    SCENARIO,
                    EXPLORE,
                    TESTING,
                    HTTP,
                    PEER,
                    SOCKET,
                    LINK,
                    ADMISSION,
                    CODEC,
                    NODE,
                    CALLS,
                    THREADS,
                    SERVER,
                    ACCESS,
                    BACKUP,
                    API,
                    MEMBERS,
                    ENGINE,
                    CATALOG,
                    RECOVERY,
                    ROUTING,
                    STATE,
                    MEMORY,
                    METRICS,
                    EVENTS,
                    STORE,
                    DEMO,
                    CLI,
                    KV,
                    DISK,
                    CLIENT,
                    CLIENT_BATCH,
                    CLIENT_HTTP,
                    CLIENT_TEXT,
                    COMMON,
                    API_RECORDS,
                    PLACEMENT,
                    TLS,
                    CLIENT_RECIPES,
                    CLIENT_CLI);

    @ArchTest
    static final ArchRule the_deterministic_packages_have_no_clock_no_thread_and_no_randomness = noClasses()
            .that()
            .resideInAnyPackage(CORE, REPLICA, SIM, SCENARIO, EXPLORE, CODEC, PLACEMENT)
            .and()
            // This class exposes state machines that read the clock; no simulated run depends on it.
            .doNotHaveFullyQualifiedName(SIM + ".WallClockWaiter")
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "identityHashCode", Object.class)
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(Thread.class, Random.class, ThreadLocalRandom.class);

    /**
     * Other code may block the JVM's common threads for long. With two processors, the common pool starts a thread for
     * each task.
     */
    @ArchTest
    static final ArchRule nothing_runs_on_the_common_threads_of_java = noClasses()
            .that()
            // A command-line program has its JVM to itself.
            .resideOutsideOfPackages(CLIENT_CLI, CLI, DEMO)
            .should()
            .callMethod(CompletableFuture.class, "runAsync", Runnable.class)
            .orShould()
            .callMethod(CompletableFuture.class, "supplyAsync", Supplier.class)
            .orShould()
            .callMethod(CompletableFuture.class, "completeAsync", Supplier.class)
            .orShould()
            .callMethod(CompletableFuture.class, "thenApplyAsync", Function.class)
            .orShould()
            .callMethod(CompletableFuture.class, "delayedExecutor", long.class, TimeUnit.class)
            .orShould()
            // These run on the one timer thread of CompletableFuture, which programs share and may block.
            .callMethod(CompletableFuture.class, "delayedExecutor", long.class, TimeUnit.class, Executor.class)
            .orShould()
            .callMethod(CompletableFuture.class, "orTimeout", long.class, TimeUnit.class)
            .orShould()
            .callMethod(CompletableFuture.class, "completeOnTimeout", Object.class, long.class, TimeUnit.class);

    @ArchTest
    static final ArchRule packages_form_no_cycles =
            slices().matching("(io.raftlite..)").should().beFreeOfCycles().ignoreDependency(ENTRY_POINTS, STARTED);

    /**
     * Each part of a node gets a narrow interface, or just what it needs, so that it can be read and tested without a
     * whole node.
     */
    @ArchTest
    static void no_part_of_a_node_depends_on_the_node(JavaClasses classes) {
        String node = RaftNode.class.getName();
        Set<JavaClass> parts = new HashSet<>();
        Deque<JavaClass> open = new ArrayDeque<>(List.of(classes.get(node)));
        while (!open.isEmpty()) {
            for (Dependency use : open.remove().getDirectDependenciesFromSelf()) {
                JavaClass part = use.getTargetClass().getBaseComponentType();
                if (classes.contain(part.getName()) && !STARTED.test(part) && parts.add(part)) {
                    open.add(part);
                }
            }
        }

        assertThat(parts).extracting(JavaClass::getName).contains(NODE + ".NodeHost");
        assertThat(classes.get(node).getDirectDependenciesToSelf())
                .filteredOn(use -> parts.contains(use.getOriginClass())
                        && !use.getOriginClass().getName().startsWith(node))
                .isEmpty();
    }

    private static List<String> with(List<String> allowed, String... more) {
        return Stream.concat(allowed.stream(), Stream.of(more)).toList();
    }

    /** Matches a class if it or its package is in the list. For an array, its component type counts. */
    private static DescribedPredicate<JavaClass> areAmong(List<String> names) {
        return describe("are among " + names, used -> {
            JavaClass part = used.getBaseComponentType();
            return part.isPrimitive() || names.contains(part.getPackageName()) || names.contains(part.getName());
        });
    }

    /** Matches classes of other projects, those that all modules share, and those in these packages of ours. */
    private static DescribedPredicate<JavaClass> areNotOursExcept(String... packages) {
        List<String> names = Stream.of(packages).toList();
        return describe("of ours are in " + names, used -> {
            String name = used.getBaseComponentType().getPackageName();
            boolean ours = name.equals(CORE) || name.startsWith(CORE + ".");
            return !ours
                    || name.equals(COMMON)
                    || name.equals(API_RECORDS)
                    || name.equals(PLACEMENT)
                    || names.contains(name);
        });
    }
}
