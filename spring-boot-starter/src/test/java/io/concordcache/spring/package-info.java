/** The starter as applications see it, in Spring Boot 4; tests with the tag {@code each-version} also run with 3.5. */
@NullMarked
package io.concordcache.spring;

import org.jspecify.annotations.NullMarked;
