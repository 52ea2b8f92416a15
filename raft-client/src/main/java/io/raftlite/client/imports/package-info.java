/**
 * The way of the keys of a {@link io.raftlite.client.KeyImport} from a file into the store.
 *
 * <pre>
 *   {@link ImportRun}       one import: it checks everything, and then writes
 *   {@link ImportReader}    reads each {@link ImportEntry} of a file; {@link ImportSource} has what is known of the whole file
 *   {@link ImportLimits}    the token's rights, and the free memory for the {@link ImportGrowth}
 *   {@link ImportPreview}   compares the entries with the store
 *   {@link ImportWriter}    writes the entries in transactions
 *   {@link ImportTally}     counts what is done with each key
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.client.imports;

import org.jspecify.annotations.NullMarked;
