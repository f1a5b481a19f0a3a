/**
 * The differential test of annotated methods. {@code ProgramGenerator} derives a program of {@code Step}s from a seed, and
 * {@code ProgramRun} runs it on the two instances of a {@code Deployment}. Each {@code Request} compares its answers with the
 * {@code Source}. Only one request runs at a time, so the answer of no cache is always one known row.
 */
package io.concordcache.transactions.differential;
