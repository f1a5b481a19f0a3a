package io.concordcache.hibernate.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.reference.ReferenceEntities.Eager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("each-version")
@Tag("slow")
class H2MissingRowsTest extends MissingRowsContract {
    @Test
    void aConstraintThatIsNotEnforcedProvesNothing() {
        createSchema();
        sql("set referential_integrity false");
        sql("delete from Target where id = 2", "delete from Tree where id = 5");
        openNodes("full");
        assertThat(find(Eager.class, 2)).isEqualTo("2:null>null");
        assertThat(find(Eager.class, 2)).isEqualTo("2:null>null");

        insertTargets();

        assertThat(find(Eager.class, 2)).isEqualTo("2:null>2:null>null");
    }
}
