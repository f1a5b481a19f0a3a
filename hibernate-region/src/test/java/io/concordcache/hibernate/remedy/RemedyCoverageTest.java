package io.concordcache.hibernate.remedy;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.metrics.MissReason;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;

class RemedyCoverageTest {
    @Test
    void aTestFollowsEachRemedy() {
        Stream<MissReason> followed = ReflectionSupport.streamAllClassesInPackage(
                        getClass().getPackageName(), RemedyFixture.class::isAssignableFrom, name -> true)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> AnnotationSupport.isAnnotated(method, Testable.class))
                .flatMap(method -> Stream.ofNullable(method.getAnnotation(Follows.class)))
                .map(Follows::value);

        assertThat(followed.distinct())
                .containsExactlyInAnyOrderElementsOf(Stream.of(MissReason.values())
                        .filter(each -> each.remedy() != null)
                        .toList());
    }
}
