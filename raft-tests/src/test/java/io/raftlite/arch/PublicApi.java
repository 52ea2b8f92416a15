package io.raftlite.arch;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the public API of a module: a line for each type, each of its interfaces, and each member.
 *
 * <p>The line of a type also has the parts to which nothing may be added, because programs may list all of them: the
 * constants of an enum, the components of a record, the subclasses of a sealed type.
 */
final class PublicApi {
    private static final Pattern OURS = Pattern.compile("io\\.raftlite(\\.[\\w$]+)+");
    private static final Pattern NOT_PROMISED = Pattern.compile("\\b(synchronized|native|transient|volatile) ");
    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals", "hashCode", "toString");

    /** The records that programs only receive. They may gain components, so only their accessors are promised. */
    private static final Pattern REPORTS = Pattern.compile(
            "io\\.raftlite\\.(client\\.(?!ReadOptions).*|Status\\$Peer|http\\.PeerStatus|replica\\.VersionStatus|sim\\..*Report)");

    private final SortedSet<String> lines = new TreeSet<>();

    private PublicApi() {}

    /** Returns the lines of all accepted types in the jar or directory that {@code one} comes from. */
    static SortedSet<String> of(Class<?> one, Predicate<Class<?>> accepted) throws Exception {
        List<Class<?>> types = typesBeside(one).stream()
                .filter(PublicApi::isAccessible)
                .filter(accepted)
                .toList();
        PublicApi api = new PublicApi();
        types.forEach(type -> api.addMembers(type, type));
        // Leave out members that use a type outside of the public API, because programs cannot call them.
        api.lines.removeIf(
                line -> OURS.matcher(line).results().anyMatch(name -> !isAccepted(name.group(), one, accepted)));
        types.forEach(type -> api.lines.add(type.getName() + ": " + description(type)));
        return api.lines;
    }

    private static boolean isAccepted(String name, Class<?> one, Predicate<Class<?>> accepted) {
        Class<?> type = load(name, one.getClassLoader());
        return isAccessible(type) && accepted.test(type);
    }

    private static List<Class<?>> typesBeside(Class<?> one) throws Exception {
        Path location =
                Path.of(one.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (Files.isDirectory(location)) {
            return typesIn(location, one.getClassLoader());
        }
        try (FileSystem jar = FileSystems.newFileSystem(location)) {
            return typesIn(jar.getPath("/"), one.getClassLoader());
        }
    }

    private static List<Class<?>> typesIn(Path root, ClassLoader loader) throws IOException {
        List<Class<?>> types = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root.resolve("io/raftlite"))) {
            files.map(file -> root.relativize(file).toString().replace('/', '.'))
                    .filter(name -> name.endsWith(".class") && !name.endsWith("-info.class"))
                    .forEach(name -> types.add(load(name.substring(0, name.length() - ".class".length()), loader)));
        }
        return types;
    }

    private static Class<?> load(String name, ClassLoader loader) {
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException cause) {
            throw new IllegalStateException(cause);
        }
    }

    private static boolean isAccessible(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return isAccessible(type.getModifiers()) && (outer == null || (type.isMemberClass() && isAccessible(outer)));
    }

    private static boolean isAccessible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static String description(Class<?> type) {
        return Modifier.toString(type.getModifiers())
                + (type.isInterface() ? "" : type.isEnum() ? " enum" : type.isRecord() ? " record" : " class")
                + list(" of ", Stream.of(type.getTypeParameters()), PublicApi::bounded)
                + list(" extends ", Stream.ofNullable(type.getGenericSuperclass()), Type::getTypeName)
                + (type.isSealed() ? list(" permits ", subclasses(type), Function.identity()) : "")
                + (type.isRecord() && !mayGrow(type)
                        ? list(" with ", Stream.of(type.getRecordComponents()), PublicApi::component)
                        : "")
                + list(" with ", Stream.of(type.getFields()).filter(Field::isEnumConstant), Field::getName);
    }

    /** Returns the permitted subclasses sorted, because the compiler's order changes from build to build. */
    private static Stream<String> subclasses(Class<?> type) {
        return Stream.of(type.getPermittedSubclasses()).map(Class::getName).sorted();
    }

    private static <T> String list(String title, Stream<T> parts, Function<? super T, String> name) {
        String names = parts.map(name).collect(Collectors.joining(", "));
        return names.isEmpty() ? "" : title + names;
    }

    private static String bounded(TypeVariable<? extends GenericDeclaration> variable) {
        return variable.getName() + list(" extends ", Stream.of(variable.getBounds()), Type::getTypeName);
    }

    private static String component(RecordComponent component) {
        return component.getGenericType().getTypeName() + " " + component.getName();
    }

    /**
     * Adds the members that a type declares, or inherits from inaccessible parents; an accessible parent has its own
     * lines.
     */
    private void addMembers(Class<?> type, Class<?> declaring) {
        Stream.of(declaring.getDeclaredFields())
                .filter(field -> isPromised(field) && !field.isEnumConstant())
                .forEach(field -> add(type, declaring, field.toGenericString()));
        Stream.<Executable>concat(
                        Stream.of(declaring.getDeclaredMethods())
                                .filter(method -> !OF_EVERY_OBJECT.contains(method.getName())),
                        Stream.of(declaring.getDeclaredConstructors())
                                .filter(constructor -> type == declaring && !mayGrow(type)))
                .filter(PublicApi::isPromised)
                .forEach(member -> add(type, declaring, member.toGenericString()));
        Stream.of(declaring.getGenericInterfaces())
                .forEach(parent -> add(type, declaring, "implements " + parent.getTypeName()));
        Stream.concat(Stream.ofNullable(declaring.getSuperclass()), Stream.of(declaring.getInterfaces()))
                .filter(parent -> !isAccessible(parent))
                .forEach(parent -> addMembers(type, parent));
    }

    private void add(Class<?> type, Class<?> declaring, String member) {
        String promised = NOT_PROMISED.matcher(member).replaceAll("");
        lines.add(type.getName() + ": " + promised.replace(" " + declaring.getTypeName() + ".", " "));
    }

    private static boolean isPromised(Member member) {
        return isAccessible(member.getModifiers()) && !member.isSynthetic();
    }

    private static boolean mayGrow(Class<?> type) {
        return type.isRecord() && REPORTS.matcher(type.getName()).matches();
    }
}
