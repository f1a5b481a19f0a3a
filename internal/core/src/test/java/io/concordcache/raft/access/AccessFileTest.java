package io.concordcache.raft.access;

import static io.concordcache.raft.access.GrantsTest.certified;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.value.Role;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.store.StartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An access line means what it says, or a message names its number. */
class AccessFileTest {
    private static final String HASH = "5e884898da28047151d0e56f8dc6292773603d0d6aabbdd62a11ef721d1542d8";
    private static final CallerIdentity SHOP = certified("shop");

    private final LogLines log = new LogLines(AccessFileWatcher.class.getPackageName());

    @TempDir
    private Path directory;

    @AfterEach
    void closeLog() {
        log.close();
    }

    private Grants read(String text) {
        return read(text, "UTF-8");
    }

    private Grants read(String text, String encoding) {
        Path file = directory.resolve("access");
        try {
            Files.write(file, text.getBytes(Charset.forName(encoding)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return AccessFile.read(file);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "certificate shop read,write orders-*  # the shop, and * nobody else",
                "certificate shop read,write orders-*\t#",
                "certificate shop read, write orders-*",
                "Certificate shop READ,Write orders-*",
                "certificate shop read,write \"orders-*\"",
                "certificate shop read,write 'orders-*' #the shop's",
                "certificate CN=shop read,write orders-*",
                "\u00A0certificate\u00A0shop \u00A0read,write\u00A0orders-*\u00A0"
            })
    void readsCommonSpellings(String line) {
        assertThat(read(line).of(SHOP)).containsExactly(new Grants.Grant(Set.of(Role.READ, Role.WRITE), "orders-*"));
        assertThat(log.all()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a.B.find(java.lang.String,int) | a.B.find(java.lang.String,int)",
                "com.acme.Order##NaturalId | com.acme.Order##NaturalId",
                "\"orders, old # 1\" # a comment | orders, old # 1"
            })
    void keepsPunctuationInCacheNames(String written, String pattern) {
        assertThat(read("certificate shop read " + written).of(SHOP))
                .containsExactly(new Grants.Grant(Set.of(Role.READ), pattern));
        assertThat(log.all()).isEmpty();
    }

    /** Each is a legal cache name; any other interpretation could grant more. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "orders,carts",
                "tenant,*",
                "orders carts",
                "orders;carts",
                "\"orders\", \"carts\"",
                "write *",
                ", write *",
                "orders #1",
                "orders\u200B",
                "# nothing yet",
                "\"*",
                "“*”"
            })
    void takesAnAmbiguousPatternLiterallyAndWarns(String pattern) {
        assertThat(read("\ncertificate shop read " + pattern).of(SHOP))
                .containsExactly(new Grants.Grant(Set.of(Role.READ), pattern));
        assertThat(log.all()).singleElement().asString().contains("access:2 ", "one cache");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CN=shop,O=Acme", "/CN=shop", "shop,office", "\"shop\"", "DNS:shop", "*"})
    void warnsOfACertificateNameThatIsUnlikelyToMatch(String name) {
        Grants grants = read("certificate " + name + " read *");
        assertThat(grants.of(certified("shop", "shop"))).isEmpty();
        assertThat(grants.of(certified("shop\\,O\\=Acme"))).isEmpty();
        assertThat(log.all()).singleElement().asString().contains("access:1 ", "common name");
    }

    @Test
    void aCommonNameDoesNotMatchAHostName() {
        assertThat(read("certificate CN=shop read *").of(certified("other", "shop")))
                .isEmpty();
    }

    @Test
    void aCertificateNameMayContainANoBreakSpace() {
        assertThat(read("certificate my\u00A0shop read *").of(certified("my\u00A0shop")))
                .hasSize(1);
    }

    @Test
    void aHashMayHaveAComment() {
        assertThat(read("sha256 job " + HASH + " #rotated in May").tokens()).containsOnlyKeys("job");
    }

    @Test
    void onlyCommentsMayBeInAnotherEncoding() {
        assertThat(read("# Größe\r\ncertificate shop read * # für alle\r\n", "windows-1252")
                        .roles(SHOP, "orders"))
                .containsExactly(Role.READ);
        for (String line : List.of("certificate shop read größe", "certificate ö read *", "sha256 ö " + HASH)) {
            assertThatThrownBy(() -> read("# Größe\n" + line, "windows-1252"))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("access:2 is not UTF-8");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"token job read *", "certificate shop read, write", "certificate shop read, orders *"})
    void aRefusalNamesTheLine(String line) {
        assertThatThrownBy(() -> read("\n" + line))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("access:2 ");
    }
}
