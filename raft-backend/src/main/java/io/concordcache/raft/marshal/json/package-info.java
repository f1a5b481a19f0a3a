/** Values as JSON, by Jackson 3 or 2, and stored values as text. The only package that imports Jackson. Internal. */
@NullMarked
package io.concordcache.raft.marshal.json;

import org.jspecify.annotations.NullMarked;
