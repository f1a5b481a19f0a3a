package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableSet;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.result.ResultMarshaller;
import io.concordcache.raft.member.StoreRole;
import java.io.Serializable;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.eclipse.collections.api.factory.Bags;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The sets in a cyclic value find their elements after each kind of read. */
@Tag("long")
class CyclicValuesTest extends RolesFixture {
    /** Serialization reads the fields in alphabetical order, so the id is missing when the friends are hashed. */
    static final class Person implements Serializable {
        Person companion;
        Object friends;
        Long id;

        @Override
        public boolean equals(Object other) {
            return other instanceof Person that && Objects.equals(id, that.id);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(id);
        }
    }

    /** Returns the first of twenty persons, with a companion whose friends are chosen from them. */
    private static Person person(Function<List<Person>, Object> friends) {
        List<Person> all = LongStream.rangeClosed(1, 20)
                .mapToObj(id -> {
                    Person each = new Person();
                    each.id = id * 7;
                    return each;
                })
                .toList();
        all.getFirst().companion = new Person();
        all.getFirst().companion.friends = friends.apply(all);
        return all.getFirst();
    }

    @ParameterizedTest
    @EnumSource
    void aSetOfTheJdkIsRestored(StoreRole role) {
        Cache<String, Person> cache = manager(role)
                .createCache(
                        "persons-" + role,
                        new MutableConfiguration<String, Person>().setTypes(String.class, Person.class));
        for (Person value : List.of(person(HashSet::new), person(Set::copyOf))) {
            cache.put("k", value);
            for (int read = 0; read < 5; read++) { // later reads copy a decoded value
                Set<?> friends = (Set<?>) cache.get("k").companion.friends;
                assertThat(friends.containsAll((Set<?>) value.companion.friends))
                        .isTrue();
                assertThat(friends).hasSize(20);
            }
        }
    }

    static Stream<Function<List<Person>, Object>> tablesOfLibraries() {
        return Stream.of(
                ImmutableSet::copyOf,
                HashMultiset::create,
                Bags.mutable::withAll,
                io.vavr.collection.HashSet::ofAll,
                all -> io.vavr.collection.List.ofAll(all).toMap(each -> each, each -> each.id));
    }

    @ParameterizedTest
    @MethodSource("tablesOfLibraries")
    void aResultIsCachedOnlyIfItsCopyWorks(Function<List<Person>, Object> table) {
        StandardMarshaller values = new StandardMarshaller(
                ClassFilter.of(FilterMode.OFF, List.of()), getClass().getClassLoader());
        ResultMarshaller results = new ResultMarshaller(values, values);
        assertThat(results.findLoss(person(all -> table.apply(all.subList(1, 20)))))
                .isNull();
        Person cyclic = person(table);
        Object copy = ((Person) values.unmarshal(values.marshal(cyclic))).companion.friends;
        Object original = cyclic.companion.friends;
        assertThat(results.findLoss(cyclic) == null).isEqualTo(original.equals(copy) && copy.equals(original));
    }
}
