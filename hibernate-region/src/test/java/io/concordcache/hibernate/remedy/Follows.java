package io.concordcache.hibernate.remedy;

import io.concordcache.raft.store.metrics.MissReason;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Names the reason whose remedy a test provokes and then follows. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@interface Follows {
    MissReason value();
}
