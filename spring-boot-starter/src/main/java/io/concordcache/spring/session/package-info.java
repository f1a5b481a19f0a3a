/**
 * Spring Session on the application's store. A session is one entry whose attributes are serialized separately, so
 * concurrent requests can merge their changes, and only the attributes that are used are deserialized.
 *
 * <p>Uses the store SPI, because a write must be conditional and set its entry's TTL at once, which JCache cannot
 * express.
 */
@NullMarked
package io.concordcache.spring.session;

import org.jspecify.annotations.NullMarked;
