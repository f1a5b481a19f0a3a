package io.concordcache.hibernate.sharing;

import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class OtherLayoutsMutableStateTest extends MutableStateTest {
    @Override
    Map<String, ?> settings() {
        return Map.of(
                "hibernate.cache.use_structured_entries", "true", "hibernate.cache.query_cache_layout", "SHALLOW");
    }
}
