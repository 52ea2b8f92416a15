package io.raftlite.typed;

import java.util.Arrays;

/** Knows which classes have {@link ReadOnlyQuery}, themselves or at an interface. */
final class QueryTypes extends ClassValue<Boolean> {
    private static final QueryTypes CACHE = new QueryTypes();

    static boolean isQuery(Object command) {
        return CACHE.get(command.getClass());
    }

    @Override
    protected Boolean computeValue(Class<?> type) {
        return type.isAnnotationPresent(ReadOnlyQuery.class)
                || Arrays.stream(type.getInterfaces()).anyMatch(this::get);
    }
}
