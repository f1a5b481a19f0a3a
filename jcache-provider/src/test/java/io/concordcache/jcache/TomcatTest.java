package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.apps.Application;
import io.concordcache.jcache.apps.ShopServlet;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.management.ObjectName;
import org.apache.catalina.Context;
import org.apache.catalina.startup.Tomcat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Applications in a Tomcat that provides the library to all of them. */
@Timeout(180)
@Tag("slow")
class TomcatTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String STATISTICS =
            "javax.cache:type=CacheStatistics,CacheManager=concord.local,Cache=products";

    @TempDir
    Path directory;

    private final Tomcat tomcat = new Tomcat();
    private final HttpClient client = HttpClient.newHttpClient();

    @BeforeEach
    void start() throws Exception {
        tomcat.setBaseDir(directory.toString());
        tomcat.setPort(0);
        tomcat.getConnector().setProperty("address", "127.0.0.1");
        tomcat.start();
    }

    @AfterEach
    void stop() throws Exception {
        tomcat.stop();
        tomcat.destroy();
    }

    /** Classes in {@code WEB-INF/classes} are loaded by the application's own class loader. */
    private Context deploy(String path) throws Exception {
        Path compiled = Path.of(Application.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .resolve(Application.class.getPackageName().replace('.', '/'));
        Path root = directory.resolve(path.substring(1));
        Path classes = Files.createDirectories(root.resolve("WEB-INF/classes")
                .resolve(Application.class.getPackageName().replace('.', '/')));
        try (Stream<Path> all = Files.list(compiled)) {
            for (Path each : all.toList()) {
                Files.copy(each, classes.resolve(each.getFileName()));
            }
        }
        Context context = tomcat.addContext(path, root.toString());
        Tomcat.addServlet(context, "shop", ShopServlet.class.getName()).setLoadOnStartup(1);
        context.addServletMapping("/", "shop");
        return context;
    }

    private String store(String path, String name) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + tomcat.getConnector().getLocalPort() + path + "/?name=" + name);
        HttpResponse<String> response =
                client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() == 200 ? response.body() : "status " + response.statusCode();
    }

    private void undeploy(Context context) {
        tomcat.getHost().removeChild(context);
    }

    @Test
    void eachApplicationHasItsOwnCaches() throws Exception {
        deploy("/shop");
        deploy("/store");
        assertThat(store("/shop", "tea")).isEqualTo("none");
        assertThat(store("/store", "coffee")).isEqualTo("none");
        assertThat(store("/shop", "milk")).isEqualTo("tea");
    }

    /**
     * The new version starts while the old one serves, and the old one stops once it is idle, as in a parallel
     * deployment.
     */
    @Test
    void redeploysUnderLoad() throws Exception {
        Context old = deploy("/first");
        WeakReference<ClassLoader> loader = new WeakReference<>(old.getLoader().getClassLoader());
        List<String> wrong = new CopyOnWriteArrayList<>();
        AtomicInteger answers = new AtomicInteger();
        String[] current = {"/first"};
        Thread load = new Thread(() -> {
            String before = "none";
            String asked = "/first";
            while (!Thread.currentThread().isInterrupted()) {
                String path;
                synchronized (current) {
                    path = current[0];
                    String name = "p" + answers.incrementAndGet();
                    String expected = path.equals(asked) ? before : "none";
                    try {
                        String answer = store(path, name);
                        if (!answer.equals(expected)) {
                            wrong.add(path + ": " + answer + ", expected " + expected);
                        }
                    } catch (IOException e) {
                        wrong.add(e.toString());
                    } catch (InterruptedException e) {
                        return;
                    }
                    before = name;
                    asked = path;
                }
            }
        });
        load.start();
        await().atMost(PATIENCE).until(() -> answers.get() > 50);
        deploy("/second");
        synchronized (current) {
            current[0] = "/second";
        }
        undeploy(old);
        int then = answers.get();
        await().atMost(PATIENCE).until(() -> answers.get() > then + 50);
        load.interrupt();
        load.join();
        assertThat(wrong).isEmpty();
        assertThat((Long) ManagementFactory.getPlatformMBeanServer()
                        .getAttribute(new ObjectName(STATISTICS), "CachePuts"))
                .isGreaterThan(40);
        await().atMost(PATIENCE).until(() -> {
            System.gc();
            return loader.get() == null;
        });
    }
}
