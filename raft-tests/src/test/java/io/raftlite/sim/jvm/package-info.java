/**
 * A simulated JVM, in which the shipped classes run with simulated threads, files and sockets.
 *
 * <ul>
 *   <li>Loading: {@code EngineClassLoader} applies the {@code Redirects} to {@code SimJdk}, {@code ClientJdk}, {@code SimFiles}, {@code
 *       SimWiring} and {@code HttpWiring}.
 *   <li>Processes: a {@code SimJvm} runs on a {@code SimMachine}, and {@code SimThreads} lets its tasks block.
 *   <li>Links between nodes: {@code SimSockets} and {@code SimSocket}.
 *   <li>HTTP: {@code SimCall} stands for OkHttp, {@code SimHttp} for its pool, {@code SimConnection} for TCP, and {@code SimExchange} for
 *       Undertow's parser.
 *   <li>Runs of whole nodes: a {@code SeedRunner} runs a {@code SimRun}, whose machines are {@code ProcessHost}s and {@code SimNode}s.
 * </ul>
 */
@NullMarked
package io.raftlite.sim.jvm;

import org.jspecify.annotations.NullMarked;
