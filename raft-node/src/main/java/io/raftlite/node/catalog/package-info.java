/**
 * Groups that are created, moved and deleted while the cluster runs.
 *
 * <pre>
 *   {@link Catalog}           the state machine of the group that all nodes share: which groups exist, and where
 *   {@link GroupEntry}        its record of one group
 *   {@link CatalogCommand}    what changes it
 *   {@link GroupAdmin}        create, move and delete, for Java and for {@link CatalogRoutes}
 *   {@link GroupTarget}       the group that such an operation is meant for
 *   {@link ReconcilePlanner}  what a node must do to match the catalog
 *   {@link FoundingPlanner}   which of its groups may found a log
 *   {@link Reconciler}        does that, with the node's {@link LocalGroups}
 *   {@link GroupFile}         lets a node reopen a group without the catalog
 *   {@link CatalogView}       which copies are outdated, by the catalog and their {@link ListingFile}
 * </pre>
 *
 * <p>The configuration in a group's own log decides who its members are. The catalog only follows: the group's leader reports it.
 * So a move is an ordinary change of members, and the catalog never costs a group its safety or its availability.
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.node.catalog;

import org.jspecify.annotations.NullMarked;
