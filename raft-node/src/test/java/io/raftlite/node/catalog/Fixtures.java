package io.raftlite.node.catalog;

import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.node.catalog.CatalogCommand.Register;
import java.util.List;
import java.util.TreeSet;

/** Nodes for the tests of the planners. A node is a letter, and has the kind {@code store}. */
final class Fixtures {
    private Fixtures() {}

    static Register register(String node) {
        return new Register(node, node, new TreeSet<>(List.of("store")));
    }

    /** Returns a configuration in which a capital is a voter, and a small letter a learner. No incarnation is recorded. */
    static Configuration members(String letters) {
        return Configuration.ofMembers(letters.chars()
                .mapToObj(letter -> Member.of(
                        NodeId.of(Character.toString(Character.toUpperCase(letter))),
                        "http://" + Character.toString(Character.toLowerCase(letter)) + ":1",
                        Character.isUpperCase(letter) ? Member.Kind.VOTER : Member.Kind.LEARNER))
                .toList());
    }
}
