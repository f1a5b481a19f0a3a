package io.concordcache.examples.jakarta;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the application is standard code, and that the classes which tests add to it are the manual's. */
class PortabilityIT {
    private final JavaClasses application = new ClassFileImporter().importPath("target/classes");

    /** The list omits {@code jakarta.enterprise.inject}, which a producer needs. */
    @Test
    void theApplicationUsesOnlyStandardApisAndHasNoProducer() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        Rest.class.getPackageName() + "..",
                        "java..",
                        "javax.cache..",
                        "javax.sql",
                        "jakarta.annotation",
                        "jakarta.persistence",
                        "jakarta.transaction",
                        "jakarta.inject",
                        "jakarta.enterprise.context",
                        "jakarta.ws.rs..",
                        "jakarta.ejb",
                        "org.jspecify.annotations")
                .check(application);
    }

    @ParameterizedTest
    @CsvSource({"A custom cache manager, Caches", "Health, StoreHealth"})
    void theManualShowsAnOptionalClassWithAllItsAnnotations(String heading, String name) throws IOException {
        Path source = Path.of("src/test/java", getClass().getPackageName().replace('.', '/'), name + ".java");
        assertThat(Files.readString(source)).endsWith("*/\n" + Manual.snippet(heading, "class " + name));
    }
}
