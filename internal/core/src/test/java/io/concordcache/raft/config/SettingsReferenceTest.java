package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class SettingsReferenceTest {
    private static final Path PAGE = Path.of("..", "..", "docs", "settings.md");

    @Test
    void thePageMatchesTheTable() throws IOException {
        if (Boolean.getBoolean("settings.reference.write")) {
            Files.createDirectories(PAGE.getParent());
            Files.writeString(PAGE, SettingsReference.markdown());
        }
        assertThat(PAGE)
                .as("docs/settings.md is generated; regenerate it with: " + SettingsReference.COMMAND)
                .exists();
        assertThat(Files.readString(PAGE))
                .as("docs/settings.md is generated; regenerate it with: " + SettingsReference.COMMAND)
                .isEqualTo(SettingsReference.markdown());
    }

    @Test
    void theTemplateHasOneSectionForEachSetting() throws IOException {
        assertThat(SettingsReference.describedKeys()).containsExactlyInAnyOrderElementsOf(SettingTable.keys("NAME"));
    }
}
