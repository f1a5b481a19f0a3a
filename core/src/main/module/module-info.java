/**
 * The store's API and, through {@code requires transitive}, that of serialization: Maven puts only required modules on
 * the module path. Internal packages are exported too, because Concord's other jars may be on the class path.
 */
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"})
open module io.concordcache.raft {
    requires transitive io.concordcache.serialization;
    requires com.github.benmanes.caffeine;
    requires java.logging;
    requires java.management;
    requires java.naming;
    requires java.sql;
    requires jdk.management;
    requires org.slf4j;

    exports io.concordcache.raft.access;
    exports io.concordcache.raft.backup;
    exports io.concordcache.raft.commit;
    exports io.concordcache.raft.config;
    exports io.concordcache.raft.core;
    exports io.concordcache.raft.files;
    exports io.concordcache.raft.jdbc;
    exports io.concordcache.raft.log;
    exports io.concordcache.raft.management;
    exports io.concordcache.raft.near;
    exports io.concordcache.raft.node;
    exports io.concordcache.raft.settings;
    exports io.concordcache.raft.shard.plan;
    exports io.concordcache.raft.shard.route;
    exports io.concordcache.raft.store;
    exports io.concordcache.raft.tls;
    exports io.concordcache.raft.wire;

    uses io.concordcache.raft.node.ClientFactory;
    uses io.concordcache.raft.node.MemberFactory;
    uses io.concordcache.raft.store.Tracing.Provider;

    provides io.concordcache.raft.marshal.inspect.ModuleAccess.Opener with
            io.concordcache.raft.config.SerializationOpener;
}
