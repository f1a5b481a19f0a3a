package io.concordcache.annotations.cdi;

import jakarta.annotation.Resource;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the data sources of an application: its beans, and the {@code @Resource} fields of its beans. */
final class DataSources {
    private static final Logger LOG = LoggerFactory.getLogger(DataSources.class);

    private DataSources() {}

    /** Leaves out those that are not available on this thread. */
    static List<?> of(Instance<Object> beans) {
        Class<?> type;
        try {
            type = Class.forName("javax.sql.DataSource");
        } catch (ClassNotFoundException e) {
            return List.of(); // an application on the module path may lack JDBC
        }
        List<Object> sources = new ArrayList<>();
        for (Instance.Handle<?> bean : beans.select(type).handles()) {
            try {
                sources.add(bean.get());
            } catch (RuntimeException e) {
                LOG.debug("A data source cannot be created", e);
            }
        }
        Set<String> names = new LinkedHashSet<>();
        for (Bean<?> bean : beans.select(BeanContainer.class).get().getBeans(Object.class, Any.Literal.INSTANCE)) {
            addResourceNames(bean.getBeanClass(), type, names);
        }
        names.forEach(name -> lookUp(name, type, sources));
        return List.copyOf(sources);
    }

    private static void addResourceNames(Class<?> beanClass, Class<?> type, Set<String> names) {
        try {
            for (Class<?> each = beanClass; each != null; each = each.getSuperclass()) {
                for (Field field : each.getDeclaredFields()) {
                    Resource resource = field.getType() == type ? field.getAnnotation(Resource.class) : null;
                    if (resource != null) {
                        names.add(nameOf(resource, field));
                    }
                }
            }
        } catch (LinkageError e) {
            LOG.debug("The fields of {} cannot be read", beanClass, e);
        }
    }

    private static String nameOf(Resource resource, Field field) {
        if (!resource.lookup().isEmpty()) {
            return resource.lookup();
        }
        if (!resource.mappedName().isEmpty()) {
            return resource.mappedName();
        }
        String name = resource.name().isEmpty()
                ? field.getDeclaringClass().getName() + "/" + field.getName()
                : resource.name();
        return name.startsWith("java:") ? name : "java:comp/env/" + name;
    }

    @SuppressWarnings("BanJNDI") // a name from the application's code, which the container also resolves
    private static void lookUp(String name, Class<?> type, List<Object> sources) {
        try {
            Object found = InitialContext.doLookup(name);
            if (type.isInstance(found)) {
                sources.add(found);
            }
        } catch (NamingException | RuntimeException e) {
            LOG.debug("The data source {} cannot be looked up", name, e);
        }
    }
}
