package io.concordcache.raft.marshal.inspect;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A minimal class file parser (JVM Specification, chapters 4 and 6). Extracts only what {@link DeserializationAnalyzer}
 * needs: the methods and the calls in their code.
 */
final class ClassFile {
    static final int STATIC_FLAG = 0x0008;
    static final int PRIVATE_FLAG = 0x0002;

    private static final int MAGIC = 0xCAFEBABE;

    private static final int GET_STATIC = 0xB2;
    private static final int PUT_STATIC = 0xB3;
    private static final int INVOKE_VIRTUAL = 0xB6;
    private static final int INVOKE_SPECIAL = 0xB7;
    private static final int INVOKE_STATIC = 0xB8;
    private static final int INVOKE_INTERFACE = 0xB9;
    private static final int INVOKE_DYNAMIC = 0xBA;
    private static final int TABLE_SWITCH = 0xAA;
    private static final int LOOKUP_SWITCH = 0xAB;
    private static final int WIDE = 0xC4;
    private static final int IINC = 0x84;
    private static final int FIRST_ARRAY_STORE = 0x4F;
    private static final int LAST_ARRAY_STORE = 0x56;

    private static final byte[] LENGTHS = lengths();

    /**
     * A method.
     *
     * @param code null if the method is abstract or native
     */
    record Method(
            String name,
            String descriptor,
            int flags,
            @Nullable ByteBuffer code) {
        boolean is(int flag) {
            return (flags & flag) != 0;
        }

        /**
         * Returns the name and parameter count, which an override shares with the overridden method regardless of
         * generics.
         */
        String signature() {
            return signature(name, parameters(descriptor));
        }

        static String signature(String name, int parameters) {
            return name + "/" + parameters;
        }
    }

    /**
     * A method invocation.
     *
     * @param exact whether the target is statically bound to the owner or one of its superclasses
     * @param owner an internal class name, such as {@code java/lang/String}, or an array type
     */
    record Call(boolean exact, String owner, String name, String descriptor) {
        /** Returns the signature in the format of {@link Method#signature}. */
        String signature() {
            return Method.signature(name, parameters(descriptor));
        }
    }

    /**
     * The effects of a method's code, other than arithmetic and instance field access.
     *
     * @param statics the descriptors of the static fields it reads, except JDK constants
     * @param writesStatics the owners of the static fields it writes
     */
    record Body(List<Call> calls, List<String> statics, List<String> writesStatics, boolean storesIntoArrays) {}

    private @Nullable Object[] constants = {};
    private final Map<String, Method> methods = new HashMap<>();
    private final List<int[]> bootstraps = new ArrayList<>();
    private boolean dynamicConstants;

    private ClassFile(DataInputStream in) throws IOException {
        if (in.readInt() != MAGIC) {
            throw new IOException("not a class file");
        }
        in.readInt(); // version
        readConstants(in);
        in.readUnsignedShort(); // flags
        in.readUnsignedShort(); // this class
        in.readUnsignedShort(); // superclass
        skip(in, 2L * in.readUnsignedShort()); // interfaces
        for (int fields = in.readUnsignedShort(); fields > 0; fields--) {
            skip(in, 6);
            readAttributes(in);
        }
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            int flags = in.readUnsignedShort();
            String name = text(in.readUnsignedShort());
            String descriptor = text(in.readUnsignedShort());
            methods.put(name + descriptor, new Method(name, descriptor, flags, readAttributes(in)));
        }
        readAttributes(in);
    }

    /**
     * Parses the class file of a non-array class. Returns null if it cannot be parsed or the loader has none, as for a
     * generated class.
     */
    static @Nullable ClassFile of(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        String path = type.getName().replace('.', '/') + ".class";
        try (InputStream in = loader == null ? null : loader.getResourceAsStream(path)) {
            return in == null ? null : new ClassFile(new DataInputStream(new BufferedInputStream(in)));
        } catch (IOException | RuntimeException e) {
            return null; // corrupt, or in an unknown format
        }
    }

    Collection<Method> methods() {
        return methods.values();
    }

    /** Returns the method, or null if it does not exist or has no code. */
    @Nullable
    Method method(String name, String descriptor) {
        Method method = methods.get(name + descriptor);
        return method == null || method.code() == null ? null : method;
    }

    static int parameters(String descriptor) {
        int count = 0;
        for (int at = 1; descriptor.charAt(at) != ')'; at++) {
            while (descriptor.charAt(at) == '[') {
                at++;
            }
            if (descriptor.charAt(at) == 'L') {
                at = descriptor.indexOf(';', at);
            }
            count++;
        }
        return count;
    }

    /** Returns the method's effects, or null if its code cannot be analyzed. */
    @Nullable
    Body body(Method method) {
        ByteBuffer code = method.code();
        if (code == null || dynamicConstants) {
            return null;
        }
        Body body = new Body(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), storesIntoArrays(code));
        for (int at = 0; at < code.limit(); at += length(code, at)) {
            int operation = code.get(at) & 0xFF;
            switch (operation) {
                case GET_STATIC -> {
                    Call field = member(operand(code, at));
                    if (!field.owner().startsWith("java/")) { // JDK statics are treated as constants
                        body.statics().add(field.descriptor());
                    }
                }
                case PUT_STATIC ->
                    body.writesStatics().add(member(operand(code, at)).owner());
                case INVOKE_VIRTUAL, INVOKE_INTERFACE -> body.calls().add(member(operand(code, at)));
                case INVOKE_SPECIAL, INVOKE_STATIC -> body.calls().add(exact(member(operand(code, at))));
                case INVOKE_DYNAMIC -> addDynamic(operand(code, at), body.calls());
                default -> {}
            }
        }
        return body;
    }

    private static boolean storesIntoArrays(ByteBuffer code) {
        for (int at = 0; at < code.limit(); at += length(code, at)) {
            int operation = code.get(at) & 0xFF;
            if (operation >= FIRST_ARRAY_STORE && operation <= LAST_ARRAY_STORE) {
                return true;
            }
        }
        return false;
    }

    /** Adds the call site's bootstrap method and, for a lambda, its implementation method. */
    private void addDynamic(int index, List<Call> calls) {
        int[] site = references(index);
        int[] bootstrap = bootstraps.get(site[0]);
        Call maker = handle(bootstrap[0]);
        calls.add(maker);
        if (maker.owner().equals("java/lang/invoke/LambdaMetafactory")) {
            calls.add(handle(bootstrap[2]));
        }
    }

    private Call handle(int index) {
        int[] handle = references(index);
        Call call = member(handle[1]);
        // Kinds 5 (invokeVirtual) and 9 (invokeInterface) dispatch on the receiver.
        return handle[0] == 5 || handle[0] == 9 ? call : exact(call);
    }

    private static Call exact(Call call) {
        return new Call(true, call.owner(), call.name(), call.descriptor());
    }

    private Call member(int index) {
        int[] member = references(index);
        int[] nameAndType = references(member[1]);
        return new Call(false, text(references(member[0])[0]), text(nameAndType[0]), text(nameAndType[1]));
    }

    private int[] references(int index) {
        if (constants[index] instanceof int[] references) {
            return references;
        }
        throw new IllegalArgumentException("unexpected constant pool entry " + index);
    }

    private String text(int index) {
        if (constants[index] instanceof String text) {
            return text;
        }
        throw new IllegalArgumentException("unexpected constant pool entry " + index);
    }

    private void readConstants(DataInputStream in) throws IOException {
        constants = new Object[in.readUnsignedShort()];
        int index = 1;
        while (index < constants.length) {
            int tag = in.readUnsignedByte();
            int slots = 1;
            switch (tag) {
                case 1 -> constants[index] = in.readUTF();
                case 3, 4 -> in.readInt();
                case 5, 6 -> {
                    in.readLong();
                    slots = 2;
                }
                case 7, 8, 16, 19, 20 -> constants[index] = new int[] {in.readUnsignedShort()};
                case 9, 10, 11, 12, 17, 18 ->
                    constants[index] = new int[] {in.readUnsignedShort(), in.readUnsignedShort()};
                case 15 -> constants[index] = new int[] {in.readUnsignedByte(), in.readUnsignedShort()};
                default -> throw new IOException("unknown constant pool tag " + tag);
            }
            dynamicConstants |= tag == 17;
            index += slots;
        }
    }

    /** Reads an attribute table and returns its Code attribute, or null if it has none. */
    private @Nullable ByteBuffer readAttributes(DataInputStream in) throws IOException {
        ByteBuffer code = null;
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            String name = text(in.readUnsignedShort());
            byte[] content = in.readNBytes(in.readInt());
            if (name.equals("Code")) {
                int length = ByteBuffer.wrap(content).getInt(4);
                code = ByteBuffer.wrap(Arrays.copyOfRange(content, 8, 8 + length));
            } else if (name.equals("BootstrapMethods")) {
                readBootstraps(ByteBuffer.wrap(content));
            }
        }
        return code;
    }

    private void readBootstraps(ByteBuffer content) {
        for (int count = content.getShort() & 0xFFFF; count > 0; count--) {
            int method = content.getShort() & 0xFFFF;
            int[] all = new int[1 + (content.getShort() & 0xFFFF)];
            all[0] = method;
            for (int i = 1; i < all.length; i++) {
                all[i] = content.getShort() & 0xFFFF;
            }
            bootstraps.add(all);
        }
    }

    private static void skip(DataInputStream in, long bytes) throws IOException {
        in.skipNBytes(bytes);
    }

    private static int operand(ByteBuffer code, int at) {
        return code.getShort(at + 1) & 0xFFFF;
    }

    private static int length(ByteBuffer code, int at) {
        int operation = code.get(at) & 0xFF;
        int aligned = (at + 4) & ~3;
        return switch (operation) {
            case TABLE_SWITCH -> aligned + 12 + 4 * (code.getInt(aligned + 8) - code.getInt(aligned + 4) + 1) - at;
            case LOOKUP_SWITCH -> aligned + 8 + 8 * code.getInt(aligned + 4) - at;
            case WIDE -> (code.get(at + 1) & 0xFF) == IINC ? 6 : 4;
            default -> LENGTHS[operation];
        };
    }

    /** Returns the lengths of the fixed-length instructions, by opcode. */
    private static byte[] lengths() {
        byte[] lengths = new byte[256];
        Arrays.fill(lengths, (byte) 1);
        for (int two : new int[] {0x10, 0x12, 0x15, 0x16, 0x17, 0x18, 0x19, 0x36, 0x37, 0x38, 0x39, 0x3A, 0xA9, 0xBC}) {
            lengths[two] = 2;
        }
        for (int three : new int[] {0x11, 0x13, 0x14, IINC, 0xBB, 0xBD, 0xC0, 0xC1, 0xC6, 0xC7}) {
            lengths[three] = 3;
        }
        Arrays.fill(lengths, 0x99, 0xA9, (byte) 3); // jumps
        Arrays.fill(lengths, GET_STATIC, INVOKE_INTERFACE, (byte) 3);
        lengths[0xC5] = 4;
        Arrays.fill(lengths, INVOKE_INTERFACE, 0xBB, (byte) 5);
        Arrays.fill(lengths, 0xC8, 0xCA, (byte) 5);
        return lengths;
    }
}
