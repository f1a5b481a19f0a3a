package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.format.Tag;
import java.util.function.Consumer;

/** Gives the subpackages access to package-private methods of API types, so that these do not become API. */
public final class MarshalInternals {
    private MarshalInternals() {}

    /** See {@link MarshalException#printable}. */
    public static String printable(String name) {
        return MarshalException.printable(name);
    }

    /** See {@link StandardMarshaller#unfiltered}. */
    public static StandardMarshaller unfiltered(StandardMarshaller marshaller) {
        return marshaller.unfiltered();
    }

    /** See {@link StandardMarshaller#marshal(Object, Consumer)}. */
    public static byte[] marshal(StandardMarshaller marshaller, Object value, Consumer<Object> parts) {
        return marshaller.marshal(value, parts);
    }

    /** See {@link StandardMarshaller#nestedString}. */
    public static String nestedString(byte[] bytes, EncodingReader body) {
        return StandardMarshaller.nestedString(bytes, body);
    }

    /** Returns a copy of the marshaller with other options. */
    public static StandardMarshaller with(StandardMarshaller marshaller, GraphOptions options) {
        return marshaller.with(options);
    }

    public static boolean keepsInheritedFields(StandardMarshaller marshaller) {
        return marshaller.keepsInheritedFields();
    }

    /** Records that a cache could not write a value. */
    public static void markAsValueWrite(MarshalException failure) {
        failure.isOfValueWrite = true;
    }

    public static boolean isOfValueWrite(MarshalException failure) {
        return failure.isOfValueWrite;
    }

    public static void markAsUndeclaredType(MarshalException failure) {
        failure.isOfUndeclaredType = true;
    }

    /** See {@link MarshalException#isOfUndeclaredType}. */
    public static boolean isOfUndeclaredType(MarshalException failure) {
        return failure.isOfUndeclaredType;
    }

    /** See {@link ClassResolver#resolve}. */
    public static Class<?> resolve(StandardMarshaller marshaller, String name) {
        return marshaller.resolve(name);
    }

    /** See {@link ClassResolver#hasClassFile}. */
    public static boolean hasClassFile(StandardMarshaller marshaller, String name) {
        return marshaller.hasClassFile(name);
    }

    public static boolean isJson(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == Tag.JSON;
    }

    /** Returns false if no object in the value's serialized graph refers back to itself. */
    public static boolean mayBeCyclic(Object value) {
        return GraphProfile.of(value).mayBeCyclic();
    }

    /** See {@link StateComparison#isExactCopy}. */
    public static boolean isExactCopy(Object original, Object copy) {
        return StateComparison.isExactCopy(original, copy);
    }

    /** Returns whether the class filter has rejected a class for which this is asked for the first time, so that the caller logs it once. */
    public static boolean rejectsNewClass(MarshalException failure) {
        return ClassFilter.rejectsNewClass(failure);
    }

    /** Returns whether {@link #rejectsNewClass} has returned true for this failure. */
    public static boolean isLogged(MarshalException failure) {
        return failure.isLogged;
    }
}
