package io.concordcache.jcache.undeploy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Logger;
import org.apache.catalina.Context;
import org.apache.catalina.Wrapper;
import org.apache.catalina.loader.WebappClassLoaderBase;
import org.apache.catalina.startup.Tomcat;

/**
 * A Tomcat process without Concord on its class path. It deploys and undeploys an application, and exits with 0 if
 * nothing is left. Its request threads are never renewed, so their thread-locals stay.
 */
public final class Redeployer {
    private static final Logger LEAK_DETECTION = Logger.getLogger(WebappClassLoaderBase.class.getName());

    private Redeployer() {}

    /** Takes the application's directory, and the cache manager's URI for each deployment. */
    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        List<String> problems = new CopyOnWriteArrayList<>();
        LEAK_DETECTION.setFilter(line -> problems.add(line.getMessage()));
        Tomcat tomcat = new Tomcat();
        tomcat.setBaseDir(Path.of(arguments[0]).resolveSibling("tomcat").toString());
        tomcat.setPort(0);
        tomcat.getConnector().setProperty("address", "127.0.0.1");
        // Otherwise Tomcat may report its own background thread, which waits for an application that is stopping.
        tomcat.getHost().getParent().setBackgroundProcessorDelay(-1);
        tomcat.start();
        List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
        for (int i = 1; i < arguments.length; i++) {
            loaders.add(serve(tomcat, arguments[0], arguments[i]));
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        for (int i = 0; i < loaders.size(); i++) {
            while (!loaders.get(i).refersTo(null) && System.nanoTime() - deadline < 0) {
                System.gc();
                flushJdkCaches();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            }
            if (!loaders.get(i).refersTo(null)) {
                System.out.println("The class loader of deployment " + (i + 1) + " was not collected");
                problems.add(arguments[i + 1]);
            }
        }

        System.exit(problems.isEmpty() ? 0 : 1);
    }

    private record Sample(String text) implements Serializable {}

    /** The JDK references the record class that it linked last, and serialized classes until it next deserializes. */
    private static void flushJdkCaches() throws Exception {
        Sample sample = new Sample("");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(List.of(sample, sample.equals(new Sample("other")), sample.hashCode(), sample.toString()));
        }
        new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())).readObject();
    }

    private static WeakReference<ClassLoader> serve(Tomcat tomcat, String application, String uri) throws Exception {
        System.out.println("Deploying with " + uri);
        Context context = tomcat.addContext("/shop", application);
        Wrapper servlet = Tomcat.addServlet(context, "shop", Redeployer.class.getPackageName() + ".CachingServlet");
        servlet.addInitParameter("uri", uri);
        context.addServletMapping("/", "shop");
        URI page = URI.create("http://127.0.0.1:" + tomcat.getConnector().getLocalPort() + "/shop/");
        for (int request = 0; request < 3; request++) {
            try (InputStream body = page.toURL().openStream()) {
                if (!new String(body.readAllBytes(), StandardCharsets.UTF_8).equals("true")) {
                    throw new AssertionError("the cache lost entries");
                }
            }
        }
        WeakReference<ClassLoader> loader =
                new WeakReference<>(context.getLoader().getClassLoader());
        tomcat.getHost().removeChild(context);
        return loader;
    }
}
