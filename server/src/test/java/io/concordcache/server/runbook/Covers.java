package io.concordcache.server.runbook;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Names the procedures and table rows of docs/operations.md that a test runs. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Covers {
    /** Each is the start of exactly one heading, or of the first cell of exactly one row. */
    String[] value();
}
