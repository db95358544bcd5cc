package io.quorate.app.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class KvOptionsTest {

    @ParameterizedTest
    @CsvSource({"--haddr=:11000, false", "--rmem=false, false", "-rmem, true", "--rmem=true, true"})
    void theLogIsOnDiskUnlessMemoryIsChosen(String option, boolean isInMemory) {
        assertThat(CommandLine.populateCommand(new KvOptions(), option).isInMemory())
                .isEqualTo(isInMemory);
    }

    @Test
    void aNodeWithAStoreOfItsOwnCannotJoinAnotherCluster(@TempDir Path folder) throws IOException {
        KvOptions options = CommandLine.populateCommand(
                new KvOptions(), "--haddr=127.0.0.1:11001", "--rjoin=127.0.0.1:11000", "--rdir=" + folder);
        new PeersFile(folder).write(List.of("127.0.0.1:11001,127.0.0.1:12001"));
        assertThat(options.joinAddresses(_ -> true)).containsExactly("127.0.0.1:11000");

        Files.writeString(folder.resolve(KvOptions.GENERATED_CONFIG), "{}");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.joinAddresses(_ -> true))
                .withMessageContaining(folder.toString());
        assertThat(options.joinAddresses(_ -> false)).containsExactly("127.0.0.1:11000");
    }
}
