package io.concordcache.server.runbook;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Keeps docs/operations.md and the tests that run it in step. */
class RunbookCoverageTest {
    private static final List<String> COVERED = ReflectionSupport.streamAllClassesInPackage(
                    "io.concordcache.server", type -> true, name -> name.endsWith("IT"))
            .flatMap(type ->
                    AnnotationSupport.findAnnotatedMethods(type, Covers.class, HierarchyTraversalMode.TOP_DOWN)
                            .stream())
            .flatMap(test -> Stream.of(test.getAnnotation(Covers.class).value()))
            .toList();

    private static List<String> untested(String page) {
        return Runbook.items(page).stream()
                .filter(item -> COVERED.stream().noneMatch(item::startsWith))
                .toList();
    }

    @Test
    void eachProcedureAndRowHasATest() {
        assertThat(untested(Runbook.text()))
                .as("without a test that @Covers them")
                .isEmpty();
    }

    @Test
    void eachTestNamesExactlyOneProcedureOrRow() {
        List<String> items = Runbook.items(Runbook.text());
        assertThat(COVERED)
                .allSatisfy(start -> assertThat(items)
                        .filteredOn(item -> item.startsWith(start))
                        .hasSize(1));
    }

    @Test
    void aNewRowOrProcedureIsNoticed() {
        String addition = """
                ## When something is wrong
                |---|---|---|
                | a new symptom | cause | remedy |

                ### A new procedure
                """;

        assertThat(untested(Runbook.text() + addition)).containsExactly("a new symptom", "A new procedure");
    }
}
