package io.concordcache.hibernate.compat.reflect;

import java.lang.reflect.Member;
import java.util.List;
import java.util.stream.Stream;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.jspecify.annotations.Nullable;

/**
 * The members of Spring that the cache knows by name. Unlike a {@link Coupling}, each is resolved per session factory, because an application server
 * may share Hibernate but not Spring. Thread-safe.
 */
public enum SpringCoupling {
    ISOLATION_LEVEL(Owner.SYNCHRONIZATION, "getCurrentTransactionIsolationLevel/0"),
    IS_READ_ONLY(Owner.SYNCHRONIZATION, "isCurrentTransactionReadOnly/0"),
    TRANSACTION_NAME(Owner.SYNCHRONIZATION, "getCurrentTransactionName/0"),
    RESOURCES(Owner.SYNCHRONIZATION, "getResourceMap/0"),
    RESOURCE(Owner.SYNCHRONIZATION, "getResource/1"),
    LENT_CONNECTION(Owner.CONNECTION_HOLDER, "currentConnection"),
    CONNECTION_HANDLE(Owner.CONNECTION_HOLDER, "connectionHandle"),
    HOLDER_IS_OPEN(Owner.CONNECTION_HOLDER, "isOpen/0"),
    ROUTING_KEY(Owner.ROUTING_DATA_SOURCE, "determineCurrentLookupKey/0"),
    JPA_BEGIN(Owner.JPA_DIALECT, "beginTransaction/2"),
    JPA_RESET(Owner.JPA_TRANSACTION, "resetSessionState/0"),
    NATIVE_BEGIN(Owner.NATIVE_MANAGER, "doBegin/2"),
    NATIVE_RESET(Owner.NATIVE_MANAGER, "doCleanupAfterCompletion/1");

    private static final String SPRING = "org.springframework.";
    private static final String TX = "transaction.TransactionDefinition";
    private static final String JDBC = "jdbc.core.JdbcOperations";
    private static final String ORM = "orm.jpa.JpaDialect";

    /** A class of Spring, and what the cache loses without its members. */
    @SuppressWarnings("ImmutableEnumChecker") // the list is immutable
    private enum Owner {
        SYNCHRONIZATION(
                TX,
                "the isolation level, replica or plain SQL of a transaction may go unnoticed",
                "transaction.support.TransactionSynchronizationManager"),
        CONNECTION_HOLDER(JDBC, "a JTA transaction may not see its own plain SQL", "jdbc.datasource.ConnectionHolder"),
        ROUTING_DATA_SOURCE(
                JDBC,
                "the databases of a routing data source may share entries",
                "jdbc.datasource.lookup.AbstractRoutingDataSource"),
        JPA_DIALECT(ORM, "transactions cache less", "orm.jpa.vendor.HibernateJpaDialect"),
        JPA_TRANSACTION(ORM, "transactions cache less", "orm.jpa.vendor.HibernateJpaDialect$SessionTransactionData"),
        NATIVE_MANAGER(
                ORM,
                "transactions cache less",
                "orm.jpa.hibernate.HibernateTransactionManager",
                "orm.hibernate5.HibernateTransactionManager");

        private final String library;
        private final String loss;
        private final List<String> names;

        /**
         * @param library a public type that shows that the class's library is present
         * @param names the first that exists counts
         */
        Owner(String library, String loss, String... names) {
            this.library = library;
            this.loss = loss;
            this.names = List.of(names);
        }
    }

    private final Owner owner;
    private final String signature;
    private final String memberName;

    SpringCoupling(Owner owner, String signature) {
        this.owner = owner;
        this.signature = signature;
        memberName = signature.split("/", 2)[0];
    }

    /** Describes the members that are absent or inaccessible although their library is present, with the consequences. */
    public static List<String> missing(ClassLoaderService classes) {
        return Stream.of(values())
                .filter(each -> each.isMissing(classes))
                .map(each -> SPRING + each.owner.names.get(0) + "#" + each.memberName + " (" + each.owner.loss + ")")
                .toList();
    }

    private boolean isMissing(ClassLoaderService classes) {
        try {
            return load(classes, owner.library) != null && resolve(classes) == null;
        } catch (LinkageError e) {
            return false; // the class needs a library that is absent, so the application does not use it
        }
    }

    /** Returns null if the member is missing, as it is without Spring. */
    @Nullable
    public Member find(ClassLoaderService classes) {
        try {
            return resolve(classes);
        } catch (LinkageError e) {
            return null;
        }
    }

    private @Nullable Member resolve(ClassLoaderService classes) {
        Class<?> type = owner(classes);
        return type == null
                ? null
                : Members.findOfAnyVisibility(type, signature).orElse(null);
    }

    /** Returns the member's class, or null if it is absent. */
    @Nullable
    public Class<?> owner(ClassLoaderService classes) {
        for (String name : owner.names) {
            Class<?> type = load(classes, name);
            if (type != null) {
                return type;
            }
        }
        return null;
    }

    private static @Nullable Class<?> load(ClassLoaderService classes, String name) {
        return classes.workWithClassLoader(loader -> {
            try {
                return Class.forName(SPRING + name, false, loader);
            } catch (ClassNotFoundException e) {
                return null;
            }
        });
    }

    public boolean hasName(String name) {
        return memberName.equals(name);
    }

    public static boolean isOrmClass(String className) {
        return className.startsWith(SPRING + "orm.");
    }
}
