package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.spring.contract.StarterWarnings;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/** Runs an application in a class loader without the starter's optional libraries, so that any link to them fails. */
@Tag("slow")
@Timeout(120)
class ReducedClassPathTest {
    private static final String REQUIRED =
            "spring-(core|jcl|beans|aop|context|context-support|expression|boot|boot-autoconfigure|boot-cache)"
                    + "|micrometer-(observation|commons)|commons-logging|slf4j-api|logback-.*|jakarta.annotation-api"
                    + "|concord-.*|ratis-.*|caffeine|cache-api|snakeyaml.*|jspecify|assertj-core";
    private static final String TRANSACTIONS = "org.springframework.transaction.TransactionDefinition";

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theStarterCaches(boolean hasTransactions) throws Exception {
        Pattern kept = Pattern.compile("(" + REQUIRED + (hasTransactions ? "|spring-tx" : "") + ")-[0-9].*");
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            if (!entry.endsWith(".jar")
                    || kept.matcher(path.getFileName().toString()).matches()) {
                urls.add(path.toUri().toURL());
            }
        }
        try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), new PlatformWithoutJdbc())) {
            assertThat(ClassUtils.isPresent(TRANSACTIONS, loader)).isEqualTo(hasTransactions);
            assertThat(List.of(
                            "java.sql.SQLException",
                            "org.hibernate.Session",
                            "org.springframework.jdbc.core.JdbcTemplate",
                            "reactor.core.publisher.Mono"))
                    .noneMatch(name -> ClassUtils.isPresent(name, loader));
            Callable<?> application = (Callable<?>) loader.loadClass(Application.class.getName())
                    .getConstructor()
                    .newInstance();

            assertThat((List<?>) ContextLoaders.call(loader, application))
                    .as("warnings")
                    .isEmpty();
        }
    }

    /** Stands for a runtime image without the module {@code java.sql}. */
    private static final class PlatformWithoutJdbc extends ClassLoader {
        PlatformWithoutJdbc() {
            super(getPlatformClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("java.sql.") || name.startsWith("javax.sql.")) {
                throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
        }
    }

    @EnableAutoConfiguration
    @EnableCaching
    @Import(Counter.class)
    public static class Application implements Callable<List<String>> {
        @Override
        public List<String> call() {
            try (StarterWarnings warnings = new StarterWarnings("io.concordcache");
                    var context = new AnnotationConfigApplicationContext()) {
                context.register(Application.class);
                boolean hasTransactions = ClassUtils.isPresent(TRANSACTIONS, null);
                if (hasTransactions) {
                    context.register(Transactions.class);
                }
                context.refresh();
                Counter counter = context.getBean(Counter.class);
                assertThat(List.of(counter.get("a"), counter.get("a"))).containsExactly(1, 1);
                assertThat(List.of(counter.put("a"), counter.get("a"))).containsExactly(2, 2);
                counter.evict("a");
                assertThat(List.of(counter.getOnce("a"), counter.get("a"))).containsExactly(3, 3);
                assertThat(counter.getLater("a").join()).isEqualTo(3);
                assertThat(counter.getLater("b").join()).isEqualTo(4);
                assertThat(context.getBean(ConcordCacheManager.class).openCacheNames())
                        .contains("counts");
                if (hasTransactions) {
                    context.getBean(Transactions.class).check(counter);
                }
                return warnings.messages();
            }
        }
    }

    static class Counter {
        private int calls;

        @Cacheable("counts")
        public int get(String key) {
            return ++calls;
        }

        @Cacheable(cacheNames = "counts", sync = true)
        public int getOnce(String key) {
            return ++calls;
        }

        @Cacheable("counts")
        public CompletableFuture<Integer> getLater(String key) {
            return CompletableFuture.completedFuture(++calls);
        }

        @CachePut("counts")
        public int put(String key) {
            return ++calls;
        }

        @CacheEvict("counts")
        public void evict(String key) {}
    }

    /** A transaction manager without a resource. */
    static class Transactions extends AbstractPlatformTransactionManager {
        private static final long serialVersionUID = 1;

        void check(Counter counter) {
            TransactionTemplate template = new TransactionTemplate(this);
            assertThat(template.<Integer>execute(status -> counter.get("loaded")))
                    .isEqualTo(counter.get("loaded"));
            assertThat(template.<Integer>execute(status -> counter.put("committed")))
                    .isEqualTo(counter.get("committed"));
            Integer rolledBack = template.execute(status -> {
                status.setRollbackOnly();
                return counter.put("rolled back");
            });
            assertThat(counter.get("rolled back")).isNotEqualTo(rolledBack);
        }

        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }
}
