package io.raftlite.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;

/** Kotlin, Scala and Lombok let a checked exception pass through any method. So "every failure" is {@code Exception} or {@code Throwable}. */
@AnalyzeClasses(packages = "io.raftlite", importOptions = DoNotIncludeTests.class)
@ArchTag("long")
final class CatchClausesTest {
    @ArchTest
    static void nothing_catches_only_the_unchecked_exceptions(JavaClasses classes) {
        assertThat(classes.stream()
                        .flatMap(type -> type.getCodeUnits().stream())
                        .flatMap(code -> code.getTryCatchBlocks().stream())
                        .filter(block -> block.getCaughtThrowables().stream()
                                .anyMatch(caught -> caught.isEquivalentTo(RuntimeException.class)
                                        || caught.isEquivalentTo(Error.class)))
                        .map(block -> block.getSourceCodeLocation().toString()))
                .as("catch Exception or Throwable at")
                .isEmpty();
    }
}
