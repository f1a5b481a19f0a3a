package io.concordcache.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.concordcache.raft.cluster.Jvm;
import jakarta.persistence.EntityManagerFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.hibernate.stat.Statistics;

/** {@link Customers#application} in a child JVM, which answers each line of its input with one line. */
final class CustomersProcess implements AutoCloseable {
    private static final String FIND = "find";
    private static final String RENAME = "rename ";

    private final Process process;
    private final Path log;

    CustomersProcess(Path log, String... properties) throws IOException {
        this.log = log;
        List<String> command =
                Jvm.command("-cp", System.getProperty("java.class.path"), CustomersProcess.class.getName());
        command.addAll(List.of(properties));
        process = new ProcessBuilder(command).redirectError(log.toFile()).start();
        // A JUnit timeout cannot interrupt a read from the pipe.
        CompletableFuture.delayedExecutor(3, TimeUnit.MINUTES).execute(process::destroyForcibly);
    }

    /** Returns the customer's name, with the second-level cache hits and SQL statements that finding it took. */
    String find() throws IOException {
        return call(FIND);
    }

    /** Returns after the commit. */
    void rename(String name) throws IOException {
        call(RENAME + name);
    }

    private String call(String request) throws IOException {
        Writer requests = process.outputWriter(UTF_8);
        requests.write(request + "\n");
        requests.flush();
        String response = process.inputReader(UTF_8).readLine();
        if (response == null) {
            throw new IOException("the application failed or timed out: " + Files.readString(log));
        }
        return response;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    public static void main(String[] properties) {
        PrintStream responses = System.out;
        System.setOut(System.err); // keeps log messages out of the responses
        Customers.application().withPropertyValues(properties).run(context -> {
            Customers customers = new Customers(context.getBean(EntityManagerFactory.class));
            new BufferedReader(new InputStreamReader(System.in, UTF_8))
                    .lines()
                    .forEach(request -> responses.println(respond(customers, request)));
        });
    }

    private static String respond(Customers customers, String request) {
        if (request.startsWith(RENAME)) {
            customers.update(customer -> customer.name = request.substring(RENAME.length()));
            return "committed";
        }
        Statistics statistics = customers.statistics();
        statistics.clear();
        String name = customers.name();
        return name + ", hits " + statistics.getSecondLevelCacheHitCount() + ", statements "
                + statistics.getPrepareStatementCount();
    }
}
