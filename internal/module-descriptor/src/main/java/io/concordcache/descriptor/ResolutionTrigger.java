package io.concordcache.descriptor;

import java.io.PrintWriter;
import java.util.spi.ToolProvider;

/**
 * Makes the JVM resolve this module even if no application requires it, as it would an automatic module. It resolves every provider of a service that
 * {@code java.base} uses, and ignores an {@code opens} to an unresolved module. This service has no effect unless it is requested by name. Thread-safe.
 */
public final class ResolutionTrigger implements ToolProvider {
    @Override
    public String name() {
        return "concord-module";
    }

    /** Prints the name and version of this module. */
    @Override
    public int run(PrintWriter out, PrintWriter err, String... arguments) {
        out.println(getClass().getModule().getDescriptor().toNameAndVersion());
        return 0;
    }
}
