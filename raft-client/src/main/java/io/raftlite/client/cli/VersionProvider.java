package io.raftlite.client.cli;

import io.raftlite.common.Release;
import picocli.CommandLine;

/** Provides the output of {@code --version}. */
final class VersionProvider implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {"raft-client " + Release.version()};
    }
}
