package io.concordcache.hibernate.remedy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.concordcache.hibernate.Databases;
import io.concordcache.raft.store.metrics.MissReason;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityGraph;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderColumn;
import java.util.List;
import java.util.Map;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.TenantId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the remedies for mappings that rule out hits. */
@Tag("slow")
class MappingRemediesTest extends RemedyFixture {
    @Entity(name = "Parent")
    static class WithArray extends Row {
        @ElementCollection
        @OrderColumn
        String[] tags;
    }

    @Entity(name = "Parent")
    static class WithList extends Row {
        @ElementCollection
        @OrderColumn
        List<String> tags;
    }

    @Test
    @Follows(MissReason.BYPASSED_MAPPING)
    void changeTheMappingAsTheLogSays() {
        deploy(WithArray.class);
        assertAdvised(entity(), this::read);
        logged(entity(), "Use a List");

        deploy(WithList.class);
        assertCured(entity(), this::read);
    }

    @Test
    @Follows(MissReason.BYPASSED_UNKNOWN_INPUT)
    void leaveOutTheClock() {
        deploy(Product.class);
        assertAdvised(QUERIES, () -> query("select id from Parent where id = :id and year(current_date) > 2000", true));
        logged(QUERIES, "current_date");

        assertCured(QUERIES, () -> query("select id from Parent where id = :id", true));
    }

    @Entity(name = "Parent")
    static class Ticket {
        @Id
        @Column(columnDefinition = "varchar_ignorecase(36)")
        String id;
    }

    @Test
    @Follows(MissReason.BYPASSED_KEY)
    void spellTheIdAsInTheDatabase() {
        deployEmpty(Ticket.class);
        ids().forEach(id -> sql("insert into Parent(id) values ('ab%030x')".formatted(id)));
        assertAdvised(entity(), () -> readBy("Ab%030x"::formatted));
        assertCured(entity(), () -> readBy("ab%030x"::formatted));
    }

    @Immutable
    record Code(long value) {}

    static class CodeConverter implements AttributeConverter<Code, Long> {
        @Override
        public Long convertToDatabaseColumn(Code code) {
            return code.value;
        }

        @Override
        public Code convertToEntityAttribute(Long value) {
            return new Code(value);
        }
    }

    @Embeddable
    record VoucherKey(
            @Convert(converter = CodeConverter.class) @Column(name = "id")
            Code code) {}

    @Entity(name = "Parent")
    static class Voucher {
        @EmbeddedId
        VoucherKey key;
    }

    @Test
    @Follows(MissReason.BYPASSED_KEY)
    void useASerializableId() {
        deploy(Voucher.class);
        assertAdvised(entity(), () -> readBy(id -> new VoucherKey(new Code(id))));

        deploy(Product.class);
        assertCured(entity(), this::read);
    }

    @Entity(name = "Parent")
    static class Album extends ParentOf<Photo> {}

    @Entity(name = "Child")
    @Cacheable(false)
    static class Photo extends ChildOf<Album> {}

    @Entity(name = "Parent")
    static class Poster extends Row {
        @ManyToOne
        Image front;

        @ManyToOne
        Image back;
    }

    @Entity(name = "Child")
    @Cacheable(false)
    static class Image extends ChildOf<Poster> {}

    private void cacheAllEntities(String role, Runnable workload) {
        assertAdvised(role, workload);
        settings.put("jakarta.persistence.sharedCache.mode", "ALL");
        restart();
        assertCured(role, workload);
    }

    private void readWithGraph(Class<?> type) {
        factory.inTransaction(session -> {
            EntityGraph<?> graph = session.createEntityGraph(type);
            graph.addAttributeNodes("children");
            ids().forEach(id -> session.find(type, id, Map.of("jakarta.persistence.loadgraph", graph)));
        });
    }

    @Test
    @Follows(MissReason.BYPASSED_UNCACHED_ASSOCIATION)
    void cacheTheElements() {
        deploy(Album.class, Photo.class);
        cacheAllEntities(children(), this::read);
    }

    @Test
    @Follows(MissReason.BYPASSED_UNCACHED_ASSOCIATION)
    void cacheTheEagerAssociations() {
        deploy(Poster.class, Image.class);
        sql("update Parent set front_id = id, back_id = id + " + PARENTS);
        cacheAllEntities(entity(), this::read);
    }

    @Test
    @Follows(MissReason.BYPASSED_UNCACHED_ASSOCIATION)
    void cacheWhatAGraphFetches() {
        deploy(Album.class, Photo.class);
        cacheAllEntities(entity(), () -> readWithGraph(Album.class));
    }

    @Test
    void cacheableElementsWithoutEntriesGetNoAdvice() {
        deploy(Cart.class, Line.class);
        assertNotAdvised(
                children(),
                MissReason.BYPASSED_COST,
                readAfter(() -> factory.getCache().evict(Line.class)));
        assertNotAdvised(entity(), MissReason.BYPASSED_FETCH_PLAN, () -> {
            factory.getCache().evict(Line.class);
            readWithGraph(Cart.class);
        });
    }

    @MappedSuperclass
    static class Note extends Row {
        @Column(name = "parent_id")
        Long parentId;
    }

    @Entity(name = "Child")
    static class TenantNote extends Note {
        @TenantId
        @Column(columnDefinition = "varchar(9) default 'a'")
        String tenant;
    }

    @Entity(name = "Child")
    @FilterDef(name = "visible", defaultCondition = "amount is null", autoEnabled = true)
    @Filter(name = "visible")
    static class FilteredNote extends Note {}

    @Entity(name = "Parent")
    static class TenantFolder extends Row {
        @OneToMany
        @JoinColumn(name = "parent_id")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<TenantNote> children;

        @Override
        void show() {
            assertThat(children).isNotEmpty();
        }
    }

    @Entity(name = "Parent")
    static class FilteredFolder extends Row {
        @OneToMany
        @JoinColumn(name = "parent_id")
        @Filter(name = "visible")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<FilteredNote> children;

        @Override
        void show() {
            assertThat(children).isNotEmpty();
        }
    }

    private void queryTheElements(Class<?> element) {
        assertAdvised(children(), this::read);

        deploy(Product.class, element);
        assertCured(QUERIES, readAfter(() -> query("from Child where parentId = :id", true)));
    }

    @Test
    @Follows(MissReason.BYPASSED_AUTO_FILTER)
    void queryTheElementsOfATenant() {
        setTenant("a");
        deploy(TenantFolder.class, TenantNote.class);
        read();
        assumeTrue(
                Databases.selects(factory, this::read) > 0,
                "this version of Hibernate reads such a collection from the cache");
        queryTheElements(TenantNote.class);
    }

    @Test
    @Follows(MissReason.BYPASSED_AUTO_FILTER)
    void queryTheElementsWithAnAutoEnabledFilter() {
        deploy(FilteredFolder.class, FilteredNote.class);
        queryTheElements(FilteredNote.class);
    }
}
