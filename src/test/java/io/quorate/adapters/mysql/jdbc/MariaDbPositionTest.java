package io.quorate.adapters.mysql.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MariaDbPositionTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0-1-9,1-1-4 | 0-2-12       | 0-2-12,1-1-4 | true
            0-1-9       | ''           | 0-1-9        | true
            ''          | 0-2-3,7-2-1  | 0-2-3,7-2-1  | false
            0-1-9       | 0-2-3        | 0-1-9        | true
            0-1-9       | 0-2-9        | 0-2-9        | false
            0-1-0,1-1-4 | 0-2-10,1-1-4 | 0-2-10,1-1-4 | false
            """)
    void mergingKeepsTheHigherSequenceNumberOfEachDomain(
            String replicaPosition, String binlogPosition, String expectedMergedPosition, boolean isBinlogBehind)
            throws SQLException {
        MariaDbPosition.Positions positions = new MariaDbPosition.Positions(
                MariaDbPosition.parse(replicaPosition),
                MariaDbPosition.parse(binlogPosition),
                /* hasBinaryLog= */ true);
        assertThat(positions.merged()).hasToString(expectedMergedPosition);
        assertThat(positions.isBinlogBehind()).isEqualTo(isBinlogBehind);
    }
}
