package io.concordcache.benchmarks.application.helpdesk;

import static java.util.Objects.requireNonNull;

import io.concordcache.benchmarks.helpdesk.Action;
import io.concordcache.benchmarks.helpdesk.HelpdeskModel;
import io.concordcache.benchmarks.helpdesk.Request;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Query;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.hibernate.SessionFactory;
import org.hibernate.jpa.HibernateHints;
import org.springframework.data.jpa.repository.support.JpaRepositoryFactory;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.vendor.HibernateJpaDialect;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionTemplate;

/** The helpdesk on Spring Data JPA, with Spring's transactions. Those of pages are read-only. */
public final class SpringDataModel extends HelpdeskModel {
    /** The counted views that are added to every 100 other writes. */
    private static final int VIEWS = 25;

    public SpringDataModel(double scale) {
        super(scale);
    }

    @Override
    public Map<String, ?> settings() {
        return new HibernateJpaVendorAdapter().getJpaPropertyMap();
    }

    @Override
    protected int weight(Action action) {
        return action == Action.COUNT_VIEW ? VIEWS : action.weight;
    }

    @Override
    public Function<Request, List<String>> start(SessionFactory factory, Caching caching) {
        EntityManager shared = SharedEntityManagerCreator.createSharedEntityManager(factory);
        SpringDataHelpdesk helpdesk = new SpringDataHelpdesk(
                new JpaRepositoryFactory(caching == Caching.DECLARED ? withHints(shared) : shared));
        JpaTransactionManager manager = new JpaTransactionManager(factory);
        manager.setJpaDialect(new HibernateJpaDialect());
        TransactionTemplate writes = new TransactionTemplate(manager);
        TransactionTemplate pages = new TransactionTemplate(manager);
        pages.setReadOnly(true);
        return request ->
                requireNonNull((request.action().isPage() ? pages : writes).execute(_ -> helpdesk.serve(request)));
    }

    /** Has the effect of {@code @QueryHints} on every method of the repositories that selects. */
    private static EntityManager withHints(EntityManager target) {
        return (EntityManager) Proxy.newProxyInstance(
                SpringDataModel.class.getClassLoader(),
                new Class<?>[] {EntityManager.class},
                (_, method, arguments) -> {
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof Query query
                                        && !String.valueOf(arguments[0]).startsWith("update")
                                ? query.setHint(HibernateHints.HINT_CACHEABLE, true)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }
}
