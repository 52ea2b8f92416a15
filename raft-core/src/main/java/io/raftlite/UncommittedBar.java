package io.raftlite;

/**
 * Decides whether a {@linkplain RepairStep bar} that is not known to be committed refuses a request of its member. The bar may be lost,
 * and the others may elect that member. Only its appends can then remove the entry:
 *
 * <pre>
 *   A   1 bar     must follow C
 *   B   1   2     appended the bar, and lost it in a crash
 *   C   1   2     leads
 * </pre>
 *
 * <p><b>Why it is safe to admit later terms.</b> A bar that is not committed promises nothing: the others still count the member. If
 * it is committed, a majority without the member has it. So among the voters before the bar, no log without it wins a later term. In
 * the bar's own term the member may have voted twice, so that term stays refused. Its responses never count.
 *
 * <p><b>An older copy counts other voters,</b> and removed members may elect it. The index in its {@link Handshake} refuses most such
 * copies, but proves nothing. So a request may change our log only if it shows the configuration before the bar, which every rightful
 * leader has. An append does so by log matching: it cannot replace a committed entry. A snapshot must contain that configuration.
 */
final class UncommittedBar {

    private UncommittedBar() {}

    /** Returns the index of the configuration up to which a bar refuses this request. */
    static long bindingIndex(Server server, Message request) {
        ConfigurationHistory.At latest = server.configurations().latest();
        if (latest.index() <= server.immutableIndex()) {
            return latest.index();
        }
        ConfigurationHistory.At before = server.configurations().at(latest.index() - 1);
        boolean mayBeLost = before.index() <= server.immutableIndex()
                && request.term() > server.log().term(latest.index())
                && canBeChecked(request, before, server.log());
        return mayBeLost ? before.index() : latest.index();
    }

    private static boolean canBeChecked(Message request, ConfigurationHistory.At before, RaftLog log) {
        if (request instanceof Message.InstallSnapshot offer) {
            return offer.snapshot().configurationIndex() == before.index()
                    && offer.snapshot().configuration().equals(before.configuration());
        }
        // Entries below the base of the log are skipped without a comparison.
        return !(request instanceof Message.AppendRequest append)
                || append.previous().index() >= log.base().index();
    }
}
