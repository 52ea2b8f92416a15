package io.raftlite.node.store;

import io.raftlite.node.route.EtagCondition;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Test;
import java.util.ArrayList;
import java.util.List;

/** Translates the headers {@code If-Match} and {@code If-None-Match} into conditions of the store. */
final class TagConditions {
    private TagConditions() {}

    static List<Condition> of(String key, EtagCondition headers) {
        List<Condition> all = new ArrayList<>();
        headers.matched().ifPresent(tags -> all.add(condition(key, tags, Test.VERSION, Test.OTHER_VERSION)));
        headers.excluded().ifPresent(tags -> all.add(condition(key, tags, Test.OTHER_VERSION, Test.VERSION)));
        return all;
    }

    /**
     * Builds the condition for one header. {@code *} matches any existing key, so it is the opposite test on version 0.
     */
    private static Condition condition(String key, EtagCondition.Tags tags, Test named, Test contrary) {
        return tags.isAny()
                ? new Condition(key, contrary, Content.EMPTY, List.of(0L))
                : new Condition(key, named, Content.EMPTY, tags.versions());
    }
}
