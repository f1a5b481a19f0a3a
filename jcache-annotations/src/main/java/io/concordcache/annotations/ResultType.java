package io.concordcache.annotations;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;

/** How a method delivers its result. */
enum ResultType {
    VALUE,
    FUTURE,
    STAGE,
    UNI,
    MULTI;

    static ResultType of(Class<?> declared) {
        if (CompletionStage.class.isAssignableFrom(declared)) {
            return STAGE;
        }
        return switch (declared.getName()) {
            case "io.smallrye.mutiny.Uni" -> OptionalLibraries.HAS_MUTINY ? UNI : VALUE;
            case "io.smallrye.mutiny.Multi" -> OptionalLibraries.HAS_MUTINY ? MULTI : VALUE;
            default -> Future.class.isAssignableFrom(declared) ? FUTURE : VALUE;
        };
    }
}
