package io.concordcache.benchmarks.ordinary;

import java.util.List;

/** The page that a request showed, and the SQL that it took. */
record Response(Request request, List<String> page, List<String> statements) {}
