package io.concordcache.raft.marshal.copy;

import io.concordcache.raft.marshal.MarshalException;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Copies the trees of Jackson 2 and 3, which are optional. They are serialized as text, so a decoded one has only immutable leaves. */
final class JsonTrees {
    private static final Set<String> CONTAINERS = Set.of(
            "com.fasterxml.jackson.databind.node.ObjectNode",
            "com.fasterxml.jackson.databind.node.ArrayNode",
            "tools.jackson.databind.node.ObjectNode",
            "tools.jackson.databind.node.ArrayNode");

    private JsonTrees() {}

    static boolean isContainer(Class<?> type) {
        return CONTAINERS.contains(type.getName());
    }

    static boolean isNode(Class<?> type) {
        return type.getPackageName().endsWith(".jackson.databind.node");
    }

    /** Java deserialization parses such a node as a double. */
    static boolean isDecimal(Class<?> type) {
        return isNode(type) && type.getSimpleName().equals("DecimalNode");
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
