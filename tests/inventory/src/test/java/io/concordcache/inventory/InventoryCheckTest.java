package io.concordcache.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InventoryCheckTest {
    @TempDir
    Path root;

    @BeforeEach
    void writePom() throws IOException {
        Files.writeString(root.resolve("pom.xml"), """
                <project>
                  <modules><module>core</module></modules>
                  <profiles><profile><modules><module>browser</module></modules></profile></profiles>
                </project>""");
    }

    private void compile(String module, String source) throws IOException {
        Path file =
                Files.createDirectories(root.resolve(module + "/src/test/java")).resolve("Source.java");
        Files.writeString(file, "import org.junit.jupiter.api.*;" + source);
        String classes = root.resolve(module + "/target/test-classes").toString();
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", classes, file.toString()))
                .isZero();
    }

    private void report(String suite, String cases) throws IOException {
        Files.writeString(
                root.resolve("TEST-" + suite + ".xml"), "<testsuite name='" + suite + "'>" + cases + "</testsuite>");
    }

    private List<String> missing(Tier tier) throws IOException {
        return InventoryCheck.check(root, tier, root).missing();
    }

    @ParameterizedTest
    @CsvSource({
        "class Misnamed { @Test void a() {} }, Misnamed#a",
        "class ATest { @Test private void a() {} }, ATest#a",
        "class ATest { class Inner { @Test void a() {} } }, ATest$Inner#a",
        "class ATest { static class Static { @Test void a() {} } }, ATest$Static#a",
        "abstract class Contract { @Test void a() {} }, Contract#a",
        "interface Contract { @Test default void a() {} } class ATest implements Contract {}, ATest#a"
    })
    void aTestWithoutAReportIsMissing(String source, String test) throws IOException {
        compile("core", source);

        assertThat(missing(Tier.DEFAULT)).containsExactly(test);
    }

    @Test
    void aSkippedTestIsMissingUnlessAnotherExecutionRanIt() throws IOException {
        compile("core", "class ATest { @Test void a(int i) {} @Test @Disabled void b() {} }");
        report("ATest", """
                <testcase classname='ATest' name='a(int)[1]'><skipped/></testcase>
                <testcase classname='ATest' name='b'><skipped/></testcase>""");
        report("ATest(oldest)", "<testcase classname='ATest(oldest)' name='a(int)[1]'/>");

        assertThat(InventoryCheck.check(root, Tier.DEFAULT, root))
                .isEqualTo(new InventoryCheck.Result(2, List.of("ATest#b")));
    }

    @Test
    void aSimpleClassNameInAReportMeansItsSuite() throws IOException {
        report("core.ArchitectureTest", "<testcase classname='ArchitectureTest' name='RULE'/>");

        assertThat(TestReports.executed(root)).containsExactly(new TestId("core.ArchitectureTest", "RULE"));
    }

    @Test
    void eachSubclassMustRunTheContract() throws IOException {
        compile("core", """
                abstract class Contract { @Test void a() {} @Nested class Inner { @Test void b() {} } }
                class MemberTest extends Contract {}
                class ClientTest extends Contract {}""");
        report("MemberTest", "<testcase classname='MemberTest' name='a'/><testcase classname='MemberTest' name='b'/>");

        assertThat(missing(Tier.DEFAULT)).containsExactly("ClientTest#a", "ClientTest#b");
    }

    @Test
    void theTagsOfMethodsSuperclassesAndOuterClassesChooseTheTier() throws IOException {
        compile("core", """
                @Tag("system") abstract class Fixture {}
                class AIT extends Fixture { @Nested class Inner { @Test void a() {} } }
                class BTest { @Test @Tag("sampled") void b() {} @Test @Tag("slow") @Tag("long") void c() {} }""");

        assertThat(missing(Tier.DEFAULT)).containsExactly("BTest#b");
        assertThat(missing(Tier.FULL)).containsExactly("AIT$Inner#a");
        assertThat(missing(Tier.LONG)).containsExactly("BTest#c");
    }

    @Test
    void architectureRulesHaveTagsOfTheirOwn() throws IOException {
        compile("core", """
                @interface ArchTest {}
                @interface ArchTag { String value(); }
                @ArchTag("slow") class ArchitectureTest { @ArchTest static Object RULE; }""");
        assertThat(missing(Tier.DEFAULT)).isEmpty();
        assertThat(missing(Tier.FULL)).containsExactly("ArchitectureTest#RULE");
    }

    @Test
    void modulesOutsideTheDefaultBuildAreInTheLongTier() throws IOException {
        compile("browser", "class PageIT { @Test void a() {} }");
        Files.createDirectories(root.resolve("unlisted/src/test/java"));

        assertThat(missing(Tier.DEFAULT)).isEmpty();
        assertThat(missing(Tier.LONG)).containsExactly("all of unlisted, which was not compiled", "PageIT#a");
    }
}
