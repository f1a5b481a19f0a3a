package io.concordcache.raft.ratis.link;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;

/** Defines Concord's gRPC method, which shares a member's port with Ratis: one request, and a stream of responses. */
public final class GrpcMethod {
    static final String SERVICE = "concord.Member";
    static final MethodDescriptor<ByteBuffer, ByteBuffer> STREAM =
            method("Stream", MethodDescriptor.MethodType.SERVER_STREAMING);

    private GrpcMethod() {}

    private static MethodDescriptor<ByteBuffer, ByteBuffer> method(String name, MethodDescriptor.MethodType type) {
        return MethodDescriptor.<ByteBuffer, ByteBuffer>newBuilder()
                .setType(type)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name))
                .setRequestMarshaller(new Marshaller())
                .setResponseMarshaller(new Marshaller())
                .build();
    }

    private static final class Marshaller implements MethodDescriptor.Marshaller<ByteBuffer> {
        @Override
        public InputStream stream(ByteBuffer value) {
            return new KnownLengthStream(value);
        }

        @Override
        public ByteBuffer parse(InputStream stream) {
            try {
                return ByteBuffer.wrap(stream.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static final class KnownLengthStream extends ByteArrayInputStream implements KnownLength {
        KnownLengthStream(ByteBuffer value) {
            super(value.array(), value.arrayOffset() + value.position(), value.remaining());
        }
    }
}
