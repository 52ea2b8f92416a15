package io.raftlite.node.config;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.route.WriteLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the configuration of an embedded node from the variables of {@code raft-node}. */
public final class EnvironmentConfig {
    private static final Logger logger = LoggerFactory.getLogger(NodeConfig.class);

    private EnvironmentConfig() {}

    /** Implements {@link NodeConfig#fromEnvironment(Map)}. */
    public static NodeConfig.Builder read(Map<String, String> environment) {
        List<String> warnings = new ArrayList<>();
        Settings settings = Settings.resolve(Map.of(), environment, Map.of(), warnings::add);
        refuse(settings, Setting.GROUPS, "the program chooses that, by RaftGroups.start or RaftNode.start");
        refuse(settings, Setting.LOG_LEVEL, "set the level of the logger io.raftlite in the program's logging");
        refuse(settings, Setting.LOG_FORMAT, "the program's logging chooses the format");
        refuse(
                settings,
                Setting.LOG_WRITES,
                "set the logger " + WriteLog.LOGGER + " to DEBUG in the program's logging");
        try {
            NodeConfig.Builder builder = NodeConfigReader.builder(settings, warnings);
            warnings.forEach(warning -> logger.warn("{} {}", settings.get(Setting.ID), withVariables(warning)));
            return builder;
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(withVariables(String.valueOf(wrong.getMessage())), wrong);
        }
    }

    /** Refuses a setting that only a whole process can honour, unless it has its default. */
    private static void refuse(Settings settings, Setting setting, String instead) {
        if (settings.isSet(setting) && !settings.get(setting).equals(setting.defaultValue())) {
            throw new IllegalArgumentException(
                    setting.variable() + " is only for the command raft-node: remove it; " + instead);
        }
    }

    /** The messages name flags, which the operator of a program does not have. */
    private static String withVariables(String message) {
        String variables = Arrays.stream(Setting.values())
                .filter(setting -> Pattern.compile(setting.flag() + "(?![a-z-])")
                        .matcher(message)
                        .find())
                .map(setting -> setting.flag() + " is " + setting.variable())
                .collect(Collectors.joining(", "));
        return variables.isEmpty() ? message : message + " (in the environment, " + variables + ")";
    }
}
