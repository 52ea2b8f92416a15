/**
 * How a {@link io.raftlite.node.NodeConfig} is read from text, and its internal form.
 *
 * <pre>
 *   {@link Settings}            the value of each {@link Setting}, from flags, environment and a file
 *   {@link NodeConfigReader}    checks the settings, and creates the node's configuration
 *   {@link EnvironmentConfig}   does that for a program with an embedded node
 *   {@link NodeTuning}          the further settings of a configuration
 *   {@link GroupSpec}           which group a configuration is for
 * </pre>
 */
@NullMarked
package io.raftlite.node.config;

import org.jspecify.annotations.NullMarked;
