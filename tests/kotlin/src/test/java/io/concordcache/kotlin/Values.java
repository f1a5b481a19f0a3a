package io.concordcache.kotlin;

import reactor.core.publisher.Mono;

/** Calls cached functions that return Kotlin's kinds of values; implemented in Kotlin. */
public interface Values {
    enum Example {
        DATA_CLASS,
        LAZY_PROPERTY,
        COLLECTIONS,
        OBJECT,
        DATA_OBJECT,
        RESOLVED_OBJECT,
        UNIT,
        VALUE_CLASS_AND_DEFAULT_ARGUMENT,
        REFERENCE_VALUE_CLASS,
        JSON_DATA_CLASS,
        JSON_VALUE_CLASS,
        JSON_VALUE_CLASS_PROPERTIES,
        JSON_OBJECT,
        JSON_OPTIONAL,
        JSON_GENERICS,
        JSON_TYPE_VARIABLE,
        JSON_FLOW,
        JSON_SUSPENDING_FLOW
    }

    Mono<Object> read(Example example, String key);

    /** Returns how often the functions have run. */
    int calls();
}
