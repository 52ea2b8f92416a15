package io.raftlite.node.cli;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.config.NodeConfigReader;
import io.raftlite.node.config.Setting;
import io.raftlite.node.config.Settings;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/** Creates a node's configuration from command-line flags. */
public final class Flags {
    private Flags() {}

    /**
     * Reads flags in a row.
     *
     * @param flags names without dashes, and values, alternating
     */
    public static NodeConfig config(String... flags) {
        Map<String, String> named = new TreeMap<>();
        for (int i = 0; i < flags.length; i += 2) {
            named.put(flags[i], flags[i + 1]);
        }
        return config(named);
    }

    /**
     * Reads flags by name.
     *
     * @param flags values by name without dashes
     */
    public static NodeConfig config(Map<String, String> flags) {
        EnumMap<Setting, String> settings = new EnumMap<>(Setting.class);
        flags.forEach((name, value) -> settings.put(Setting.ofKey(name).orElseThrow(), value));
        return NodeConfigReader.read(Settings.of(settings), new ArrayList<>());
    }
}
