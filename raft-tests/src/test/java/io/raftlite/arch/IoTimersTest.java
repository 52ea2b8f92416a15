package io.raftlite.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import java.util.concurrent.RejectedExecutionException;
import org.xnio.XnioExecutor;

/** The I/O thread of a stopping server still runs its tasks, but rejects new timers. XNIO logs that as an error. */
@AnalyzeClasses(packages = "io.raftlite", importOptions = DoNotIncludeTests.class)
@ArchTag("long")
final class IoTimersTest {
    @ArchTest
    static void a_timer_is_set_through_worker_utils_or_its_rejection_is_caught(JavaClasses classes) {
        assertThat(classes.stream()
                        .flatMap(type -> type.getMethodCallsFromSelf().stream())
                        .filter(call -> call.getTargetOwner().isAssignableTo(XnioExecutor.class))
                        .filter(call -> call.getName().equals("executeAfter"))
                        .filter(call -> !catchesRejection(call))
                        .map(JavaMethodCall::getDescription))
                .isEmpty();
    }

    private static boolean catchesRejection(JavaMethodCall call) {
        return call.getContainingTryBlocks().stream()
                .flatMap(block -> block.getCaughtThrowables().stream())
                .anyMatch(caught -> caught.isAssignableFrom(RejectedExecutionException.class));
    }
}
