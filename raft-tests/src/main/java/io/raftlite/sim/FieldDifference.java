package io.raftlite.sim;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The first place in which two values differ. It looks into records whatever their {@code equals} does, and counts the order of sets
 * and maps.
 *
 * @param path such as {@code envelope.nonce} or {@code accounts[7]}; empty for the values themselves
 */
record FieldDifference(String path, String one, String other) {

    private static final int MAX_SHOWN = 200;
    private static final String ORDER = "the order";

    static Optional<FieldDifference> between(Object one, Object other) {
        return at("", one, other);
    }

    private static Optional<FieldDifference> at(String path, Object one, Object other) {
        if (one instanceof Record && one.getClass() == other.getClass()) {
            return ofRecords(path, one, other);
        }
        if (one instanceof Optional<?> first
                && other instanceof Optional<?> second
                && first.isPresent()
                && second.isPresent()) {
            return at(path, first.get(), second.get());
        }
        if (one instanceof Map<?, ?> first && other instanceof Map<?, ?> second) {
            return ofMaps(path, first, second);
        }
        if (one instanceof Collection<?> first && other instanceof Collection<?> second) {
            return ofLists(path, new ArrayList<>(first), new ArrayList<>(second));
        }
        return Objects.deepEquals(one, other)
                ? Optional.empty()
                : Optional.of(new FieldDifference(path, show(one), show(other)));
    }

    private static Optional<FieldDifference> ofRecords(String path, Object one, Object other) {
        for (RecordComponent part : one.getClass().getRecordComponents()) {
            try {
                var accessor = part.getAccessor();
                accessor.setAccessible(true);
                String inner = (path.isEmpty() ? "" : path + ".") + part.getName();
                Optional<FieldDifference> found = at(inner, accessor.invoke(one), accessor.invoke(other));
                if (found.isPresent()) {
                    return found;
                }
            } catch (Exception closed) {
                // A named module need not open its records to the test kit.
                return one.equals(other)
                        ? Optional.empty()
                        : Optional.of(new FieldDifference(path, show(one), show(other)));
            }
        }
        return Optional.empty();
    }

    private static Optional<FieldDifference> ofMaps(String path, Map<?, ?> one, Map<?, ?> other) {
        Optional<FieldDifference> found = at((path.isEmpty() ? "" : path + ".") + "keys", one.keySet(), other.keySet());
        var others = other.values().iterator();
        for (Map.Entry<?, ?> entry : one.entrySet()) {
            found = found.or(() -> at(path + "[" + entry.getKey() + "]", entry.getValue(), others.next()));
        }
        return found;
    }

    private static Optional<FieldDifference> ofLists(String path, List<?> one, List<?> other) {
        if (!one.equals(other) && one.size() == other.size() && one.containsAll(other) && other.containsAll(one)) {
            int same = 0;
            while (Objects.equals(one.get(same), other.get(same))) {
                same++;
            }
            return Optional.of(new FieldDifference(
                    ORDER + (path.isEmpty() ? "" : " of " + path), showFrom(one, same), showFrom(other, same)));
        }
        for (int i = 0; i < Math.max(one.size(), other.size()); i++) {
            Optional<FieldDifference> found = at(
                    path + "[" + i + "]",
                    i < one.size() ? one.get(i) : "nothing",
                    i < other.size() ? other.get(i) : "nothing");
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /** A long list is cut off, which must not hide the place where it differs. */
    private static String showFrom(List<?> list, int index) {
        return index == 0 || list.toString().length() <= MAX_SHOWN
                ? show(list)
                : "[…, " + show(list.subList(index, list.size())).substring(1);
    }

    boolean isOfOrder() {
        return path.startsWith(ORDER);
    }

    /** Returns a value as text of a limited length. */
    static String show(Object value) {
        String text = value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : value.toString();
        return text.length() <= MAX_SHOWN ? text : text.substring(0, MAX_SHOWN) + "…";
    }

    /** Returns the difference as a sentence, with {@code conjunction} between the two values. */
    String format(String conjunction) {
        return (path.isEmpty() ? "the value" : path) + " is " + one + conjunction + other;
    }

    @Override
    public String toString() {
        return format(" and ");
    }
}
