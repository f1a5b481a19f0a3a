package io.concordcache.benchmarks.objects;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.util.DefaultInstantiatorStrategy;
import com.hazelcast.nio.serialization.ByteArraySerializer;
import org.objenesis.strategy.StdInstantiatorStrategy;

/** Serializes the values of one shape. Classes are registered, and references are tracked only if there are cycles. */
final class KryoSerializer implements ByteArraySerializer<Object> {
    private final Kryo kryo = new Kryo();
    private final Input in = new Input();
    private final int typeId;

    KryoSerializer(Shape shape, int typeId) {
        this.typeId = typeId;
        kryo.setReferences(shape == Shape.GRAPH);
        kryo.setInstantiatorStrategy(new DefaultInstantiatorStrategy(new StdInstantiatorStrategy()));
        Shape.CLASSES.forEach(kryo::register);
    }

    @Override
    public int getTypeId() {
        return typeId;
    }

    @Override
    public synchronized byte[] write(Object value) {
        Output out = new Output(1024, -1);
        kryo.writeClassAndObject(out, value);
        return out.toBytes();
    }

    @Override
    public synchronized Object read(byte[] bytes) {
        in.setBuffer(bytes);
        return kryo.readClassAndObject(in);
    }
}
