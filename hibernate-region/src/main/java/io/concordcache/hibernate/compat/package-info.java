/**
 * Holds all that depends on Hibernate's internals or differs between its versions: reflection, proxies, stack walks and internal types.
 * Startup verifies each of these couplings (ADR 47). Uses no other package of this module.
 * This package installs the decorators of Hibernate's services; its subpackages hold the rest, by subject.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.compat;

import org.jspecify.annotations.NullMarked;
