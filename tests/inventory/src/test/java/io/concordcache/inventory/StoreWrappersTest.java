package io.concordcache.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A wrapper that inherits a default method of {@code CacheStore} compiles, but answers for itself instead of its delegate. */
class StoreWrappersTest {
    /** Every other implementation, in the main or test code of any module, counts as a wrapper. */
    private static final Set<String> NOT_WRAPPERS = Set.of("ClientStore", "MemberStore", "LocalStore");

    private static final List<Exemption> EXEMPTIONS = List.of(
            new Exemption("StoreView", "loadStamps()", "the default calls loadStamp(), which substitutes the cache id"),
            new Exemption("StoreView", "submitLoads(List)", "only Hibernate regions send loads, and they have no view"),
            new Exemption("ForwardingStore", "reader(long, NearBounds)", "subclasses count and fail reads in get"),
            new Exemption("ForwardingStore", "submitLoads(List)", "subclasses delay and count loads in submit"),
            new Exemption("ForwardingStore", "submit(Write, Succession)", "subclasses intercept writes in submit"),
            new Exemption("ForwardingStore", "clearSlots(long, SlotSet)", "subclasses intercept clears in execute"));

    private record Exemption(String wrapper, String method, String reason) {
        Exemption {
            assertThat(reason).isNotBlank();
        }
    }

    private static List<String> problems(Map<String, Set<String>> omissions, List<Exemption> exemptions) {
        List<String> problems = new ArrayList<>();
        omissions.forEach((wrapper, methods) -> methods.forEach(method -> problems.add(wrapper + " omits " + method)));
        for (Exemption exemption : exemptions) {
            if (!problems.remove(exemption.wrapper + " omits " + exemption.method)) {
                problems.add(exemption.wrapper + " needs no exemption for " + exemption.method);
            }
        }
        return problems;
    }

    @Test
    void eachWrapperOverridesOrExemptsEveryMethod() throws IOException {
        Map<String, Set<String>> omissions = new StoreSources(Path.of("../..")).omissions();
        assertThat(omissions.keySet()).containsAll(NOT_WRAPPERS);
        omissions.keySet().removeAll(NOT_WRAPPERS);

        assertThat(problems(omissions, EXEMPTIONS)).isEmpty();
    }

    @Test
    void newWrappersAndStaleExemptionsAreFound(@TempDir Path root) throws IOException {
        List<String> sources = List.of(
                "interface CacheStore { default void a() {} default void a(List<String> names) {} }",
                "interface Sub extends CacheStore { default void a() {} }",
                "class Complete implements Sub { public void a(java.util.List<String> other) {} }",
                "class Exempt implements Sub {}",
                "class Outer { record Nested() implements Cloneable, Sub { void a(int overload) {} } }",
                "class User { Object store = new some.CacheStore() { public void a(List<String> names) {} }; }",
                "class Unrelated implements CacheStore.Subscription {}");
        for (String source : sources) {
            Files.writeString(Files.createTempFile(root, "Source", ".java"), source);
        }
        List<Exemption> exemptions = Stream.of("Exempt", "Complete", "Deleted")
                .map(wrapper -> new Exemption(wrapper, "a(List)", "a reason"))
                .toList();

        assertThat(problems(new StoreSources(root).omissions(), exemptions))
                .containsExactly(
                        "Nested omits a(List)",
                        "User$anonymous omits a()",
                        "Complete needs no exemption for a(List)",
                        "Deleted needs no exemption for a(List)");
    }
}
