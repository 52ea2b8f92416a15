package io.raftlite.node.kv;

/** The numbers of keys that prove the shape of an {@link ItemTree}. */
public final class TreeSizes {
    /** A tree with more keys has three leaves, so a leaf has split that was not the root. */
    public static final int MAX_KEYS_OF_TWO_LEAVES = 2 * TreeNode.WIDTH;

    /** A tree with fewer keys has merged all its leaves. */
    public static final int MIN_KEYS_OF_TWO_LEAVES = 2 * ItemTree.MIN_SLOTS;

    private TreeSizes() {}
}
