package io.concordcache.raft.config;

import static io.concordcache.raft.config.Setting.APPLICATIONS;
import static io.concordcache.raft.config.Setting.CLUSTER_MEMBERS;
import static io.concordcache.raft.config.Setting.NETWORKED;
import static io.concordcache.raft.config.Setting.STORES;

import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.tls.SecuritySettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Defines the settings for TLS, access control, quotas and deserialization. */
final class SecuritySettingTable {
    static final Setting<Boolean> TLS = Setting.of(
                    "tls.enabled",
                    SettingType.bool(),
                    false,
                    "Whether the connections of members and clients use TLS 1.3. It must be the same on all"
                            + " nodes. Concord checks the TLS files for changes every second, and uses the new"
                            + " contents for new connections. If they are invalid, it keeps the previous ones.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_CERTIFICATE = Setting.of(
                    "tls.certificate",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A PEM file with this node's certificate, followed by the certificates of its"
                            + " intermediate CAs. A member's certificate must be valid for server and client"
                            + " authentication, and have the member's host as a subject alternative name.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_KEY = Setting.of(
                    "tls.key",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A PEM file with the private key of `tls.certificate`. The formats are PKCS #8"
                            + " (encrypted or not), PKCS #1 and SEC 1. Let only the node's account read it.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_KEYSTORE = Setting.of(
                    "tls.keystore",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A PKCS #12 or JKS file with this node's certificate and key, instead of `tls.certificate` and"
                            + " `tls.key`.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_KEYSTORE_PASSWORD_FILE = Setting.of(
                    "tls.keystore-password-file",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A file whose first line is the password of `tls.keystore` or of an encrypted"
                            + " `tls.key`. It also opens a keystore in `tls.trust`.")
            .onlyFor(NETWORKED);

    static final Setting<String> TLS_KEYSTORE_PASSWORD = Setting.of(
                    "tls.keystore-password",
                    SettingType.text("password", "a password").orWord("none", null),
                    null,
                    "The password itself, instead of `tls.keystore-password-file`. Concord accepts it only"
                            + " from the environment, Spring Boot, MicroProfile Config or the cache manager's"
                            + " `Properties`.")
            .asSecret()
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_TRUST = Setting.of(
                    "tls.trust",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A PEM, PKCS #12 or JKS file with the trusted CA certificates. Concord accepts any"
                            + " certificate that they have signed, so dedicate a CA to this cluster.")
            .onlyFor(NETWORKED);

    static final Setting<String> TLS_CLIENT_CERTIFICATE = Setting.of(
                    "tls.client-certificate",
                    SettingType.choiceOf("word", "required", "optional"),
                    "required",
                    "Whether clients must present a certificate. Members always do.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Path> ACCESS_FILE = Setting.of(
                    "access.file",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A file that says which clients may read, write and administer which caches. Without"
                            + " it, every client may do everything. It requires `tls.enabled`, also applies to the"
                            + " admin port, and is reloaded when it changes. Give all members the same file.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Path> TOKEN_FILE = Setting.of(
                    "token.file",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A file whose first line is the token with which this client authenticates to the"
                            + " members. It is read only at startup, and requires `tls.enabled`.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<String> TOKEN = Setting.of(
                    "token.value",
                    SettingType.text("token", "a token").orWord("none", null),
                    null,
                    "The client's token, instead of `token.file`. Concord accepts it only from the"
                            + " environment, Spring Boot, MicroProfile Config or the cache manager's `Properties`.")
            .asSecret()
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<Long> CONNECTION_LIMIT = Setting.of(
                    "limits.connections",
                    SettingType.count("number of connections", 1, Integer.MAX_VALUE),
                    (long) SecuritySettings.Limits.DEFAULT.connections(),
                    "The maximum number of incoming connections to a member. Each takes a thread and a few"
                            + " hundred KB. A client opens two to each member that it uses, and members open a few to"
                            + " each other.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> ADDRESS_LIMIT = Setting.of(
                    "limits.connections-per-address",
                    SettingType.count("number of connections", 1, Integer.MAX_VALUE),
                    (long) SecuritySettings.Limits.DEFAULT.connectionsPerAddress(),
                    "The maximum number of incoming connections to a member from one IP address.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> CACHE_LIMIT = Setting.of(
                    "limits.caches",
                    SettingType.count("number of caches", 1, Integer.MAX_VALUE),
                    (long) SecuritySettings.Limits.DEFAULT.caches(),
                    "The maximum number of caches in the store. In a cluster, the leader's setting applies.")
            .onlyFor(STORES);

    static final Setting<String> PLAINTEXT = Setting.of(
                    "plaintext",
                    SettingType.choiceOf("word", "loopback", "allowed"),
                    "loopback",
                    "Where a member may listen without TLS. With `allowed`, it may listen on any address,"
                            + " and anyone who reaches the port can read and write entries.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<List<String>> ALLOWED_CLASSES = Setting.of(
                    "serialization.allow",
                    SettingType.classPatterns(),
                    List.of(),
                    "Further classes to allow in keys and values, along with the declared types of their"
                            + " fields. The lists of several sources are not merged. A class that runs code during"
                            + " deserialization lets anyone who can write entries attack their readers, and `**`"
                            + " disables the protection.")
            .onlyFor(APPLICATIONS);

    static final Setting<String> ADMIN_CLIENT_CERTIFICATE = Setting.of(
                    "admin-client-certificate",
                    SettingType.choiceOf("word", "required", "optional"),
                    "optional",
                    "Whether all callers of the admin port, including health probes, must present a certificate. With"
                            + " `optional`, API calls still need a role in `access.file`. Without that file, they need a"
                            + " certificate if `tls.client-certificate` is `required`.")
            .onlyFor(Set.of(NodeRole.SERVER));

    static final Setting<FilterMode> CLASS_FILTER = Setting.of(
                    "serialization.filter",
                    SettingType.choice("word", List.of(FilterMode.values())),
                    FilterMode.DEFAULT,
                    "Which classes are allowed in keys and values without being listed in"
                            + " `serialization.allow`. `strict` allows the caches' declared types, the declared types"
                            + " of their fields, and harmless JDK classes. `default` adds their subclasses, the"
                            + " collections of common libraries, and plain data classes whose deserialization runs no"
                            + " other code. `off` allows every class, and so does `warn`, which logs those that"
                            + " `default` would reject. With these two, anyone who can write entries can run code in"
                            + " every JVM that reads them.")
            .onlyFor(APPLICATIONS);

    static final Setting<SingleNodeFilterMode> SINGLE_NODE_FILTER = Setting.of(
                    "serialization.single-node",
                    SettingType.choice("word", List.of(SingleNodeFilterMode.values())),
                    SingleNodeFilterMode.WARN,
                    "What a single node does with a class that `serialization.filter=default` would reject"
                            + " in a cluster. With `warn`, it stores the object and logs one warning per class. Use"
                            + " `reject` in tests.")
            .onlyFor(Set.of(NodeRole.SINGLE_NODE));

    static final Setting<Long> MAX_DEPTH = Setting.of(
                    "serialization.max-depth",
                    SettingType.count("number of objects", 20, 100_000),
                    (long) StandardMarshaller.DEFAULT_MAX_DEPTH,
                    "The maximum nesting depth of objects in a key, a value or a session attribute. An"
                            + " entity with a many-to-many association needs up to three levels. Each level takes up"
                            + " to 1.5 KB of stack, so raise `-Xss` along with it. Set the same depth on all nodes."
                            + " Hibernate regions always use the default.")
            .onlyFor(APPLICATIONS);

    private SecuritySettingTable() {}
}
