package io.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PrivilegesTest {

    private static ServerVersion version(String keywords) {
        return Topologies.parse("db1 " + keywords).members().stream()
                .flatMap(member -> member.instance().stream())
                .map(Instance::version)
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            version=8.0.31         | GRANT ALL PRIVILEGES ON *.* TO `q`@`%`                           | ""
            version=8.0.12         | GRANT RELOAD, SUPER ON *.* TO `q`@`%`                            | ""
            version=8.0.31         | GRANT RELOAD, SUPER ON *.* TO `q`@`%`                            | SYSTEM_USER
            version=8.0.31         | GRANT RELOAD, PROCESS ON *.* TO `q`@`%`;GRANT REPLICATION_SLAVE_ADMIN,SYSTEM_USER,SYSTEM_VARIABLES_ADMIN ON *.* TO `q`@`%` | ""
            version=8.0.12         | GRANT PROCESS ON *.* TO `q`@`%`;GRANT REPLICATION_SLAVE_ADMIN ON *.* TO `q`@`%` | RELOAD, SYSTEM_VARIABLES_ADMIN
            version=8.0.31         | GRANT USAGE ON *.* TO `q`@`%`;GRANT SUPER, RELOAD ON `x`.* TO `q`@`%` | RELOAD, REPLICATION_SLAVE_ADMIN, SYSTEM_VARIABLES_ADMIN, SYSTEM_USER
            version=8.0.31         | GRANT USAGE ON *.* TO `q`@`%`;GRANT `operator`@`%` TO `q`@`%`    | RELOAD, REPLICATION_SLAVE_ADMIN, SYSTEM_VARIABLES_ADMIN, SYSTEM_USER
            mariadb version=11.4.5 | GRANT `ops` TO `q`@`%`;GRANT RELOAD, REPLICATION SLAVE ADMIN ON *.* TO `ops` | READ_ONLY ADMIN
            version=5.7.22         | GRANT PROCESS ON *.* TO 'q'@'%'                                  | RELOAD, SUPER
            mariadb version=11.4.5 | GRANT RELOAD, REPLICATION SLAVE ADMIN ON *.* TO `q`@`%`          | READ_ONLY ADMIN
            mariadb version=10.6.9 | GRANT RELOAD, SUPER ON *.* TO `q`@`%`                            | ""
            mariadb version=10.11.6 | GRANT RELOAD, SUPER ON *.* TO `q`@`%`                           | READ_ONLY ADMIN
            mariadb version=11.4.5 | GRANT RELOAD, SUPER ON *.* TO `q`@`%`                            | REPLICATION SLAVE ADMIN, READ_ONLY ADMIN
            """)
    void listsMissingPrivileges(String serverKeywords, String grants, String expectedMissingPrivileges) {
        assertThat(String.join(", ", Privileges.missingPrivileges(List.of(grants.split(";")), version(serverKeywords))))
                .isEqualTo(expectedMissingPrivileges);
    }

    @ParameterizedTest(name = "{0}: {1} for {2}")
    @CsvSource(delimiter = '|', textBlock = """
            version=8.4.2          | SUPER                    | CLONE_RECIPIENT  | CLONE_ADMIN
            version=8.4.2          | BACKUP_ADMIN             | CLONE_DONOR      |
            version=8.4.2          | SUPER                    | PURGE            |
            version=5.7.22         | RELOAD                   | KILL             | SUPER
            mariadb version=11.4.5 | SUPER                    | SEMI_SYNC_SOURCE | REPLICATION MASTER ADMIN
            mariadb version=11.4.5 | REPLICATION MASTER ADMIN | SEMI_SYNC_SOURCE |
            """)
    void namesThePrivilegeThatAStatementLacks(String server, String granted, ServerGrant need, String missing) {
        assertThat(Privileges.missingFor(need, List.of("GRANT " + granted + " ON *.* TO `q`@`%`"), version(server)))
                .isEqualTo(Optional.ofNullable(missing));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GRANT ALL PRIVILEGES ON *.* TO `q`@`%` WITH GRANT OPTION",
                "GRANT SELECT, INSERT, DROP, RELOAD ON *.* TO `q`@`%`",
                "GRANT DROP ON `_pseudo_gtid_`.* TO 'q'@'%'",
                "GRANT DROP ON `\\_pseudo\\_gtid\\_`.* TO 'q'@'%'",
                "GRANT ALL PRIVILEGES ON \"_pseudo_gtid_\".* TO \"q\"@\"%\"",
                "GRANT DROP ON `%`.* TO 'q'@'%'"
            })
    void acceptsGrantsThatIncludeDropOnThePseudoGtidSchema(String grant) {
        assertThat(Privileges.includes(List.of("GRANT USAGE ON *.* TO 'q'@'%'", grant), ServerGrant.PSEUDO_GTID))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GRANT USAGE ON *.* TO `q`@`%`",
                "GRANT SELECT, RELOAD, DROP ROLE ON *.* TO `q`@`%`",
                "GRANT DROP ON `other`.* TO 'q'@'%'",
                "GRANT DROP ON `_pseudo_gtid_`.`v` TO 'q'@'%'",
                "GRANT `admin`@`%` TO `q`@`%`"
            })
    void rejectsOtherGrants(String grant) {
        assertThat(Privileges.includes(List.of(grant), ServerGrant.PSEUDO_GTID)).isFalse();
    }
}
