/**
 * A node with several groups.
 *
 * <pre>
 *   HostedGroups       the groups that run here
 *   CatalogReplica     the catalog's own group
 *   ManagedGroups      starts and deletes what the catalog lists
 *   GroupLocator       says where a group is; ClusterSurvey asks all nodes
 *   LeaderBalancer     takes a fair share of the leaderships
 *   MultiGroupRoutes   the routes beside those of the groups
 * </pre>
 */
@NullMarked
package io.raftlite.node.cluster;

import org.jspecify.annotations.NullMarked;
