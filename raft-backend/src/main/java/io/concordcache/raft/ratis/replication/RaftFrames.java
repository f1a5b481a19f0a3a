package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.link.Link;
import java.io.IOException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/** Sends Ratis' messages on links. */
final class RaftFrames {
    private RaftFrames() {}
    /** As {@link Link#send}; a large message is not copied. */
    static boolean send(Link link, Link.Kind kind, long id, MessageLite message) throws IOException {
        return link.send(kind, id, message.getSerializedSize(), message::toByteArray, message::writeTo);
    }
}
