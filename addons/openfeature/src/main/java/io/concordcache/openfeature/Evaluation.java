package io.concordcache.openfeature;

import dev.openfeature.sdk.EvaluationContext;
import dev.openfeature.sdk.ImmutableContext;
import org.jspecify.annotations.Nullable;

/** The input and state of one evaluation of a flag. Not thread-safe. */
final class Evaluation {
    private static final EvaluationContext EMPTY = new ImmutableContext();

    private final EvaluationContext attributes;
    private final MissingAttributes mode;
    private boolean hasDiverged;

    Evaluation(@Nullable EvaluationContext attributes, MissingAttributes mode) {
        this.attributes = attributes == null ? EMPTY : attributes;
        this.mode = mode;
    }

    EvaluationContext attributes() {
        return attributes;
    }

    boolean isStrict() {
        return mode == MissingAttributes.STRICT;
    }

    /** Records that the modes disagree on a comparison, and returns whether the strict result applies. */
    boolean diverge() {
        hasDiverged = true;
        return isStrict();
    }

    boolean hasDiverged() {
        return hasDiverged;
    }
}
