package io.concordcache.faults.operator;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts {@code bin/concord} with JVM options that keep starts short and idle servers cheap. */
final class ServerLauncher {
    static final String TUNING =
            "-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10 -XX:-UsePerfData";

    private final Path home;
    private final Path work;
    private final String options;

    /**
     * @param home the server distribution
     * @param work for the class data archive and the temporary files of the processes
     */
    ServerLauncher(Path home, Path work) throws IOException {
        this(home, work, TUNING + " -XX:SharedArchiveFile=classes.jsa");
    }

    /** The same with other JVM options. */
    ServerLauncher(Path home, Path work, String options) throws IOException {
        this.options = options;
        this.home = home.toAbsolutePath();
        this.work = Files.createDirectories(work).toAbsolutePath();
        if (!Files.isExecutable(this.home.resolve("bin/concord"))) {
            throw new IOException("no bin/concord in " + this.home + "; build the module server");
        }
    }

    /** Dumps a class data archive, since the script uses none with these options. Starts work without one, but take longer. */
    void archiveClasses() throws IOException, InterruptedException {
        String dump = " -Xshare:dump -XX:SharedClassListFile=" + home.resolve("lib/classes.list");
        start(dump, List.of(), work.resolve("archive.log")).waitFor();
    }

    /** Starts a process that appends its output to a log. */
    Process start(List<String> arguments, Path log) throws IOException {
        return start("", arguments, log);
    }

    private Process start(String moreOptions, List<String> arguments, Path log) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(home.resolve("bin/concord").toString()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().keySet().removeIf(name -> name.startsWith("CONCORD_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("CONCORD_JAVA_OPTS", options + " -Djava.io.tmpdir=" + work + moreOptions);
        return builder.start();
    }
}
