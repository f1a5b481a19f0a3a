package io.concordcache.annotations.key;

import java.util.Map;

/**
 * The state that identifies a bean.
 *
 * @param fields the values by field name, in a stable order and without default values; a nested bean is a {@code BeanState} too
 */
public record BeanState(Class<?> type, Map<String, Object> fields) {}
