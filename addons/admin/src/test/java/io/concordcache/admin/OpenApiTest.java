package io.concordcache.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.ClusterStatus.Role;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class OpenApiTest {
    @Test
    void theDescriptionNamesEachRoleOfMembers() throws IOException {
        String roles = Arrays.stream(Role.values())
                .map(role -> '"' + role.name().toLowerCase(Locale.ROOT) + '"')
                .collect(Collectors.joining(","));
        try (InputStream description = AdminServer.class.getResourceAsStream("openapi.json")) {
            String text = new String(description.readAllBytes(), StandardCharsets.UTF_8).replaceAll("\\s", "");
            assertThat(text).contains("\"enum\":[" + roles + "]");
        }
    }
}
