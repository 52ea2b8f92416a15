package io.raftlite.client.isolation;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The public methods and constructors of the types in the client's {@code api.txt}. */
public final class ClientApi {
    private ClientApi() {}

    public static Stream<Executable> all() throws IOException {
        return of("raft-client").filter(member -> Modifier.isPublic(member.getModifiers()));
    }

    /** Returns the public and protected members in the {@code api.txt} of any module. */
    public static Stream<Executable> of(String module) throws IOException {
        return Files.readAllLines(Path.of("..", module, "api.txt")).stream()
                .map(line -> line.substring(0, line.indexOf(':')))
                .distinct()
                .flatMap(ClientApi::members)
                .filter(member ->
                        (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0 && !member.isSynthetic())
                .sorted(Comparator.comparing(ClientApi::name));
    }

    private static Stream<Executable> members(String name) {
        try {
            Class<?> type = Class.forName(name);
            return Stream.concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getConstructors()));
        } catch (ClassNotFoundException missing) {
            throw new IllegalStateException(missing);
        }
    }

    /** Returns a name like {@code RaftClient.get(String)}. */
    public static String name(Executable member) {
        return member.getDeclaringClass().getSimpleName()
                + (member instanceof Method ? "." + member.getName() : "")
                + Stream.of(member.getParameterTypes())
                        .map(Class::getSimpleName)
                        .collect(Collectors.joining(",", "(", ")"));
    }

    static boolean returnsFuture(Executable member) {
        return member instanceof Method method
                && (Future.class.isAssignableFrom(method.getReturnType())
                        || method.getReturnType() == CompletionStage.class);
    }

    static boolean takesFunction(Executable member) {
        return Stream.of(member.getParameterTypes())
                .filter(Class::isInterface)
                .anyMatch(type -> type.isAnnotationPresent(FunctionalInterface.class)
                        || Stream.of(type.getMethods())
                                        .filter(method -> Modifier.isAbstract(method.getModifiers()))
                                        .count()
                                == 1);
    }
}
