package io.concordcache.inventory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/** Reads the XML reports of Surefire and Failsafe. */
final class TestReports {
    /**
     * One run of a test.
     *
     * @param invocation the number of a parameterized test's invocation, such as {@code [2]}; otherwise empty
     */
    record Execution(TestId test, String invocation, boolean failed, Path report) {
        String name() {
            return test + invocation;
        }
    }

    private TestReports() {}

    /** Returns the tests that any report below the directory shows as run, whether they passed or failed. */
    static List<Execution> executed(Path directory) throws IOException {
        List<Execution> executed = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(TestReports::isReport).toList()) {
                Element suite = XmlFiles.root(file);
                for (Element test : XmlFiles.children(suite, "testcase")) {
                    if (XmlFiles.children(test, "skipped").isEmpty()) {
                        TestId id = new TestId(type(suite, test), name(test, "name"));
                        String invocation = test.getAttribute("name").replaceFirst("^.*?((\\[\\d+])*)$", "$1");
                        boolean failed = !XmlFiles.children(test, "failure").isEmpty()
                                || !XmlFiles.children(test, "error").isEmpty();
                        executed.add(new Execution(id, invocation, failed, file));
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
