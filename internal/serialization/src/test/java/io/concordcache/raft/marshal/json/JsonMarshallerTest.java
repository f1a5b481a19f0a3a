package io.concordcache.raft.marshal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

class JsonMarshallerTest {
    static final List<JsonCodec> CODECS = List.of(new Jackson2Codec(), new Jackson3Codec());

    private static final StandardMarshaller STANDARD = new StandardMarshaller(
            ClassFilter.of(FilterMode.DEFAULT, List.of()), JsonMarshallerTest.class.getClassLoader());

    static class Customer {
        private String name = "";
        private ZonedDateTime since;
        private Duration term;
        private final List<BigDecimal> payments = new ArrayList<>();
        private transient String scratch = "fresh";

        public int getPaymentCount() {
            return payments.size();
        }
    }

    static class Premium extends Customer {
        int level = 3;
    }

    record Label(String text) {}

    record Declarations(
            List<Customer> customers, List<Label> labels, Map<String, Object> any, Set<List<Customer>> groups) {}

    private static Type declared(int component) {
        return Declarations.class.getRecordComponents()[component].getGenericType();
    }

    private static JsonMarshaller json(JsonCodec codec, Type... types) {
        return new JsonMarshaller(codec, STANDARD, List.of(types));
    }

    @ParameterizedTest
    @FieldSource("CODECS")
    void eachVersionOfJacksonReadsWhatEitherWrote(JsonCodec writer) {
        Customer customer = new Customer();
        customer.name = "Zoë";
        customer.since = ZonedDateTime.parse("2026-03-01T10:00+01:00[Europe/Paris]");
        customer.term = Duration.ofDays(30);
        customer.payments.add(new BigDecimal("1.50"));
        byte[] bytes = json(writer, Customer.class).marshal(customer);
        for (JsonCodec reader : CODECS) {
            assertThat(json(reader, Customer.class).unmarshal(bytes))
                    .usingRecursiveComparison()
                    .isEqualTo(customer);
        }
        assertThat(StoredValueFormatter.of(bytes))
                .startsWith("{")
                .contains("\"name\":\"Zoë\"")
                .doesNotContain("scratch");
    }

    @ParameterizedTest
    @FieldSource("CODECS")
    void choosesTheMatchingDeclaredType(JsonCodec codec) {
        JsonMarshaller json = json(codec, List.class, declared(0), declared(1));
        assertThat(json.unmarshal(json.marshal(List.of(new Label("a"))))).isEqualTo(List.of(new Label("a")));
        assertThat((List<?>) json.unmarshal(json.marshal(List.of(new Customer()))))
                .hasOnlyElementsOfType(Customer.class);
    }

    @ParameterizedTest
    @FieldSource("CODECS")
    void rejectsValuesReadBackAsAnotherClass(JsonCodec codec) {
        JsonMarshaller json = json(codec, Object.class, Customer.class, declared(0), declared(2), declared(3));
        for (Object value : List.of(
                new Premium(), List.of(new Premium()), Map.of("a", new Customer()), Set.of(List.of(new Premium())))) {
            assertThatThrownBy(() -> json.marshal(value))
                    .isInstanceOf(MarshalException.class)
                    .hasMessageContaining("would be read as");
        }
        assertThatThrownBy(() -> json.marshal(new Label("a"))).hasMessageContaining("not declared");
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    static class Annotated {
        String status = "new";
        int attempts;

        @JsonFormat(pattern = "yyyy-MM-dd")
        Date day = new Date(0);

        @JsonIgnore
        public int getAttempts() {
            return attempts;
        }
    }

    @ParameterizedTest
    @FieldSource("CODECS")
    void rejectsLossyValuesUnlessIgnored(JsonCodec codec) {
        JsonMarshaller json = json(codec, Annotated.class);
        Annotated value = new Annotated();
        value.attempts = 3;
        assertThat(((Annotated) json.unmarshal(json.marshal(value))).attempts).isZero();
        value.day = new Date(1000);
        assertThatThrownBy(() -> json.marshal(value)).hasMessageContaining("another value (in day)");
        value.status = null;
        assertThatThrownBy(() -> json.marshal(value)).hasMessageContaining("default value (in status)");
    }

    static class Lossy {
        @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
        String password;

        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<String> roles;

        @JsonInclude(content = JsonInclude.Include.NON_NULL)
        Map<String, String> settings;

        HashSet<Lossy> friends;
        byte[] salt;

        public void setSalt(byte[] salt) {
            this.salt = salt == null ? null : Arrays.copyOf(salt, 2);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Lossy;
        }

        @Override
        public int hashCode() {
            return 1;
        }
    }

    @ParameterizedTest
    @FieldSource("CODECS")
    void aPartThatWouldBeLostIsRefused(JsonCodec codec) {
        JsonMarshaller json = json(codec, Lossy.class);
        Lossy friend = new Lossy();
        friend.password = "secret";
        Map<String, Consumer<Lossy>> losses = Map.of(
                "password", value -> value.password = "secret",
                "roles", value -> value.roles = List.of(),
                "settings", value -> value.settings = Collections.singletonMap("theme", null),
                "friends", value -> value.friends = new HashSet<>(Set.of(friend)),
                "salt", value -> value.salt = new byte[] {1, 2, 3});
        assertThat(json.unmarshal(json.marshal(new Lossy()))).isInstanceOf(Lossy.class);
        assertThat(losses).allSatisfy((field, change) -> {
            Lossy value = new Lossy();
            change.accept(value);
            assertThatThrownBy(() -> json.marshal(value)).hasMessageContaining("(in " + field + ")");
        });
    }

    @JsonIgnoreType
    static class Connection {}

    @JsonIgnoreProperties("note")
    static class Base {
        String note;
    }

    static class Team extends Base {
        Connection connection;

        @JsonIgnoreProperties(value = "team", allowSetters = true)
        List<Player> players = new ArrayList<>();
    }

    static class Player {
        Team team;
    }

    @ParameterizedTest
    @FieldSource("CODECS")
    void aPartThatAnAnnotationIgnoresMayBeLost(JsonCodec codec) {
        Team team = new Team();
        team.note = "internal";
        team.connection = new Connection();
        team.players.add(new Player());
        team.players.get(0).team = team;
        JsonMarshaller json = json(codec, Team.class);
        Team read = (Team) json.unmarshal(json.marshal(team));
        assertThat(read).hasAllNullFieldsOrPropertiesExcept("players");
        assertThat(read.players).singleElement().hasAllNullFieldsOrProperties();
    }

    interface Secretive {
        @JsonIgnore
        String getSecret();
    }

    @JsonIgnoreProperties("internal_note")
    static class Employee implements Secretive {
        String secret;

        @JsonProperty("internal_note")
        String note;

        @JsonBackReference
        Team team;

        @JsonIgnoreProperties("token")
        Map<String, String> attributes;

        @JsonIgnore
        List<String> lazy = new ArrayList<>();

        @Override
        public String getSecret() {
            return secret;
        }
    }

    @ParameterizedTest
    @FieldSource("CODECS")
    void anIgnoredPartIsNotRead(JsonCodec codec) {
        Employee employee = new Employee();
        employee.secret = "secret";
        employee.note = "note";
        employee.team = new Team();
        employee.attributes = Map.of("token", "t", "floor", "2");
        List<String> source = new ArrayList<>();
        employee.lazy = source.subList(0, 0);
        source.add("from now on each use of the sublist throws");
        JsonMarshaller json = json(codec, Employee.class);
        assertThat(((Employee) json.unmarshal(json.marshal(employee))).attributes)
                .containsOnlyKeys("floor");
    }

    static class Paged extends ArrayList<String> {
        long total;
    }

    record Box<T>(T content) {}

    record Boxes(Box<Long> typed, Box<Object> untyped) {}

    record Meeting(Calendar start) {}

    @ParameterizedTest
    @FieldSource("CODECS")
    @SuppressWarnings({"unchecked", "rawtypes"}) // one instance under two types
    void unwrittenStateIsNotSilentlyLost(JsonCodec codec) {
        Paged paged = new Paged();
        paged.total = 500;
        Box shared = new Box<>(5L);
        Meeting meeting = new Meeting(Calendar.getInstance(TimeZone.getTimeZone("Europe/London")));
        JsonMarshaller json = json(codec, Paged.class, List.class, Boxes.class, Meeting.class);
        assertThat(((Paged) json.unmarshal(json.marshal(paged))).total).isEqualTo(500);
        assertThat(List.of(new Boxes(shared, shared), meeting))
                .allSatisfy(
                        value -> assertThat(json.unmarshal(json.marshal(value))).isEqualTo(value));
    }

    /** Not serializable, so JSON is its only encoding. */
    static class Parts {
        Map<String, Integer> row;
        Map<String, Integer> byIdentity;
        HashMap<String, Integer> columns;
        HashSet<String> names;
        HashSet<Parts> children;
        Queue<Integer> queue;
        Properties properties;
        Timestamp time;
        AtomicReference<Object> reference = new AtomicReference<>(1);
        Map.Entry<String, Object> entry;
        Object number;
    }

    private static Map<String, Integer> caseInsensitiveRow() {
        Map<String, Integer> row = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        row.put("ID", 1);
        return Collections.unmodifiableMap(row);
    }

    private static Parts withNumber(Object number) {
        Parts parts = new Parts();
        parts.number = number;
        return parts;
    }

    @ParameterizedTest
    @FieldSource("CODECS")
    void aPartThatWouldBehaveDifferentlyIsRestoredOrReported(JsonCodec codec) {
        JsonMarshaller json = json(codec, Parts.class);
        Properties defaults = new Properties();
        defaults.setProperty("a", "b");
        Map<String, Consumer<Parts>> changes = Map.of(
                "row", value -> value.row = caseInsensitiveRow(),
                "byIdentity", value -> value.byIdentity = new IdentityHashMap<>(Map.of("a", 1)),
                "columns",
                        value -> value.columns =
                                new LinkedHashMap<>(new TreeMap<>(Map.of("a", 1, "b", 2)).descendingMap()),
                "names", value -> value.names = new LinkedHashSet<>(List.of("b", "a")),
                "children", value -> value.children = new HashSet<>(List.of(withNumber(1), withNumber(1L))),
                "queue", value -> value.queue = new PriorityQueue<>(List.of(1, 3, 2)),
                "properties", value -> value.properties = new Properties(defaults),
                "time", value -> value.time = Timestamp.valueOf("2026-01-01 10:00:00.123456"),
                "reference", value -> value.reference = new AtomicReference<>(5L),
                "entry", value -> value.entry = new AbstractMap.SimpleEntry<>("a", 5L));
        assertThat(changes.keySet()).allSatisfy(field -> {
            Parts value = new Parts();
            changes.get(field).accept(value);
            String difference = JsonComparison.firstDifference(value, json.unmarshal(json.marshal(value)));
            if (field.equals("children") || field.equals("byIdentity")) {
                assertThat(json.findLoss(value)).contains(difference);
            } else {
                assertThat(difference).isNull();
                assertThat(json.findLoss(value)).isNull();
            }
        });
    }

    record Report(@JsonIgnore String password, Map<String, List<Parts>> sections) {}

    @ParameterizedTest
    @FieldSource("CODECS")
    void nestedRowsAreRestoredWithoutIgnoredProperties(JsonCodec codec) {
        JsonMarshaller json = json(codec, Report.class);
        Parts parts = new Parts();
        parts.row = caseInsensitiveRow();
        byte[] bytes = json.marshal(new Report("secret", Map.of("a", List.of(new Parts(), parts))));
        assertThat(((Report) json.unmarshal(bytes))
                        .sections()
                        .get("a")
                        .get(1)
                        .row
                        .get("id"))
                .isEqualTo(1);
        assertThat(bytes).asString().doesNotContain("secret");
        assertThat(StoredValueFormatter.of(bytes)).startsWith("{\"sections\"");
    }

    @ParameterizedTest
    @FieldSource("CODECS")
    void partsThatBehaveAlikeRemainJson(JsonCodec codec) {
        Parts value = new Parts();
        value.row = new TreeMap<>(Map.of("id", 1, "ID", 2));
        value.columns = new HashMap<>(Map.of("a", 1, "b", 2));
        value.children = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            value.children.add(withNumber(List.of(i / 2)));
        }
        value.time = Timestamp.valueOf("2026-01-01 10:00:00.123");
        assertThat(StoredValueFormatter.of(json(codec, Parts.class).marshal(value)))
                .startsWith("{");
    }

    @ParameterizedTest
    @FieldSource("CODECS")
    void aValueThatJsonWouldChangeGetsTheStandardForm(JsonCodec codec) {
        JsonMarshaller json = json(codec, declared(2));
        assertThat(List.of(Map.of("a", 5L), Map.of("a", new Label("a")), Map.of("a", Set.of(1)), caseInsensitiveRow()))
                .allSatisfy(value -> assertThat(json.marshal(value)).isEqualTo(STANDARD.marshal(value)));
    }

    record Account(@JsonIgnore String password, Object id) {}

    @ParameterizedTest
    @FieldSource("CODECS")
    void anIgnoredFieldIsNeverStoredInTheStandardForm(JsonCodec codec) {
        JsonMarshaller json = json(codec, Account.class, Login.class, declared(2));
        Login login = new Login("secret");
        assertThat(List.of(new Account("secret", 5L), login, Map.of("a", login), Map.of("a", new Box<>(login))))
                .allSatisfy(
                        value -> assertThatThrownBy(() -> json.marshal(value)).hasMessageContaining("would be read"));
    }

    record Login(
            @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
            String password) {}

    /** Mimics Lombok's {@code @Value} and Kotlin's data classes. */
    static final class Immutable {
        private final String name;
        private final List<Label> labels;

        Immutable(String name, List<Label> labels) {
            this.name = name;
            this.labels = labels;
        }
    }

    @ParameterizedTest
    @FieldSource("CODECS")
    void aClassNeedsNoJacksonConstructor(JsonCodec codec) {
        JsonMarshaller json = json(codec, Immutable.class);
        Immutable read = (Immutable) json.unmarshal(json.marshal(new Immutable("a", List.of(new Label("b")))));
        assertThat(read.name).isEqualTo("a");
        assertThat(read.labels).containsExactly(new Label("b"));
    }

    @Test
    void bytesCannotChooseATypeThatIsNotDeclared() {
        byte[] bytes = json(CODECS.get(0), Label.class).marshal(new Label("a"));
        for (Marshaller reader : List.of(json(CODECS.get(0), Customer.class, Object.class), STANDARD)) {
            assertThatThrownBy(() -> reader.unmarshal(bytes))
                    .isInstanceOfSatisfying(
                            MarshalException.class,
                            e -> assertThat(e.isOfOtherVersion()).isTrue());
        }
    }

    @ParameterizedTest
    @FieldSource("CODECS")
    void truncatedBytesAreAMarshalException(JsonCodec codec) {
        JsonMarshaller json = json(codec, Label.class);
        byte[] bytes = json.marshal(new Label("a"));
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> json.unmarshal(cut)).isInstanceOf(MarshalException.class);
        }
    }

    @Test
    void simpleValuesAndOlderEntriesKeepTheStandardForm() {
        JsonMarshaller json = json(CODECS.get(1), Label.class, String.class);
        assertThat(json.marshal("text")).isEqualTo(STANDARD.marshal("text"));
        assertThat(json.unmarshal(STANDARD.marshal(new Label("a")))).isEqualTo(new Label("a"));
    }

    @Test
    void theStoredFormIsATagTheTypeAndTheText() {
        String name = Label.class.getName();
        assertThat(new String(json(CODECS.get(1), Label.class).marshal(new Label("a")), StandardCharsets.ISO_8859_1))
                .isEqualTo("9" + (char) (name.length() + 1) + '\1' + name + "{\"text\":\"a\"}");
    }
}
