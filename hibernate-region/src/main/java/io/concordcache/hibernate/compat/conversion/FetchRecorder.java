package io.concordcache.hibernate.compat.conversion;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Members;
import org.hibernate.metamodel.internal.EmbeddableCompositeUserTypeInstantiator;
import org.hibernate.metamodel.mapping.EmbeddableMappingType;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.spi.NavigablePath;
import org.hibernate.sql.results.graph.Fetch;
import org.hibernate.sql.results.graph.FetchParent;
import org.hibernate.sql.results.graph.basic.BasicFetch;
import org.hibernate.sql.results.graph.basic.BasicResultAssembler;
import org.hibernate.sql.results.graph.entity.AbstractEntityResultGraphNode;
import org.hibernate.sql.results.graph.entity.internal.EntityFetchJoinedImpl;
import org.hibernate.sql.results.jdbc.spi.RowProcessingState;
import org.jspecify.annotations.Nullable;

/** Makes a query plan add the columns that the application's code converts to the session's {@link RowRecord}. Other columns cost nothing. */
public final class FetchRecorder {
    /** Receives the columns of one entity or collection in a plan. */
    private interface Target {
        void add(RowRecord row, String path, @Nullable Object value, @Nullable Object column, boolean isLost);
    }

    private final RowRecord.Finder records;

    /** Null outside of entities and cached collections. */
    private final @Nullable Target target;

    private final String prefix;
    private final boolean isInComposite;

    private FetchRecorder(RowRecord.Finder records, @Nullable Target target, String prefix, boolean isInComposite) {
        this.records = records;
        this.target = target;
        this.prefix = prefix;
        this.isInComposite = isInComposite;
    }

    /** Must precede the plan's first execution. */
    public static void install(Iterable<?> results, RowRecord.Finder records) {
        results.forEach(new FetchRecorder(records, null, "", false)::visit);
    }

    private void visit(@Nullable Object node) {
        switch (node) {
            case BasicFetch<?> basic -> record(basic);
            case EntityFetchJoinedImpl joined -> visit(joined.getEntityResult());
            case AbstractEntityResultGraphNode entity -> {
                NavigablePath place = entity.getNavigablePath();
                new FetchRecorder(records, null, "", false).visit(entity.getIdentifierFetch());
                new FetchRecorder(
                                records, (row, path, _, column, _) -> row.addAttribute(place, path, column), "", false)
                        .visitFetches(entity);
            }
            case FetchParent parent -> below(parent).visitFetches(parent);
            case null, default -> {}
        }
    }

    private FetchRecorder below(FetchParent parent) {
        if (parent.getReferencedMappingContainer() instanceof PluralAttributeMapping collection) {
            String role = collection.getCollectionDescriptor().getRole();
            Target elements = (row, path, value, column, isLost) -> row.addElement(role, path, value, column, isLost);
            return new FetchRecorder(
                    records, collection.getCollectionDescriptor().hasCache() ? elements : null, "", false);
        }
        return parent instanceof Fetch fetch
                ? new FetchRecorder(
                        records,
                        target,
                        pathOf(fetch) + ".",
                        fetch.getFetchedMapping().getPartMappingType() instanceof EmbeddableMappingType embeddable
                                && !embeddable.isPolymorphic()
                                && embeddable.getRepresentationStrategy().getInstantiator()
                                        instanceof EmbeddableCompositeUserTypeInstantiator)
                : this;
    }

    /** The result of a collection's loader does not list its fetches. */
    private void visitFetches(FetchParent parent) {
        if (Coupling.COLLECTION_PRODUCER.isMemberOf(parent)) {
            Object producer = Coupling.COLLECTION_PRODUCER.get(parent);
            Members.fields(producer.getClass())
                    .filter(field -> field.getType() == Fetch.class && field.trySetAccessible())
                    .forEach(field -> visit(Members.get(field, producer)));
        } else {
            ((Iterable<?>) Coupling.FETCHES.get(parent)).forEach(this::visit);
        }
    }

    private String pathOf(Fetch fetch) {
        return prefix + fetch.getFetchedMapping().getFetchableName();
    }

    private void record(BasicFetch<?> fetch) {
        JdbcMapping type = fetch.getFetchedMapping().getSingleJdbcMapping();
        if (target != null
                && (isInComposite || ApplicationCode.converts(type) || ApplicationCode.reads(type))
                && Coupling.FETCH_ASSEMBLER.get(fetch) instanceof BasicResultAssembler<?> assembler
                && !(assembler instanceof Assembler)) {
            if (ApplicationCode.reads(type)) {
                RecordedReads.install(type, records);
            }
            Members.set(
                    Coupling.FETCH_ASSEMBLER.member(),
                    fetch,
                    new Assembler<>(records, assembler, type, target, pathOf(fetch)));
        }
    }

    private static final class Assembler<T> extends BasicResultAssembler<T> {
        private final RowRecord.Finder records;
        private final BasicResultAssembler<T> standard;
        private final JdbcMapping type;
        private final boolean isReadByApplication;
        private final Target target;
        private final String path;

        Assembler(
                RowRecord.Finder records,
                BasicResultAssembler<T> standard,
                JdbcMapping type,
                Target target,
                String path) {
            super(
                    (Integer) Coupling.ASSEMBLER_POSITION.get(standard),
                    standard.getAssembledJavaType(),
                    standard.getValueConverter(),
                    false);
            this.records = records;
            this.standard = standard;
            this.type = type;
            this.target = target;
            this.path = path;
            isReadByApplication = ApplicationCode.reads(type);
        }

        @Override
        public @Nullable Object extractRawValue(RowProcessingState state) {
            return standard.extractRawValue(state);
        }

        /** Copies the column first, because a converter may change or return its argument. */
        @Override
        public @Nullable T assemble(RowProcessingState state) {
            RowRecord row = records.of(state.getSession());
            if (row == null) {
                return standard.assemble(state);
            }
            Object read = standard.extractRawValue(state);
            Object column = isReadByApplication
                    ? row.readsOf(valuesArrayPosition + 1, read)
                    : Conversion.Column.copyOf(type, read, state.getSession());
            T value = standard.assemble(state);
            boolean hasData = isReadByApplication ? !RecordedReads.isOfNull(column) : read != null;
            target.add(row, path, value, column, value == null && hasData);
            return value;
        }
    }
}
