import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;

/** Counts visits with an atomic update. */
final class Hello {
    private Hello() {}

    public static void main(String[] arguments) {
        try (CacheManager manager = Caching.getCachingProvider().getCacheManager()) {
            Cache<String, Integer> visits = manager.createCache(
                    "visits", new MutableConfiguration<String, Integer>().setTypes(String.class, Integer.class));
            visits.put("anna", 1);
            int now = visits.invoke("anna", (entry, more) -> {
                entry.setValue(entry.getValue() + 1);
                return entry.getValue();
            });
            System.out.println("anna has " + now + " visits");
        }
    }
}
