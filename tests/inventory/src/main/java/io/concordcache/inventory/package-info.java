/**
 * Finds tests that no command runs. It compares the compiled test classes with the reports of a real run, so it needs
 * no model of the build's includes, excludes, profiles and conditions.
 */
@NullMarked
package io.concordcache.inventory;

import org.jspecify.annotations.NullMarked;
