/** A Spring Boot application that uses Concord as its cache and as Hibernate's second-level cache. */
@NullMarked
package io.concordcache.examples.spring;

import org.jspecify.annotations.NullMarked;
