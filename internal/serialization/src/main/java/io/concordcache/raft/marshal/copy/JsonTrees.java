package io.concordcache.raft.marshal.copy;

import io.concordcache.raft.marshal.MarshalException;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Copies and compares the trees of Jackson 2 and 3, which are optional. They are serialized as text, so a decoded one has only immutable leaves. */
public final class JsonTrees {
    private static final Set<String> CONTAINERS = Set.of(
            "com.fasterxml.jackson.databind.node.ObjectNode",
            "com.fasterxml.jackson.databind.node.ArrayNode",
            "tools.jackson.databind.node.ObjectNode",
            "tools.jackson.databind.node.ArrayNode");

    private JsonTrees() {}

    static boolean isContainer(Class<?> type) {
        return CONTAINERS.contains(type.getName());
    }

    public static boolean isNode(Class<?> type) {
        return type.getPackageName().endsWith(".jackson.databind.node");
    }

    /** Java deserialization parses such a node as a double. */
    static boolean isDecimal(Class<?> type) {
        return isNode(type) && type.getSimpleName().equals("DecimalNode");
    }

    /**
     * Describes the first node that the copy has with another value or of another class; null if the trees are equal.
     *
     * @param path the JSON pointer of the node
     */
    public static @Nullable String findDifference(Object node, @Nullable Object copy, String path) {
        if (copy == null
                || copy.getClass() != node.getClass()
                || !(isContainer(node.getClass()) || isSameLeaf(node, copy))) {
            return "the " + node.getClass().getSimpleName() + (path.isEmpty() ? "" : " at " + path) + " of a JsonNode"
                    + (copy == null ? "" : " to another " + copy.getClass().getSimpleName());
        }
        Map<?, ?> copies = childrenOf(copy);
        for (Map.Entry<?, ?> child : childrenOf(node).entrySet()) {
            String difference =
                    findDifference(child.getValue(), copies.get(child.getKey()), path + "/" + child.getKey());
            if (difference != null) {
                return difference;
            }
        }
        return null;
    }

    /** Jackson 2 compares decimals regardless of their scale. */
    private static boolean isSameLeaf(Object node, Object copy) {
        return node.equals(copy)
                && (!isDecimal(node.getClass()) || node.toString().equals(copy.toString()));
    }

    /** Returns the children by their names or indexes. */
    private static Map<?, ?> childrenOf(Object node) {
        Map<Integer, Object> elements = new LinkedHashMap<>();
        if (!isContainer(node.getClass())) {
            return elements;
        }
        if (node.getClass().getSimpleName().equals("ArrayNode")) {
            ((Iterable<?>) node).forEach(element -> elements.put(elements.size(), element));
            return elements;
        }
        try {
            Map<Object, Object> properties = new LinkedHashMap<>();
            for (Object each : (Set<?>) node.getClass().getMethod("properties").invoke(node)) {
                Map.Entry<?, ?> property = (Map.Entry<?, ?>) each;
                properties.put(property.getKey(), property.getValue());
            }
            return properties;
        } catch (ReflectiveOperationException e) {
            throw new MarshalException("a JSON tree cannot be compared", e);
        }
    }

    static UnaryOperator<Object> cloner(Class<?> container) {
        try {
            Method deepCopy = container.getMethod("deepCopy");
            return tree -> invoke(deepCopy, tree);
        } catch (NoSuchMethodException e) {
            throw new MarshalException("a JSON tree cannot be copied", e);
        }
    }

    private static Object invoke(Method deepCopy, Object tree) {
        try {
            return deepCopy.invoke(tree);
        } catch (ReflectiveOperationException e) {
            throw new MarshalException("a JSON tree cannot be copied", e);
        }
    }
}
