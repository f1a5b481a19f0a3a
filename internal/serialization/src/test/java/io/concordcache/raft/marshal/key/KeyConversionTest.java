package io.concordcache.raft.marshal.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.inspect.KeyConversion;
import io.concordcache.raft.marshal.inspect.KeyConversion.Kind;
import java.awt.Point;
import java.awt.Rectangle;
import java.awt.geom.Point2D;
import java.awt.geom.Rectangle2D;
import java.io.File;
import java.io.Serializable;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import javax.crypto.spec.SecretKeySpec;
import javax.management.ObjectName;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
import javax.xml.datatype.DatatypeFactory;
import javax.xml.namespace.QName;
import org.junit.jupiter.api.Test;

/** Recognizes the keys whose {@code equals} converts a field, and no others. Each case has its own class, since findings are kept by class. */
class KeyConversionTest {
    private static final KeyMarshaller KEYS = new KeyMarshaller(
                    new StandardMarshaller(
                            ClassFilter.of(FilterMode.OFF, List.of()), KeyConversionTest.class.getClassLoader()),
                    Object.class)
            .forApplicationKeys();

    /** Compares what a subclass derives from its fields. */
    abstract static class Key<T> implements Serializable {
        final T value;

        Key(T value) {
            this.value = value;
        }

        Object compared() {
            return value;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Key<?> that
                    && getClass() == that.getClass()
                    && Objects.deepEquals(compared(), that.compared());
        }

        @Override
        public int hashCode() {
            return Arrays.deepHashCode(new Object[] {compared()});
        }
    }

    static final class Email extends Key<String> {
        Email(String address) {
            super(address);
        }

        @Override
        Object compared() {
            return lower(value);
        }
    }

    record Holder(Object part) implements Serializable {}

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    private static Kind kindOf(Object key) {
        KeyConversion conversion = KeyMarshaller.findConversion(key);
        return conversion == null ? null : conversion.kind();
    }

    @Test
    void eachKindIsRecognized() {
        assertThat(kindOf(new Email("ann"))).isEqualTo(Kind.LETTER_CASE);
        assertThat(kindOf(new Key<>("ann@shop.example") {
                    @Override
                    Object compared() {
                        return value.substring(0, value.indexOf('@')) + lower(value.substring(value.indexOf('@')));
                    }
                }))
                .isEqualTo(Kind.LETTER_CASE);
        assertThat(kindOf(new Key<>("") {
                    @Override
                    Object compared() {
                        return value.strip();
                    }
                }))
                .isEqualTo(Kind.WHITE_SPACE);
        assertThat(kindOf(new Key<>("12") {
                    @Override
                    Object compared() {
                        return value.replaceAll(" +", " ");
                    }
                }))
                .isEqualTo(Kind.WHITE_SPACE);
        assertThat(kindOf(new Key<>(BigDecimal.ZERO) {
                    @Override
                    Object compared() {
                        return value.stripTrailingZeros();
                    }
                }))
                .isEqualTo(Kind.SCALE);
        assertThat(kindOf(new Key<Number>(3L) {
                    @Override
                    Object compared() {
                        return value.longValue();
                    }
                }))
                .isEqualTo(Kind.NUMBER_TYPE);
        assertThat(kindOf(new Key<>(OffsetDateTime.parse("2026-01-01T00:00Z")) {
                    @Override
                    Object compared() {
                        return value.toInstant();
                    }
                }))
                .isEqualTo(Kind.TIME_ZONE);
    }

    @Test
    void aPartIsFoundInAnyComposite() {
        Email email = new Email("ann");
        Object deep = email;
        for (int i = 0; i < 20; i++) {
            deep = new Holder(deep);
        }
        assertThat(List.of(
                        new Holder(email),
                        new Key<>(email) {},
                        new Object[] {1, email},
                        List.of(1, email),
                        new LinkedList<>(List.of(1, email)),
                        Set.of(email),
                        Map.of(email, 1),
                        Map.of(1, email),
                        Map.entry(1, email),
                        Optional.of(email),
                        deep))
                .allSatisfy(key -> assertThat(KeyMarshaller.findConversion(key))
                        .isEqualTo(new KeyConversion(Kind.LETTER_CASE, Email.class, "value")));
        assertThat(kindOf(new Holder("ann"))).isNull();
    }

    record Name(String text) implements Serializable {}

    @Test
    void anOwnerMayConvertTheElementsOrFieldsOfAPart() {
        class Tags extends Key<List<String>> {
            Tags(String... tags) {
                super(List.of(tags));
            }

            @Override
            Object compared() {
                return value.stream().map(KeyConversionTest::lower).toList();
            }
        }
        assertThat(kindOf(new Tags())).isNull();
        assertThat(kindOf(new Tags("a"))).isEqualTo(Kind.LETTER_CASE);
        assertThat(kindOf(new Key<>(new Name("ann")) {
                    @Override
                    Object compared() {
                        return lower(value.text);
                    }
                }))
                .isEqualTo(Kind.LETTER_CASE);
    }

    private static Object nested(int levels, Object part) {
        return levels == 0 ? part : nested(levels - 1, levels % 2 == 0 ? List.of(part) : new Holder(part));
    }

    private static String innermost(Object part) {
        return switch (part) {
            case Holder holder -> innermost(holder.part);
            case List<?> list -> innermost(list.getFirst());
            default -> (String) part;
        };
    }

    record Deep(Object part) implements Serializable {
        @Override
        public boolean equals(Object other) {
            return other instanceof Deep that && innermost(part).equalsIgnoreCase(innermost(that.part));
        }

        @Override
        public int hashCode() {
            return 0;
        }
    }

    @Test
    void anOwnerMayReachThroughManyParts() {
        assertThat(kindOf(new Deep(nested(12, "ann")))).isEqualTo(Kind.LETTER_CASE);
        assertThat(kindOf(new Key<>(nested(12, "ann")) {
                    @Override
                    Object compared() {
                        return lower(innermost(value));
                    }
                }))
                .isEqualTo(Kind.LETTER_CASE);
    }

    static class Words extends ArrayList<String> {}

    static final class CaselessWords extends Words {
        @Override
        public boolean equals(Object other) {
            return other instanceof CaselessWords && toString().equalsIgnoreCase(other.toString());
        }

        @Override
        public int hashCode() {
            return size();
        }
    }

    static final class TrimmedValues extends HashMap<Integer, String> {
        @Override
        public boolean equals(Object other) {
            return other instanceof TrimmedValues that
                    && get(1).strip().equals(that.get(1).strip());
        }

        @Override
        public int hashCode() {
            return size();
        }
    }

    @Test
    void anApplicationsCollectionMayConvertItsElements() {
        Words plain = new Words();
        Words caseless = new CaselessWords();
        for (String word : List.of("12", "ann")) {
            List.of(plain, caseless).forEach(words -> words.add(word));
            assertThat(kindOf(plain)).isNull();
            assertThat(kindOf(new Holder(caseless))).isEqualTo(Kind.LETTER_CASE);
        }
        TrimmedValues map = new TrimmedValues();
        map.put(1, "ann");
        assertThat(kindOf(map)).isEqualTo(Kind.WHITE_SPACE);
    }

    record Upload(String name, Path folder, InetAddress host, BitSet flags) {
        Upload {
            Stream.of(folder, host).forEach(Objects::requireNonNull);
            flags.flip(0);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Upload that && name.equalsIgnoreCase(that.name);
        }

        @Override
        public int hashCode() {
            return 0;
        }
    }

    @Test
    void aRecordMayRequireOtherObjectsOfTheJdk() {
        Upload upload = new Upload("Ann", Path.of("a"), InetAddress.getLoopbackAddress(), new BitSet());
        assertThat(kindOf(upload)).isEqualTo(Kind.LETTER_CASE);
        assertThat(upload.flags.get(0)).isTrue();
    }

    record Latitude(double degrees) implements Serializable {
        @Override
        public boolean equals(Object other) {
            return other instanceof Latitude that && Math.round(degrees * 100) == Math.round(that.degrees * 100);
        }

        @Override
        public int hashCode() {
            return 0;
        }
    }

    record Exact(double degrees, float height, Instant time, Date date) implements Serializable {}

    @Test
    void roundingIsAConversion() {
        Key<Instant> day = new Key<>(Instant.EPOCH) {
            @Override
            Object compared() {
                return value.truncatedTo(ChronoUnit.DAYS);
            }
        };
        assertThat(List.of(new Latitude(52.5), day))
                .allSatisfy(key -> assertThat(kindOf(key)).isEqualTo(Kind.PRECISION));
        assertThat(kindOf(new Exact(52.5, 0, Instant.EPOCH, new Date(0)))).isNull();
    }

    /** Its {@code equals} is final like a generated one, and fails for null. */
    record Code(String text, DayOfWeek day) implements Serializable {
        Code {
            if (text != null && !text.matches("|\\d{2}|[a-zA-Z]{2}")) {
                throw new IllegalArgumentException(text);
            }
        }

        @Override
        public final boolean equals(Object other) {
            return other instanceof Code that
                    && day == that.day
                    && (day == DayOfWeek.SUNDAY ? text.equalsIgnoreCase(that.text) : text.equals(that.text));
        }

        @Override
        public int hashCode() {
            return lower(text).hashCode();
        }
    }

    @Test
    void earlierKeysThatShowNothingDoNotHideAConversion() {
        for (String text : Arrays.asList(null, "", "12", "ab")) {
            assertThat(kindOf(new Code(text, DayOfWeek.MONDAY))).isNull();
        }
        assertThat(kindOf(new Code("ab", DayOfWeek.SUNDAY))).isEqualTo(Kind.LETTER_CASE);
    }

    static final class Eager extends Key<String> {
        final String normal;

        Eager(String text) {
            super(text);
            normal = lower(text);
        }

        @Override
        Object compared() {
            return normal;
        }
    }

    static class Lazy extends Key<String> {
        String normal;

        Lazy(String text) {
            super(text);
        }

        @Override
        Object compared() {
            normal = normal == null ? lower(value) : normal;
            return normal;
        }
    }

    static final class Filled extends Lazy {
        Filled(String text) {
            super(text);
        }
    }

    static final class Transient extends Key<String> {
        final transient String normal;

        private Transient(String text) {
            super(text);
            normal = lower(text);
        }

        @Override
        Object compared() {
            return normal;
        }
    }

    @Test
    void aNormalFormInAnotherFieldIsRecognizedWithoutChangingTheKey() {
        assertThat(kindOf(new Eager("ann"))).isEqualTo(Kind.NOTATION);
        assertThat(kindOf(new Transient("Ann"))).isEqualTo(Kind.NOTATION);
        Lazy filled = new Filled("ann");
        assertThat(filled.compared()).isEqualTo("ann");
        assertThat(kindOf(filled)).isEqualTo(Kind.NOTATION);

        Lazy empty = new Lazy("Ann");
        assertThat(kindOf(new Key<>(empty) {
                    @Override
                    Object compared() {
                        return value.compared();
                    }
                }))
                .isEqualTo(Kind.LETTER_CASE);
        assertThat(empty.normal).isNull();
    }

    static final class Built extends Key<String> {
        final String label;

        private Built(String code, String label) {
            super(code);
            this.label = label;
        }
    }

    static final class Role extends Key<String> {
        String label = "Admin";

        Role() {
            super("ADMIN");
        }
    }

    record Labeled(String code, String label) implements Serializable {
        @Override
        public boolean equals(Object other) {
            return other instanceof Labeled that && code.equals(that.code);
        }

        @Override
        public int hashCode() {
            return code.hashCode();
        }
    }

    static final class WithSearchText extends Key<String> {
        final String searchText;

        WithSearchText(String text) {
            super(text);
            searchText = lower(text);
        }
    }

    static final class User extends Key<String> {
        final String displayName;

        User(String login, String displayName) {
            super(login);
            this.displayName = displayName;
        }
    }

    @Test
    void aFieldThatOnlyResemblesTheComparedOneIsNoConversion() {
        assertThat(List.of(
                        new Role(),
                        new Built("ADMIN", "Admin"),
                        new Labeled("ADMIN", "Admin"),
                        new WithSearchText("ann"),
                        new User("ann", "Ann")))
                .allSatisfy(key -> assertThat(kindOf(key)).isNull());
    }

    static final class Child extends Key<String> {
        final List<Object> siblings;

        Child(List<Object> siblings, String name) {
            super(name);
            this.siblings = siblings;
            siblings.add(name);
        }

        @Override
        Object compared() {
            return lower(value);
        }
    }

    record ChildRecord(Entity parent, List<String> names, String name) implements Serializable {
        ChildRecord {
            parent.others.add(name);
            names.add(name);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof ChildRecord that && name.equalsIgnoreCase(that.name);
        }

        @Override
        public int hashCode() {
            return lower(name).hashCode();
        }
    }

    static final class Account extends Key<String> {
        final List<String> history = new ArrayList<>();
        String nick = "Ann";

        Account() {
            super("ann");
        }

        void setNick(String text) {
            history.add(text);
            nick = text;
        }
    }

    static final class Unit extends Key<String> {
        static final List<String> NAMES = new ArrayList<>();

        Unit(String name) {
            super(name);
            NAMES.add(name);
        }

        @Override
        Object compared() {
            return lower(value);
        }
    }

    static final class Constant extends Key<String> {
        private Constant(String name) {
            super(name);
            Unit.NAMES.add(name);
        }

        @Override
        Object compared() {
            return lower(value);
        }
    }

    @Test
    void probingChangesNoObjectOfTheApplication() {
        Child child = new Child(new ArrayList<>(), "a");
        ChildRecord record = new ChildRecord(new Entity(), new ArrayList<>(), "a");
        Account account = new Account();
        assertThat(List.of(child, record, new Unit("Mb"), new Constant("Pi")))
                .allSatisfy(key -> assertThat(kindOf(key)).isEqualTo(Kind.LETTER_CASE));
        assertThat(kindOf(account)).isNull();
        assertThat(List.of(child.siblings, record.names, record.parent.others, account.history, Unit.NAMES))
                .extracting(List::size)
                .containsExactly(1, 1, 2, 0, 2);
    }

    static class Money implements Serializable {
        private BigDecimal amount;

        Money() {}

        Money(BigDecimal amount) {
            this.amount = amount.setScale(2, RoundingMode.HALF_UP);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Money that && amount.compareTo(that.amount) == 0;
        }

        @Override
        public int hashCode() {
            return amount.intValue();
        }

        static final class Mutable extends Money {
            Mutable(BigDecimal amount) {
                super(amount);
            }

            void setAmount(BigDecimal amount) {
                super.amount = amount;
            }
        }
    }

    @Test
    void aPrivateFieldWithoutASetterCountsAsFinal() {
        assertThat(kindOf(new Money(BigDecimal.ONE))).isNull();
        Money.Mutable mutable = new Money.Mutable(BigDecimal.ONE);
        mutable.setAmount(BigDecimal.TEN);
        assertThat(kindOf(mutable)).isEqualTo(Kind.SCALE);
    }

    record Five<T>(T a, T b, T c, T d, T e) implements Serializable {
        static <T> Five<T> of(T part) {
            return new Five<>(part, part, part, part, part);
        }
    }

    @Test
    void aKeyWithManyPartsIsProbedWithFewVariants() {
        class Wide extends Key<Object> {
            static int calls;

            Wide() {
                super(Five.of(Five.of(Five.of("a"))));
            }

            @Override
            Object compared() {
                calls++;
                return value;
            }
        }
        assertThat(kindOf(new Wide())).isNull();
        assertThat(Wide.calls).isBetween(1, 200);
    }

    record Form(
            Five<Five<String>> pages,
            String a,
            String b,
            String c,
            String d,
            String e,
            String f,
            String g,
            String h,
            String i,
            String j,
            String k,
            String l,
            String last)
            implements Serializable {}

    @Test
    void anOwnerMayConvertTheLastOfManyFields() {
        Form form = new Form(Five.of(Five.of("p")), "a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l", "Ann");
        assertThat(kindOf(new Key<>(form) {
                    @Override
                    Object compared() {
                        return lower(value.last);
                    }
                }))
                .isEqualTo(Kind.LETTER_CASE);
    }

    record Search(String text, SortedSet<String> tags, SortedMap<String, Integer> weights, Deque<String> path)
            implements Serializable {
        Search {
            Stream.of(tags, weights, path).forEach(Objects::requireNonNull);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Search that && text.equalsIgnoreCase(that.text) && tags.equals(that.tags);
        }

        @Override
        public int hashCode() {
            return tags.hashCode();
        }
    }

    @Test
    void aRecordMayRequireSortedComponentsAndQueues() {
        Search search =
                new Search("Ann", new TreeSet<>(Set.of("a")), new TreeMap<>(Map.of("a", 1)), new LinkedList<>());
        assertThat(kindOf(search)).isEqualTo(Kind.LETTER_CASE);
    }

    record NormalRecord(String text) implements Serializable {
        NormalRecord {
            text = lower(text);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof NormalRecord that && text.equalsIgnoreCase(that.text);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }
    }

    static class NormalBean extends Key<String> {
        NormalBean(String text) {
            super(lower(text));
        }

        @Override
        Object compared() {
            return lower(value);
        }
    }

    static final class AlsoTrims extends NormalBean {
        AlsoTrims(String text) {
            super(text);
        }

        @Override
        Object compared() {
            return lower(value).strip();
        }
    }

    @Test
    void aConstructorThatNormalizesLeavesOneForm() {
        assertThat(List.of(
                        new NormalRecord("Ann"),
                        new NormalBean("Ann"),
                        new Holder(new NormalRecord("Ann")),
                        new Holder(new NormalBean("Ann"))))
                .allSatisfy(key -> assertThat(kindOf(key)).isNull());
        assertThat(kindOf(new AlsoTrims("Ann"))).isEqualTo(Kind.WHITE_SPACE);
    }

    /** Only the id counts. */
    static final class Entity extends Key<Long> {
        String label = "Ann";
        Email email = new Email("ann");
        final List<Object> others = new ArrayList<>(List.of(this));

        Entity() {
            super(7L);
        }
    }

    static final class Node implements Serializable {
        final List<Node> neighbors = new ArrayList<>();
    }

    @Test
    void ordinaryKeysAreNotMistaken() throws Exception {
        Node hub = new Node();
        for (int i = 0; i < 1000; i++) {
            Node node = new Node();
            node.neighbors.add(hub);
            hub.neighbors.add(node);
        }
        List<Object> values = Arrays.asList(
                "Ann",
                "",
                "7",
                'a',
                7,
                7L,
                0.0,
                true,
                new BigDecimal("1.0"),
                new UUID(1, 2),
                OffsetDateTime.parse("2026-01-01T00:00Z"),
                URI.create("HTTP://Shop.example/"),
                InetAddress.getLoopbackAddress(),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 80),
                Locale.GERMANY,
                new String[] {"a"},
                List.of("a"),
                Map.of("a", 1),
                new TreeSet<>(Set.of("a")),
                sorted(Comparator.reverseOrder(), "a"),
                new Name("Ann"),
                new Entity(),
                hub);
        class Plain extends Key<Object> {
            Plain(Object value) {
                super(value);
            }
        }
        for (Object value : values) {
            assertThat(List.of(value, new Holder(value), new Plain(value)))
                    .allSatisfy(key -> assertThat(kindOf(key)).isNull());
        }
        assertThat(kindOf(new File("a")) == null).isEqualTo(File.separatorChar == '/');
    }

    @Test
    void anOrdinaryClassIsProbedOnlyAFewTimes() {
        class Counting extends Key<String> {
            static int calls;

            Counting(String text) {
                super(text);
            }

            @Override
            Object compared() {
                calls++;
                return value;
            }
        }
        List.of("1", "a").forEach(text -> KeyMarshaller.findConversion(new Counting(text)));
        int calls = Counting.calls;
        List.of("2", "b", "C d").forEach(text -> KeyMarshaller.findConversion(new Counting(text)));
        assertThat(Counting.calls).isPositive().isEqualTo(calls);
    }

    private static Set<String> sorted(Comparator<String> order, String element) {
        Set<String> set = new TreeSet<>(order);
        set.add(element);
        return set;
    }

    private static Map<String, Integer> mapIgnoringCase(String key) {
        Map<String, Integer> map = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        map.put(key, 1);
        return map;
    }

    @Test
    void jdkClassesWithSeveralStoredFormsAreRecognized() throws Exception {
        DatatypeFactory xml = DatatypeFactory.newDefaultInstance();
        byte[] loopback = InetAddress.getByName("::1").getAddress();
        List<List<Object>> pairs = List.of(
                List.of(new X500Principal("CN=Ann"), new X500Principal("cn=ann")),
                List.of(new LdapName("CN=Ann"), new LdapName("cn=ann")),
                List.of(new Rdn("CN=Ann"), new Rdn("cn=ann")),
                List.of(new ObjectName("a:b=1,c=2"), new ObjectName("a:c=2,b=1")),
                List.of(new QName("urn:a", "b", "x"), new QName("urn:a", "b")),
                List.of(xml.newDuration("PT60M"), xml.newDuration("PT1H")),
                List.of(
                        xml.newXMLGregorianCalendar("2026-01-01T01:00:00+01:00"),
                        xml.newXMLGregorianCalendar("2026-01-01T00:00:00Z")),
                List.of(new SecretKeySpec(new byte[16], "AES"), new SecretKeySpec(new byte[16], "aes")),
                List.of(
                        URI.create("file:/a").toURL(),
                        URI.create("file://Ann@/a").toURL()),
                List.of(URI.create("x://Shop/\u00e4"), URI.create("x://shop/\u00e4")),
                List.of(InetSocketAddress.createUnresolved("Shop", 1), InetSocketAddress.createUnresolved("shop", 1)),
                List.of(Inet6Address.getByAddress(null, loopback, 1), Inet6Address.getByAddress(null, loopback, 2)),
                List.of(new Point(1, 2), new Point2D.Double(1, 2)),
                List.of(new Rectangle(1, 2), new Rectangle2D.Double(0, 0, 1, 2)),
                List.of(sorted(String.CASE_INSENSITIVE_ORDER, "A"), sorted(String.CASE_INSENSITIVE_ORDER, "a")),
                List.of(mapIgnoringCase("A"), Collections.unmodifiableSortedMap((TreeMap<String, ?>)
                        mapIgnoringCase("a"))),
                List.of(new TreeSet<>(Set.of(BigDecimal.ONE)), new TreeSet<>(Set.of(new BigDecimal("1.0")))));
        assertThat(pairs).allSatisfy(pair -> {
            assertThat(pair.get(0).equals(pair.get(1))).as("equal").isTrue();
            assertThat(KEYS.marshal(pair.get(0))).isNotEqualTo(KEYS.marshal(pair.get(1)));
            assertThat(pair)
                    .allSatisfy(key -> assertThat(kindOf(new Holder(key))).isNotNull());
        });
    }

    static final class Login extends Key<String> {
        Login(String name) {
            super(name);
        }

        @Override
        Object compared() {
            return lower(value);
        }
    }

    @Test
    void aConvertingKeyKeepsItsStoredForm() {
        KeyMarshaller basic = new KeyMarshaller(
                new StandardMarshaller(
                        ClassFilter.of(FilterMode.OFF, List.of()), getClass().getClassLoader()),
                Object.class);
        for (String name : List.of("7", "Ann", "ann")) {
            assertThat(KEYS.marshal(new Login(name))).isEqualTo(basic.marshal(new Login(name)));
        }
    }

    @Test
    void aKeyThatComparesOnlyAStoredNormalFormHasOneForm() {
        assertThat(KEYS.marshal(new Eager("Ann"))).isEqualTo(KEYS.marshal(new Eager("ANN")));
        assertThat(KeyMarshaller.findStoredConversion(new Eager("Ann"))).isNull();
        assertThat(KeyMarshaller.findStoredConversion(new Login("Ann"))).isNotNull();
    }
}
