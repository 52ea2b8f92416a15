package io.raftlite.mutants;

import java.util.List;

/** Faults in the tree and the history of the key-value store. */
final class StoreMutants {
    private StoreMutants() {}

    static List<Mutant> all() {
        return List.of(
                inTree(
                        "a removal changes a shared right sibling",
                        "TreeNode right = unsharedChild(parent, rightSlot);",
                        "TreeNode right = slot == rightSlot ? unsharedChild(parent, slot) : parent.child(rightSlot);"),
                inTree(
                        "a removal changes a shared left sibling",
                        "TreeNode left = unsharedChild(parent, rightSlot - 1);",
                        "TreeNode left = slot == 0 ? unsharedChild(parent, 0) : parent.child(slot - 1);"),
                inTree(
                        "an insertion changes a shared leaf",
                        "TreeNode child = unsharedChild(parent, slot);",
                        "TreeNode child = parent.child(slot);"),
                new Mutant(
                        "the history skips what it has forgotten",
                        "node/store/ChangeHistory.java",
                        "if (page.after > index) {",
                        "if (false) {",
                        "a watch gets each change, or learns of its gap",
                        Mutant.Finder.STORE,
                        ""));
    }

    private static Mutant inTree(String name, String old, String replacement) {
        return new Mutant(
                name, "node/kv/ItemTree.java", old, replacement, "a snapshot has one state", Mutant.Finder.STORE, "");
    }
}
