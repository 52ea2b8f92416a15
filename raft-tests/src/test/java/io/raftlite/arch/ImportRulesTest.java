package io.raftlite.arch;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.KeyExport;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Holds what the deterministic packages may use of the JDK; {@link LayersTest} has the rules among our own packages.
 *
 * <p>These rules list what is allowed, so that a new import fails until somebody adds it
 * here. A package in a list does not include its subpackages.
 */
@AnalyzeClasses(packages = "io.raftlite", importOptions = DoNotIncludeTests.class)
@ArchTag("long")
final class ImportRulesTest {
    private static final String CORE = "io.raftlite";
    private static final String REPLICA = "io.raftlite.replica";
    private static final String VERSION = "io.raftlite.version";
    private static final String BOOTSTRAP = "io.raftlite.bootstrap";
    private static final String DRIVER = "io.raftlite.driver";
    private static final String WIRE = "io.raftlite.wire";
    private static final String WRAPPER = "io.raftlite.wrapper";
    private static final String TYPED = "io.raftlite.typed";
    private static final String SIM = "io.raftlite.sim";
    private static final String EVENTS = "io.raftlite.sim.events";
    private static final String SCENARIO = "io.raftlite.sim.scenario";

    /** Only the command lines of the kit read files with it, so a simulation runs without its jar. */
    private static final String TEXT_FILES = "io.raftlite.tls.TextFiles";

    private static final String EXPLORE = "io.raftlite.sim.explore";
    private static final String LINK = "io.raftlite.http.link";
    private static final String CODEC = "io.raftlite.http.codec";
    private static final String DEMO = "io.raftlite.node.demo";
    private static final String CLI = "io.raftlite.node.cli";
    private static final String COMMON = "io.raftlite.common";
    private static final String PLACEMENT = "io.raftlite.placement";
    private static final String CLIENT_CLI = "io.raftlite.client.cli";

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
            VERSION,
            "java.io",
            "java.nio.CharBuffer",
            "java.nio.charset",
            // A replica only forwards the path of a database's directory, and opens no file.
            "java.nio.file.Path",
            "java.util.concurrent.CompletableFuture",
            "java.util.concurrent.CopyOnWriteArrayList",
            "java.util.concurrent.Executor",
            "java.util.concurrent.atomic.AtomicReference");

    @ArchTest
    static final ArchRule the_protocol_sees_only_itself_and_a_little_of_the_jdk = classes()
            .that()
            .resideInAPackage(CORE)
            .and()
            // It only carries annotations of Jackson, which need not be present at run time.
            .doNotHaveFullyQualifiedName(CORE + ".HasDerivedGetters")
            .should()
            .onlyDependOnClassesThat(areAmong(with(PROTOCOL, CORE)));

    @ArchTest
    static final ArchRule a_replica_sees_the_protocol_and_adds_streams_and_futures = classes()
            .that()
            .resideInAnyPackage(REPLICA, VERSION)
            .should()
            .onlyDependOnClassesThat(areAmong(with(
                    OF_A_REPLICA,
                    "java.security.MessageDigest",
                    "java.security.NoSuchAlgorithmException",
                    CORE,
                    REPLICA)));

    @ArchTest
    static final ArchRule the_bootstrap_rule_needs_no_more_than_a_replica = classes()
            .that()
            .resideInAPackage(BOOTSTRAP)
            .should()
            .onlyDependOnClassesThat(areAmong(with(OF_A_REPLICA, CORE, REPLICA, BOOTSTRAP)));

    @ArchTest
    static final ArchRule the_driver_and_the_codec_of_messages_need_no_more_than_a_replica = classes()
            .that()
            .resideInAnyPackage(DRIVER, WIRE, WRAPPER)
            .should()
            .onlyDependOnClassesThat(areAmong(with(
                    OF_A_REPLICA,
                    "java.util.concurrent.CompletionException",
                    "java.util.concurrent.ExecutionException",
                    // A future only asks whether its waiter belongs to the common pool.
                    "java.util.concurrent.ForkJoinPool",
                    "java.util.concurrent.ForkJoinTask",
                    "java.util.concurrent.TimeUnit",
                    "java.util.concurrent.TimeoutException",
                    "java.util.concurrent.locks.LockSupport",
                    "java.util.stream.IntStream",
                    CORE,
                    REPLICA,
                    BOOTSTRAP,
                    TYPED,
                    DRIVER,
                    WIRE,
                    WRAPPER)));

    /** Typed machines may use reflection, which they need for the records of a program. */
    @ArchTest
    static final ArchRule typed_machines_are_written_against_the_public_replica = classes()
            .that()
            .resideInAPackage(TYPED)
            .should()
            .onlyDependOnClassesThat(areAmong(with(
                    OF_A_REPLICA,
                    "java.lang.invoke",
                    "java.lang.reflect",
                    "java.lang.annotation",
                    "java.util.stream.IntStream",
                    "java.math",
                    "java.time",
                    "java.util.concurrent.BlockingQueue",
                    "java.util.concurrent.ConcurrentHashMap$KeySetView",
                    "java.util.concurrent.ConcurrentHashMap",
                    "java.util.concurrent.CopyOnWriteArraySet",
                    REPLICA,
                    TYPED)));

    @ArchTest
    static final ArchRule the_simulator_sees_only_the_core = classes()
            .that()
            .resideInAnyPackage(SIM, EVENTS)
            .and()
            .doNotHaveFullyQualifiedName(SIM + ".TempDirectories")
            .and()
            // It names the component of a user's record in which two values differ.
            .doNotHaveFullyQualifiedName(SIM + ".FieldDifference")
            .should()
            .onlyDependOnClassesThat(areAmong(with(
                    OF_A_REPLICA,
                    "java.util.stream",
                    "java.util.concurrent.TimeUnit",
                    // A future declares these, and DriverClient has futures that refuse to wait.
                    "java.util.concurrent.CompletionException",
                    "java.util.concurrent.ExecutionException",
                    "java.util.concurrent.TimeoutException",
                    TEXT_FILES,
                    CORE,
                    REPLICA,
                    DRIVER,
                    WRAPPER,
                    WIRE,
                    TYPED,
                    EVENTS,
                    SIM)));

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
            .onlyDependOnClassesThat(areAmong(with(
                    OF_A_REPLICA, "java.util.stream", "java.util.regex", CORE, REPLICA, SIM, SCENARIO, TEXT_FILES)));

    /** Tests run the links in simulated time, on a network of their own. */
    @ArchTest
    static final ArchRule links_know_no_http = noClasses()
            .that()
            .resideInAPackage(LINK)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("okhttp3..", "io.undertow..", "org.xnio..");

    /** Allowed for the codec: what the protocol may use, and what JSON and headers need, but no network. */
    @ArchTest
    static final ArchRule the_codec_sees_only_the_protocol_and_json = classes()
            .that()
            .resideInAPackage(CODEC)
            .should()
            .onlyDependOnClassesThat(areAmong(with(
                    PROTOCOL,
                    BOOTSTRAP + ".Evidence",
                    BOOTSTRAP + ".Evidence$Kind",
                    BOOTSTRAP + ".PeerDisk",
                    BOOTSTRAP + ".BindingProof",
                    BOOTSTRAP + ".RecoveryNotice",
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
                    WIRE,
                    CODEC)));

    private static final DescribedPredicate<JavaClass> IS_DETERMINISTIC = JavaClass.Predicates.resideInAnyPackage(
                    CORE, REPLICA, BOOTSTRAP, DRIVER, WIRE, SIM, EVENTS, SCENARIO, EXPLORE, CODEC, PLACEMENT)
            // This class exposes state machines that read the clock; no simulated run depends on it.
            .and(DescribedPredicate.not(HasName.Predicates.name(SIM + ".WallClockWaiter")));

    @ArchTest
    static final ArchRule the_deterministic_packages_have_no_clock_and_no_randomness = noClasses()
            .that(IS_DETERMINISTIC)
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "identityHashCode", Object.class)
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(Random.class, ThreadLocalRandom.class);

    @ArchTest
    static final ArchRule the_deterministic_packages_have_no_thread = noClasses()
            .that(IS_DETERMINISTIC)
            .and()
            // This class only asks about the thread that calls it. It starts no thread, and never waits.
            .doNotHaveFullyQualifiedName(DRIVER + ".SerialTasks")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Thread.class);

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

    /** These two call the plumbing, so any use of them there, also of a nested record, closes a circle. */
    @ArchTest
    static final ArchRule the_plumbing_of_the_client_does_not_know_its_callers = noClasses()
            .that()
            .resideInAPackage("io.raftlite.client.*")
            .and()
            .resideOutsideOfPackages(CLIENT_CLI, "io.raftlite.client.recipes")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(ClusterAdmin.class, KeyExport.class);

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

    @ArchTest
    static final ArchRule a_simulation_reads_no_file = noClasses()
            .that()
            .resideInAnyPackage(SIM, EVENTS, SCENARIO)
            .and()
            .haveNameNotMatching(".*\\.(CheckHistory|HistoryFile|Main)")
            .should()
            .dependOnClassesThat()
            .haveFullyQualifiedName(TEXT_FILES);
}
