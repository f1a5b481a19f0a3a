package io.concordcache.hibernate.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.reference.ReferenceEntities.Eager;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
@WithoutReadTimeout
class PostgresqlMissingRowsTest extends MissingRowsContract {
    private DatabaseServer server;
    private String url;

    @BeforeAll
    void takeServer() throws IOException {
        server = SharedServers.take(Database.POSTGRESQL);
    }

    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }

    @Override
    String createDatabase() {
        url = server.createDatabase();
        return url;
    }

    @Test
    @Tag("long")
    @Override
    void targetsAreFetchedInBatches() throws SQLException {
        super.targetsAreFetchedInBatches();
    }

    @Test
    void aConstraintThatIsNotValidProvesNothing() throws SQLException {
        createSchema();
        List<Constraint> keys = dropConstraints();
        sql("delete from Target where id = 2", "delete from Tree where id = 5");
        keys.forEach(key -> sql("alter table %s add foreign key (%s) references %s not valid"
                .formatted(key.table(), key.column(), key.parent())));
        openNodes("full");
        assertThat(find(Eager.class, 2)).isEqualTo("2:null>null");
        assertThat(find(Eager.class, 2)).isEqualTo("2:null>null");

        insertTargets();

        assertThat(find(Eager.class, 2)).isEqualTo("2:null>2:null>null");
    }

    @Test
    void norDoesOneWhoseTriggersAreDisabled() {
        createSchema();
        DatabaseServer.execute(
                server.adminUrl(url), "alter table Target disable trigger all", "alter table Tree disable trigger all");
        sql("delete from Target where id = 2", "delete from Tree where id = 5");
        openNodes("full");
        assertThat(find(Eager.class, 2)).isEqualTo("2:null>null");
        assertThat(find(Eager.class, 2)).isEqualTo("2:null>null");

        insertTargets();

        assertThat(find(Eager.class, 2)).isEqualTo("2:null>2:null>null");
    }
}
