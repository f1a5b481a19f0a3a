/**
 * Analyzes Hibernate's SQL syntax tree, whose types are in other packages from Hibernate 8 on. There, {@code RelocatingClassLoader} loads
 * these classes with the new names. No other package may therefore refer to them, or to the types of the tree.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.compat.tree;

import org.jspecify.annotations.NullMarked;
