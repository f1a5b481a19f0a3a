/** Tests the second-level cache in a CDI container. */
package io.concordcache.faults.cdi;
