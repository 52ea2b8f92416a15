package io.raftlite.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import io.raftlite.replica.DurableState;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.StateMachine;
import io.raftlite.wrapper.ForwardingMachine;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A wrapper that does not forward a default method of {@link StateMachine} still compiles, and silently replaces the method of the wrapped
 * machine. A new method of the interface fails here until every wrapper forwards it.
 */
@AnalyzeClasses(packages = "io.raftlite", importOptions = DoNotIncludeTests.class)
@ArchTag("long")
final class MachineWrappersTest {
    /** A replica reaches these methods only through the default of a newer form. */
    private static final Set<String> OLDER_FORMS = Set.of(
            "apply(long, ByteBuffer)",
            "apply(long, long, ByteBuffer)",
            "query(ByteBuffer)",
            "scheduledCommand()",
            "identity(ByteBuffer)",
            "repeatsExactly()",
            "restore(InputStream)",
            "restore(long, InputStream)");

    private static final List<String> REPLACED_ON_PURPOSE = List.of(
            // The state stays in the database.
            "DurableState.snapshot()",
            "DurableState.restore(ApplyContext, InputStream)",
            // The snapshot of the reference machine is a digest.
            "AutoCommitMachine.snapshot()",
            "AutoCommitMachine.restore(ApplyContext, InputStream)",
            // The simulation's resource tracker closes the machine.
            "CrashingMachine.close()",
            // The wrapper declares the versions of the store.
            "StoreMachine.declaredVersions()",
            "StoreMachine.versionNeededBy(ByteBuffer)");

    @ArchTest
    static void every_wrapper_forwards_every_method_that_a_replica_calls(JavaClasses classes)
            throws NoSuchMethodException {
        Set<String> notForwarded = new TreeSet<>();
        for (JavaClass wrapper : wrappers(classes)) {
            Class<?> type =
                    wrapper.isAssignableTo(DurableStateMachine.class) ? DurableStateMachine.class : StateMachine.class;
            for (Method method : type.getMethods()) {
                String signature = signature(method.getName(), Stream.of(method.getParameterTypes()));
                if (Modifier.isStatic(method.getModifiers()) || OLDER_FORMS.contains(signature)) {
                    continue;
                }
                Method own = wrapper.reflect().getMethod(method.getName(), method.getParameterTypes());
                if (!forwards(classes.get(own.getDeclaringClass()), own)) {
                    notForwarded.add(wrapper.getSimpleName() + "." + signature);
                }
            }
        }

        assertThat(notForwarded).containsExactlyInAnyOrderElementsOf(REPLACED_ON_PURPOSE);
    }

    @ArchTest
    static void a_replica_calls_no_older_form(JavaClasses classes) {
        assertThat(classes.get(StateMachine.class).getMethodCallsToSelf())
                .filteredOn(call -> call.getOriginOwner().getPackageName().equals(StateMachine.class.getPackageName())
                        && !call.getOriginOwner().isAssignableTo(StateMachine.class))
                .extracting(call -> signature(
                        call.getName(),
                        call.getTarget().getRawParameterTypes().stream().map(JavaClass::reflect)))
                .isNotEmpty()
                .doesNotContainAnyElementsOf(OLDER_FORMS);
    }

    /** {@link DurableState} is released API, so it keeps its supertypes. */
    @ArchTest
    static void every_wrapper_but_the_released_one_has_the_base_class(JavaClasses classes) {
        assertThat(wrappers(classes))
                .filteredOn(wrapper -> !wrapper.isAssignableTo(ForwardingMachine.class))
                .extracting(JavaClass::getName)
                .containsExactly(DurableState.class.getName());
    }

    /** Returns the machines that have a field for any other machine. */
    private static List<JavaClass> wrappers(JavaClasses classes) {
        return classes.stream()
                .filter(type -> type.isAssignableTo(StateMachine.class))
                .filter(type -> type.getAllFields().stream()
                        .anyMatch(field -> field.getRawType().isInterface()
                                && field.getRawType().isAssignableTo(StateMachine.class)))
                .toList();
    }

    /** Returns whether a method calls the same method of a machine, itself or through another method of its class. */
    private static boolean forwards(JavaClass owner, Method method) {
        var code = owner.getMethod(method.getName(), method.getParameterTypes());
        return !owner.isInterface()
                && code.getMethodCallsFromSelf().stream()
                        .flatMap(call -> Stream.concat(
                                Stream.of(call),
                                call.getTarget().resolveMember().stream()
                                        .filter(callee -> callee.getOwner().equals(owner))
                                        .flatMap(callee -> callee.getMethodCallsFromSelf().stream())))
                        .anyMatch(call -> call.getTargetOwner().isAssignableTo(StateMachine.class)
                                && call.getName().equals(method.getName())
                                && call.getTarget().getRawParameterTypes().equals(code.getRawParameterTypes()));
    }

    private static String signature(String name, Stream<Class<?>> parameters) {
        return parameters.map(Class::getSimpleName).collect(Collectors.joining(", ", name + "(", ")"));
    }
}
