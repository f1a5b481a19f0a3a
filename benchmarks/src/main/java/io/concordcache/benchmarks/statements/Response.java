package io.concordcache.benchmarks.statements;

import java.util.List;

/** The page that a request showed, and the SQL that it took. */
public record Response(Object request, List<String> page, List<String> statements) {}
