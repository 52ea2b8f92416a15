package io.raftlite.client.doctor;

import io.raftlite.client.Examination.Finding;
import io.raftlite.client.text.Advice;

/** Converts between a {@link Finding} and the two forms of its {@link Advice}. */
final class Findings {
    private Findings() {}

    static Finding of(boolean isProblem, String what, Advice advice) {
        return new Finding(isProblem, what, advice.forProgram(), advice.forShell());
    }

    static Advice advice(Finding finding) {
        return new Advice(finding.advice(), finding.adviceForShell());
    }
}
