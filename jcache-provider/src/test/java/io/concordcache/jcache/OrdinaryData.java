package io.concordcache.jcache;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Preconditions;
import com.google.common.collect.ImmutableList;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import java.io.Serializable;
import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.net.URI;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Currency;
import java.util.List;
import org.apache.commons.lang3.StringUtils;
import org.apache.commons.lang3.Validate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.util.Assert;

/** Typical application values, which no node may reject. */
final class OrdinaryData {
    private OrdinaryData() {}

    record Money(BigDecimal amount, Currency currency) {
        private static final Currency EURO = Currency.getInstance("EUR");

        Money {
            currency = currency == null ? EURO : currency;
            amount = amount.setScale(2, RoundingMode.HALF_EVEN);
        }
    }

    record Checked(String name, int count) {
        Checked {
            Preconditions.checkArgument(count > 0, "count %s", count);
            Assert.hasText(name, "name");
            Validate.isTrue(StringUtils.isNotBlank(name), "blank: %s", name);
        }
    }

    record Link(String target) {
        Link {
            target = URI.create(target).normalize().toString();
        }
    }

    record Logged(String name) {
        private static final Logger LOG =
                LoggerFactory.getLogger(MethodHandles.lookup().lookupClass());

        Logged {
            LOG.debug("created {}", name);
        }
    }

    static final class Resource implements Serializable {
        private final URI uri = URI.create("urn:example:1");
        private final Timestamp changed = new Timestamp(5);

        @Override
        public boolean equals(Object other) {
            return other instanceof Resource that && uri.equals(that.uri) && changed.equals(that.changed);
        }

        @Override
        public int hashCode() {
            return uri.hashCode() + Long.hashCode(changed.getTime());
        }
    }

    static final class Json {
        private static final ObjectMapper MAPPER = new ObjectMapper();

        static String of(Object value) {
            try {
                return MAPPER.writeValueAsString(value);
            } catch (JsonProcessingException e) {
                return e.getMessage();
            }
        }
    }

    record Printed(String name) {
        private static final ObjectMapper MAPPER = new ObjectMapper();

        @Override
        public String toString() {
            return MAPPER.valueToTree(this) + Json.of(this);
        }
    }

    static List<Object> values() {
        UserDetails user = User.withUsername("ann").password("").roles("USER").build();
        return List.of(
                new Money(BigDecimal.ONE, null),
                new Checked("tea", 1),
                new Link("https://example.com/a/../b"),
                new Logged("tea"),
                new Resource(),
                new Printed("tea"),
                ImmutableList.of(new Printed("tea")),
                Struct.newBuilder()
                        .putFields("a", Value.newBuilder().setNumberValue(1).build())
                        .build(),
                Jwt.withTokenValue("token")
                        .header("alg", "none")
                        .subject("ann")
                        .audience(List.of("shop"))
                        .issuedAt(Instant.EPOCH)
                        .build(),
                new SecurityContextImpl(
                        UsernamePasswordAuthenticationToken.authenticated(user, null, user.getAuthorities())),
                new kotlin.Triple<>(1, kotlin.collections.CollectionsKt.emptyList(), new kotlin.Pair<>("a", 1)));
    }
}
