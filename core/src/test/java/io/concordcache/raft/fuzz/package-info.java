/**
 * A product-independent fuzzer for decoders. {@link io.concordcache.raft.fuzz.Mutator} corrupts valid inputs, and
 * {@link io.concordcache.raft.fuzz.Fuzz} checks the decoder's behaviour. Each package has its own test that lists its
 * decoders.
 */
package io.concordcache.raft.fuzz;
