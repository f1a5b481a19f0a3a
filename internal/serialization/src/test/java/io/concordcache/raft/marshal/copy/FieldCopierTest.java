package io.concordcache.raft.marshal.copy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Applies the rule of JDK 26 for final fields (JEP 500) on any JDK. */
class FieldCopierTest {
    static class Base implements Serializable {
        final long id = Long.parseLong("7");
    }

    static final class Serialized extends Base {
        final List<String> names = List.of("a");
        transient String text = "memoized";
    }

    static final class Unserialized implements Serializable {
        final transient List<String> names = List.of("a");
    }

    @Test
    void aFinalFieldIsNotSetReflectively() {
        assertThat(FieldCopier.copyWith(new Unserialized(), Map.of(), 25)).hasNoNullFieldsOrProperties();
        assertThat(FieldCopier.copyWith(new Unserialized(), Map.of(), 26)).isNull();
    }

    @Test
    void serializedFinalFieldsAreSetByTheJdk() {
        assertThat(FieldCopier.copyWith(new Serialized(), Map.of(), 26))
                .usingRecursiveComparison()
                .isEqualTo(new Serialized());
    }
}
