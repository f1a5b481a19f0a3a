package io.concordcache.hibernate.reference;

import org.junit.jupiter.api.Tag;

@Tag("each-version")
@Tag("slow")
class H2MissingRowsTest extends MissingRowsContract {}
