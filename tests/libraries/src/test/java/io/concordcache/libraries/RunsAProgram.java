package io.concordcache.libraries;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;

/** A class that the filter must reject wherever it occurs. */
final class RunsAProgram implements Serializable {
    private static final long serialVersionUID = 1;
    private final String program = String.valueOf(true);

    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
        in.defaultReadObject();
        new ProcessBuilder(program).start();
    }
}
