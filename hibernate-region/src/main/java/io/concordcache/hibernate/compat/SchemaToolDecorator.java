package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Members;
import io.concordcache.hibernate.compat.reflect.Proxies;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.hibernate.tool.schema.TargetType;
import org.hibernate.tool.schema.internal.HibernateSchemaManagementTool;
import org.hibernate.tool.schema.spi.SchemaCreator;
import org.hibernate.tool.schema.spi.SchemaDropper;
import org.hibernate.tool.schema.spi.SchemaManagementTool;
import org.hibernate.tool.schema.spi.SchemaMigrator;
import org.hibernate.tool.schema.spi.SchemaTruncator;
import org.hibernate.tool.schema.spi.TargetDescriptor;
import org.jspecify.annotations.Nullable;

/** Makes a schema management tool report what it has done to the database. */
record SchemaToolDecorator(ServiceRegistryImplementor registry, Runnable afterReset, Runnable afterGeneration)
        implements UnaryOperator<SchemaManagementTool> {
    @Override
    public SchemaManagementTool apply(SchemaManagementTool tool) {
        if (tool.getClass() != HibernateSchemaManagementTool.class) {
            return Proxies.of(
                    SchemaManagementTool.class,
                    tool,
                    (method, arguments, invocation) -> observe(method, invocation.proceed()));
        }
        StandardTool standard = new StandardTool(this, tool);
        standard.injectServices(registry);
        return standard;
    }

    /** {@link StandardTool} links to the methods of these names. */
    private @Nullable Object observe(String getter, @Nullable Object result) {
        return switch (getter) {
            case "getSchemaCreator" -> observe(SchemaCreator.class, result, this::afterCreation);
            case "getSchemaMigrator" -> observe(SchemaMigrator.class, result, afterGeneration);
            case "getSchemaTruncator" -> observe(SchemaTruncator.class, result, afterReset);
            default -> result;
        };
    }

    private void afterCreation() {
        afterReset.run();
        afterGeneration.run();
    }

    private static <T> T observe(Class<T> type, @Nullable Object action, Runnable afterDatabaseChange) {
        return Proxies.of(
                type,
                Objects.requireNonNull(action),
                (method, arguments, invocation) -> arguments != null
                                && Stream.of(arguments)
                                        .anyMatch(each -> each instanceof TargetDescriptor target
                                                && target.getTargetTypes().contains(TargetType.DATABASE))
                        ? Proxies.proceed(invocation, afterDatabaseChange)
                        : invocation.proceed());
    }

    /** Applications and Hibernate itself cast the service to its standard implementation. */
    static final class StandardTool extends HibernateSchemaManagementTool {
        private static final long serialVersionUID = 1;
        private final transient SchemaToolDecorator decorator;
        private final SchemaManagementTool original;

        private StandardTool(SchemaToolDecorator decorator, SchemaManagementTool original) {
            this.decorator = decorator;
            this.original = original;
        }

        /** The application may still hold the original, and configure it. */
        private void copyTarget() {
            Object target = Coupling.SCHEMA_TARGET.getOrNull(original);
            if (target != null) {
                Members.set(Coupling.SCHEMA_TARGET.member(), this, target);
            }
        }

        @Override
        public SchemaCreator getSchemaCreator(Map<String, Object> options) {
            copyTarget();
            return observe(SchemaCreator.class, super.getSchemaCreator(options), decorator::afterCreation);
        }

        @Override
        public SchemaMigrator getSchemaMigrator(Map<String, Object> options) {
            copyTarget();
            return observe(SchemaMigrator.class, super.getSchemaMigrator(options), decorator.afterGeneration);
        }

        @Override
        public SchemaTruncator getSchemaTruncator(Map<String, Object> options) {
            copyTarget();
            return observe(SchemaTruncator.class, super.getSchemaTruncator(options), decorator.afterReset);
        }

        @Override
        public SchemaDropper getSchemaDropper(Map<String, Object> options) {
            copyTarget();
            return super.getSchemaDropper(options);
        }
    }
}
