package io.concordcache.server;

import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options {@code --dry-run} and {@code --yes} of a command that can lose data. */
final class DestructiveOptions {
    @Option(names = "--dry-run", description = "only print what would be lost")
    private boolean dryRun;

    @Mixin
    private Confirmation confirmation;

    /**
     * Prints the effect in a dry run, and otherwise has it confirmed. Returns whether to proceed.
     *
     * @param effect completes "this would"; not called if {@code --yes} alone is given
     */
    boolean approve(ConnectionOptions target, Supplier<String> effect) {
        if (dryRun) {
            target.output().printRecord(RecordPrinter.row("would", effect.get()));
        } else if (!confirmation.isGiven()) {
            confirmation.confirm(effect.get());
        }
        return !dryRun;
    }

    boolean isDryRun() {
        return dryRun;
    }
}
