package io.concordcache.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Editing an entry's value. */
class EntryEditingIT extends SingleNodeFixture {
    private Locator editor() {
        return page.locator("#edit-value textarea");
    }

    private void startEditing(String key) {
        lookUp("orders", key);
        within(page.locator("#entry-key")).hasText(key);
        button(page.locator("#entry"), "Edit").click();
    }

    private void save(String text) {
        editor().fill(text);
        button(page.locator("#entry"), "Save").click();
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void keepsTheTypeAndTheExpiry(int width) {
        record Edit(Object before, String shown, String typed, Object after) {}
        List<Edit> edits = List.of(
                new Edit("17", "17", "18", "18"),
                new Edit("true", "true", "", ""),
                new Edit("\n<b>a</b>\n", "\n<b>a</b>\n", " <img src=x>\n\"ж😀\"\n", " <img src=x>\n\"ж😀\"\n"),
                new Edit("a\r\nb\nc", "\"a\\r\\nb\\nc\"", "\"a\\r\\nb\\nd\"", "a\r\nb\nd"),
                new Edit(9007199254740993L, "9007199254740993", "9007199254740995", 9007199254740995L),
                new Edit(7, "7", " 8\n", 8),
                new Edit((short) 7, "7", "8", (short) 8),
                new Edit((byte) 7, "7", "8", (byte) 8),
                new Edit(1.0, "1.0", "2", 2.0),
                new Edit(Double.NaN, "NaN", "-0.0", -0.0),
                new Edit(0.1f, "0.1", "0.2", 0.2f),
                new Edit(new BigDecimal("1.10"), "1.10", "2.50", new BigDecimal("2.50")),
                new Edit(BigInteger.ONE, "1", "2", BigInteger.TWO),
                new Edit(true, "true", "false", false));
        createCache("orders", 0);
        openConsole(width);
        for (Edit edit : width == PHONE ? edits.subList(0, 3) : edits) {
            String key = "key " + edits.indexOf(edit);
            put("orders", key, edit.before);
            long expiry = entry("orders", key).expiresAtMillis();
            startEditing(key);
            within(editor()).hasValue(edit.shown);
            save(edit.typed);
            within(editor()).isHidden();

            assertThat(value("orders", key)).isEqualTo(edit.after);
            assertThat(entry("orders", key).expiresAtMillis()).isEqualTo(expiry);
            assertThat(page.locator("#entry-value").textContent()).isEqualTo(edit.after.toString());
        }
        assertNoOverflow("html");
    }

    @Test
    void doesNotOverwriteAConcurrentChange() {
        createCache("orders", 1);
        openConsole(DESKTOP);
        startEditing("k000");
        put("orders", "k000", "theirs");
        save("mine");

        within(page.locator("#message")).containsText("has changed");
        assertThat(value("orders", "k000")).isEqualTo("theirs");
        within(page.locator("#entry-value")).hasText("theirs");
        within(editor()).hasValue("mine");

        button(page.locator("#entry"), "Save").click();
        within(page.locator("#entry-value")).hasText("mine");
    }

    @Test
    void doesNotReviveAnExpiredEntry() {
        createCache("orders", 1);
        openConsole(DESKTOP);
        startEditing("k000");
        expire("orders", "k000");
        save("mine");

        within(page.locator("#message")).containsText("no longer exists");
        assertThat(entry("orders", "k000")).isNull();
    }

    @Test
    void rejectsTextThatDoesNotFitTheType() {
        createCache("orders", 0);
        put("orders", "count", 7);
        openConsole(DESKTOP);
        startEditing("count");
        save("3000000000");

        within(page.locator("#message")).containsText("not a valid java.lang.Integer");
        within(editor()).hasValue("3000000000");
        assertThat(value("orders", "count")).isEqualTo(7);
    }

    @Test
    void offersNoEditorForAValueThatItCannotWriteBack() {
        createCache("orders", 0);
        put("orders", "list", new ArrayList<>(List.of(1)));
        put("orders", "half a pair", "a\ud83d");
        openConsole(DESKTOP);
        for (String key : List.of("list", "half a pair")) {
            lookUp("orders", key);
            within(page.locator("#entry-key")).hasText(key);
            within(page.locator("#not-editable")).isVisible();
            within(button(page.locator("#entry"), "Edit")).isHidden();
        }
    }
}
