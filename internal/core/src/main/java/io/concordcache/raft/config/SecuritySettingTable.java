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
                    "Whether member and client connections use TLS 1.3. Must be the same on all members and"
                            + " clients. The TLS files are checked for changes every second. New connections use the"
                            + " new contents; if those are invalid, the previous ones stay in use."
                            + " See `docs/security.md`.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_CERTIFICATE = Setting.of(
                    "tls.certificate",
                    SettingType.directory().orWord("none", null),
                    null,
                    "PEM file with this node's certificate, followed by its intermediate CAs. A member's"
                            + " certificate must have the host by which others reach it as a subject alternative name,"
                            + " and must be valid for both server and client authentication.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_KEY = Setting.of(
                    "tls.key",
                    SettingType.directory().orWord("none", null),
                    null,
                    "PEM file with the private key of `tls.certificate`. The formats are PKCS #8 (encrypted"
                            + " or not), PKCS #1 and SEC 1. Make it readable only by the node's account.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_KEYSTORE = Setting.of(
                    "tls.keystore",
                    SettingType.directory().orWord("none", null),
                    null,
                    "PKCS #12 or JKS file with this node's certificate and key, instead of"
                            + " `tls.certificate` and `tls.key`.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_KEYSTORE_PASSWORD_FILE = Setting.of(
                    "tls.keystore-password-file",
                    SettingType.directory().orWord("none", null),
                    null,
                    "File whose first line is the password of `tls.keystore` or of an encrypted `tls.key`."
                            + " It is also used for `tls.trust` if that is a PKCS #12 or JKS file.")
            .onlyFor(NETWORKED);

    static final Setting<String> TLS_KEYSTORE_PASSWORD = Setting.of(
                    "tls.keystore-password",
                    SettingType.text("password", "a password").orWord("none", null),
                    null,
                    "The password itself, instead of `tls.keystore-password-file`. Accepted only as an"
                            + " environment variable or in the `Properties`, because other sources could expose it.")
            .asSecret()
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_TRUST = Setting.of(
                    "tls.trust",
                    SettingType.directory().orWord("none", null),
                    null,
                    "PEM, PKCS #12 or JKS file with the trusted CA certificates. Any certificate that one"
                            + " of these CAs has signed is accepted, so use a CA dedicated to this cluster.")
            .onlyFor(NETWORKED);

    static final Setting<String> TLS_CLIENT_CERTIFICATE = Setting.of(
                    "tls.client-certificate",
                    SettingType.choiceOf("word", "required", "optional"),
                    "required",
                    "Whether clients must present a certificate. Members always present theirs to each" + " other.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Path> ACCESS_FILE = Setting.of(
                    "access.file",
                    SettingType.directory().orWord("none", null),
                    null,
                    "File that grants clients the roles to read, write and administer caches, by"
                            + " certificate name or by token. See `docs/security.md` for the format. With `none`, every"
                            + " client may do everything. Requires `tls.enabled`, and also applies to a server's admin"
                            + " port. The file is reloaded when it changes. Use the same on all members.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Path> TOKEN_FILE = Setting.of(
                    "token.file",
                    SettingType.directory().orWord("none", null),
                    null,
                    "File whose first line is the token that this client presents to the members. Requires"
                            + " `tls.enabled`. Read once at startup.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<String> TOKEN = Setting.of(
                    "token.value",
                    SettingType.text("token", "a token").orWord("none", null),
                    null,
                    "The token itself, instead of `token.file`. Accepted only as an environment variable or"
                            + " in the `Properties`, because other sources could expose it.")
            .asSecret()
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<Long> CONNECTION_LIMIT = Setting.of(
                    "limits.connections",
                    SettingType.count("number of connections", 1, Integer.MAX_VALUE),
                    (long) SecuritySettings.Limits.DEFAULT.connections(),
                    "The maximum number of incoming connections to a member. Further connections are closed"
                            + " immediately. A client opens two to each member that it uses, and members open a few to"
                            + " each other.")
            .withTradeOffs(
                    "Clients and other members are refused.", "Each connection takes a thread and a few hundred KB.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> ADDRESS_LIMIT = Setting.of(
                    "limits.connections-per-address",
                    SettingType.count("number of connections", 1, Integer.MAX_VALUE),
                    (long) SecuritySettings.Limits.DEFAULT.connectionsPerAddress(),
                    "The maximum number of incoming connections from one address.")
            .withTradeOffs("Clients that share an address are refused.", "One faulty host can use up all connections.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> CACHE_LIMIT = Setting.of(
                    "limits.caches",
                    SettingType.count("number of caches", 1, Integer.MAX_VALUE),
                    (long) SecuritySettings.Limits.DEFAULT.caches(),
                    "The maximum number of caches. The leader's setting applies.")
            .withTradeOffs("Caches cannot be created.", "A faulty caller can fill the heap with empty caches.")
            .onlyFor(STORES);

    static final Setting<String> PLAINTEXT = Setting.of(
                    "plaintext",
                    SettingType.choiceOf("word", "loopback", "allowed"),
                    "loopback",
                    "Where a member may listen without TLS. `loopback`: only on a loopback address."
                            + " `allowed`: on any address.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<List<String>> ALLOWED_CLASSES = Setting.of(
                    "serialization.allow",
                    SettingType.classPatterns(),
                    List.of(),
                    "Classes that are allowed in keys and values in addition to those that"
                            + " `serialization.filter` admits. The declared types of their fields are allowed too. A"
                            + " later source replaces the whole list.")
            .withTradeOffs(
                    "Operations with unlisted classes fail; the message names the classes.",
                    "A class that runs code during deserialization lets anyone who can write entries attack"
                            + " the readers; `**` disables the protection.")
            .onlyFor(APPLICATIONS);

    static final Setting<String> ADMIN_CLIENT_CERTIFICATE = Setting.of(
                    "admin-client-certificate",
                    SettingType.choiceOf("word", "required", "optional"),
                    "optional",
                    "Whether callers of the admin port, including health probes, must present a" + " certificate.")
            .onlyFor(Set.of(NodeRole.SERVER));

    static final Setting<FilterMode> CLASS_FILTER = Setting.of(
                    "serialization.filter",
                    SettingType.choice("word", List.of(FilterMode.values())),
                    FilterMode.DEFAULT,
                    "Which classes are allowed in keys and values without being listed in"
                            + " `serialization.allow`. `strict`: the declared key and value types of the caches, the"
                            + " declared types of their fields, and harmless JDK classes. `default`: also subclasses"
                            + " of those types, plain data classes whose bytecode shows that deserializing them runs"
                            + " no other code, and common library collections; for a single node, see"
                            + " `serialization.single-node`. `off`: every class. `warn`: every class, with one warning"
                            + " for each that `default` would reject.")
            .withTradeOffs(
                    "`strict` rejects the application's own classes until they are declared or allowed.",
                    "With `off` or `warn`, anyone who can write entries can run code in every JVM that"
                            + " reads them.")
            .onlyFor(APPLICATIONS);

    static final Setting<SingleNodeFilterMode> SINGLE_NODE_FILTER = Setting.of(
                    "serialization.single-node",
                    SettingType.choice("word", List.of(SingleNodeFilterMode.values())),
                    SingleNodeFilterMode.WARN,
                    "How a single node, whose entries all come from its own JVM, treats a class that"
                            + " `serialization.filter=default` would reject in a cluster. `warn`: stores it and logs"
                            + " one warning per class. `reject`: rejects it as a cluster does; use this in tests.")
            .onlyFor(Set.of(NodeRole.SINGLE_NODE));

    static final Setting<Long> MAX_DEPTH = Setting.of(
                    "serialization.max-depth",
                    SettingType.count("number of objects", 20, 100_000),
                    (long) StandardMarshaller.DEFAULT_MAX_DEPTH,
                    "The maximum nesting depth of objects in a key, a value or a session attribute. A"
                            + " collection counts as one level, so a many-to-many graph needs up to three per entity."
                            + " Use the same on all nodes; release 0.2.0 reads up to 90. Hibernate regions always use"
                            + " the default.")
            .withTradeOffs(
                    "Deep graphs are rejected.",
                    "Each level takes up to 1.5 KB of thread stack, so raise `-Xss` when you exceed the" + " default.")
            .onlyFor(APPLICATIONS);

    private SecuritySettingTable() {}
}
