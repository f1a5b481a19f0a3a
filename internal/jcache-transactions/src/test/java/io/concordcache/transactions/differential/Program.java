package io.concordcache.transactions.differential;

import java.util.List;

/** The steps that a seed stands for, and the releases that the instances run before the first step. */
record Program(long seed, List<Release> releases, List<Step> steps) {}
