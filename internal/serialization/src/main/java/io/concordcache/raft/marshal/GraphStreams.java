package io.concordcache.raft.marshal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Writes and reads plain serialization streams, within the filter and limits of one marshaller. */
record GraphStreams(ClassFilter filter, ClassResolver resolver, DepthLimit depthLimit, ReadBackPolicy readBacks) {
    GraphWriter writer(OutputStream bytes, Consumer<Object> parts) throws IOException {
        return new GraphWriter(bytes, filter.newGraphCheck(), depthLimit, parts, UnaryOperator.identity());
    }

    byte[] write(Object root, Consumer<Object> parts) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GraphWriter out = writer(bytes, parts)) {
            out.writeGraph(root);
        }
        return bytes.toByteArray();
    }

    Object read(GraphInput bytes) throws IOException, ClassNotFoundException {
        try (GraphReader in =
                new GraphReader(bytes, resolver, filter.newGraphCheck(), depthLimit, UnaryOperator.identity())) {
            Object root = in.readObject();
            in.complete();
            return root;
        }
    }
}
