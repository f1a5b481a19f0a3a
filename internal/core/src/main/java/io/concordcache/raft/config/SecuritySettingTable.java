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
                    "Whether the connections of members and clients use TLS 1.3. The setting must be the same on all"
                            + " members and clients. Concord checks the TLS files for changes every second, and uses"
                            + " the new contents for new connections. If the new contents are invalid, it keeps using"
                            + " the previous ones. See `docs/security.md`.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_CERTIFICATE = Setting.of(
                    "tls.certificate",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A PEM file with this node's certificate, followed by the certificates of its intermediate CAs. A"
                            + " member's certificate needs a subject alternative name for the host under which other"
                            + " nodes reach the member. It must also be valid for both server and client"
                            + " authentication.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_KEY = Setting.of(
                    "tls.key",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A PEM file with the private key of `tls.certificate`. The supported formats are PKCS #8 (encrypted"
                            + " or not), PKCS #1 and SEC 1. Make the file readable only by the account that runs the"
                            + " node.")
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
                    "A file whose first line is the password of `tls.keystore` or of an encrypted `tls.key`. Concord"
                            + " also uses this password for `tls.trust`, if that is a PKCS #12 or JKS file.")
            .onlyFor(NETWORKED);

    static final Setting<String> TLS_KEYSTORE_PASSWORD = Setting.of(
                    "tls.keystore-password",
                    SettingType.text("password", "a password").orWord("none", null),
                    null,
                    "The password of `tls.keystore` or `tls.key`, instead of `tls.keystore-password-file`. Concord"
                            + " accepts it only from an environment variable, a property of Spring Boot or"
                            + " MicroProfile Config, or the `Properties` of the cache manager, because other sources"
                            + " could expose it.")
            .asSecret()
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_TRUST = Setting.of(
                    "tls.trust",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A PEM, PKCS #12 or JKS file with the trusted CA certificates. Concord accepts any certificate that"
                            + " one of these CAs has signed, so use a CA that is dedicated to this cluster.")
            .onlyFor(NETWORKED);

    static final Setting<String> TLS_CLIENT_CERTIFICATE = Setting.of(
                    "tls.client-certificate",
                    SettingType.choiceOf("word", "required", "optional"),
                    "required",
                    "Whether clients must present a certificate. Members always present their certificates to each"
                            + " other.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Path> ACCESS_FILE = Setting.of(
                    "access.file",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A file that says which clients may read, write and administer which caches. It identifies a client"
                            + " by the name in its certificate, or by a token. See `docs/security.md` for the format."
                            + " With `none`, every client may do everything. The file requires `tls.enabled`, and also"
                            + " applies to a server's admin port. Concord reloads the file when it changes. Give all"
                            + " members the same file.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Path> TOKEN_FILE = Setting.of(
                    "token.file",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A file whose first line is the token with which this client authenticates to the members. The"
                            + " client reads the file once, at startup. A token requires `tls.enabled`.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<String> TOKEN = Setting.of(
                    "token.value",
                    SettingType.text("token", "a token").orWord("none", null),
                    null,
                    "The client's token, instead of `token.file`. Concord accepts it only from an environment variable,"
                            + " a property of Spring Boot or MicroProfile Config, or the `Properties` of the cache"
                            + " manager, because other sources could expose it.")
            .asSecret()
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<Long> CONNECTION_LIMIT = Setting.of(
                    "limits.connections",
                    SettingType.count("number of connections", 1, Integer.MAX_VALUE),
                    (long) SecuritySettings.Limits.DEFAULT.connections(),
                    "The maximum number of incoming connections to a member. The member closes further connections"
                            + " immediately. A client opens two connections to each member that it uses, and members"
                            + " open a few to each other.")
            .withTradeOffs(
                    "Clients and other members are refused.", "Each connection takes a thread and a few hundred KB.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> ADDRESS_LIMIT = Setting.of(
                    "limits.connections-per-address",
                    SettingType.count("number of connections", 1, Integer.MAX_VALUE),
                    (long) SecuritySettings.Limits.DEFAULT.connectionsPerAddress(),
                    "The maximum number of incoming connections to a member from one IP address.")
            .withTradeOffs("Clients that share an address are refused.", "One faulty host can use up all connections.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> CACHE_LIMIT = Setting.of(
                    "limits.caches",
                    SettingType.count("number of caches", 1, Integer.MAX_VALUE),
                    (long) SecuritySettings.Limits.DEFAULT.caches(),
                    "The maximum number of caches in the store. In a cluster, the leader's setting applies.")
            .withTradeOffs("Caches cannot be created.", "A faulty caller can fill the heap with empty caches.")
            .onlyFor(STORES);

    static final Setting<String> PLAINTEXT = Setting.of(
                    "plaintext",
                    SettingType.choiceOf("word", "loopback", "allowed"),
                    "loopback",
                    "Where a member may listen without TLS. With `loopback`, it may listen only on a loopback address."
                            + " With `allowed`, it may listen on any address.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<List<String>> ALLOWED_CLASSES = Setting.of(
                    "serialization.allow",
                    SettingType.classPatterns(),
                    List.of(),
                    "Further classes to allow in keys and values, in addition to the classes that"
                            + " `serialization.filter` allows. The declared types of their fields are allowed too. If"
                            + " several sources set this list, Concord does not merge them: the source with the highest"
                            + " precedence replaces the whole list.")
            .withTradeOffs(
                    "If a class is missing from the list, operations with it fail, and the message names the class.",
                    "If you allow a class that runs code during deserialization, anyone who can write entries can"
                            + " attack the JVMs that read them. `**` disables the protection.")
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
                    "Which classes are allowed in keys and values without being listed in `serialization.allow`."
                            + " `strict` allows the declared key and value types of the caches, the declared types of"
                            + " their fields, and harmless JDK classes. `default` also allows subclasses of those"
                            + " types, the collections of common libraries, and plain data classes, whose bytecode"
                            + " shows that deserializing them runs no other code. On a single node,"
                            + " `serialization.single-node` relaxes `default`. `off` allows every class. `warn` also"
                            + " allows every class, but logs one warning for each class that `default` would reject.")
            .withTradeOffs(
                    "`strict` rejects your application's own classes until you declare or allow them.",
                    "With `off` or `warn`, anyone who can write entries can run code in every JVM that reads them.")
            .onlyFor(APPLICATIONS);

    static final Setting<SingleNodeFilterMode> SINGLE_NODE_FILTER = Setting.of(
                    "serialization.single-node",
                    SettingType.choice("word", List.of(SingleNodeFilterMode.values())),
                    SingleNodeFilterMode.WARN,
                    "What a single node does with a class that `serialization.filter=default` would reject in a"
                            + " cluster. A single node can be more lenient, because all its entries come from its own"
                            + " JVM. With `warn`, it stores the object and logs one warning per class. With `reject`,"
                            + " it rejects the object as a cluster would, which is what you want in tests.")
            .onlyFor(Set.of(NodeRole.SINGLE_NODE));

    static final Setting<Long> MAX_DEPTH = Setting.of(
                    "serialization.max-depth",
                    SettingType.count("number of objects", 20, 100_000),
                    (long) StandardMarshaller.DEFAULT_MAX_DEPTH,
                    "The maximum nesting depth of objects in a key, a value or a session attribute. A collection counts"
                            + " as one level, so entities with many-to-many associations need up to three levels each."
                            + " Set the same depth on all nodes. Hibernate regions always use the default.")
            .withTradeOffs(
                    "Concord rejects deeply nested objects.",
                    "Each level takes up to 1.5 KB of thread stack, so raise `-Xss` if you exceed the default.")
            .onlyFor(APPLICATIONS);

    private SecuritySettingTable() {}
}
