package io.concordcache.server;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A command that connects to servers and prints records. */
abstract class ClientCommand implements Callable<Integer> {
    @Mixin
    protected ConnectionOptions target;

    /** Prints one record, as {@link RecordPrinter#row} takes it. */
    final void print(@Nullable Object... namesAndValues) {
        target.output().printRecord(RecordPrinter.row(namesAndValues));
    }
}
