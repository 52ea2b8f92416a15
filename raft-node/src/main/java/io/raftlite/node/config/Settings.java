package io.raftlite.node.config;

import io.raftlite.node.api.ProcessReport;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The value of every setting, and its source. Flags override the environment, which overrides the file. */
public final class Settings {
    /** The variables of raft-client, which are ignored: both programs often share one environment. */
    private static final Set<String> CLIENT_VARIABLES =
            Set.of("RAFT_ENDPOINTS", "RAFT_ONLY_ENDPOINTS", "RAFT_GROUP", "RAFT_STRICT", "RAFT_TOKEN_FILE");

    /** Variables that are no settings: by custom, the directory of an installation; and the options that the start script gives Java. */
    private static final Set<String> OTHER_VARIABLES = Set.of("RAFT_HOME", "RAFT_NODE_JAVA_OPTS");

    private static final String FLAG = "flag";
    private static final String DEFAULT = "default";

    /** The variables that Kubernetes sets in every container for a service named {@code raft} or {@code raft-…}. */
    private static final Pattern SERVICE_VARIABLE = Pattern.compile(
            "RAFT(_\\w+)?_(SERVICE_HOST|SERVICE_PORT(_\\w+)?|PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)");

    private static final Pattern SERVICE_PORT_VARIABLE = Pattern.compile("RAFT(_\\w+)?_PORT=(tcp|udp|sctp)://.*");

    /** The value of a setting, and where it comes from, as in {@code line 3 of node.conf}. */
    public record Value(String text, String source) {}

    private final EnumMap<Setting, Value> values = new EnumMap<>(Setting.class);

    private Settings() {}

    /** Resolves the settings of a program that has only flags. */
    public static Settings of(Map<Setting, String> flags) {
        return resolve(flags, Map.of(), Map.of(), unknown -> {});
    }

    /**
     * Resolves every setting.
     *
     * @param file the settings in the file of {@code --config}; empty without one
     * @param warnings receives the variables that only a newer release may know
     * @throws IllegalArgumentException naming a misspelt variable
     */
    public static Settings resolve(
            Map<Setting, String> flags,
            Map<String, String> environment,
            Map<Setting, Value> file,
            Consumer<String> warnings) {
        Map<String, String> variables = ours(environment, warnings);
        Settings settings = new Settings();
        settings.values.putAll(file);
        for (Setting setting : Setting.values()) {
            String variable = variables.get(setting.variable());
            if (variable != null) {
                settings.values.put(setting, new Value(variable.strip(), "environment " + setting.variable()));
            }
        }
        flags.forEach((setting, text) -> settings.values.put(setting, new Value(text, FLAG)));
        return settings;
    }

    /** Returns the variables for this program. */
    private static Map<String, String> ours(Map<String, String> environment, Consumer<String> warnings) {
        Map<String, String> ours = new TreeMap<>(environment);
        ours.entrySet()
                .removeIf(variable -> !variable.getKey().startsWith("RAFT_")
                        || CLIENT_VARIABLES.contains(variable.getKey())
                        || OTHER_VARIABLES.contains(variable.getKey())
                        || SERVICE_VARIABLE.matcher(variable.getKey()).matches()
                        || SERVICE_PORT_VARIABLE.matcher(variable.toString()).matches());
        List<String> known =
                Arrays.stream(Setting.values()).map(Setting::variable).toList();
        for (String name : ours.keySet()) {
            if (!known.contains(name)) {
                warnings.accept(Setting.ignored("unknown environment variable " + name, name, known));
            }
        }
        return ours;
    }

    public String get(Setting setting) {
        return value(setting).text;
    }

    boolean isSet(Setting setting) {
        return !value(setting).text.isEmpty();
    }

    public boolean isDefault(Setting setting) {
        return value(setting).source.equals(DEFAULT);
    }

    /** Returns the value of a switch; throws {@link IllegalArgumentException} if it is neither true nor false. */
    public boolean isOn(Setting setting) {
        String text = get(setting);
        if (!text.equals("true") && !text.equals("false")) {
            throw new IllegalArgumentException(setting.flag() + ": '" + text + "' is neither true nor false");
        }
        return text.equals("true");
    }

    private Value value(Setting setting) {
        return values.getOrDefault(setting, new Value(setting.defaultValue(), DEFAULT));
    }

    public String source(Setting setting) {
        return value(setting).source;
    }

    /** Returns all settings for a bug report. They contain no secrets, only the names of files with secrets. */
    public List<ProcessReport.SettingValue> given() {
        return Arrays.stream(Setting.values())
                .map(setting -> new ProcessReport.SettingValue(setting.key(), get(setting), source(setting)))
                .toList();
    }

    /**
     * Returns an error message, followed by the sources of the settings in it, for users who did not type these flags.
     */
    public String withSources(String message) {
        String sources = Arrays.stream(Setting.values())
                .filter(setting -> message.contains(setting.flag()))
                .filter(setting -> !List.of(FLAG, DEFAULT).contains(source(setting)))
                .map(setting -> setting.flag() + " comes from " + source(setting))
                .collect(Collectors.joining(", "));
        return sources.isEmpty() ? message : message + " (" + sources + ")";
    }
}
