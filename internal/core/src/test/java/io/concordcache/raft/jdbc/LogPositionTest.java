package io.concordcache.raft.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogPositionTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a:1-9         | a:1-9        | true
            a:1-9, b:1    | a:1-4:6      | true
            a:1-8         | a:1-9        | false
            a:1-4:6-9     | a:1-7        | false
            a:1-9         | a:1-9, b:1   | false
            a:1-9         | a:1-9:tag:1  | false
            a:1-9:tag:1-2 | a:1-9:tag:1  | true
            """)
    void aMysqlReplicaNeedsEachTransaction(String replica, String primary, boolean isIncluded) {
        assertThat(LogPosition.ofMysql(replica).includes(LogPosition.ofMysql(primary)))
                .isEqualTo(isIncluded);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0-1-10       | 0-1-9       | true
            0-1-9        | 0-1-10      | false
            0-1-10       | 0-1-9,1-1-1 | false
            0-1-10       | 0-2-9       | false
            1-1-1,0-2-10 | 0-2-9       | true
            """)
    void aMariadbReplicaNeedsEachDomainFromTheSameServer(String replica, String primary, boolean isIncluded) {
        assertThat(LogPosition.ofMariadb(replica).includes(LogPosition.ofMariadb(primary)))
                .isEqualTo(isIncluded);
    }

    @Test
    void aStandbyOfTheFormerPrimaryIsBehind() {
        LogPosition standby = LogPosition.ofPostgresql("7", 1, 500);
        assertThat(standby.includes(LogPosition.ofPostgresql("7", 1, 400))).isTrue();
        assertThat(standby.includes(LogPosition.ofPostgresql("7", 2, 400))).isFalse();
        assertThat(standby.isComparableTo(LogPosition.ofPostgresql("7", 2, 400)))
                .isTrue();
        assertThat(standby.isComparableTo(LogPosition.ofPostgresql("8", 1, 400)))
                .isFalse();
    }

    @Test
    void aServerWithoutGtidsHasNoPosition() {
        assertThat(LogPosition.ofMysql("").isEmpty()).isTrue();
        assertThat(LogPosition.ofMariadb("").isEmpty()).isTrue();
    }
}
