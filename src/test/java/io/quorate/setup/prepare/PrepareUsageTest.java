package io.quorate.setup.prepare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each of these command lines is refused before any connection is made. */
class PrepareUsageTest {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ../db1.invalid                             | ../db1.invalid
            db1.invalid:70000                          | db1.invalid:70000
            db1.invalid db1.invalid:3306               | twice
            db1.invalid --replicate                    | one replica
            db1.invalid=east;west                      | east;west
            db1.invalid=                               | data center
            db1.invalid --with cloning                 | cloning
            db1.invalid --without core                 | core
            db1.invalid --account-host x;y             | x;y
            """)
    void namesTheWrongArgument(String arguments, String cause) throws IOException {
        String output =
                new PrepareRun(folder).with(arguments.split(" ")).expect(2).output();
        assertThat(output.lines().findFirst().orElseThrow()).contains(cause);
    }

    @Test
    void needsTheReplicationPasswordToReplicate() throws IOException {
        PrepareRun prepare = new PrepareRun(folder);
        prepare.settings.remove("ReplicationPassword");
        assertThat(prepare.with("db1.invalid", "db2.invalid", "--replicate")
                        .expect(2)
                        .output())
                .contains("ReplicationPassword");
    }

    @Test
    void needsThePasswordVariableWithoutATerminal() throws IOException {
        PrepareRun prepare = new PrepareRun(folder);
        prepare.environment.clear();
        assertThat(prepare.with("db1.invalid").expect(2).output()).startsWith("set QUORATE_MYSQL_ADMIN_PASSWORD");
    }
}
