package io.raftlite.typed;

import java.util.AbstractList;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@linkplain ValueFormat#capture captured} elements of a collection or entries of a map, without an object for each entry. */
final class CapturedCollection extends AbstractList<Object> {
    private final CollectionShape shape;
    private final Object[] elements;
    private final Object @Nullable [] values;

    /** @param values for a map, whose keys the elements are */
    CapturedCollection(CollectionShape shape, Object[] elements, Object @Nullable [] values) {
        this.shape = shape;
        this.elements = elements;
        this.values = values;
    }

    CollectionShape shape() {
        return shape;
    }

    @Override
    public Object get(int index) {
        return values == null ? elements[index] : Map.entry(elements[index], values[index]);
    }

    @Override
    public int size() {
        return elements.length;
    }
}
