package fish.payara.cdi.jsr107;

import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Produces;
import java.util.function.Supplier;
import javax.cache.CacheManager;

/** Has the name of Payara's producer, which {@code PayaraIT} tests in the server itself. */
@Dependent
public class JSR107Producer {
    public static volatile Supplier<CacheManager> managers = () -> null;

    @Produces
    CacheManager manager() {
        return managers.get();
    }

    /** Stands for the other products, such as the caches of {@code @NamedCache}. */
    @Produces
    StringBuilder other() {
        return new StringBuilder("other");
    }
}
