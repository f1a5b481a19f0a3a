package io.concordcache.examples.spring;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.springframework.boot.loader.tools.Library;
import org.springframework.boot.loader.tools.LibraryScope;
import org.springframework.boot.loader.tools.Repackager;

/** Packages the application as an executable jar, as Spring Boot's Maven plugin does. */
final class ExecutableJar {
    private ExecutableJar() {}

    /** Excludes tests and test dependencies. */
    static Path of(Class<?> application, Path directory) throws IOException {
        Path own = Path.of(
                application.getProtectionDomain().getCodeSource().getLocation().getPath());
        Map<String, File> libraries = new LinkedHashMap<>(); // by name, since Maven may list one twice
        for (String each : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path path = Path.of(each);
            if (!Files.isDirectory(path)) {
                libraries.putIfAbsent(path.getFileName().toString(), path.toFile());
            } else if (!path.equals(own) && !path.endsWith("test-classes")) {
                // a module of this build: target/classes
                String name = path.getParent().getParent().getFileName() + ".jar";
                libraries.put(name, pack(path, directory.resolve(name)).toFile());
            }
        }
        Path executable = directory.resolve("application.jar");
        Repackager repackager =
                new Repackager(pack(own, directory.resolve("own.jar")).toFile());
        repackager.setMainClass(application.getName());
        repackager.repackage(executable.toFile(), callback -> {
            for (File library : libraries.values()) {
                callback.library(new Library(library, LibraryScope.COMPILE));
            }
        });
        return executable;
    }

    private static Path pack(Path classes, Path jar) throws IOException {
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar));
                Stream<Path> files = Files.walk(classes).filter(Files::isRegularFile)) {
            files.forEach(file -> {
                try {
                    out.putNextEntry(
                            new ZipEntry(classes.relativize(file).toString().replace(File.separatorChar, '/')));
                    Files.copy(file, out);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
        return jar;
    }
}
