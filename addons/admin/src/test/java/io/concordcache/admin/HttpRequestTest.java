package io.concordcache.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class HttpRequestTest {
    @Test
    void aPlusIsASpaceOnlyInAQuery() {
        assertThat(HttpRequest.segments("/a+b/c%2Fd%20e")).containsExactly("a+b", "c/d e");
        assertThat(HttpRequest.parameters("a+b=c+d%2B%26")).isEqualTo(Map.of("a b", "c d+&"));
    }

    @Test
    void invalidUtf8DoesNotNameTheKeyWithAReplacementCharacter() {
        assertThat(HttpRequest.segments("/%C3%BC%F0%9F%98%80%EF%BF%BD")).containsExactly("ü\uD83D\uDE00\uFFFD");
        assertThatThrownBy(() -> HttpRequest.segments("/%FC")).hasMessageContaining("not valid UTF-8");
        assertThatThrownBy(() -> HttpRequest.parameters("key=%C3")).hasMessageContaining("not valid UTF-8");
    }

    /** The JDK's server passes each byte of the request line as one character. */
    @Test
    void unescapedUtf8NamesTheSameKeyAsEscaped() {
        assertThat(HttpRequest.segments("/\u00C3\u00BC")).containsExactly("ü");
    }
}
