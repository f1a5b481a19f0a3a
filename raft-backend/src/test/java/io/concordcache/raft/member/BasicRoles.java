package io.concordcache.raft.member;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.params.provider.FieldSource;

/** Runs a parameterized test on a single node, a member and a client. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@FieldSource("io.concordcache.raft.member.StoreRole#BASIC")
public @interface BasicRoles {}
