package io.quorate.adapters.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The values come from a server or from a stored tag, and must stay values. */
class ChannelSetupSqlTest {

    @ParameterizedTest
    @EnumSource(ChannelOption.class)
    void aValueOfTheWrongFormIsQuoted(ChannelOption option) {
        assertThat(ChannelOption.assignments("SOURCE_", Map.of(option, "'a'@'b', X = ('1")))
                .contains("'''a''@''b'', X = (''1'");
    }

    @Test
    void quotesTheNamesInAFilter() {
        assertThat(ReplicationFilter.REPLICATE_DO_DB.toMySqlList("a`),b")).isEqualTo("(`a``)`, `b`)");
        assertThat(ReplicationFilter.REPLICATE_DO_TABLE.toMySqlList("a.b.c")).isEqualTo("(`a`.`b.c`)");
        assertThat(ReplicationFilter.REPLICATE_WILD_DO_TABLE.toMySqlList("a\\_%.'"))
                .isEqualTo("('a\\\\_%.''')");
        assertThat(ReplicationFilter.REPLICATE_REWRITE_DB.toMySqlList("(a,b),(c,d)"))
                .isEqualTo("((`a`,`b`), (`c`,`d`))");
        assertThat(ReplicationFilter.REPLICATE_REWRITE_DB.toMySqlList("")).isEqualTo("()");
    }
}
