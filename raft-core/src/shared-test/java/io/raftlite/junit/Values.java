package io.raftlite.junit;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.util.Arrays;

/** Creates the values that programs cannot construct, such as a {@code Status}. */
public final class Values {
    private Values() {}

    /** Returns the one record that implements a sealed type. The components after {@code first} are zero, false or empty. */
    public static <T> T of(Class<T> type, Object... first) {
        Constructor<?> constructor = type.getPermittedSubclasses()[0].getDeclaredConstructors()[0];
        Class<?>[] types = constructor.getParameterTypes();
        Object[] all = Arrays.copyOf(first, types.length);
        for (int i = first.length; i < all.length; i++) {
            all[i] = types[i] == String.class ? "" : Array.get(Array.newInstance(types[i], 1), 0);
        }
        try {
            constructor.setAccessible(true);
            return type.cast(constructor.newInstance(all));
        } catch (ReflectiveOperationException failure) {
            throw new IllegalArgumentException(failure);
        }
    }
}
