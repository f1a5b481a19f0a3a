package io.concordcache.server;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A command that connects to servers and prints records. */
abstract class TargetCommand implements Callable<Integer> {
    @Mixin
    protected Target target;

    /** Prints one record, as {@link Output#row} takes it. */
    final void print(@Nullable Object... namesAndValues) {
        target.output().one(Output.row(namesAndValues));
    }
}
