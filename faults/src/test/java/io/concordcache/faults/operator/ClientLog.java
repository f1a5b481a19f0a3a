package io.concordcache.faults.operator;

import java.io.IOException;
import java.nio.file.Path;
import java.util.logging.FileHandler;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** Redirects the log of the clients in this JVM to a file, until it is closed. */
final class ClientLog implements AutoCloseable {
    private final Logger logger = Logger.getLogger("io.concordcache");
    private final FileHandler handler;

    ClientLog(Path file) throws IOException {
        handler = new FileHandler(file.toString().replace("%", "%%"));
        handler.setFormatter(new SimpleFormatter());
        logger.addHandler(handler);
        logger.setUseParentHandlers(false);
    }

    @Override
    public void close() {
        logger.setUseParentHandlers(true);
        logger.removeHandler(handler);
        handler.close();
    }
}
