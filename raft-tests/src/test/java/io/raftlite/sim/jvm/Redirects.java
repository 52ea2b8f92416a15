package io.raftlite.sim.jvm;

import io.raftlite.node.cli.OfflineRecovery;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.bytebuddy.jar.asm.Type;

/**
 * What an {@link EngineClassLoader} replaces in the shipped classes. All names are internal names of the JVM.
 *
 * @param withStatics only the static methods of these classes are redirected
 * @param factories for each of these classes, the class whose method {@code create} replaces its constructor
 * @param subclasses for each JDK class, the simulated subclass that is created instead
 * @param substitutes the class of each substitute method, by the method's name and descriptor
 */
public record Redirects(
        Set<String> withStatics,
        Map<String, String> factories,
        Map<String, String> subclasses,
        Map<String, String> substitutes) {

    /** The node, the transport, and what they share with the client. */
    static final Redirects OF_NODES = new Redirects(
            Set.of(
                    "io/raftlite/node/cli/LogSetup",
                    "io/raftlite/node/port/HttpServer",
                    "io/raftlite/node/metrics/SystemLoad",
                    "io/raftlite/node/storage/DataDirectory",
                    "io/raftlite/node/storage/GroupsDirectory",
                    "java/lang/System",
                    "java/lang/Thread",
                    "java/time/Instant",
                    "java/util/UUID",
                    "java/nio/ByteBuffer",
                    "java/nio/channels/FileChannel",
                    "java/util/concurrent/Executors",
                    "org/slf4j/LoggerFactory"),
            Map.of(
                    "io/raftlite/http/Links",
                    Type.getInternalName(SimWiring.class),
                    "io/raftlite/node/engine/GroupScheduler",
                    Type.getInternalName(SimLoop.class)),
            Map.of(
                    "java/lang/Object",
                    Type.getInternalName(SimJdk.DeterministicHashObject.class),
                    "java/security/SecureRandom",
                    Type.getInternalName(SimJdk.SeededRandom.class),
                    "java/util/concurrent/ThreadPoolExecutor",
                    Type.getInternalName(SimExecutor.class),
                    "java/util/concurrent/ScheduledThreadPoolExecutor",
                    Type.getInternalName(SimExecutor.class)),
            substitutes(List.of(SimJdk.class, SimFiles.class, SimWiring.class, OfflineRecovery.class)));

    /** Also the threads of the client, and HTTP. */
    public static final Redirects OF_NODES_AND_CLIENTS = OF_NODES.and(
            Set.of("io/raftlite/node/port/ConnectionLimit"),
            Map.of(),
            Map.of(
                    "java/lang/ref/WeakReference",
                    Type.getInternalName(ClientJdk.KeptReference.class),
                    "java/util/WeakHashMap",
                    Type.getInternalName(ClientJdk.KeptKeys.class)),
            List.of(ClientJdk.class, HttpWiring.class));

    private static Map<String, String> substitutes(List<Class<?>> classes) {
        Map<String, String> all = new HashMap<>();
        for (Class<?> type : classes) {
            for (Method method : type.getMethods()) {
                if (method.getDeclaringClass() == type) {
                    all.put(method.getName() + Type.getMethodDescriptor(method), Type.getInternalName(type));
                }
            }
        }
        return all;
    }

    /** Returns further redirects. The public methods of {@code wiring} are substitutes, and win over the present ones. */
    public Redirects and(
            Set<String> moreStatics,
            Map<String, String> moreFactories,
            Map<String, String> moreSubclasses,
            List<Class<?>> wiring) {
        Set<String> statics = new HashSet<>(withStatics);
        statics.addAll(moreStatics);
        return new Redirects(
                statics,
                union(factories, moreFactories),
                union(subclasses, moreSubclasses),
                union(substitutes, substitutes(wiring)));
    }

    private static Map<String, String> union(Map<String, String> first, Map<String, String> second) {
        Map<String, String> both = new HashMap<>(first);
        both.putAll(second);
        return both;
    }
}
