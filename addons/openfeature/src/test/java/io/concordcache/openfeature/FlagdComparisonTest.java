package io.concordcache.openfeature;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.openfeature.sdk.ImmutableContext;
import dev.openfeature.sdk.Value;
import dev.openfeature.sdk.exceptions.OpenFeatureError;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/** Random rules evaluate as in flagd's own evaluator. {@code flagd/record.cjs} generated them and recorded its answers. */
class FlagdComparisonTest {
    @Test
    void randomRulesSelectTheSameVariant() throws IOException {
        List<String> cases;
        try (InputStream in =
                new GZIPInputStream(requireNonNull(getClass().getResourceAsStream("/flagd/answers.jsonl.gz")))) {
            cases = new String(in.readAllBytes(), UTF_8).lines().toList();
        }
        List<String> differences = new ArrayList<>();
        for (String line : cases) {
            JsonObject recorded = JsonParser.parseString(line).getAsJsonObject();
            String actual = evaluate(recorded);
            if (!actual.equals(recorded.get("expected").getAsString())) {
                differences.add(actual + " for " + line);
            }
        }
        assertThat(cases).hasSizeGreaterThanOrEqualTo(3_000);
        assertThat(differences.stream()
                        .sorted((a, b) -> a.length() - b.length())
                        .limit(10))
                .as("the shortest of %d differences", differences.size())
                .isEmpty();
    }

    private static String evaluate(JsonObject recorded) {
        Value attributes = (Value) FlagValues.value(recorded.get("context"));
        try {
            String variant = Targeting.parse("flag", recorded.get("targeting"))
                    .variant(new Evaluation(
                            new ImmutableContext(attributes.asStructure().asMap()), MissingAttributes.FLAGD));
            return variant == null ? "DEFAULT default" : "TARGETING_MATCH " + variant;
        } catch (OpenFeatureError | UnsupportedOperationException e) {
            return e.toString();
        }
    }
}
