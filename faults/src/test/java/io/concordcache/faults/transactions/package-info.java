/**
 * Annotated methods in database transactions, checked against the database. The test steps the calls of two application processes from one
 * pause point to the next, so a seed determines the schedule. See docs/faults.md.
 */
package io.concordcache.faults.transactions;
