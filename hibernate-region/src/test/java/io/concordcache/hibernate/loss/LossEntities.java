package io.concordcache.hibernate.loss;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OrderColumn;
import java.io.Serializable;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CompositeType;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.annotations.ParamDef;
import org.hibernate.annotations.Type;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.internal.util.SerializationHelper;
import org.hibernate.metamodel.spi.ValueAccess;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.descriptor.WrapperOptions;
import org.hibernate.usertype.CompositeUserType;
import org.hibernate.usertype.UserType;

/** Entities that hold a {@link Payload} in each kind of attribute and key. */
final class LossEntities {
    static final Class<?>[] ALL = {
        InJson.class,
        InJsonList.class,
        InEmbeddable.class,
        InElement.class,
        InUserType.class,
        InCompositeUserType.class,
        InConverter.class,
        InBytes.class,
        ByUserType.class,
        Referrer.class,
        ByEmail.class,
        ByEmbeddedId.class,
        ByIdClass.class
    };

    private LossEntities() {}

    @MappedSuperclass
    abstract static class Holder {
        @Id
        Long id;

        String name;

        abstract Payload get();

        abstract void set(Payload value);
    }

    @Entity(name = "InJson")
    @Cache(usage = READ_WRITE)
    static class InJson extends Holder {
        @JdbcTypeCode(SqlTypes.JSON)
        Parcel parcel;

        @Override
        Payload get() {
            return parcel.content;
        }

        @Override
        void set(Payload value) {
            parcel = new Parcel();
            parcel.content = value;
        }
    }

    /** Its own fields are harmless. */
    public static class Parcel implements Serializable {
        public Payload content;
    }

    @Entity(name = "InJsonList")
    @Cache(usage = READ_WRITE)
    static class InJsonList extends Holder {
        @JdbcTypeCode(SqlTypes.JSON)
        List<Payload> parcel;

        @Override
        Payload get() {
            return parcel.get(0);
        }

        @Override
        void set(Payload value) {
            parcel = new ArrayList<>(List.of(value));
        }
    }

    @Embeddable
    static class Box {
        @Type(TextType.class)
        Payload content;
    }

    @Entity(name = "InEmbeddable")
    @Cache(usage = READ_WRITE)
    static class InEmbeddable extends Holder {
        Box parcel = new Box();

        @Override
        Payload get() {
            return parcel.content;
        }

        @Override
        void set(Payload value) {
            parcel.content = value;
        }
    }

    @Entity(name = "InElement")
    @Cache(usage = READ_WRITE)
    static class InElement extends Holder {
        @ElementCollection
        @OrderColumn
        @Type(CopyingType.class)
        @Cache(usage = READ_WRITE)
        List<Payload> parcel = new ArrayList<>();

        @Override
        Payload get() {
            return parcel.get(0);
        }

        @Override
        void set(Payload value) {
            parcel.add(value);
        }
    }

    @Entity(name = "InUserType")
    @Cache(usage = READ_WRITE)
    @FilterDef(name = "parcel", parameters = @ParamDef(name = "parcel", type = CopyingType.class))
    @Filter(name = "parcel", condition = "parcel = :parcel")
    static class InUserType extends Holder {
        @Type(SharingType.class)
        Payload parcel;

        @Override
        Payload get() {
            return parcel;
        }

        @Override
        void set(Payload value) {
            parcel = value;
        }
    }

    @Entity(name = "InCompositeUserType")
    @Cache(usage = READ_WRITE)
    static class InCompositeUserType extends Holder {
        @Embedded
        @CompositeType(ColumnsType.class)
        Parcel parcel = new Parcel();

        @Override
        Payload get() {
            return parcel.content;
        }

        @Override
        void set(Payload value) {
            parcel.content = value;
        }
    }

    @Entity(name = "InConverter")
    @Cache(usage = READ_WRITE)
    static class InConverter extends Holder {
        @Convert(converter = ImmutableConverter.class)
        Payload parcel;

        @Override
        Payload get() {
            return parcel;
        }

        @Override
        void set(Payload value) {
            parcel = value;
        }
    }

    /** The column has the Java serialization, so the database loses what a cache loses. */
    @Entity(name = "InBytes")
    @Cache(usage = READ_WRITE)
    static class InBytes extends Holder {
        @Column(length = 2000)
        Payload.Transient parcel;

        @Override
        Payload get() {
            return parcel;
        }

        @Override
        void set(Payload value) {
            parcel = (Payload.Transient) value;
        }
    }

    @Entity(name = "ByUserType")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class ByUserType {
        @Id
        @Type(CopyingType.class)
        Payload id;

        @NaturalId
        @Type(CopyingType.class)
        Payload code;

        @Type(CopyingType.class)
        Payload parcel;

        String name;

        Payload id() {
            return id;
        }
    }

    @Entity(name = "Referrer")
    @Cache(usage = READ_WRITE)
    static class Referrer {
        @Id
        Long id;

        @ManyToOne(fetch = FetchType.LAZY)
        ByUserType target;
    }

    @Entity(name = "ByEmail")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class ByEmail {
        @Id
        @Type(SharingType.class)
        Payload id;

        @NaturalId(mutable = true)
        @Type(SharingType.class)
        Payload code;

        String name;
    }

    @MappedSuperclass
    static class Scoped {
        int tenant;
    }

    @Embeddable
    static class ScopedId extends Scoped implements Serializable {
        int number;

        static ScopedId of(int tenant) {
            ScopedId id = new ScopedId();
            id.tenant = tenant;
            return id;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof ScopedId that && tenant == that.tenant && number == that.number;
        }

        @Override
        public int hashCode() {
            return Objects.hash(tenant, number);
        }
    }

    @Entity(name = "ByEmbeddedId")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class ByEmbeddedId {
        @EmbeddedId
        ScopedId id;

        @NaturalId
        String code;
    }

    @Entity(name = "ByIdClass")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    @IdClass(ScopedId.class)
    static class ByIdClass {
        @Id
        int tenant;

        @Id
        int number;

        @NaturalId
        String code;
    }

    @Immutable
    static class ImmutableConverter implements AttributeConverter<Payload, String> {
        @Override
        public String convertToDatabaseColumn(Payload value) {
            return Payload.toJson(value);
        }

        @Override
        public Payload convertToEntityAttribute(String json) {
            return Payload.fromJson(json);
        }
    }

    /** Gives the cache the application's object. It has the methods of all versions of Hibernate. */
    @SuppressWarnings({"removal", "deprecation"})
    public static class SharingType implements UserType<Payload> {
        @Override
        public int getSqlType() {
            return Types.VARCHAR;
        }

        @Override
        public Class<Payload> returnedClass() {
            return Payload.class;
        }

        @Override
        public boolean equals(Payload one, Payload other) {
            return Objects.equals(Payload.toJson(one), Payload.toJson(other));
        }

        @Override
        public int hashCode(Payload value) {
            return Payload.toJson(value).hashCode();
        }

        @Override
        public Payload nullSafeGet(ResultSet rows, int index, WrapperOptions options) throws SQLException {
            return Payload.fromJson(rows.getString(index));
        }

        @Override
        public Payload nullSafeGet(ResultSet rows, int index, SharedSessionContractImplementor session, Object owner)
                throws SQLException {
            return Payload.fromJson(rows.getString(index));
        }

        @Override
        public void nullSafeSet(PreparedStatement statement, Payload value, int index, WrapperOptions options)
                throws SQLException {
            statement.setString(index, Payload.toJson(value));
        }

        @Override
        public void nullSafeSet(
                PreparedStatement statement, Payload value, int index, SharedSessionContractImplementor session)
                throws SQLException {
            statement.setString(index, Payload.toJson(value));
        }

        @Override
        public Payload deepCopy(Payload value) {
            return value;
        }

        @Override
        public boolean isMutable() {
            return false;
        }

        @Override
        public Serializable disassemble(Payload value) {
            return value;
        }

        @Override
        public Payload assemble(Serializable cached, Object owner) {
            return (Payload) cached;
        }
    }

    /** Loses fields before the cache gets the value. */
    public static class CopyingType extends SharingType {
        @Override
        public Serializable disassemble(Payload value) {
            return (Serializable) SerializationHelper.clone(value);
        }
    }

    /** Gives the cache a string, but Hibernate makes that from a copy. */
    public static class TextType extends SharingType {
        @Override
        public Payload deepCopy(Payload value) {
            return (Payload) SerializationHelper.clone(value);
        }

        @Override
        public boolean isMutable() {
            return true;
        }

        @Override
        public Serializable disassemble(Payload value) {
            return Payload.toJson(value);
        }

        @Override
        public Payload assemble(Serializable cached, Object owner) {
            return Payload.fromJson((String) cached);
        }
    }

    public static class ColumnsType implements CompositeUserType<Parcel> {
        static class Columns {
            String json;
        }

        @Override
        public Object getPropertyValue(Parcel parcel, int index) {
            return Payload.toJson(parcel.content);
        }

        @Override
        public Parcel instantiate(ValueAccess values) {
            Parcel parcel = new Parcel();
            parcel.content = Payload.fromJson(values.getValue(0, String.class));
            return parcel;
        }

        /** Hibernate 6.6 calls this one. */
        @SuppressWarnings({"removal", "deprecation", "MissingOverride"})
        public Object instantiate(ValueAccess values, SessionFactoryImplementor factory) {
            return instantiate(values);
        }

        @Override
        public Class<?> embeddable() {
            return Columns.class;
        }

        @Override
        public Class<Parcel> returnedClass() {
            return Parcel.class;
        }

        @Override
        public boolean equals(Parcel one, Parcel other) {
            return Objects.equals(getPropertyValue(one, 0), getPropertyValue(other, 0));
        }

        @Override
        public int hashCode(Parcel parcel) {
            return Objects.hashCode(getPropertyValue(parcel, 0));
        }

        @Override
        public Parcel deepCopy(Parcel parcel) {
            return parcel;
        }

        @Override
        public boolean isMutable() {
            return false;
        }

        @Override
        public Serializable disassemble(Parcel parcel) {
            return parcel;
        }

        @Override
        public Parcel assemble(Serializable cached, Object owner) {
            return (Parcel) cached;
        }

        @Override
        public Parcel replace(Parcel detached, Parcel managed, Object owner) {
            return detached;
        }
    }
}
