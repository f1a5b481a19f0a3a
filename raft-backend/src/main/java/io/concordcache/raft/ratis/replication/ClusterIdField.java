package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.wire.ClusterId;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.jspecify.annotations.Nullable;

/** Carries the sender's cluster id in a Ratis request, as an unknown Protobuf field that Ratis ignores. */
public final class ClusterIdField {
    /** Far from the numbers that Ratis uses. */
    private static final int FIELD = 7800;

    private record Encoded(ClusterId id, UnknownFieldSet fields) {}

    /** Building the field for each entry and follower costs about 3 % of a put. */
    private static volatile @Nullable Encoded last;

    private ClusterIdField() {}

    public static RaftRpcRequestProto.Builder stamp(RaftRpcRequestProto.Builder request, ClusterId id) {
        Encoded encoded = last;
        if (encoded == null || !encoded.id.equals(id)) {
            encoded = new Encoded(id, encode(id));
            last = encoded;
        }
        return request.setUnknownFields(encoded.fields);
    }

    private static UnknownFieldSet encode(ClusterId id) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        FIELD,
                        UnknownFieldSet.Field.newBuilder()
                                .addVarint(id.bootstrap())
                                .addVarint(id.epoch())
                                .build())
                .build();
    }

    /** Returns {@link ClusterId#NONE} if the request has no id. */
    public static ClusterId of(RaftRpcRequestProto request) {
        List<Long> values = request.getUnknownFields().getField(FIELD).getVarintList();
        return values.size() < 2 ? ClusterId.NONE : new ClusterId(values.get(0), values.get(1));
    }
}
