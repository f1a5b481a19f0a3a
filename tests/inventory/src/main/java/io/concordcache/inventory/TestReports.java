package io.concordcache.inventory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/** Reads the XML reports of Surefire and Failsafe. */
final class TestReports {
    private TestReports() {}

    /** Returns the tests that any report below the directory shows as run, whether they passed or failed. */
    static Set<TestId> executed(Path directory) throws IOException {
        Set<TestId> executed = new HashSet<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(TestReports::isReport).toList()) {
                Element suite = XmlFiles.root(file);
                for (Element test : XmlFiles.children(suite, "testcase")) {
                    if (XmlFiles.children(test, "skipped").isEmpty()) {
                        executed.add(new TestId(type(suite, test), name(test, "name")));
                    }
                }
            }
        }
        return executed;
    }

    /** ArchUnit's rules are reported under the simple name of their class. */
    private static String type(Element suite, Element test) {
        String type = name(test, "classname");
        return name(suite, "name").endsWith("." + type) ? name(suite, "name") : type;
    }

    private static boolean isReport(Path file) {
        return file.getFileName().toString().matches("TEST-.*\\.xml");
    }

    /** Strips parameter types, invocation numbers and the suffix of a repeated execution. */
    private static String name(Element element, String attribute) {
        return element.getAttribute(attribute).split("[(\\[{ ]", 2)[0];
    }
}
