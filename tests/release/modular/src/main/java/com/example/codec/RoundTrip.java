package com.example.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.marshal.Marshaller;

/** A module written for 0.4.0 that uses types of both the core and serialization. */
public final class RoundTrip implements Marshaller {
    @Override
    public byte[] marshal(Object value) {
        return value.toString().getBytes(UTF_8);
    }

    @Override
    public Object unmarshal(byte[] bytes) {
        return new String(bytes, UTF_8);
    }

    public static void main(String[] arguments) {
        Marshaller marshaller = new RoundTrip();
        Bytes stored = Bytes.wrap(marshaller.marshal("tea"));
        System.out.println("read " + marshaller.unmarshal(stored.unwrap()));
    }
}
