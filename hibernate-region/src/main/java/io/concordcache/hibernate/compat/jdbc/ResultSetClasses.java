package io.concordcache.hibernate.compat.jdbc;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.ResultSet;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/** Generates a subclass of {@link ResultSetProxy} for each class of result set, with that class's interfaces. Thread-safe. */
final class ResultSetClasses {
    private static final ClassDesc BASE = describe(ResultSetProxy.class);
    private static final List<Constructor<?>> CONSTRUCTORS = new CopyOnWriteArrayList<>();

    /** Holds only an index, so that the class of a container's driver does not keep an undeployed application. */
    private static final ClassValue<Integer> INDEXES = new ClassValue<>() {
        @Override
        protected Integer computeValue(Class<?> type) {
            Constructor<?> constructor =
                    define(DriverProxies.interfacesOf(type, ResultSetProxy.class.getClassLoader()));
            CONSTRUCTORS.add(constructor);
            return CONSTRUCTORS.indexOf(constructor);
        }
    };

    private ResultSetClasses() {}

    static ResultSet newProxy(ResultSet target, ResultSetProxy.Owner owner) {
        try {
            return (ResultSet) CONSTRUCTORS.get(INDEXES.get(target.getClass())).newInstance(target, owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Constructor<?> define(Set<Class<?>> interfaces) {
        ClassDesc name = ClassDesc.of(ResultSetProxy.class.getName() + "Impl");
        byte[] bytes = ClassFile.of().build(name, type -> {
            type.withSuperclass(BASE)
                    .withInterfaceSymbols(
                            interfaces.stream().map(ResultSetClasses::describe).toList());
            addConstructor(type);
            Set<List<Object>> defined = new HashSet<>();
            for (Method own : ResultSetProxy.class.getDeclaredMethods()) {
                defined.add(List.of(own.getName(), typeOf(own)));
            }
            for (Class<?> each : interfaces) {
                Arrays.stream(each.getMethods())
                        .filter(method -> !Modifier.isStatic(method.getModifiers()))
                        .filter(method -> defined.add(List.of(method.getName(), typeOf(method))))
                        .forEach(method -> addDelegation(type, describe(each), method));
            }
        });
        try {
            return MethodHandles.lookup()
                    .defineHiddenClass(bytes, true)
                    .lookupClass()
                    .getDeclaredConstructor(ResultSet.class, ResultSetProxy.Owner.class);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void addConstructor(ClassBuilder type) {
        MethodTypeDesc signature = MethodTypeDesc.of(
                ConstantDescs.CD_void, describe(ResultSet.class), describe(ResultSetProxy.Owner.class));
        type.withMethodBody(
                ConstantDescs.INIT_NAME,
                signature,
                ClassFile.ACC_PUBLIC,
                code -> code.aload(0)
                        .aload(1)
                        .aload(2)
                        .invokespecial(BASE, ConstantDescs.INIT_NAME, signature)
                        .return_());
    }

    private static void addDelegation(ClassBuilder type, ClassDesc owner, Method method) {
        MethodTypeDesc signature = typeOf(method);
        type.withMethodBody(method.getName(), signature, ClassFile.ACC_PUBLIC, code -> {
            code.aload(0).getfield(BASE, "target", describe(ResultSet.class));
            for (int i = 0; i < signature.parameterCount(); i++) {
                code.loadLocal(TypeKind.from(signature.parameterType(i)), code.parameterSlot(i));
            }
            code.invokeinterface(owner, method.getName(), signature).return_(TypeKind.from(signature.returnType()));
        });
    }

    private static MethodTypeDesc typeOf(Method method) {
        return MethodTypeDesc.of(
                describe(method.getReturnType()),
                Arrays.stream(method.getParameterTypes())
                        .map(ResultSetClasses::describe)
                        .toList());
    }

    private static ClassDesc describe(Class<?> type) {
        return ClassDesc.ofDescriptor(type.descriptorString());
    }
}
