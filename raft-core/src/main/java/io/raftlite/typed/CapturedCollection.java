package io.raftlite.typed;

import java.util.AbstractList;
import java.util.List;
import java.util.Map;

/** The {@linkplain ValueFormat#capture captured} elements of a collection or entries of a map, without an object for each entry. */
final class CapturedCollection extends AbstractList<Object> {
    private final CollectionShape shape;
    private final List<Object> elements;
    private final List<Object> values;

    /** @param values those of a map, whose keys the elements are; otherwise empty */
    CapturedCollection(CollectionShape shape, List<Object> elements, List<Object> values) {
        this.shape = shape;
        this.elements = elements;
        this.values = values;
    }

    CollectionShape shape() {
        return shape;
    }

    List<Object> elements() {
        return elements;
    }

    List<Object> values() {
        return values;
    }

    @Override
    public Object get(int index) {
        return values.isEmpty() ? elements.get(index) : Map.entry(elements.get(index), values.get(index));
    }

    @Override
    public int size() {
        return elements.size();
    }
}
