/**
 * File-based TLS using only the JDK: settings, contexts that reload changed files, and peer identities. Independent of
 * caches and Raft. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.tls;

import org.jspecify.annotations.NullMarked;
