package io.raftlite.typed;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Replaces type variables with their arguments. */
final class GenericTypes {
    private record Applied(Class<?> raw, List<Type> arguments) implements ParameterizedType {
        @Override
        public Type[] getActualTypeArguments() {
            return arguments.toArray(Type[]::new);
        }

        @Override
        public Type getRawType() {
            return raw;
        }

        @Override
        public @Nullable Type getOwnerType() {
            return raw.getDeclaringClass();
        }

        @Override
        public String toString() {
            return raw.getName() + "<"
                    + String.join(
                            ", ", arguments.stream().map(Type::getTypeName).toList()) + ">";
        }
    }

    private GenericTypes() {}

    /** Returns the class of a type; {@code Object} for a variable or a generic array. */
    static Class<?> raw(Type type) {
        Type raw = type instanceof ParameterizedType whole ? whole.getRawType() : type;
        return raw instanceof Class<?> simple ? simple : Object.class;
    }

    /** Returns a type from the declaration of {@code owner}, with the arguments of that owner, and without wildcards. */
    static Type resolve(Type type, Type owner) {
        // Kotlin declares its Map<String, Int> to Java as Map<String, ? extends Integer>.
        if (type instanceof WildcardType wildcard) {
            return resolve(wildcard.getUpperBounds()[0], owner);
        }
        if (type instanceof ParameterizedType whole) {
            return new Applied(
                    raw(whole),
                    Arrays.stream(whole.getActualTypeArguments())
                            .map(part -> resolve(part, owner))
                            .toList());
        }
        return type instanceof TypeVariable<?> ? argument(type, raw(owner).getTypeParameters(), owner) : type;
    }

    /** Returns a direct subtype of an interface, with the arguments that it passes on to that interface. */
    static Type subtype(Class<?> subtype, Type parent) {
        for (Type declared : subtype.getGenericInterfaces()) {
            if (declared instanceof ParameterizedType whole && raw(whole) == raw(parent)) {
                return new Applied(
                        subtype,
                        Arrays.stream(subtype.getTypeParameters())
                                .map(variable -> argument(variable, whole.getActualTypeArguments(), parent))
                                .toList());
            }
        }
        return subtype;
    }

    private static Type argument(Type variable, Type[] positions, Type owner) {
        int position = Arrays.asList(positions).indexOf(variable);
        return position >= 0 && owner instanceof ParameterizedType whole
                ? whole.getActualTypeArguments()[position]
                : variable;
    }
}
