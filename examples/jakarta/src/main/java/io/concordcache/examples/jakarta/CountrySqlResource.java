package io.concordcache.examples.jakarta;

import jakarta.annotation.Resource;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.transaction.Transactional;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Changes cached entities with plain SQL, which Concord sees. */
@Path("sql/countries")
@RequestScoped
@Transactional
public class CountrySqlResource {
    /** Null in Quarkus, which has a bean instead. */
    @Resource(lookup = "java:comp/DefaultDataSource")
    @Nullable
    DataSource resource;

    @Inject
    Provider<DataSource> bean;

    @PUT
    @Path("{code}")
    public void rename(@PathParam("code") String code, String name) throws SQLException {
        DataSource database = resource != null ? resource : bean.get();
        try (Connection connection = database.getConnection();
                PreparedStatement update = connection.prepareStatement("update Country set name = ? where code = ?")) {
            update.setString(1, name);
            update.setString(2, code);
            update.executeUpdate();
        }
    }
}
