/** Runs docs/operations.md against real server processes on loopback, through {@code bin/concord} and HTTP. */
@NullMarked
package io.concordcache.server.runbook;

import org.jspecify.annotations.NullMarked;
