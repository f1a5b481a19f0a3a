package io.concordcache.hibernate.remedy;

import io.concordcache.raft.store.metrics.MissReason;
import jakarta.persistence.Cacheable;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import java.util.List;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.hibernate.Session;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.NotFound;
import org.hibernate.annotations.NotFoundAction;
import org.hibernate.annotations.OnDelete;
import org.hibernate.annotations.OnDeleteAction;
import org.hibernate.annotations.SQLInsert;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.TenantId;
import org.hibernate.query.SynchronizeableQuery;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the remedies for writes that clear all entries of an entity or collection. */
@Tag("slow")
class ClearRemediesTest extends RemedyFixture {
    @Test
    @Follows(MissReason.CLEARED_BULK_STATEMENT)
    void changeEntitiesInsteadOfABulkUpdate() {
        deploy(Product.class);
        assertAdvised(
                entity(),
                readAfterCommit(session -> session.createMutationQuery("update Parent set amount = 0 where id < 2")
                        .executeUpdate()));
        assertCured(entity(), readAfter(() -> edit(Product.class)));
    }

    @Test
    @Follows(MissReason.CLEARED_BULK_STATEMENT)
    void declareTheTablesOfANativeStatement() {
        deploy(Product.class);
        sql("create table audit(id int)");
        String insert = "insert into audit values (1)";
        assertAdvised(
                entity(),
                readAfterCommit(
                        session -> session.createNativeMutationQuery(insert).executeUpdate()));
        assertCured(entity(), readAfterCommit(session -> {
            var statement = session.createNativeMutationQuery(insert);
            ((SynchronizeableQuery) statement).addSynchronizedQuerySpace("audit");
            statement.executeUpdate();
        }));
    }

    @Entity(name = "Child")
    static class Charge extends Row {
        @Column(name = "parent_id")
        Long parentId;
    }

    @Entity(name = "Parent")
    static class JoinedTotal extends Row {
        @Formula("(select sum(c.amount) from Child c join Parent p on p.id = c.parent_id where p.id = id)")
        Long total;
    }

    @Entity(name = "Parent")
    static class SimpleTotal extends Row {
        @Formula("(select sum(c.amount) from Child c where c.parent_id = id)")
        Long total;
    }

    @Test
    @Follows(MissReason.CLEARED_SUBQUERY)
    void simplifyAFormulaOrStoreItsResult() {
        Runnable workload = readAfter(() -> edit(Charge.class));
        deploy(JoinedTotal.class, Charge.class);
        assertAdvised(entity(), workload);

        deploy(SimpleTotal.class, Charge.class);
        assertCured(entity(), workload);

        deploy(Product.class, Charge.class);
        assertCured(entity(), readAfterCommit(session -> {
            int amount = newAmount();
            session.find(Charge.class, 1L).amount = amount;
            session.find(Product.class, 1L).amount = amount;
        }));
    }

    @Entity(name = "Parent")
    static class Basket extends ParentOf<CustomLine> {}

    @Entity(name = "Child")
    @SQLInsert(sql = "insert into Child(amount, parent_id, id) values (?, abs(?), ?)")
    static class CustomLine extends ChildOf<Basket> {}

    private <P> void addChild(Session session, ChildOf<P> child, Class<P> parent) {
        child.id = 100L + newAmount();
        child.parent = session.find(parent, 1L);
        session.persist(child);
    }

    @Test
    @Follows(MissReason.CLEARED_UNKNOWN_KEY)
    void removeTheCustomSqlAsTheLogSays() {
        deploy(Basket.class, CustomLine.class);
        assertAdvised(children(), readAfterCommit(session -> addChild(session, new CustomLine(), Basket.class)));
        logged(children(), "Join by identifiers, without", "custom SQL");

        deploy(Cart.class, Line.class);
        assertCured(children(), readAfterCommit(session -> addChild(session, new Line(), Cart.class)));
    }

    @MappedSuperclass
    static class DeletedWith<P> extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        P parent;
    }

    @Entity(name = "Customer")
    static class Customer extends Row {}

    @Entity(name = "Parent")
    @Cacheable(false)
    static class Sale extends DeletedWith<Customer> {}

    @Entity(name = "Child")
    static class SaleItem extends DeletedWith<Sale> {}

    @MappedSuperclass
    static class Removing<C> extends Row {
        @OneToMany(mappedBy = "parent", cascade = CascadeType.REMOVE)
        List<C> children;
    }

    @Entity(name = "Customer")
    static class Buyer extends Removing<Purchase> {}

    @Entity(name = "Parent")
    @Cacheable(false)
    static class Purchase extends Removing<PurchaseItem> {
        @ManyToOne(fetch = FetchType.LAZY)
        Buyer parent;
    }

    @Entity(name = "Child")
    static class PurchaseItem extends ChildOf<Purchase> {}

    private Runnable readAfterRemoving(Class<?> customer) {
        return readAfterCommit(session -> {
            sql(
                    "insert into Customer(id) values (100)",
                    "insert into Parent(id, parent_id) values (100, 100)",
                    "insert into Child(id, parent_id) values (100, 100)");
            session.remove(session.find(customer, 100L));
        });
    }

    @Test
    @Follows(MissReason.CLEARED_CASCADE)
    void letHibernateCascade() {
        deploy(SaleItem.class, Sale.class, Customer.class);
        assertAdvised(entity(), readAfterRemoving(Customer.class));

        deploy(PurchaseItem.class, Purchase.class, Buyer.class);
        assertCured(entity(), readAfterRemoving(Buyer.class));
    }

    @Test
    @Follows(MissReason.CLEARED_CASCADE)
    void cacheTheTableInTheMiddleOfACascade() {
        deploy(SaleItem.class, Sale.class, Customer.class);
        assertAdvised(entity(), readAfterRemoving(Customer.class));
        logged(entity(), "Map and cache that table");

        settings.put("jakarta.persistence.sharedCache.mode", "ALL");
        restart();
        assertCured(entity(), readAfterRemoving(Customer.class));
    }

    @MappedSuperclass
    static class Account {
        Integer amount;
    }

    @Entity(name = "Parent")
    static class CaseInsensitiveAccount extends Account {
        @Id
        @Column(columnDefinition = "varchar_ignorecase(36)")
        String id;
    }

    @Entity(name = "Parent")
    static class CaseSensitiveAccount extends Account {
        @Id
        String id;
    }

    private Runnable readAfterEditing(Class<? extends Account> type, LongFunction<Object> key) {
        return () -> {
            factory.inTransaction(session -> session.find(type, key.apply(1)).amount = newAmount());
            readBy(key);
        };
    }

    @Test
    @Follows(MissReason.CLEARED_AMBIGUOUS_ID)
    void useAnIdWithOneSpelling() {
        deploy(CaseInsensitiveAccount.class);
        assertAdvised(entity(), readAfterEditing(CaseInsensitiveAccount.class, Long::toString));

        ids().forEach(id -> sql("insert into Parent(id) values ('" + new UUID(0, id) + "')"));
        assertCured(entity(), readAfterEditing(CaseInsensitiveAccount.class, id -> new UUID(0, id).toString()));

        deploy(CaseSensitiveAccount.class);
        assertCured(entity(), readAfterEditing(CaseSensitiveAccount.class, Long::toString));

        deploy(Product.class);
        assertCured(entity(), readAfter(() -> edit(Product.class)));
    }

    @Entity(name = "Parent")
    @Cacheable(false)
    @SQLRestriction("coalesce(amount, 0) >= 0")
    static class Offer extends Row {}

    @MappedSuperclass
    static class OfferReference extends Row {
        @ManyToOne
        @NotFound(action = NotFoundAction.IGNORE)
        Offer parent;
    }

    @Entity(name = "Child")
    static class Bookmark extends OfferReference {}

    @Entity(name = "Child")
    static class TenantBookmark extends OfferReference {
        @TenantId
        @Column(columnDefinition = "varchar(9) default 'a'")
        String tenant;
    }

    @Test
    @Follows(MissReason.CLEARED_SHARED_BY_TENANTS)
    void doNotCacheWhatRefersToABusySharedTable() {
        Runnable workload = readAfter(() -> edit(Offer.class));
        setTenant("a");
        deploy(TenantBookmark.class, Offer.class);
        assertAdvised(entity(), workload);

        stopCaching();
        assertNothingLost(entity(), workload);
    }

    @Test
    @Follows(MissReason.CLEARED_MISSING_INDEX)
    void createTheIndexThatTheLogNames() {
        Runnable workload = readAfter(() -> edit(Offer.class));
        settings.put("jakarta.persistence.sharedCache.mode", "ALL");
        deploy(Bookmark.class, Offer.class);
        insert("Child(id, parent_id)", "x, 2", 100, 10_100);
        assertAdvised(entity(), workload);

        String warning = logged("create index");
        sql(warning.substring(warning.indexOf("create index")));
        restart(); // a running instance takes up to a minute
        assertCured(entity(), workload);
    }

    /** Adds lines to the first cart, and removes them in one transaction, which must select the cart of each. */
    private void removeByReference(int lines) {
        insert("Child(id, parent_id)", "x, 1", 101, 100 + lines);
        factory.inTransaction(session -> LongStream.rangeClosed(101, 100 + lines)
                .forEach(id -> session.remove(session.getReference(Line.class, id))));
    }

    @Test
    @Follows(MissReason.CLEARED_TOO_MANY_ROWS)
    void writeFewerRowsInEachTransaction() {
        deploy(Cart.class, Line.class);
        assertAdvised(children(), readAfter(() -> removeByReference(102)));
        assertCured(children(), readAfter(() -> {
            removeByReference(51);
            removeByReference(51);
        }));
    }

    @Test
    @Follows(MissReason.CLEARED_ISOLATION)
    void loadBeforeRemovingOrUseReadCommitted() {
        settings.put(
                "hibernate.connection.INIT", "set session characteristics as transaction isolation level snapshot");
        deploy(Cart.class, Line.class);
        assertAdvised(children(), readAfter(() -> removeByReference(1)));

        assertCured(children(), readAfterCommit(session -> {
            sql("insert into Child(id, parent_id) values (101, 1)");
            session.remove(session.find(Line.class, 101L));
        }));

        settings.remove("hibernate.connection.INIT");
        restart();
        assertCured(children(), readAfter(() -> removeByReference(1)));
    }

    @Test
    @Follows(MissReason.CLEARED_EVICTION)
    void evictByIdOrNotAtAll() {
        deploy(Product.class);
        assertAdvised(entity(), readAfter(() -> factory.getCache().evict(Product.class)));
        assertCured(entity(), readAfter(() -> factory.getCache().evict(Product.class, 1L)));
        assertCured(entity(), readAfter(() -> edit(Product.class)));
    }
}
