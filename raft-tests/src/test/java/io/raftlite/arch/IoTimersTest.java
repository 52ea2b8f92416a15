package io.raftlite.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import org.xnio.XnioExecutor;

/**
 * The I/O thread of a stopping server still runs its tasks, but rejects new timers, which XNIO logs as an error. Undertow's {@code WorkerUtils}
 * drops such a timer. Nothing then waits for it, because the thread closes all its connections.
 */
@AnalyzeClasses(packages = "io.raftlite", importOptions = DoNotIncludeTests.class)
@ArchTag("long")
final class IoTimersTest {
    @ArchTest
    static void every_timer_is_set_through_worker_utils(JavaClasses classes) {
        assertThat(classes.stream()
                        .flatMap(type -> type.getMethodCallsFromSelf().stream())
                        .filter(call -> call.getTargetOwner().isAssignableTo(XnioExecutor.class))
                        .filter(call -> call.getName().equals("executeAfter"))
                        .map(JavaMethodCall::getDescription))
                .isEmpty();
    }
}
