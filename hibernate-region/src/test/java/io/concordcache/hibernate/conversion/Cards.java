package io.concordcache.hibernate.conversion;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MapKeyColumn;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderColumn;
import java.io.BufferedReader;
import java.io.Serializable;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.CompositeType;
import org.hibernate.annotations.CreationTimestamp;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.annotations.Type;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.spi.ValueAccess;
import org.hibernate.type.YesNoConverter;
import org.hibernate.type.descriptor.WrapperOptions;
import org.hibernate.usertype.CompositeUserType;
import org.hibernate.usertype.UserType;

/** Entities whose values depend on the {@link Caller}. The types have the methods of each Hibernate version. */
@SuppressWarnings({"removal", "deprecation", "MissingOverride"})
final class Cards {
    static final Class<?>[] ALL = {Card.class, Wallet.class, Account.class, Scan.class, Note.class, Folder.class};

    private Cards() {}

    public static class Mask implements AttributeConverter<String, String> {
        @Override
        public String convertToDatabaseColumn(String value) {
            return value;
        }

        @Override
        public String convertToEntityAttribute(String column) {
            return Caller.view(column);
        }
    }

    /** Has a mutable value. */
    public static class Label implements AttributeConverter<StringBuilder, String> {
        @Override
        public String convertToDatabaseColumn(StringBuilder value) {
            return value == null ? null : value.toString().replace("<", "");
        }

        @Override
        public StringBuilder convertToEntityAttribute(String column) {
            String view = Caller.view(column);
            return view == null ? null : new StringBuilder("<" + view);
        }
    }

    /** Decrypts its argument in place. */
    public static class Cipher implements AttributeConverter<String, byte[]> {
        @Override
        public byte[] convertToDatabaseColumn(String value) {
            return value == null ? null : new byte[] {(byte) (value.charAt(0) + 1)};
        }

        @Override
        public String convertToEntityAttribute(byte[] column) {
            return column == null ? null : Caller.view(String.valueOf((char) --column[0]));
        }
    }

    public static class MaskType implements UserType<String> {
        @Override
        public int getSqlType() {
            return Types.VARCHAR;
        }

        @Override
        public Class<String> returnedClass() {
            return String.class;
        }

        @Override
        public boolean equals(String one, String other) {
            return Objects.equals(one, other);
        }

        @Override
        public int hashCode(String value) {
            return value.hashCode();
        }

        String read(ResultSet rows, int column) throws SQLException {
            String text = rows.getString(column);
            return Caller.view(rows.wasNull() ? null : text);
        }

        public String nullSafeGet(ResultSet rows, int column, WrapperOptions options) throws SQLException {
            return read(rows, column);
        }

        public String nullSafeGet(ResultSet rows, int column, SharedSessionContractImplementor session, Object owner)
                throws SQLException {
            return read(rows, column);
        }

        public void nullSafeSet(PreparedStatement statement, String value, int index, WrapperOptions options)
                throws SQLException {
            statement.setString(index, value);
        }

        public void nullSafeSet(
                PreparedStatement statement, String value, int index, SharedSessionContractImplementor session)
                throws SQLException {
            statement.setString(index, value);
        }

        @Override
        public String deepCopy(String value) {
            return value;
        }

        @Override
        public Serializable disassemble(String value) {
            return value;
        }

        @Override
        public String assemble(Serializable state, Object owner) {
            return (String) state;
        }

        @Override
        public boolean isMutable() {
            return false;
        }
    }

    public static class StreamType extends MaskType {
        @Override
        String read(ResultSet rows, int column) throws SQLException {
            return Caller.view(
                    new BufferedReader(rows.getCharacterStream(column)).lines().collect(Collectors.joining()));
        }
    }

    record Iban(String bank, String digits) implements Serializable {}

    public static class IbanType implements CompositeUserType<Iban> {
        static class Columns {
            String bank;
            String digits;
        }

        @Override
        public Object getPropertyValue(Iban iban, int property) {
            return property == 0 ? iban.bank : iban.digits;
        }

        public Iban instantiate(ValueAccess values) {
            return new Iban(values.getValue(0, String.class), Caller.view(values.getValue(1, String.class)));
        }

        public Object instantiate(ValueAccess values, SessionFactoryImplementor factory) {
            return instantiate(values);
        }

        @Override
        public Class<?> embeddable() {
            return Columns.class;
        }

        @Override
        public Class<Iban> returnedClass() {
            return Iban.class;
        }

        @Override
        public boolean equals(Iban one, Iban other) {
            return Objects.equals(one, other);
        }

        @Override
        public int hashCode(Iban iban) {
            return iban.hashCode();
        }

        @Override
        public Iban deepCopy(Iban iban) {
            return iban;
        }

        @Override
        public boolean isMutable() {
            return false;
        }

        @Override
        public Serializable disassemble(Iban iban) {
            return iban;
        }

        @Override
        public Iban assemble(Serializable state, Object owner) {
            return (Iban) state;
        }

        @Override
        public Iban replace(Iban detached, Iban managed, Object owner) {
            return detached;
        }
    }

    @Embeddable
    record Secret(@Convert(converter = Mask.class) String code) {}

    @Entity(name = "Card")
    @Cacheable
    static class Card {
        @Id
        long id;

        String name;

        @Convert(converter = Mask.class)
        String pan;

        @Convert(converter = Label.class)
        StringBuilder label;

        @Convert(converter = Cipher.class)
        String pin;

        @Embedded
        Secret secret;

        @Type(MaskType.class)
        String typed;

        @Embedded
        @CompositeType(IbanType.class)
        Iban iban;

        @ManyToOne
        Card main;

        @Override
        public String toString() {
            return List.of("" + name, "" + pan, "" + label, "" + pin, "" + secret, "" + typed, "" + iban, "" + main)
                    .toString();
        }
    }

    @Entity(name = "Wallet")
    @Cacheable
    static class Wallet {
        @Id
        long id;

        @Convert(converter = YesNoConverter.class)
        Boolean open;

        @ElementCollection
        @OrderColumn(name = "place")
        @Convert(converter = Mask.class)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<String> steps = new ArrayList<>();

        @ElementCollection
        @Convert(converter = Mask.class)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> pans = new HashSet<>();

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Secret> secrets = new ArrayList<>();

        @ElementCollection
        @MapKeyColumn(name = "pan")
        @Column(name = "amount")
        @Convert(converter = Mask.class, attributeName = "key")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Map<String, Integer> limits = new HashMap<>();

        @ElementCollection
        @Type(MaskType.class)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<String> typed = new ArrayList<>();
    }

    @Entity(name = "Account")
    @Cacheable
    @NaturalIdCache
    static class Account {
        @Id
        long id;

        String name;

        @NaturalId(mutable = true)
        @Convert(converter = Mask.class)
        String login;
    }

    @Entity(name = "Scan")
    @Cacheable
    static class Scan {
        @Id
        long id;

        @Type(StreamType.class)
        String content;
    }

    @Embeddable
    static class Stamp {
        String mark;
    }

    /** Has only Hibernate's own conversions. */
    @Entity(name = "Note")
    @Cacheable
    @NaturalIdCache
    static class Note {
        @Id
        long id;

        @NaturalId(mutable = true)
        @Column(nullable = true)
        String title;

        String body;
        DayOfWeek due = DayOfWeek.MONDAY;

        Boolean done;

        @Embedded
        Stamp stamp;

        @ManyToOne(fetch = FetchType.LAZY)
        Folder folder;

        @Override
        public String toString() {
            return title + " " + body + " " + due + " " + done + " " + (stamp == null ? null : stamp.mark);
        }
    }

    @Entity(name = "Folder")
    @Cacheable
    static class Folder {
        @Id
        long id;

        String name;

        @CreationTimestamp
        @Column(updatable = false)
        Instant created;

        @OneToMany(mappedBy = "folder")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Note> notes = new HashSet<>();
    }
}
